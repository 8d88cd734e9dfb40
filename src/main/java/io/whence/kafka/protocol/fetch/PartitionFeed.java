package io.whence.kafka.protocol.fetch;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.nio.ByteBuffer;

/**
 * Receives one partition's records from a {@link ReplicaFetcher}. Unless noted, the fetcher's
 * worker thread makes the calls, one at a time. A slow call delays the whole fetcher but loses
 * nothing.
 *
 * <p>An exception goes to {@link FetchEvents#feedFailed}, and also to {@link #failed} unless it is
 * a {@link io.whence.model.WhenceException}. After a backoff, fetching resumes from {@link
 * #position}.
 */
public interface PartitionFeed {
  /** Constant, and called from any thread. */
  TopicPartition partition();

  /**
   * Constant, and called from any thread. A topic with the same name and another ID is never read.
   */
  TopicId topicId();

  /**
   * Returns where to fetch from. The fetcher calls it at first and after a divergence, reset or
   * exception; otherwise it tracks the position itself.
   */
  FetchPosition position();

  /**
   * Receives the next records.
   *
   * @param batches complete v2 batches in offset order, from position 0 to the limit, or none if
   *     only the bounds changed. The first may start before the fetch position. Only their sizes
   *     and offsets were validated. The buffer must not be modified or used after the call
   */
  void fetched(ByteBuffer batches, FetchedBounds bounds);

  /** Confirms that the log start and high watermark were unchanged at a later time. */
  void unchanged(FetchedBounds bounds);

  /**
   * Reports that the leader's log has diverged. Truncate to the lower of {@code endOffset} and the
   * local end of {@code leaderEpoch}. The fetcher then reads the position again, and may report
   * another divergence.
   *
   * @param leaderEpoch the leader's largest epoch that is not above the last fetched one
   * @param endOffset the exclusive end of that epoch in the leader's log
   */
  void diverged(int leaderEpoch, long endOffset);

  /**
   * Reports that the position is outside the leader's log. The feed must choose a new one, and call
   * {@link ReplicaFetcher#reposition} if it does so after returning.
   */
  void outOfRange();

  /**
   * Reports each distinct fault once. The next {@link #fetched} or {@link #unchanged} clears it.
   */
  void failed(KafkaFault fault);

  /** Called when a quota made the broker withhold a response. The log may have changed. */
  default void throttled() {}

  /** Returns the limit on this partition's next fetch. Called by the I/O thread; must not block. */
  default Bandwidth bandwidth() {
    return Bandwidth.UNLIMITED;
  }

  /**
   * Returns the end offset that a request most recently waited for, or -1. If it is beyond the
   * fetch position, the fetcher skips its pause for this partition. Called like {@link #bandwidth}.
   */
  default long awaitedOffset() {
    return -1;
  }

  /**
   * Passes the action that makes the fetcher check {@link #awaitedOffset} again. Called before the
   * first fetch, from any thread.
   */
  default void setFetcherWakeup(Runnable wakeup) {}

  /** Returns whether the feed will never need another fetch. Called like {@link #bandwidth}. */
  default boolean isFinished() {
    return false;
  }
}
