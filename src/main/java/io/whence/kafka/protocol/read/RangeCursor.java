package io.whence.kafka.protocol.read;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicIds;
import io.whence.model.ErrorReason;
import io.whence.model.ReadErrors;
import io.whence.model.WhenceException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** How far one range has been fetched, and what its next request must be. Not thread-safe. */
final class RangeCursor {
  private static final int MIN_FETCH_BYTES = 16 << 10;
  private static final int BYTES_PER_OFFSET = 2 << 10;

  /** Whether the log is known to reach the end of the range. */
  enum End {
    UNKNOWN,
    /**
     * A Fetch response reported an earlier end. That is not conclusive, because a new leader's high
     * watermark can lag. ListOffsets is conclusive (KIP-207).
     */
    DOUBTED,
    CONFIRMED
  }

  final int rangeIndex;
  final FetchRange range;
  final TopicPartition partition;
  final Uuid topicId;
  long offset;

  /** The leader epoch of the last fetched batch, with which the broker detects divergence. */
  int lastEpoch;

  End end = End.UNKNOWN;
  boolean inFlight;
  int retries;
  int fetches;
  long notBeforeMs;

  /** The follower that the leader chose for {@code client.rack}. */
  @Nullable Node follower;

  /** Why the last attempt returned no records. */
  @Nullable KafkaFault fault;

  RangeCursor(int rangeIndex, FetchRange range) {
    this.rangeIndex = rangeIndex;
    this.range = range;
    partition = new TopicPartition(range.partition().topic(), range.partition().partition());
    topicId = TopicIds.toKafka(range.topicId());
    offset = range.startOffset();
    lastEpoch = range.lastEpoch();
  }

  /**
   * Returns how many bytes to request. Brokers fill a response regardless of the range's end, so a
   * short read starts with an estimate, which grows with each further request.
   */
  int fetchBytes(long maxRecords, int maxBytes) {
    long offsets = Math.min(maxRecords, range.endOffset() - offset);
    double estimate = Math.max(MIN_FETCH_BYTES, (double) offsets * BYTES_PER_OFFSET);
    return (int) Math.min(maxBytes, Math.scalb(estimate, 2 * Math.min(fetches, 16)));
  }

  /** Prepares for new connections. */
  void forgetAttempts() {
    inFlight = false;
    retries = 0;
    notBeforeMs = 0;
    follower = null;
    fault = null;
  }

  WhenceException error(KafkaFault cause) {
    return error(cause.reason(), "could not be read from the cluster: " + cause.message(), offset);
  }

  WhenceException outOfRange(long missingOffset) {
    return ReadErrors.offsetOutOfRange(range.partition(), missingOffset);
  }

  /** Returns the error for a log that no longer has the records that were already fetched. */
  WhenceException diverged(long divergingOffset) {
    return error(
        ErrorReason.OFFSET_OUT_OF_RANGE,
        "was truncated during the read, probably by an unclean leader election; records already read from offset %s on are no longer in the log, so start again instead of resuming"
            .formatted(divergingOffset),
        offset);
  }

  private WhenceException error(ErrorReason reason, String problem, long failedOffset) {
    return WhenceException.of(
        reason,
        "partition %s of topic '%s' %s"
            .formatted(partition.partition(), partition.topic(), problem),
        "topic",
        partition.topic(),
        "partition",
        partition.partition(),
        "offset",
        failedOffset);
  }
}
