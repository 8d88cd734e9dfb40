package io.whence.source;

import io.whence.model.TopicPartition;
import java.util.Optional;

/**
 * Extends a source's partial indexes and reports their progress. The default methods describe a
 * source that has indexed all of its records. Thread-safe.
 */
public interface Indexing {
  Indexing NONE = new Indexing() {};

  /**
   * Starts or extends a topic's index, if this source indexes topics only when they are queried (on
   * demand). It is cheap, idempotent and never blocks.
   *
   * @param fromMs the earliest time queried, or {@link Long#MAX_VALUE} to index only new records
   */
  default void requestIndex(String topic, long fromMs) {}

  /**
   * Records that a client queried a topic, which keeps the topic's on-demand index from expiring.
   * If the query must not be served by the brokers ({@code localOnly}) and {@link #countMiss} was
   * called for the topic earlier, this method also starts indexing the topic. Never blocks.
   */
  default void recordQuery(String topic, boolean localOnly) {}

  /**
   * Counts a request that the brokers served because the index did not cover the queried time.
   * Never blocks.
   *
   * @return whether there have been enough such requests to justify {@link #requestIndex}
   */
  default boolean countMiss(String topic, long fromMs) {
    return true;
  }

  /**
   * Returns the interface for managing on-demand indexes; empty unless the source is configured
   * with {@code start=on-demand}.
   */
  default Optional<OnDemandIndex> onDemandIndex() {
    return Optional.empty();
  }

  /**
   * Returns whether {@link #requestIndex} and {@link LogSource#watch} extend the index back to this
   * time.
   */
  default boolean indexesOnDemand(long fromMs) {
    return false;
  }

  /**
   * Returns whether a requested backfill cannot proceed. A backfill downloads older records to
   * extend the index. Listeners registered with {@link LogSource#watch} are notified when this
   * becomes true.
   */
  default boolean isBackfillBlocked(TopicPartition partition) {
    return false;
  }

  /**
   * Returns the state of a partition's index; empty if this node does not replicate the partition.
   */
  default Optional<IndexProgress> indexProgress(TopicPartition partition) {
    return Optional.empty();
  }
}
