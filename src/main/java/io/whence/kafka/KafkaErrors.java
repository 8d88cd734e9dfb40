package io.whence.kafka;

import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.IllegalGenerationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.StaleMemberEpochException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedCompressionTypeException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Maps Kafka's exceptions to error reasons. There is one constant per kind of request, because the
 * meaning of an error depends on the request. For example, an unknown topic is a permanent error
 * for a deletion, but for a read it may only mean that one broker has stale metadata.
 */
public enum KafkaErrors {
  /** Admin client or consumer requests that read a partition's records or offsets. */
  READ(ErrorReason.LEADER_UNAVAILABLE),

  /** Fetch, ListOffsets and Metadata requests that Whence sends directly to a broker. */
  FETCH(ErrorReason.LEADER_UNAVAILABLE),

  /** Requests that create, alter or delete topics, or that delete records. */
  TOPIC_CHANGE(ErrorReason.LEADER_UNAVAILABLE),

  /** Requests that read or change consumer groups and their committed offsets. */
  GROUP(ErrorReason.INTERNAL);

  /** The first match wins, so subclasses precede their superclasses. */
  private static final List<Rule> RULES =
      List.of(
          rule(AuthorizationException.class, ErrorReason.NOT_AUTHORIZED, values()),
          rule(AuthenticationException.class, ErrorReason.NOT_AUTHORIZED, values()),
          rule(UnsupportedVersionException.class, ErrorReason.UNSUPPORTED, values()),
          rule(KafkaStorageException.class, ErrorReason.STORAGE_ERROR, FETCH),
          rule(CorruptRecordException.class, ErrorReason.DAMAGED_LOG, FETCH),
          rule(UnsupportedCompressionTypeException.class, ErrorReason.UNSUPPORTED_FORMAT, FETCH),
          rule(UnsupportedForMessageFormatException.class, ErrorReason.UNSUPPORTED_FORMAT, FETCH),
          // This is a temporary condition and not a client error. Whence's local replica of the
          // partition chose the fetch offset, and resets that offset automatically.
          rule(OffsetOutOfRangeException.class, ErrorReason.NOT_READY, FETCH),
          rule(OffsetOutOfRangeException.class, ErrorReason.OFFSET_OUT_OF_RANGE, TOPIC_CHANGE),
          rule(UnknownTopicIdException.class, ErrorReason.UNKNOWN_TOPIC, TOPIC_CHANGE, GROUP),
          rule(UnknownTopicOrPartitionException.class, ErrorReason.UNKNOWN_TOPIC, TOPIC_CHANGE),
          rule(UnknownTopicOrPartitionException.class, ErrorReason.UNKNOWN_PARTITION, GROUP),
          rule(TopicExistsException.class, ErrorReason.TOPIC_EXISTS, TOPIC_CHANGE),
          rule(ThrottlingQuotaExceededException.class, ErrorReason.OVERLOADED, TOPIC_CHANGE),
          rule(PolicyViolationException.class, ErrorReason.UNSUPPORTED, TOPIC_CHANGE),
          rule(TopicDeletionDisabledException.class, ErrorReason.UNSUPPORTED, TOPIC_CHANGE),
          rule(InvalidReplicationFactorException.class, ErrorReason.UNSUPPORTED, TOPIC_CHANGE),
          rule(InvalidConfigurationException.class, ErrorReason.INVALID_ARGUMENT, TOPIC_CHANGE),
          rule(InvalidTopicException.class, ErrorReason.INVALID_ARGUMENT, TOPIC_CHANGE),
          rule(InvalidPartitionsException.class, ErrorReason.INVALID_ARGUMENT, TOPIC_CHANGE),
          rule(InvalidRequestException.class, ErrorReason.INVALID_ARGUMENT, TOPIC_CHANGE),
          rule(InvalidTopicException.class, ErrorReason.UNKNOWN_TOPIC, GROUP),
          rule(OffsetMetadataTooLarge.class, ErrorReason.METADATA_TOO_LARGE, GROUP),
          rule(UnknownMemberIdException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(IllegalGenerationException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(StaleMemberEpochException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(FencedMemberEpochException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(FencedInstanceIdException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(RebalanceInProgressException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(CommitFailedException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(GroupNotEmptyException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(GroupSubscribedToTopicException.class, ErrorReason.GROUP_ACTIVE, GROUP),
          rule(GroupIdNotFoundException.class, ErrorReason.UNKNOWN_GROUP, GROUP),
          rule(InvalidGroupIdException.class, ErrorReason.INVALID_ARGUMENT, GROUP),
          rule(RetriableException.class, ErrorReason.LEADER_UNAVAILABLE, GROUP));

  private final ErrorReason defaultReason;

  private record Rule(
      Class<? extends Throwable> type, ErrorReason reason, Set<KafkaErrors> kinds) {}

  KafkaErrors(ErrorReason defaultReason) {
    this.defaultReason = defaultReason;
  }

  private static Rule rule(
      Class<? extends Throwable> type, ErrorReason reason, KafkaErrors... kinds) {
    return new Rule(type, reason, Set.of(kinds));
  }

  /**
   * Returns the error reason for a failure, after removing any wrapper exceptions. For a {@link
   * WhenceException}, returns the exception's reason.
   */
  public ErrorReason reason(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof WhenceException whenceException) {
      return whenceException.reason();
    }
    return RULES.stream()
        .filter(rule -> rule.kinds().contains(this) && rule.type().isInstance(cause))
        .map(Rule::reason)
        .findFirst()
        .orElse(defaultReason);
  }

  /**
   * Returns the underlying cause, without the wrapper exceptions of futures or the plain {@link
   * KafkaException} that Kafka's clients add.
   */
  public static Throwable cause(Throwable failure) {
    Throwable unwrapped = Failures.unwrap(failure);
    Throwable cause = unwrapped.getCause();
    return unwrapped.getClass() == KafkaException.class && cause != null ? cause(cause) : unwrapped;
  }
}
