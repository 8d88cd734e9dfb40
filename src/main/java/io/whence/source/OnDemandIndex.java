package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.model.OffsetRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Inspects and controls the indexes on this node for a source that indexes topics only when they
 * are queried. Thread-safe.
 */
public interface OnDemandIndex {
  /**
   * The index of one topic.
   *
   * @param fromMs the time from which records are indexed; empty if there is no index, or if it
   *     covers only new records
   * @param pinned whether {@link #start} was called for the index. A pinned index does not expire
   *     when idle, and {@code maxBackfillBytes} does not apply to it.
   * @param expiresMs the time at which the index is dropped unless it is queried again
   * @param maxBackfillBytes the limit on the bytes of older records that are downloaded
   */
  record State(
      boolean started,
      OptionalLong fromMs,
      boolean pinned,
      OptionalLong expiresMs,
      long maxBackfillBytes) {}

  /**
   * A message that notifies the other Whence nodes that a topic was queried on this node.
   *
   * @param indexInUse true if the topic's index is in use; false if the brokers served the query
   *     because the index did not cover it
   */
  record Notice(String topic, long fromMs, boolean indexInUse) {}

  State state(String topic);

  /**
   * Emits an estimate of the download that {@link #start} would cause, or empty if the brokers did
   * not respond in time.
   *
   * @param indexed the offset range of each partition that is already indexed on other nodes
   */
  Uni<Optional<ExpectedDownload>> estimate(
      String topic, long fromMs, Map<Integer, OffsetRange> indexed, BrokerWait wait);

  /** Starts or extends a topic's index and pins it. Blocks until the change is stored on disk. */
  void start(String topic, long fromMs);

  /**
   * Stops indexing a topic. Blocks until the change is stored on disk. The index files are deleted
   * shortly afterwards.
   */
  void drop(String topic);

  /**
   * Removes and returns the notices that are waiting to be sent to other nodes, up to a fixed
   * limit. Does not block.
   */
  List<Notice> drainNotices();

  /** Handles a notice received from another node. Does not block. */
  void receive(Notice notice);
}
