package io.whence.kafka;

import io.whence.model.ErrorReason;
import io.whence.model.Failures;

/** The error reason and message of a failed Kafka request, as reported to clients and operators. */
public record KafkaFault(ErrorReason reason, String message) {
  /** Describes the failure of a request that reads a partition or its offsets. */
  public static KafkaFault of(Throwable failure) {
    return new KafkaFault(
        KafkaErrors.READ.reason(failure), KafkaFailureText.of(Failures.unwrap(failure)));
  }

  public static KafkaFault unavailable(String message) {
    return new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, message);
  }

  /** Describes a broker that has not refused the connection, but does not respond. */
  public static KafkaFault unresponsive(String broker) {
    return unavailable(broker + " timed out without responding; check that broker");
  }

  /** Describes a broker that delays requests because of a quota. */
  public static KafkaFault throttled(String broker) {
    return unavailable(broker + " is throttling requests; raise this client's quota");
  }
}
