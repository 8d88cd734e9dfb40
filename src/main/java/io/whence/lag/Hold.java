package io.whence.lag;

/** Becomes true once a condition has held for a given time. Not thread-safe. */
final class Hold {
  private final int durationMs;
  private long sinceMs;

  Hold(long durationMs, long startMs) {
    this.durationMs = Math.toIntExact(durationMs);
    sinceMs = startMs;
  }

  /** Returns a hold that is true until its condition first fails. */
  static Hold elapsed(long durationMs) {
    return new Hold(durationMs, -durationMs);
  }

  /** Returns whether the condition is true, and was last false at least the duration ago. */
  boolean update(boolean condition, long nowMs) {
    if (!condition) {
      restart(nowMs);
    }
    return condition && nowMs - sinceMs >= durationMs;
  }

  void restart(long nowMs) {
    sinceMs = nowMs;
  }
}
