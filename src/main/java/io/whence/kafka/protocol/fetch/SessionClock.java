package io.whence.kafka.protocol.fetch;

import io.whence.model.RecoveredFailures;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time up to which a broker has confirmed all settled partitions of a Fetch session (see {@link
 * PartitionFeed#settled}). One write per response thus keeps thousands of idle replicas fresh. Any
 * thread may read the time; the other methods are confined to the fetcher's worker thread.
 */
public final class SessionClock {
  private final Set<Runnable> recoveryListeners = new HashSet<>();
  private long maxStalenessMs = Long.MAX_VALUE;
  private volatile long asOfNanos;

  SessionClock(long nowNanos) {
    asOfNanos = nowNanos;
  }

  /** Returns the {@link System#nanoTime} at which the last confirming request was sent. */
  public long asOfNanos() {
    return asOfNanos;
  }

  /** Runs the listener whenever the clock advances after it was older than the limit. */
  public void addRecoveryListener(Runnable listener, long limitMs) {
    recoveryListeners.add(listener);
    maxStalenessMs = Math.min(maxStalenessMs, limitMs);
  }

  public void removeRecoveryListener(Runnable listener) {
    recoveryListeners.remove(listener);
  }

  /** Reads the time after the update, so that it is not earlier than any reader's. */
  void advance(long sentNanos, LongSupplier nanoTime) {
    long previousNanos = asOfNanos;
    asOfNanos = sentNanos;
    if (TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - previousNanos) > maxStalenessMs) {
      for (Runnable listener : recoveryListeners) {
        try {
          listener.run();
        } catch (RuntimeException e) {
          RecoveredFailures.logIfUnexpected("cannot notify the watches of a recovered replica", e);
        }
      }
    }
  }
}
