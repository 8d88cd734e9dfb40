package io.whence.lag;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Remembers committed offsets that only aborted transactions follow. Kafka does not report a
 * group's isolation level, and a read committed consumer has nothing to commit there. Thread-safe.
 */
final class AbortedTails {
  private static final int CAPACITY = 10_000;

  private record Tail(TopicPartition partition, @Nullable TopicId id, long start, long end) {
    Tail(TopicPartition partition, PartitionLag lag) {
      this(partition, lag.topicId(), lag.committed(), lag.bounds().orElseThrow().endOffset());
    }
  }

  @GuardedBy("this")
  private final ExpiringMap<Tail, Boolean> tails = new ExpiringMap<>(CAPACITY);

  /** Returns whether the unread offsets may include a transaction marker. */
  static boolean isPossible(PartitionLag lag) {
    return lag.fetchError() == null && !lag.recordLag().equals(lag.offsetLag());
  }

  /**
   * Records a read committed lag if it has no unread records. An open transaction keeps its end
   * below the read uncommitted end, so that {@link #contains} does not match.
   */
  synchronized void add(TopicPartition partition, PartitionLag readCommitted) {
    if (readCommitted.status() == LagStatus.CAUGHT_UP) {
      tails.put(new Tail(partition, readCommitted), true, readCommitted.nowMs());
    }
  }

  synchronized boolean contains(TopicPartition partition, PartitionLag lag) {
    Tail tail = new Tail(partition, lag);
    if (tails.get(tail, lag.nowMs()) == null) {
      return false;
    }
    tails.put(tail, true, lag.nowMs());
    return true;
  }
}
