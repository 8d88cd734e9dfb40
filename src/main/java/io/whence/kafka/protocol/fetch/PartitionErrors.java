package io.whence.kafka.protocol.fetch;

import org.apache.kafka.common.protocol.Errors;

/** How the fetcher recovers from each error code of a partition. */
final class PartitionErrors {
  private PartitionErrors() {}

  /** The recovery action to take in addition to backing off. */
  enum Step {
    RETRY,
    FIND_LEADER,
    RESET_OFFSET
  }

  /** How soon to retry. */
  enum Pace {
    /** Immediately at first, and without reporting a fault: normal during a leader change. */
    QUICK,
    /** With exponential backoff. */
    SLOW,
    /** After the maximum backoff. */
    SLOWEST,
    /** After the backoff for missing permissions. */
    ACCESS
  }

  record Reaction(Step step, Pace pace) {}

  static Reaction reactionTo(Errors error) {
    return switch (error) {
      // A broker with stale metadata also reports an unknown topic, so that proves no deletion.
      case NOT_LEADER_OR_FOLLOWER,
          FENCED_LEADER_EPOCH,
          UNKNOWN_TOPIC_OR_PARTITION,
          UNKNOWN_TOPIC_ID,
          INCONSISTENT_TOPIC_ID ->
          new Reaction(Step.FIND_LEADER, Pace.QUICK);
      case UNKNOWN_LEADER_EPOCH -> new Reaction(Step.RETRY, Pace.QUICK);
      case OFFSET_NOT_AVAILABLE, LEADER_NOT_AVAILABLE, REPLICA_NOT_AVAILABLE, KAFKA_STORAGE_ERROR ->
          new Reaction(Step.FIND_LEADER, Pace.SLOW);
      case TOPIC_AUTHORIZATION_FAILED -> new Reaction(Step.RETRY, Pace.ACCESS);
      case OFFSET_OUT_OF_RANGE -> new Reaction(Step.RESET_OFFSET, Pace.QUICK);
      case CORRUPT_MESSAGE, UNSUPPORTED_COMPRESSION_TYPE, UNSUPPORTED_FOR_MESSAGE_FORMAT ->
          new Reaction(Step.RETRY, Pace.SLOWEST);
      default -> new Reaction(Step.FIND_LEADER, Pace.SLOWEST);
    };
  }
}
