package io.whence.kafka.protocol.fetch;

import org.apache.kafka.common.protocol.Errors;

/** Maps each partition error code in a Fetch response to a recovery action and a retry delay. */
final class PartitionErrors {
  private PartitionErrors() {}

  /** The recovery action to take in addition to backing off. */
  enum Action {
    RETRY,
    FIND_LEADER,
    RESET_OFFSET
  }

  /** How soon to retry. */
  enum RetryDelay {
    /**
     * Retry immediately the first time and then back off, without reporting the first few failures.
     * Used for errors that are normal during a leader change.
     */
    QUICK,
    /** Retry with exponential backoff. */
    SLOW,
    /** Retry after the maximum backoff. */
    SLOWEST,
    /** Retry after the backoff for authorization failures. */
    ACCESS
  }

  record Recovery(Action action, RetryDelay retryDelay) {}

  static Recovery recoveryFor(Errors error) {
    return switch (error) {
      // An unknown-topic error does not prove that the topic was deleted, because a broker with
      // stale metadata returns the same error.
      case NOT_LEADER_OR_FOLLOWER,
          FENCED_LEADER_EPOCH,
          UNKNOWN_TOPIC_OR_PARTITION,
          UNKNOWN_TOPIC_ID,
          INCONSISTENT_TOPIC_ID ->
          new Recovery(Action.FIND_LEADER, RetryDelay.QUICK);
      case UNKNOWN_LEADER_EPOCH -> new Recovery(Action.RETRY, RetryDelay.QUICK);
      case OFFSET_NOT_AVAILABLE, LEADER_NOT_AVAILABLE, REPLICA_NOT_AVAILABLE, KAFKA_STORAGE_ERROR ->
          new Recovery(Action.FIND_LEADER, RetryDelay.SLOW);
      case TOPIC_AUTHORIZATION_FAILED -> new Recovery(Action.RETRY, RetryDelay.ACCESS);
      case OFFSET_OUT_OF_RANGE -> new Recovery(Action.RESET_OFFSET, RetryDelay.QUICK);
      case CORRUPT_MESSAGE, UNSUPPORTED_COMPRESSION_TYPE, UNSUPPORTED_FOR_MESSAGE_FORMAT ->
          new Recovery(Action.RETRY, RetryDelay.SLOWEST);
      default -> new Recovery(Action.FIND_LEADER, RetryDelay.SLOWEST);
    };
  }
}
