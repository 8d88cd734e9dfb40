package io.whence.remote;

import io.whence.model.ByteBudget;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Non-blocking reads from partition leaders. Futures fail with a {@link WhenceException};
 * cancelling a future cancels its request. Thread-safe.
 */
public interface Brokers {
  /** The special ListOffsets timestamp that requests the log end offset. */
  long LATEST = -1;

  /** The special ListOffsets timestamp that requests the log start offset. */
  long EARLIEST = -2;

  /**
   * The special ListOffsets timestamp that requests the record with the largest timestamp. Brokers
   * that do not support it return no offset.
   */
  long MAX_TIMESTAMP = -3;

  // The special ListOffsets timestamps that request tiered storage offsets.
  long EARLIEST_LOCAL = -4;
  long LATEST_TIERED = -5;
  long EARLIEST_PENDING_UPLOAD = -6;

  /** Queues a ListOffsets request, which is sent by the next {@link #flush}. */
  CompletableFuture<ListedOffset> listOffset(Target target, long timestampMs, Duration timeout);

  /** Queues a Fetch request, which is sent by the next {@link #flush}. */
  CompletableFuture<FetchedBatches> fetch(
      Target target, long offset, int maxBytes, Duration timeout);

  /** Sends the queued requests, batched per leader. */
  void flush();

  Limits limits();

  /** Returns the cause and remedy if a broker quota has recently delayed a request. */
  default Optional<String> throttling() {
    return Optional.empty();
  }

  /** The partition and isolation level of a read. The topic ID distinguishes a recreated topic. */
  record Target(TopicPartition partition, TopicId topicId, IsolationLevel isolation) {}

  /**
   * A ListOffsets result.
   *
   * @param offset negative if the broker found nothing
   * @param leaderEpoch the current leader epoch, if the request was for {@link #LATEST}; negative
   *     if unknown
   */
  record ListedOffset(long offset, long timestampMs, int leaderEpoch) {
    public static final ListedOffset NONE = new ListedOffset(-1, -1);

    public ListedOffset(long offset, long timestampMs) {
      this(offset, timestampMs, -1);
    }
  }

  /**
   * The limits on broker reads for one Kafka cluster.
   *
   * @param maxWait the longest that a request can take, including retries and throttling
   * @param scanBytes the default number of bytes that one request may fetch for scans
   * @param memory limits the Fetch responses that all requests await or hold
   */
  record Limits(Duration requestTimeout, Duration maxWait, long scanBytes, ByteBudget memory) {}
}
