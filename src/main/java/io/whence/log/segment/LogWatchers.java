package io.whence.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import java.util.List;
import java.util.TreeMap;

/**
 * Notifies listeners when a log may have new records at or after their target timestamps. Without
 * listeners, publishing a new log end costs one volatile read. With listeners, it also checks the
 * newest segments. Thread-safe.
 *
 * <p>No notification is lost. The writer publishes the log end before it reads {@link
 * #lowestTargetMs}, and a listener registers its target before it reads the log end, so at least
 * one of them sees the other's update.
 */
public final class LogWatchers {
  /**
   * The value of {@link #lowestTargetMs} when there are no listeners. Targets are capped below this
   * value, which can only cause a harmless spurious notification.
   */
  private static final long NO_TARGET = Long.MAX_VALUE;

  private final Object lock = new Object();

  /** The publishing thread takes the lock, so hold it only for brief in-memory work. */
  @GuardedBy("lock")
  private final TreeMap<Target, Runnable> byTarget = new TreeMap<>();

  @GuardedBy("lock")
  private long nextSequence;

  private volatile long lowestTargetMs = NO_TARGET;

  /**
   * The offset up to which listeners have been notified. A race can lower it, which only repeats
   * notifications.
   */
  private volatile long notifiedOffset;

  /**
   * Registers a listener for records at or after {@code targetMs}.
   *
   * @param onRecords runs on the publishing thread; must not block
   */
  public LogWatch add(long targetMs, Runnable onRecords) {
    synchronized (lock) {
      Target target = new Target(Math.min(targetMs, NO_TARGET - 1), nextSequence++);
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
        listenersUpTo(largestMs).forEach(Runnable::run);
      }
    }
  }

  /**
   * Causes listeners to be notified again for records from {@code fromOffset} on. Call this when
   * those offsets were truncated or have just become visible to some readers.
   */
  public void renotifyFrom(long fromOffset) {
    notifiedOffset = Math.min(notifiedOffset, fromOffset);
  }

  /**
   * Notifies all listeners regardless of their targets, for example because the log was deleted or
   * older records were added to it.
   */
  public void notifyAllListeners() {
    if (lowestTargetMs != NO_TARGET) {
      listenersUpTo(NO_TARGET - 1).forEach(Runnable::run);
    }
  }

  private List<Runnable> listenersUpTo(long largestMs) {
    synchronized (lock) {
      return List.copyOf(byTarget.headMap(new Target(largestMs, Long.MAX_VALUE), true).values());
    }
  }

  public int count() {
    synchronized (lock) {
      return byTarget.size();
    }
  }

  /**
   * A listener's target timestamp. The sequence number distinguishes listeners with equal targets.
   */
  private record Target(long targetMs, long sequence) implements Comparable<Target> {
    @Override
    public int compareTo(Target other) {
      int byTime = Long.compare(targetMs, other.targetMs);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }
}
