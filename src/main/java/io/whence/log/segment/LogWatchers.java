package io.whence.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import java.util.List;
import java.util.TreeMap;

/**
 * Notifies listeners when a log may have new records at or after their target timestamps. If there
 * are no listeners, checking for notifications costs only one volatile read. Otherwise, the check
 * also reads the largest timestamp of the newest segments. Thread-safe.
 *
 * <p>No notification is lost. The writer publishes the log end before it reads {@link
 * #lowestTargetMs}, and a listener registers its target before it reads the log end, so at least
 * one of them sees the other's update.
 */
public final class LogWatchers {
  /**
   * The value of {@link #lowestTargetMs} when there are no listeners. A listener's target timestamp
   * is capped just below this value. At worst, the cap causes a harmless extra notification.
   */
  private static final long NO_TARGET = Long.MAX_VALUE;

  private final Object lock = new Object();

  /**
   * The listeners, ordered by target timestamp. The log's writer thread also acquires {@code lock},
   * so it must be held only for brief in-memory work.
   */
  @GuardedBy("lock")
  private final TreeMap<Target, Runnable> listenersByTarget = new TreeMap<>();

  @GuardedBy("lock")
  private long nextSequence;

  private volatile long lowestTargetMs = NO_TARGET;

  /**
   * The offset up to which listeners have been notified. Concurrent updates can move it backward,
   * which is harmless because it only causes duplicate notifications.
   */
  private volatile long notifiedOffset;

  /**
   * Registers a listener for records at or after {@code targetMs}.
   *
   * @param onRecords runs on the thread that publishes the new records; must not block
   */
  public LogWatch add(long targetMs, Runnable onRecords) {
    synchronized (lock) {
      Target target = new Target(Math.min(targetMs, NO_TARGET - 1), nextSequence++);
      listenersByTarget.put(target, onRecords);
      lowestTargetMs = listenersByTarget.firstKey().targetMs();
      return () -> remove(target);
    }
  }

  private void remove(Target target) {
    synchronized (lock) {
      listenersByTarget.remove(target);
      lowestTargetMs =
          listenersByTarget.isEmpty() ? NO_TARGET : listenersByTarget.firstKey().targetMs();
    }
  }

  /**
   * Notifies each listener for which a new record may have a timestamp at or after the listener's
   * target. The caller must not hold the log's lock.
   */
  public void notifyMatchingListeners(LogSnapshot log) {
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
      return List.copyOf(
          listenersByTarget.headMap(new Target(largestMs, Long.MAX_VALUE), true).values());
    }
  }

  public int count() {
    synchronized (lock) {
      return listenersByTarget.size();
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
