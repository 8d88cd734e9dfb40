package io.whence.kafka.protocol.fetch;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.nio.ByteBuffer;

/**
 * A callback, known as a <i>feed</i>, that receives one partition's records from a {@link
 * ReplicaFetcher} and stores them in a local log. Unless noted, the methods are called one at a
 * time on the fetcher's worker thread. A slow call delays the whole fetcher, but no records are
 * lost.
 *
 * <p>If a method throws, the exception is reported to {@link FetchEvents#feedFailed}, and also to
 * {@link #failed} unless it is a {@link io.whence.model.WhenceException}. After a backoff, fetching
 * resumes from {@link #position}.
 */
public interface PartitionFeed {
  /** Returns the partition to fetch. The value must not change. May be called from any thread. */
  TopicPartition partition();

  /**
   * Returns the topic's ID. The fetcher never reads a topic with the same name and a different ID.
   * The value must not change. May be called from any thread.
   */
  TopicId topicId();

  /**
   * Returns the position to fetch from. The fetcher calls this before the first fetch and after a
   * divergence, reset or exception. Otherwise it tracks the position itself.
   */
  FetchPosition position();

  /**
   * Receives the next records.
   *
   * @param batches complete v2 batches in offset order, which fill the buffer from index 0 to its
   *     limit. The buffer is empty if only the log bounds changed. The first batch may start before
   *     the fetch position. Only the batches' sizes and offsets have been validated. The buffer
   *     must not be modified or used after the call
   */
  void fetched(ByteBuffer batches, FetchedBounds bounds);

  /** Reports that a later Fetch found the log start offset and high watermark unchanged. */
  void unchanged(FetchedBounds bounds);

  /**
   * Returns whether more calls of {@link #unchanged} would only update the feed's staleness. Called
   * by the I/O thread; must not block.
   */
  default boolean canSettle() {
    return false;
  }

  /**
   * Reports that the partition is now <i>settled</i>: instead of calling {@link #unchanged}, the
   * fetcher advances the clock, until it calls {@link #unsettled}.
   */
  default void settled(SessionClock clock) {}

  /** Reports that later times of the clock do not apply to this partition. Must not throw. */
  default void unsettled(SessionClock clock) {}

  /**
   * Reports that the local log has diverged from the leader's. The feed must truncate the local log
   * to {@code endOffset} or to the end offset of {@code leaderEpoch} in the local log, whichever is
   * lower. The fetcher then reads the position again, and may report another divergence.
   *
   * @param leaderEpoch the leader's largest epoch that is not above the last fetched epoch
   * @param endOffset the exclusive end of that epoch in the leader's log
   */
  void diverged(int leaderEpoch, long endOffset);

  /**
   * Reports that the position is outside the leader's log. The feed must choose a new position. If
   * it does so after this method returns, it must call {@link ReplicaFetcher#reposition}.
   */
  void outOfRange();

  /**
   * Reports that fetching is failing. Repeats of the same error are not reported. The next call to
   * {@link #fetched} or {@link #unchanged} means that fetching has recovered.
   */
  void failed(KafkaFault fault);

  /**
   * Called when the broker returned an empty response because of a quota. The log may have changed.
   */
  default void throttled() {}

  /**
   * Returns the bandwidth limit for this partition's next fetch. Called by the I/O thread; must not
   * block.
   */
  default Bandwidth bandwidth() {
    return Bandwidth.UNLIMITED;
  }

  /**
   * Returns the most bytes worth fetching from an offset, at least 1. The offset may be ahead of
   * the records that the feed has received. Called by the I/O thread; must not block.
   */
  default int maxFetchBytes(long fetchOffset) {
    return Integer.MAX_VALUE;
  }

  /**
   * A client's lookup may have to wait until the local log reaches a certain offset. Returns the
   * most recent such offset, or -1 if there is none. If this offset is beyond the fetch position,
   * the fetcher fetches the partition immediately instead of pausing between requests. Called by
   * the I/O thread; must not block.
   */
  default long awaitedOffset() {
    return -1;
  }

  /**
   * Sets callbacks that do not block. Called before the first fetch, from any thread.
   *
   * @param unsettle makes the fetcher visit a settled partition again
   * @param wakeup makes the fetcher check {@link #awaitedOffset} of the unsettled partitions
   */
  default void setFetcherCallbacks(Runnable unsettle, Runnable wakeup) {}

  /**
   * Returns whether the feed will never need another fetch. Called by the I/O thread; must not
   * block.
   */
  default boolean isFinished() {
    return false;
  }
}
