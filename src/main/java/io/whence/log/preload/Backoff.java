package io.whence.log.preload;

import io.whence.log.index.StoredTimeline;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Skips a timeline file for a few {@link Preload} passes after a transient failure. Thread-safe.
 */
final class Backoff {
  private static final int SKIPPED_PASSES = 5;

  private final AtomicLong pass = new AtomicLong();
  private final Map<StoredTimeline, Long> retryPasses = new ConcurrentHashMap<>();

  void beginPass() {
    long current = pass.incrementAndGet();
    retryPasses.values().removeIf(retryPass -> retryPass <= current);
  }

  void suspend(StoredTimeline file) {
    retryPasses.put(file, pass.get() + SKIPPED_PASSES);
  }

  boolean allows(StoredTimeline file) {
    return !retryPasses.containsKey(file);
  }
}
