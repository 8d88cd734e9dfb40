package io.whence.decode;

import com.google.gson.JsonObject;
import io.whence.model.WhenceException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a registry failure without sending a request, so that a hung registry blocks a shared
 * thread for at most a fifth of the time. Thread safety: thread-safe.
 */
final class RegistryBackoff implements Function<String, Optional<JsonObject>> {
  /** The pause after a failure, as a multiple of the failed request's duration. */
  private static final int PAUSE_FACTOR = 4;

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
    long startNanos = nanoTime.getAsLong();
    Pause current = pause;
    if (current != null && startNanos - current.untilNanos() < 0) {
      throw current.cause();
    }
    try {
      return registry.apply(path);
    } catch (WhenceException e) {
      long nowNanos = nanoTime.getAsLong();
      pause = new Pause(nowNanos + PAUSE_FACTOR * (nowNanos - startNanos), e);
      throw e;
    }
  }
}
