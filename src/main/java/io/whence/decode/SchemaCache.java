package io.whence.decode;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.net.UrlEscapers;
import com.google.common.util.concurrent.ExecutionError;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.whence.model.KafkaWait;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * Loads schemas and their references from the registry, and caches a bounded number of them.
 * Thread-safe.
 */
final class SchemaCache {
  /**
   * The maximum text length of one schema including its references. The same limit applies to the
   * total length of all cached schemas.
   */
  private static final int MAX_SCHEMA_CHARS = 8 << 20;

  /**
   * A fixed weight added to each entry's text length, so that the cache holds at most 2,048
   * schemas.
   */
  private static final int ENTRY_WEIGHT = 4 << 10;

  private static final int MAX_REFERENCES = 256;

  private final Function<String, Optional<JsonObject>> registry;

  /**
   * Entries expire because a registry that was rebuilt can assign an existing ID to another schema.
   */
  private final Cache<SchemaId, Entry> schemas =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(MAX_SCHEMA_CHARS)
          .<SchemaId, Entry>weigher((id, entry) -> entry.weight())
          .expireAfterWrite(Duration.ofMinutes(10))
          .build();

  /**
   * The schemas that failed to load. This cache is separate, so that binary data that resembles
   * many different schema IDs cannot evict valid schemas.
   */
  private final Cache<SchemaId, String> failures =
      CacheBuilder.newBuilder().maximumSize(1_000).expireAfterWrite(Duration.ofSeconds(10)).build();

  private record Entry(PayloadReader reader, int weight) {}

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

  /**
   * Returns the reader of a schema. On a miss, this waits for the registry.
   *
   * @throws IOException if the schema is unknown or unusable
   */
  PayloadReader reader(SchemaId id) throws IOException {
    Entry cached = schemas.getIfPresent(id);
    if (cached != null) {
      return cached.reader();
    }
    String failure = failures.getIfPresent(id);
    if (failure != null) {
      throw new IOException(failure);
    }
    // Let the worker pool run other tasks while this thread waits for the registry.
    try (KafkaWait unused = KafkaWait.begin()) {
      return schemas.get(id, () -> new Loader().load(id)).reader();
    } catch (ExecutionError e) {
      if (!(e.getCause() instanceof StackOverflowError)) {
        throw e;
      }
      // The Avro and Protobuf schema parsers do not limit their recursion depth.
      String message = "the schema's types are nested too deeply";
      failures.put(id, message);
      throw new IOException(message, e);
    } catch (ExecutionException | UncheckedExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      Throwables.throwIfInstanceOf(cause, WhenceException.class);
      String message =
          cause instanceof IOException
              ? String.valueOf(cause.getMessage())
              : "the schema is invalid: " + cause.getMessage();
      failures.put(id, message);
      throw new IOException(message, cause);
    }
  }

  /** Loads a single schema together with the schemas that it references. */
  private final class Loader {
    /** The text of the referenced schemas, keyed by import name and in dependency order. */
    private final Map<String, String> references = new LinkedHashMap<>();

    private final Set<String> visited = new HashSet<>();
    private int weight = ENTRY_WEIGHT;
    private String formatParameter = "";

    Entry load(SchemaId id) throws IOException {
      JsonObject schema = fetch(id.path(), "it");
      String type = schema.has("schemaType") ? schema.get("schemaType").getAsString() : "AVRO";
      PayloadReader reader =
          switch (type) {
            case "AVRO" -> new AvroReader(loadReferencesAndGetText(schema), references.values());
            case "PROTOBUF" -> {
              // Request a serialized file descriptor, which avoids parsing the .proto language.
              formatParameter = "format=serialized";
              String file =
                  loadReferencesAndGetText(fetch(id.path() + "?" + formatParameter, "it"));
              yield new ProtobufReader(new ProtobufFiles(file, references));
            }
            case "JSON" -> new JsonPayloadReader();
            default -> throw new IOException("the schema type is not Avro, Protobuf or JSON");
          };
      return new Entry(reader, weight);
    }

    /** Loads a schema's references and returns its text. */
    private String loadReferencesAndGetText(JsonObject schema) throws IOException {
      String text = schema.get("schema").getAsString();
      weight += text.length();
      if (weight > MAX_SCHEMA_CHARS || visited.size() > MAX_REFERENCES) {
        throw new IOException(
            "the schema exceeds 8 MiB or has more than " + MAX_REFERENCES + " references");
      }
      if (schema.has("references") && !schema.get("references").isJsonNull()) {
        for (JsonElement reference : schema.getAsJsonArray("references")) {
          addReference(reference.getAsJsonObject());
        }
      }
      return text;
    }

    private void addReference(JsonObject reference) throws IOException {
      String name = reference.get("name").getAsString();
      String subject = reference.get("subject").getAsString();
      // Include soft-deleted subjects, because existing records can still refer to them.
      String path =
          "/subjects/%s/versions/%s?deleted=true%s"
              .formatted(
                  UrlEscapers.urlPathSegmentEscaper().escape(subject),
                  reference.get("version").getAsInt(),
                  formatParameter.isEmpty() ? "" : "&" + formatParameter);
      // Load each reference only once. Avro references are identified by registry path instead of
      // by name, because Avro's parser rejects a type that is defined twice.
      if (visited.add(formatParameter.isEmpty() ? path : name)) {
        String text = loadReferencesAndGetText(fetch(path, "its reference " + name));
        references.putIfAbsent(name, text);
      }
    }

    /** Fetches a schema. {@code description} refers to the schema in the error message. */
    private JsonObject fetch(String path, String description) throws IOException {
      return registry
          .apply(path)
          .orElseThrow(() -> new IOException("the registry does not have " + description));
    }
  }
}
