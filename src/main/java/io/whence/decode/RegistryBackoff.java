package io.whence.decode;

import com.google.common.cache.Cache;
import com.google.gson.JsonObject;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.WhenceException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Schema Registry requests to limit the effect of a registry outage on event-time indexing.
 * After a failure, requests are suspended, so that a hung registry blocks a shared thread for at
 * most a fifth of the time. If a request fails but the same path was fetched successfully before,
 * the cached response is returned. The indexing of a partition therefore stops only at a record
 * whose schema is not cached. Thread-safe.
 */
final class RegistryBackoff implements Function<String, Optional<JsonObject>> {
  /** The pause after a failure, as a multiple of the failed request's duration. */
  private static final int PAUSE_FACTOR = 4;

  private final Cache<String, JsonObject> lastResponses =
      HeapShare.SCHEMAS
          .<String, JsonObject>cache(1, (path, response) -> 2 * response.toString().length())
          .build();

  private final Function<String, Optional<JsonObject>> registry;
  private final LongSupplier nanoTime;
  private volatile @Nullable Pause pause;

  private record Pause(long untilNanos, WhenceException cause) {}

  RegistryBackoff(Function<String, Optional<JsonObject>> registry, LongSupplier nanoTime) {
    this.registry = registry;
    this.nanoTime = nanoTime;
  }

  @Override
  public Optional<JsonObject> apply(String path) {
    try {
      Optional<JsonObject> response = request(path);
      response.ifPresentOrElse(
          found -> lastResponses.put(path, found), () -> lastResponses.invalidate(path));
      return response;
    } catch (WhenceException e) {
      return Optional.of(
          Optional.ofNullable(lastResponses.getIfPresent(path)).orElseThrow(() -> e));
    }
  }

  private Optional<JsonObject> request(String path) {
    long startNanos = nanoTime.getAsLong();
    Pause current = pause;
    if (current != null && startNanos - current.untilNanos() < 0) {
      throw current.cause();
    }
    try {
      return fetch(path);
    } catch (WhenceException e) {
      long nowNanos = nanoTime.getAsLong();
      pause = new Pause(nowNanos + PAUSE_FACTOR * (nowNanos - startNanos), e);
      throw e;
    }
  }

  /**
   * Treats an internal error as an outage, because a record is indexed only once. The exception is
   * the request for a descriptor, which some registries always fail.
   */
  private Optional<JsonObject> fetch(String path) {
    try {
      return registry.apply(path);
    } catch (RegistryClient.InternalErrorException e) {
      if (path.endsWith(SchemaLoader.SERIALIZED)) {
        throw e;
      }
      throw WhenceException.of(
          ErrorReason.REGISTRY_UNAVAILABLE, "cannot fetch " + path + ": " + e.getMessage());
    }
  }
}
