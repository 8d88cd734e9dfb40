package io.whence.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import java.util.List;
import java.util.TreeMap;

/**
 * Notifies listeners when a log may have new records at or after their target timestamps.
 * Publishing a log end costs one volatile read without listeners, plus a check of the newest
 * segments with them. Thread-safe.
 *
 * <p>No wake-up is lost: the log end is published before {@link #lowestTargetMs} is read, and a
 * target is registered before its owner reads the log end, so at least one side sees the other.
 */
public final class LogWatchers {
  /** Means no listeners. Targets are capped below it; a spurious notification is harmless. */
  private static final long NO_TARGET = Long.MAX_VALUE;

  private final Object lock = new Object();

  /** The publishing thread takes the lock, so hold it only for brief in-memory work. */
  @GuardedBy("lock")
  private final TreeMap<Target, Runnable> byTarget = new TreeMap<>();

  @GuardedBy("lock")
  private long added;

  private volatile long lowestTargetMs = NO_TARGET;

  /** Listeners were notified up to here. A race can lower it, which only repeats notifications. */
  private volatile long notifiedOffset;

  /**
   * Registers a listener for records at or after {@code targetMs}.
   *
   * @param onRecords runs on the publishing thread; must not block
   */
  public LogWatch add(long targetMs, Runnable onRecords) {
    synchronized (lock) {
      Target target = new Target(Math.min(targetMs, NO_TARGET - 1), added++);
      byTarget.put(target, onRecords);
      lowestTargetMs = byTarget.firstKey().targetMs();
      return () -> remove(target);
    }
  }

  private void remove(Target target) {
    synchronized (lock) {
      byTarget.remove(target);
      lowestTargetMs = byTarget.isEmpty() ? NO_TARGET : byTarget.firstKey().targetMs();
    }
  }

  /** Notifies listeners whose target may have been reached. Do not hold the log's lock. */
  public void notifyReached(LogSnapshot log) {
    long lowest = lowestTargetMs;
    if (lowest == NO_TARGET) {
      return;
    }
    long fromOffset = notifiedOffset;
    long endOffset = log.highWatermark();
    if (endOffset > fromOffset) {
      long largestMs = log.largestTimestampMs(fromOffset);
      notifiedOffset = endOffset;
      if (largestMs >= lowest) {
        reachedBy(largestMs).forEach(Runnable::run);
      }
    }
  }

  /**
   * Makes records from {@code fromOffset} onward notify again, because they were truncated or have
   * only now become visible to some readers.
   */
  public void forget(long fromOffset) {
    notifiedOffset = Math.min(notifiedOffset, fromOffset);
  }

  /** Notifies all listeners, because the log was deleted or more of it is known. */
  public void notifyAllListeners() {
    if (lowestTargetMs != NO_TARGET) {
      reachedBy(NO_TARGET - 1).forEach(Runnable::run);
    }
  }

  private List<Runnable> reachedBy(long largestMs) {
    synchronized (lock) {
      return List.copyOf(byTarget.headMap(new Target(largestMs, Long.MAX_VALUE), true).values());
    }
  }

  public int count() {
    synchronized (lock) {
      return byTarget.size();
    }
  }

  /** The sequence number distinguishes equal timestamps. */
  private record Target(long targetMs, long number) implements Comparable<Target> {
    @Override
    public int compareTo(Target other) {
      int byTime = Long.compare(targetMs, other.targetMs);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }
}
