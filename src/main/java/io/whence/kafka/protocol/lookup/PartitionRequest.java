package io.whence.kafka.protocol.lookup;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.LeaderRouter;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A ListOffsets or Fetch for one partition, retried until its deadline. Confined to the I/O thread
 * once queued.
 */
final class PartitionRequest implements LeaderRouter.Routable {
  /**
   * How long to keep retrying after the first error. This is long enough for a leader change, but
   * lets a request for an offline partition fail well before its deadline.
   */
  private static final long RETRY_FOR_MS = 2_000;

  private static final long BACKOFF_MS = 50;

  private final Brokers.Target target;
  private final Api api;
  private final long timestampOrOffset;
  private final int maxBytes;
  private final CompletableFuture<Brokers.ListedOffset> listOffsetsResult =
      new CompletableFuture<>();
  private final CompletableFuture<FetchedBatches> fetchResult = new CompletableFuture<>();
  private final long deadlineMs;
  private long retryUntilMs = Long.MAX_VALUE;
  private long notBeforeMs;
  private KafkaFault lastFault = KafkaFault.unavailable("no broker responded in time");

  /**
   * The kind of request. {@code SPECIAL_TIMESTAMP} is a ListOffsets request for one of the newer
   * sentinel timestamps, such as MAX_TIMESTAMP. It is not batched with requests for other
   * timestamps, because each sentinel requires a newer ListOffsets version that the broker may not
   * support.
   */
  enum Api {
    LIST_OFFSETS,
    SPECIAL_TIMESTAMP,
    FETCH
  }

  /**
   * Creates a request. {@code timestampOrOffset} is the timestamp to search for or the offset to
   * fetch.
   */
  PartitionRequest(
      Brokers.Target target, Api api, long timestampOrOffset, int maxBytes, long deadlineMs) {
    this.target = target;
    this.api = api;
    this.timestampOrOffset = timestampOrOffset;
    this.maxBytes = maxBytes;
    this.deadlineMs = deadlineMs;
  }

  @Override
  public TopicPartition partition() {
    return new TopicPartition(target.partition().topic(), target.partition().partition());
  }

  @Override
  public Uuid topicId() {
    return TopicIds.toKafka(target.topicId());
  }

  boolean isReadCommitted() {
    return target.isolation() == IsolationLevel.READ_COMMITTED;
  }

  Api api() {
    return api;
  }

  long timestampOrOffset() {
    return timestampOrOffset;
  }

  int maxBytes() {
    return maxBytes;
  }

  CompletableFuture<Brokers.ListedOffset> listOffsetsResult() {
    return listOffsetsResult;
  }

  CompletableFuture<FetchedBatches> fetchResult() {
    return fetchResult;
  }

  /** Fails the request if its deadline has passed, and returns whether the request is complete. */
  boolean expire(long nowMs) {
    boolean done = listOffsetsResult.isDone() || fetchResult.isDone();
    if (!done && nowMs >= deadlineMs) {
      fail(lastFault);
      return true;
    }
    return done;
  }

  boolean isDue(long nowMs) {
    return nowMs >= notBeforeMs;
  }

  /** Sets the error to report if the deadline passes. */
  void setTimeoutCause(KafkaFault cause) {
    lastFault = cause;
  }

  @Override
  public void retry(KafkaFault cause, long nowMs) {
    lastFault = cause;
    notBeforeMs = nowMs + BACKOFF_MS;
    retryUntilMs = Math.min(retryUntilMs, nowMs + RETRY_FOR_MS);
    if (nowMs >= retryUntilMs) {
      fail(cause);
    }
  }

  void fail(KafkaFault cause) {
    WhenceException failure = WhenceException.of(cause.reason(), cause.message());
    listOffsetsResult.completeExceptionally(failure);
    fetchResult.completeExceptionally(failure);
  }
}
