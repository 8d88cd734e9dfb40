package io.whence.kafka.protocol.produce;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.Outages;
import io.whence.kafka.RetryPolicy;
import io.whence.kafka.TopicIds;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.LeaderRouter;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;
import io.whence.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Objects;
import java.util.Queue;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The unacknowledged batches of one partition. Only the first batch is ever in flight. If the
 * broker may already have written that batch, retries keep its producer ID and sequence number, so
 * that the broker discards the duplicate. It cannot if it has expired the producer ID meanwhile,
 * which it does by the records' timestamps. Confined to the I/O thread.
 */
final class PartitionQueue implements LeaderRouter.Routable {

  private static final KafkaFault TIMED_OUT = KafkaFault.unavailable("no broker responded in time");

  private final PendingBatch.Target target;
  private final Outages<PendingBatch.Target> outages;
  private final Queue<PendingBatch> batches = new ArrayDeque<>();
  private @Nullable Producer producer;

  /**
   * The last producer ID used in this partition. Once discarded, it must not be reused, because its
   * sequence numbers would restart at 0.
   */
  private long usedProducerId = -1;

  private int sequence;
  private boolean inFlight;
  private boolean mayHaveBeenWritten;
  private long notBeforeMs;
  private int retries;

  /** When the broker last acknowledged a batch or throttled this queue. */
  private long lastProgressMs;

  private KafkaFault lastFault = TIMED_OUT;

  /** Set while the leader delays this queue because of a quota. */
  private @Nullable KafkaFault quotaFault;

  /** No batch that lacks a result has an earlier deadline. */
  private long nextDeadlineMs = Long.MAX_VALUE;

  record Producer(long id, short epoch) {}

  PartitionQueue(PendingBatch.Target target, Outages<PendingBatch.Target> outages) {
    this.target = target;
    this.outages = outages;
  }

  @Override
  public TopicPartition partition() {
    return new TopicPartition(target.partition().topic(), target.partition().partition());
  }

  @Override
  public Uuid topicId() {
    return TopicIds.toKafka(target.topicId());
  }

  void add(PendingBatch batch) {
    batches.add(batch);
    nextDeadlineMs = Math.min(nextDeadlineMs, batch.deadlineMs());
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  int nextBatchBytes() {
    return batches.element().bytes().limit();
  }

  boolean isIdleSince(long sinceMs) {
    return isEmpty() && lastProgressMs < sinceMs;
  }

  boolean isDue(long nowMs) {
    return !isEmpty() && !inFlight && nowMs >= notBeforeMs;
  }

  /**
   * Counts a wait of at least {@code minWaitMs} without progress as a failure, and fails the
   * batches that should wait no longer. Does nothing while a batch is in flight.
   */
  void expire(long nowMs, long minWaitMs) {
    while (!inFlight && !isEmpty()) {
      long waitingSinceMs = Math.max(lastProgressMs, batches.element().queuedMs());
      if (nowMs - waitingSinceMs < minWaitMs
          || outages.recordFailure(target, waitingSinceMs, nowMs)) {
        return;
      }
      fail(lastFault);
    }
  }

  /**
   * Fails the batches whose deadline has passed. A batch in flight gets an unknown outcome, and
   * stays queued until its response has settled the sequence number.
   */
  void enforceDeadlines(long nowMs) {
    if (nowMs < nextDeadlineMs || isEmpty()) {
      return;
    }
    KafkaFault cause = Objects.requireNonNullElse(quotaFault, lastFault);
    PendingBatch first = batches.element();
    nextDeadlineMs = Long.MAX_VALUE;
    Iterator<PendingBatch> queued = batches.iterator();
    for (boolean isFirst = true; queued.hasNext(); isFirst = false) {
      PendingBatch batch = queued.next();
      if (nowMs < batch.deadlineMs()) {
        nextDeadlineMs = Math.min(nextDeadlineMs, batch.deadlineMs());
      } else if (!isFirst) {
        queued.remove();
        batch.fail(cause);
      }
    }
    if (nowMs < first.deadlineMs()) {
      return;
    }
    if (inFlight) {
      failWithUnknownOutcome(first, cause);
    } else {
      fail(cause);
    }
  }

  /**
   * Assigns the newest producer ID to this queue if the queue has none and has not used that ID
   * before. Returns false if the caller must request a new ID with InitProducerId.
   */
  boolean ensureProducer(@Nullable Producer newest) {
    if (producer == null && newest != null && newest.id() != usedProducerId) {
      producer = newest;
      usedProducerId = newest.id();
      sequence = 0;
    }
    return producer != null;
  }

  /** Marks the first batch as in flight and returns it. */
  MemoryRecords send() {
    Producer current = Objects.requireNonNull(producer);
    ByteBuffer bytes = batches.element().bytes();
    RecordBatchBuilder.assignProducer(bytes, current.id(), current.epoch(), sequence);
    inFlight = true;
    return MemoryRecords.readableRecords(bytes.duplicate());
  }

  void responseLost(KafkaFault cause, long nowMs) {
    inFlight = false;
    mayHaveBeenWritten = true;
    retry(cause, nowMs);
  }

  @Override
  public void retry(KafkaFault cause, long nowMs) {
    lastFault = cause;
    quotaFault = null;
    notBeforeMs = nowMs + RetryPolicy.backoffMs(retries++);
    if (!isEmpty()) {
      // The first batch may have passed its deadline in flight, and must not be sent again.
      nextDeadlineMs = Math.min(nextDeadlineMs, batches.element().deadlineMs());
    }
  }

  @Override
  public void retryLeaderless(KafkaFault cause, long nowMs) {
    retry(cause, nowMs);
    expire(nowMs, 0);
  }

  @Override
  public void waitFor(Node leader, boolean throttled, long nowMs) {
    if (throttled) {
      recordProgress(nowMs);
      quotaFault = KafkaFault.throttled(BrokerClient.describe(leader));
    } else if (lastFault.equals(TIMED_OUT)) {
      lastFault = KafkaFault.unresponsive(BrokerClient.describe(leader));
    }
  }

  private void recordProgress(long nowMs) {
    lastFault = TIMED_OUT;
    quotaFault = null;
    lastProgressMs = nowMs;
    retries = 0;
    outages.recordSuccess(target);
  }

  void complete(PartitionProduceResponse response, long nowMs) {
    inFlight = false;
    Errors error = Errors.forCode(response.errorCode());
    String text = "the broker returned " + error.name();
    KafkaFault unavailable = KafkaFault.unavailable(text);
    switch (error) {
      case NONE -> acknowledge(response.baseOffset(), nowMs);
      case UNSUPPORTED_COMPRESSION_TYPE,
          UNSUPPORTED_FOR_MESSAGE_FORMAT,
          INVALID_TOPIC_EXCEPTION,
          POLICY_VIOLATION ->
          fail(new KafkaFault(ErrorReason.UNSUPPORTED, text));
      case NOT_ENOUGH_REPLICAS, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION ->
          retry(unavailable, nowMs);
      case UNKNOWN_PRODUCER_ID, OUT_OF_ORDER_SEQUENCE_NUMBER -> {
        producer = null;
        if (mayHaveBeenWritten) {
          fail(unavailable);
        } else {
          retry(unavailable, nowMs);
        }
      }
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
          fail(
              new KafkaFault(
                  ErrorReason.RECORD_TOO_LARGE,
                  "the batch exceeds max.message.bytes or segment.bytes; split it, compress it, or raise that topic setting"),
              "size_bytes",
              nextBatchBytes());
      case INVALID_TIMESTAMP -> rejectRecord(ErrorReason.INVALID_TIMESTAMP, text, response);
      case INVALID_RECORD -> rejectRecord(ErrorReason.INVALID_ARGUMENT, text, response);
      case TOPIC_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
          fail(authorizationFault(error));
      // The outcome is unknown. Even NOT_LEADER_OR_FOLLOWER does not prove that the write failed:
      // the broker may have appended the batch and then lost leadership while waiting for
      // replication.
      default -> responseLost(unavailable, nowMs);
    }
  }

  static KafkaFault authorizationFault(Errors error) {
    return new KafkaFault(
        ErrorReason.NOT_AUTHORIZED,
        "the broker returned "
            + error.name()
            + "; grant Whence's Kafka principal the WRITE ACL on the topic");
  }

  private void acknowledge(long baseOffset, long nowMs) {
    PendingBatch batch = batches.remove();
    sequence = (sequence + batch.recordCount()) & Integer.MAX_VALUE;
    mayHaveBeenWritten = false;
    recordProgress(nowMs);
    batch.result().complete(new OffsetRange(baseOffset, baseOffset + batch.recordCount()));
  }

  private void rejectRecord(ErrorReason reason, String text, PartitionProduceResponse response) {
    if (response.recordErrors().isEmpty()) {
      fail(new KafkaFault(reason, text));
      return;
    }
    var firstError = response.recordErrors().get(0);
    int index = firstError.batchIndex();
    fail(
        new KafkaFault(reason, "records[" + index + "]: " + firstError.batchIndexErrorMessage()),
        "record_index",
        index,
        "timestamp_ms",
        batches.element().timestampsMs().get(index));
  }

  void failAll(KafkaFault cause) {
    mayHaveBeenWritten |= inFlight;
    inFlight = false;
    while (!isEmpty()) {
      fail(cause);
    }
  }

  private void fail(KafkaFault cause, Object... errorMetadata) {
    PendingBatch batch = batches.remove();
    if (mayHaveBeenWritten) {
      // Discard the producer ID. Otherwise, the broker could treat the next batch as a duplicate of
      // this one.
      producer = null;
      mayHaveBeenWritten = false;
      failWithUnknownOutcome(batch, cause);
    } else {
      batch.fail(cause, errorMetadata);
    }
  }

  private static void failWithUnknownOutcome(PendingBatch batch, KafkaFault cause) {
    batch.fail(
        KafkaFault.unavailable(
            cause.message() + "; the batch may have been written, so check before retrying"),
        WhenceException.OUTCOME,
        WhenceException.UNKNOWN);
  }
}
