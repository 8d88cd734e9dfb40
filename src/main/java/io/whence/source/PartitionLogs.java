package io.whence.source;

import io.whence.log.LogSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * The logs of one topic, found once and then asked by number: without a lock, and without garbage
 * for each partition. Those of a topic that is deleted go on as they were. Thread safety:
 * implementations are thread-safe.
 */
public interface PartitionLogs {
  /** Beyond this, routing prefers another replica. */
  long HEALTHY_STALENESS_MS = 10_000;

  /**
   * Returns how many partitions the topic has: one more than the highest number. Always the same; a
   * topic that grows has other logs from then on.
   */
  int count();

  /**
   * Returns these logs with staleness measured up to this moment, for one request. Reading the
   * clock for each partition would cost as much as the lookup.
   */
  default PartitionLogs asOfNow() {
    return this;
  }

  /**
   * Returns the log of a partition as it is at this moment.
   *
   * @param partition 0 or above
   * @throws io.whence.model.WhenceException with {@code UNKNOWN_PARTITION} if there is none, or
   *     with the reason why it can't be read
   */
  LogSnapshot snapshot(int partition);

  /**
   * Returns a recent snapshot for predictions, without the checks of {@link #snapshot}. Returns
   * null if there is no usable log.
   */
  default @Nullable LogSnapshot peek(int partition) {
    try {
      return snapshot(partition);
    } catch (RuntimeException e) {
      return null;
    }
  }

  /**
   * Returns for how long, in milliseconds, the log of a partition may have gone on without this
   * being seen.
   *
   * @param partition one that has a snapshot
   * @param ofSource what {@link LogSource#stalenessMs} says, which holds unless partitions differ
   */
  default long stalenessMs(int partition, long ofSource) {
    return ofSource;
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
