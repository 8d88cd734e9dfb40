package io.whence.commit.kafka;

import io.whence.kafka.KafkaErrors;
import io.whence.kafka.KafkaFailureText;
import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Converts Kafka's exceptions to the errors that Whence returns to its clients. Each error message
 * names the affected group, topic or partition. Thread-safe.
 */
final class GroupFailures {
  private final String source;
  private final Function<String, Optional<KafkaFault>> throttling;

  GroupFailures(String source, Function<String, Optional<KafkaFault>> throttling) {
    this.source = source;
    this.throttling = throttling;
  }

  WhenceException ofGroup(Throwable failure, String group) {
    WhenceException error = of(failure, "group '" + group + "'", "source", source, "group", group);
    return quotaAdvice(KafkaErrors.cause(failure), group)
        .map(advice -> error.reworded("group '" + group + "': " + advice, error.metadata()))
        .orElse(error);
  }

  /** Returns the error for a group whose members could not be described. */
  WhenceException ofDescription(Throwable failure, String group) {
    WhenceException error = ofGroup(failure, group);
    Throwable cause = KafkaErrors.cause(failure);
    String advice;
    if (cause instanceof TopicAuthorizationException) {
      advice =
          "it reads a topic that Whence may not describe, so Kafka hides its members; grant Describe on every topic that the group reads";
    } else if (cause.getClass().getSimpleName().equals("SchemaException")) {
      // The class is internal to kafka-clients.
      advice =
          "a member's assignment is not in the consumer protocol's format; fix or upgrade the group's client library";
    } else {
      return error;
    }
    return error.reworded("group '" + group + "': " + advice, error.metadata());
  }

  /** Returns the error for a commit whose outcome is unknown. */
  WhenceException commitOutcomeUnknown(Throwable failure, String group) {
    return unknownOutcome(failure, group, "the commit succeeded");
  }

  /** Returns the error for a deletion whose outcome is unknown. */
  WhenceException deletionOutcomeUnknown(Throwable failure, String group) {
    return unknownOutcome(failure, group, "the deletion succeeded");
  }

  private WhenceException unknownOutcome(Throwable failure, String group, String subject) {
    Throwable cause = KafkaErrors.cause(failure);
    return WhenceException.of(
        ErrorReason.LEADER_UNAVAILABLE,
        "group '"
            + group
            + "': it is unknown whether "
            + subject
            + "; check the committed offsets or retry the request ("
            + quotaAdvice(cause, group).orElseGet(() -> KafkaFailureText.of(cause))
            + ")",
        "source",
        source,
        "group",
        group,
        WhenceException.OUTCOME,
        WhenceException.UNKNOWN);
  }

  WhenceException ofTopic(Throwable failure, String topic) {
    ErrorReason reason = KafkaErrors.GROUP.reason(failure);
    return reason == ErrorReason.UNKNOWN_PARTITION
        ? WhenceException.of(
            ErrorReason.UNKNOWN_TOPIC,
            "the cluster has no topic '" + topic + "'; check the name",
            "topic",
            topic)
        : of(failure, "topic '" + topic + "'", "source", source, "topic", topic);
  }

  WhenceException ofPartition(Throwable failure, TopicPartition partition) {
    return of(
        failure,
        "partition " + partition,
        "source",
        source,
        "topic",
        partition.topic(),
        "partition",
        partition.partition());
  }

  WhenceException noLeader(TopicPartition partition) {
    return ofPartition(new LeaderNotAvailableException("the partition has no leader"), partition);
  }

  WhenceException toClusterError(Throwable failure) {
    return of(failure, "the cluster", "source", source);
  }

  private static WhenceException of(Throwable failure, String subject, Object... metadata) {
    Throwable cause = KafkaErrors.cause(failure);
    if (cause instanceof WhenceException whenceError) {
      return whenceError;
    }
    ErrorReason reason = KafkaErrors.GROUP.reason(cause);
    String message = subject + ": " + advice(reason) + " (" + KafkaFailureText.of(cause) + ")";
    return reason == ErrorReason.INTERNAL
        ? WhenceException.causedBy(cause, reason, message, metadata)
        : WhenceException.of(reason, message, metadata);
  }

  private Optional<String> quotaAdvice(Throwable cause, String group) {
    return cause instanceof TimeoutException
        ? throttling.apply(group).map(KafkaFault::message)
        : Optional.empty();
  }

  private static String advice(ErrorReason reason) {
    return switch (reason) {
      case LEADER_UNAVAILABLE -> "the broker is unreachable or slow; retry later";
      case NOT_AUTHORIZED -> "access denied; check this server's Kafka credentials and ACLs";
      case UNKNOWN_PARTITION, UNKNOWN_TOPIC -> "not found in the cluster";
      case METADATA_TOO_LARGE ->
          "the metadata exceeds the broker's offset.metadata.max.bytes; shorten it";
      case GROUP_ACTIVE -> "the group has active members; stop the consumers first";
      case UNKNOWN_GROUP -> "not found in the cluster";
      case INVALID_ARGUMENT -> "the broker rejected the group ID as invalid";
      case UNSUPPORTED ->
          "the brokers are too old for this request, or this Kafka service does not support it";
      default -> "the broker rejected the request";
    };
  }
}
