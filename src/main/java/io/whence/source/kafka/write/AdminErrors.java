package io.whence.source.kafka.write;

import io.whence.kafka.KafkaErrors;
import io.whence.kafka.KafkaFailureText;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.Comparator;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Maps AdminClient failures to Whence errors, using the same error reasons as Whence's built-in log
 * store (the embedded source).
 */
final class AdminErrors {
  private AdminErrors() {}

  /**
   * Converts a failure. {@code action} is the verb for the message, such as "create", and {@code
   * acl} is the ACL operation that the action requires, such as "CREATE".
   */
  static WhenceException of(
      String source, String topic, String action, String acl, KafkaException failure) {
    String message = "cannot " + action + " topic '" + topic + "': " + KafkaFailureText.of(failure);
    ErrorReason reason = KafkaErrors.TOPIC_CHANGE.reason(failure);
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
            ? "; grant Whence's Kafka principal the " + acl + " ACL on the topic"
            : "";
    return WhenceException.of(reason, message + remedy, "source", source, "topic", topic);
  }

  /**
   * If the broker's message mentions one of the topic settings in {@code config}, returns a copy of
   * the error whose {@code field} and {@code value} details identify that setting. Otherwise
   * returns the error unchanged.
   */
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
