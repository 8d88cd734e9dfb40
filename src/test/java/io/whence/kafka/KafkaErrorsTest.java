package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.ErrorReason;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients depend on error reasons, so the mapping must not change between releases. */
class KafkaErrorsTest {
  /**
   * Each row lists a Kafka error and its expected reasons for READ, FETCH, TOPIC_CHANGE and GROUP.
   * A dash stands for LEADER_UNAVAILABLE.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          UNKNOWN_SERVER_ERROR - - - INTERNAL
          OFFSET_OUT_OF_RANGE - NOT_READY OFFSET_OUT_OF_RANGE INTERNAL
          CORRUPT_MESSAGE - DAMAGED_LOG - -
          UNKNOWN_TOPIC_OR_PARTITION - - UNKNOWN_TOPIC UNKNOWN_PARTITION
          LEADER_NOT_AVAILABLE - - - -
          NOT_LEADER_OR_FOLLOWER - - - -
          REQUEST_TIMED_OUT - - - -
          REPLICA_NOT_AVAILABLE - - - -
          OFFSET_METADATA_TOO_LARGE - - - METADATA_TOO_LARGE
          INVALID_TOPIC_EXCEPTION - - INVALID_ARGUMENT UNKNOWN_TOPIC
          RECORD_LIST_TOO_LARGE - - INVALID_ARGUMENT INTERNAL
          INVALID_REQUIRED_ACKS - - INVALID_ARGUMENT INTERNAL
          ILLEGAL_GENERATION - - - GROUP_ACTIVE
          INVALID_GROUP_ID - - - INVALID_ARGUMENT
          UNKNOWN_MEMBER_ID - - - GROUP_ACTIVE
          REBALANCE_IN_PROGRESS - - - GROUP_ACTIVE
          TOPIC_AUTHORIZATION_FAILED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          GROUP_AUTHORIZATION_FAILED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          CLUSTER_AUTHORIZATION_FAILED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          UNSUPPORTED_SASL_MECHANISM NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          ILLEGAL_SASL_STATE NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          UNSUPPORTED_VERSION UNSUPPORTED UNSUPPORTED UNSUPPORTED UNSUPPORTED
          TOPIC_ALREADY_EXISTS - - TOPIC_EXISTS INTERNAL
          INVALID_PARTITIONS - - INVALID_ARGUMENT INTERNAL
          INVALID_REPLICATION_FACTOR - - UNSUPPORTED INTERNAL
          INVALID_CONFIG - - INVALID_ARGUMENT INTERNAL
          INVALID_REQUEST - - INVALID_ARGUMENT INTERNAL
          UNSUPPORTED_FOR_MESSAGE_FORMAT - UNSUPPORTED_FORMAT INVALID_ARGUMENT INTERNAL
          POLICY_VIOLATION - - UNSUPPORTED INTERNAL
          TRANSACTIONAL_ID_AUTHORIZATION_FAILED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          KAFKA_STORAGE_ERROR - STORAGE_ERROR - -
          SASL_AUTHENTICATION_FAILED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          DELEGATION_TOKEN_AUTHORIZATION_FAILED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED NOT_AUTHORIZED
          NON_EMPTY_GROUP - - - GROUP_ACTIVE
          GROUP_ID_NOT_FOUND - - - UNKNOWN_GROUP
          TOPIC_DELETION_DISABLED - - UNSUPPORTED INTERNAL
          FENCED_LEADER_EPOCH - - - -
          UNKNOWN_LEADER_EPOCH - - - -
          UNSUPPORTED_COMPRESSION_TYPE - UNSUPPORTED_FORMAT - INTERNAL
          OFFSET_NOT_AVAILABLE - - - -
          FENCED_INSTANCE_ID - - - GROUP_ACTIVE
          GROUP_SUBSCRIBED_TO_TOPIC - - - GROUP_ACTIVE
          INVALID_RECORD - - INVALID_ARGUMENT INTERNAL
          THROTTLING_QUOTA_EXCEEDED - - OVERLOADED -
          UNKNOWN_TOPIC_ID - - UNKNOWN_TOPIC UNKNOWN_TOPIC
          INCONSISTENT_TOPIC_ID - - - -
          FENCED_MEMBER_EPOCH - - - GROUP_ACTIVE
          STALE_MEMBER_EPOCH - - - GROUP_ACTIVE
          """)
  void kafkaErrorCode_mapsToExpectedErrorReasonForEachRequestType(
      Errors error, String read, String fetch, String change, String group) {
    assertThat(Stream.of(KafkaErrors.values()).map(kind -> kind.reason(error.exception()).name()))
        .containsExactlyElementsOf(
            Stream.of(read, fetch, change, group)
                .map(name -> name.equals("-") ? "LEADER_UNAVAILABLE" : name)
                .toList());
  }

  @ParameterizedTest
  @EnumSource
  void wrappedException_mapsToSameErrorReasonAsItsCause(KafkaErrors kind) {
    var denied = Errors.TOPIC_AUTHORIZATION_FAILED.exception();
    var wrapped = new CompletionException(new ExecutionException(new KafkaException(denied)));

    assertThat(KafkaErrors.cause(wrapped)).isSameAs(denied);
    assertThat(kind.reason(wrapped)).isEqualTo(ErrorReason.NOT_AUTHORIZED);
  }

  @Test
  void unexpectedException_mapsToInternalErrorOnlyForConsumerGroupRequests() {
    assertThat(
            Stream.of(KafkaErrors.values())
                .filter(kind -> kind.reason(new IllegalStateException()) == ErrorReason.INTERNAL))
        .containsExactly(KafkaErrors.GROUP);
  }
}
