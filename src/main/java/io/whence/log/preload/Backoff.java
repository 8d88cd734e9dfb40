package io.whence.log.preload;

import io.whence.log.index.StoredTimeline;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Skips a timeline file for some {@link Preload} passes after a failure. The delay doubles with
 * each failure, so that files which keep failing leave time for the others. Thread-safe.
 */
final class Backoff {
  private static final int MIN_PASSES = 5;
  private static final int MAX_PASSES = 640;

  private final AtomicLong pass = new AtomicLong();
  private final Map<StoredTimeline, Delay> delays = new ConcurrentHashMap<>();

  private record Delay(int passes, long retryPass) {}

  void beginPass() {
    pass.incrementAndGet();
    delays.keySet().removeIf(file -> file.state() == StoredTimeline.State.CLOSED);
  }

  void onFailure(StoredTimeline file) {
    Delay previous = delays.get(file);
    int passes = previous == null ? MIN_PASSES : Math.min(MAX_PASSES, 2 * previous.passes);
    delays.put(file, new Delay(passes, pass.get() + passes));
  }

  void onSuccess(StoredTimeline file) {
    delays.remove(file);
  }

  boolean allows(StoredTimeline file) {
    Delay delay = delays.get(file);
    return delay == null || delay.retryPass <= pass.get();
  }

  /** Returns how long a file was last skipped, or 0 if it has not failed. */
  int lastDelayPasses(StoredTimeline file) {
    Delay delay = delays.get(file);
    return delay == null ? 0 : delay.passes;
  }
}
