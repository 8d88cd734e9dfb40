package io.whence.source;

import io.whence.log.LogSnapshot;
import io.whence.model.WhenceException;
import org.jspecify.annotations.Nullable;

/**
 * The logs of one topic, read by partition number without locking or allocating. They stay readable
 * after the topic is deleted. Implementations are thread-safe.
 */
public interface PartitionLogs {
  /**
   * The maximum staleness (time since last being in sync with the leader) of a healthy replica. If
   * a replica exceeds this limit, requests are routed to a replica on another Whence node where
   * possible.
   */
  long HEALTHY_STALENESS_MS = 10_000;

  /**
   * Returned by {@link #partitionListAgeMs} and {@link #compactionCheckAgeMs} if the age does not
   * apply to the source or partition.
   */
  long NO_AGE = -1;

  /**
   * Returned by {@link #compactionCheckAgeMs} if the replica has not been checked since startup.
   */
  long UNCHECKED = Long.MAX_VALUE;

  /** Returns the partition count. It never changes: a topic that grows gets a new instance. */
  int count();

  /**
   * Returns the time since Kafka reported {@link #count}, or {@link #NO_AGE} if the source is not a
   * Kafka cluster.
   */
  default long partitionListAgeMs() {
    return NO_AGE;
  }

  /**
   * Returns the time since a partition's replica was last checked for records that Kafka's log
   * cleaner removed. Returns {@link #NO_AGE} if there is no replica or the topic is not compacted.
   * On a view returned by {@link #asOfNow}, the returned age applies to every snapshot taken from
   * that view.
   */
  default long compactionCheckAgeMs(int partition) {
    return NO_AGE;
  }

  /**
   * Returns the error to report if the topic is known to have been deleted or recreated, and null
   * otherwise.
   */
  default @Nullable WhenceException invalidation() {
    return null;
  }

  /**
   * Returns a view of these logs for one request. The view computes every partition's staleness
   * relative to the time of this call. This avoids reading the clock for each partition, which
   * would cost as much as the lookup itself.
   */
  default PartitionLogs asOfNow() {
    return this;
  }

  /**
   * Returns the current snapshot of a partition's log.
   *
   * @param partition must not be negative
   * @throws io.whence.model.WhenceException {@code UNKNOWN_PARTITION} if it does not exist, or the
   *     reason why it cannot be read
   */
  LogSnapshot snapshot(int partition);

  /**
   * Returns a recent snapshot without the validation that {@link #snapshot} performs. The result is
   * used only to predict whether a lookup must wait for the replica to catch up with its leader.
   * Returns null if there is no usable log.
   */
  default @Nullable LogSnapshot peek(int partition) {
    try {
      return snapshot(partition);
    } catch (RuntimeException e) {
      return null;
    }
  }

  /**
   * Returns the time since a partition's log was last known to be up to date.
   *
   * @param partition a partition that has a snapshot
   * @param sourceStalenessMs the value of {@link LogSource#stalenessMs()}, which this method
   *     returns unless the source tracks staleness per partition
   */
  default long stalenessMs(int partition, long sourceStalenessMs) {
    return sourceStalenessMs;
  }

  /** Returns whether this node has a caught-up replica of a partition. Never throws. */
  default boolean isLocal(int partition) {
    return true;
  }

  /** Returns whether the last fetch of this node's replica failed. Never throws. */
  default boolean isFailing(int partition) {
    return false;
  }

  /** Returns whether a local replica is keeping up with its leader. Never throws. */
  default boolean isHealthy(int partition) {
    return isLocal(partition)
        && !isFailing(partition)
        && stalenessMs(partition, 0) <= HEALTHY_STALENESS_MS;
  }
}
