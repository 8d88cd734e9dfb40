package io.whence.kafka.protocol.lookup;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.Outages;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.LeaderRouter;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.remote.FetchedBatches;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A ListOffsets or Fetch for one partition, retried according to the {@link RetryPolicy}. Confined
 * to the I/O thread once queued.
 */
final class PartitionRequest implements LeaderRouter.Routable {
  /**
   * How long to retry an error that an election would not fix, such as an unknown topic. It can
   * still be due to one broker's outdated metadata.
   */
  private static final long METADATA_RETRY_MS = 2_000;

  private final Brokers.Target target;
  private final Api api;
  private final long timestampOrOffset;
  private final int maxBytes;
  private final CompletableFuture<Brokers.ListedOffset> listOffsetsResult =
      new CompletableFuture<>();
  private final CompletableFuture<FetchedBatches> fetchResult = new CompletableFuture<>();
  private final Timing timing;

  /** When the request was queued or last throttled. */
  private long waitingSinceMs;

  private long metadataRetryUntilMs = Long.MAX_VALUE;
  private long notBeforeMs;
  private int retries;
  private @Nullable KafkaFault lastFault;
  private @Nullable Node awaitedLeader;
  private boolean throttled;

  /** When a request was queued, and what ends its retries. */
  record Timing(
      long queuedMs, long deadlineMs, RetryPolicy policy, Outages<TopicPartition> outages) {}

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
      Brokers.Target target, Api api, long timestampOrOffset, int maxBytes, Timing timing) {
    this.target = target;
    this.api = api;
    this.timestampOrOffset = timestampOrOffset;
    this.maxBytes = maxBytes;
    this.timing = timing;
    waitingSinceMs = timing.queuedMs();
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

  /** Fails the request if it has waited too long, and returns whether the request is complete. */
  boolean expire(long nowMs) {
    if (listOffsetsResult.isDone() || fetchResult.isDone()) {
      return true;
    }
    boolean overdue = nowMs - waitingSinceMs >= timing.policy().requestTimeout().toMillis();
    if (nowMs >= timing.deadlineMs() || (overdue && !recordFailure(nowMs))) {
      fail(timeoutCause());
      return true;
    }
    return false;
  }

  private boolean recordFailure(long nowMs) {
    return timing.outages().recordFailure(partition(), waitingSinceMs, nowMs);
  }

  /** Records that the leader has served the partition. */
  void recordSuccess() {
    timing.outages().recordSuccess(partition());
  }

  private KafkaFault timeoutCause() {
    if (awaitedLeader == null) {
      return Objects.requireNonNullElse(
          lastFault, KafkaFault.unavailable("no broker responded in time"));
    }
    String leader = BrokerClient.describe(awaitedLeader);
    return throttled
        ? KafkaFault.throttled(leader)
        : Objects.requireNonNullElse(lastFault, KafkaFault.unresponsive(leader));
  }

  boolean isDue(long nowMs) {
    return nowMs >= notBeforeMs;
  }

  @Override
  public void waitFor(Node leader, boolean isThrottled, long nowMs) {
    awaitedLeader = leader;
    if (isThrottled) {
      throttled = true;
      waitingSinceMs = nowMs;
      recordSuccess();
    }
  }

  @Override
  public void retry(KafkaFault cause, long nowMs) {
    if (cause.reason() == ErrorReason.LEADER_UNAVAILABLE) {
      retryOrFail(recordFailure(nowMs), cause, nowMs);
    } else {
      retryMissingTopic(cause, nowMs);
    }
  }

  @Override
  public void retryMissingTopic(KafkaFault cause, long nowMs) {
    metadataRetryUntilMs = Math.min(metadataRetryUntilMs, nowMs + METADATA_RETRY_MS);
    retryOrFail(nowMs < metadataRetryUntilMs, cause, nowMs);
  }

  private void retryOrFail(boolean mayRetry, KafkaFault cause, long nowMs) {
    lastFault = cause;
    throttled = false;
    notBeforeMs = nowMs + RetryPolicy.backoffMs(retries++);
    if (!mayRetry) {
      fail(cause);
    }
  }

  void fail(KafkaFault cause) {
    WhenceException failure = WhenceException.of(cause.reason(), cause.message());
    listOffsetsResult.completeExceptionally(failure);
    fetchResult.completeExceptionally(failure);
  }
}
