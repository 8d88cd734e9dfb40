package io.whence.decode;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.whence.model.HeapShare;
import io.whence.model.KafkaWait;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Caches a bounded number of a registry's schemas. Thread-safe. */
final class SchemaCache {
  /** How many unknown IDs of one {@link IdRange} are looked up in {@link #FAILURE_LIFETIME}. */
  static final int MAX_UNKNOWN_IDS = 32;

  static final String AMBIGUOUS_ID =
      "the same content ID is another schema; set apicurio.registry.use-id to globalId or contentId, as the producers do";

  private static final Duration FAILURE_LIFETIME = Duration.ofSeconds(10);

  // Estimates of a parsed schema's heap.
  private static final int ENTRY_BYTES = 2 << 10;

  private static final int BYTES_PER_CHAR = 4;

  private final Function<String, Optional<JsonObject>> registry;
  private final Cache<String, JsonObject> systemInfo =
      CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(10)).build();

  /**
   * Entries expire because a registry that was rebuilt can assign an existing ID to another schema.
   */
  private final Cache<Key, Entry> schemas =
      HeapShare.SCHEMAS
          .<Key, Entry>cache(1, (key, entry) -> entry.weight())
          .expireAfterWrite(Duration.ofMinutes(10))
          .build();

  /**
   * The schemas that failed to load. This cache is separate, so that binary data that resembles
   * many different schema IDs cannot evict valid schemas.
   */
  private final Cache<Key, String> failures =
      CacheBuilder.newBuilder().maximumSize(1_000).expireAfterWrite(FAILURE_LIFETIME).build();

  private final Cache<IdRange, AtomicInteger> unknownIds =
      CacheBuilder.newBuilder().maximumSize(1_000).expireAfterWrite(FAILURE_LIFETIME).build();

  /** The schemas that were loaded before. The limit on unknown IDs does not apply to them. */
  private final Cache<Key, Boolean> known = CacheBuilder.newBuilder().maximumSize(10_000).build();

  private record Key(SchemaId id, String subject) {}

  private record Entry(PayloadReader reader, int weight) {}

  /**
   * The IDs that share a limit. Binary data mostly resembles IDs that are larger than registries
   * assign, so counting those separately keeps it from blocking the lookups of real IDs.
   */
  private record IdRange(String subject, boolean large) {
    static IdRange of(Key key) {
      return new IdRange(
          key.subject(), key.id() instanceof SchemaId.Numeric id && id.value() >= 1 << 24);
    }
  }

  /**
   * Creates a cache. {@code registry} takes a REST API path and returns the registry's response, as
   * {@link RegistryClient#get} does.
   */
  SchemaCache(Function<String, Optional<JsonObject>> registry) {
    this.registry = registry;
  }

  /** Returns an empty cache whose requests pass through a {@link RegistryBackoff}. */
  SchemaCache withBackoff() {
    return new SchemaCache(new RegistryBackoff(registry, System::nanoTime));
  }

  /** Fetches the text of a schema and of all its references, bypassing the cache. */
  SchemaText text(SchemaId id, String subject) throws IOException {
    try (KafkaWait unused = KafkaWait.begin()) {
      Set<SchemaText> found = new HashSet<>();
      for (SchemaId each : alternative(id).map(other -> List.of(id, other)).orElse(List.of(id))) {
        try {
          found.add(new SchemaLoader(registry, true).load(each, subject).text());
        } catch (SchemaLoader.UnknownIdException e) {
          // Reported below, unless the other ID exists.
        }
      }
      if (found.size() > 1) {
        throw new IOException(AMBIGUOUS_ID);
      }
      return found.stream().findAny().orElseThrow(SchemaLoader.UnknownIdException::new);
    }
  }

  /** Returns the content ID that an assumed global ID may be: Apicurio 3 changed the default. */
  Optional<SchemaId> alternative(@Nullable SchemaId id) {
    return id instanceof SchemaId.Apicurio global && global.assumed() && isAfterApicurio2()
        ? Optional.of(new SchemaId.Apicurio(false, global.value(), false))
        : Optional.empty();
  }

  private boolean isAfterApicurio2() {
    JsonObject info = systemInfo.getIfPresent(RegistryClient.APICURIO_INFO);
    if (info == null) {
      try (KafkaWait unused = KafkaWait.begin()) {
        info = registry.apply(RegistryClient.APICURIO_INFO).orElseGet(JsonObject::new);
        systemInfo.put(RegistryClient.APICURIO_INFO, info);
      }
    }
    return info.get("version") instanceof JsonPrimitive id && !id.getAsString().startsWith("2.");
  }

  /**
   * Returns the reader of a schema. On a miss, this waits for the registry.
   *
   * @throws IOException if the schema is unknown or unusable
   */
  PayloadReader reader(SchemaId id, String subject) throws IOException {
    Key key = new Key(id, subject);
    Entry cached = schemas.getIfPresent(key);
    if (cached != null) {
      return cached.reader();
    }
    requireNoRecentFailure(key);
    // Let the worker pool run other tasks while this thread waits for the registry.
    try (KafkaWait unused = KafkaWait.begin()) {
      return schemas.get(key, () -> load(key)).reader();
    } catch (ExecutionException | UncheckedExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      Throwables.throwIfUnchecked(cause);
      throw new IOException(cause.getMessage(), cause);
    }
  }

  private void requireNoRecentFailure(Key key) throws IOException {
    String failure = failures.getIfPresent(key);
    if (failure != null) {
      throw new IOException(failure);
    }
    AtomicInteger unknown = unknownIds.getIfPresent(IdRange.of(key));
    if (unknown != null && unknown.get() >= MAX_UNKNOWN_IDS && known.getIfPresent(key) == null) {
      throw new IOException(
          "not looked up, because the registry lacks the last %s IDs of %s; the data probably has no schema ID"
              .formatted(MAX_UNKNOWN_IDS, key.subject()));
    }
  }

  private Entry load(Key key) throws IOException {
    try {
      SchemaLoader.Loaded loaded = new SchemaLoader(registry, false).load(key.id(), key.subject());
      known.put(key, true);
      return new Entry(loaded.reader(), ENTRY_BYTES + BYTES_PER_CHAR * loaded.chars());
    } catch (IOException e) {
      if (e instanceof SchemaLoader.UnknownIdException) {
        unknownIds
            .asMap()
            .computeIfAbsent(IdRange.of(key), range -> new AtomicInteger())
            .incrementAndGet();
      }
      failures.put(key, String.valueOf(e.getMessage()));
      throw e;
    }
  }
}
