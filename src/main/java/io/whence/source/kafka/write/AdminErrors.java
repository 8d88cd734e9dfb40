package io.whence.source.kafka.write;

import io.whence.kafka.KafkaText;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.Comparator;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Maps AdminClient failures to the errors that the embedded source reports. */
final class AdminErrors {
  private AdminErrors() {}

  /** {@code action} is a verb, and {@code acl} the Kafka operation that it needs. */
  static WhenceException of(
      String source, String topic, String action, String acl, KafkaException failure) {
    String message = "cannot " + action + " topic '" + topic + "': " + KafkaText.of(failure);
    ErrorReason reason = reason(failure);
    if (reason == ErrorReason.LEADER_UNAVAILABLE) {
      return WhenceException.of(
          reason,
          message + "; the change may have been applied, and a retry is safe",
          "source",
          source,
          "topic",
          topic,
          WhenceException.OUTCOME,
          WhenceException.UNKNOWN);
    }
    String remedy =
        failure instanceof AuthorizationException
            ? "; grant this server the " + acl + " ACL on the topic"
            : "";
    return WhenceException.of(reason, message + remedy, "source", source, "topic", topic);
  }

  private static ErrorReason reason(KafkaException failure) {
    if (failure instanceof AuthorizationException || failure instanceof AuthenticationException) {
      return ErrorReason.NOT_AUTHORIZED;
    }
    if (failure instanceof UnknownTopicIdException
        || failure instanceof UnknownTopicOrPartitionException) {
      return ErrorReason.UNKNOWN_TOPIC;
    }
    if (failure instanceof TopicExistsException) {
      return ErrorReason.TOPIC_EXISTS;
    }
    if (failure instanceof OffsetOutOfRangeException) {
      return ErrorReason.OFFSET_OUT_OF_RANGE;
    }
    if (failure instanceof ThrottlingQuotaExceededException) {
      return ErrorReason.OVERLOADED;
    }
    if (failure instanceof PolicyViolationException
        || failure instanceof TopicDeletionDisabledException
        || failure instanceof UnsupportedVersionException
        || failure instanceof InvalidReplicationFactorException) {
      return ErrorReason.UNSUPPORTED;
    }
    if (failure instanceof InvalidConfigurationException
        || failure instanceof InvalidTopicException
        || failure instanceof InvalidPartitionsException
        || failure instanceof InvalidRequestException) {
      return ErrorReason.INVALID_ARGUMENT;
    }
    return ErrorReason.LEADER_UNAVAILABLE;
  }

  /** Adds the field of the setting that the broker's message mentions, if any. */
  static WhenceException withSetting(WhenceException error, Map<String, String> config) {
    return config.entrySet().stream()
        .filter(
            setting ->
                error.reason() == ErrorReason.INVALID_ARGUMENT
                    && error.getMessage().contains(" " + setting.getKey()))
        .max(Comparator.comparingInt(setting -> setting.getKey().length()))
        .map(
            setting ->
                WhenceException.of(
                    error.reason(),
                    error.getMessage(),
                    "field",
                    "config." + setting.getKey(),
                    "value",
                    setting.getValue()))
        .orElse(error);
  }
}
