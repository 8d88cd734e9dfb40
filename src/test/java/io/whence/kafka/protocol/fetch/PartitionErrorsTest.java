package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.LeaderMetadata;
import io.whence.kafka.protocol.fetch.PartitionErrors.Action;
import io.whence.kafka.protocol.fetch.PartitionErrors.Recovery;
import io.whence.kafka.protocol.fetch.PartitionErrors.RetryDelay;
import io.whence.model.ErrorReason;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class PartitionErrorsTest {
  @ParameterizedTest
  @CsvSource({
    "NOT_LEADER_OR_FOLLOWER,LEADER_UNAVAILABLE,FIND_LEADER,QUICK",
    "FENCED_LEADER_EPOCH,LEADER_UNAVAILABLE,FIND_LEADER,QUICK",
    "UNKNOWN_LEADER_EPOCH,LEADER_UNAVAILABLE,RETRY,QUICK",
    "OFFSET_OUT_OF_RANGE,NOT_READY,RESET_OFFSET,QUICK",
    "UNKNOWN_TOPIC_OR_PARTITION,LEADER_UNAVAILABLE,FIND_LEADER,QUICK",
    "UNKNOWN_TOPIC_ID,LEADER_UNAVAILABLE,FIND_LEADER,QUICK",
    "INCONSISTENT_TOPIC_ID,LEADER_UNAVAILABLE,FIND_LEADER,QUICK",
    "TOPIC_AUTHORIZATION_FAILED,NOT_AUTHORIZED,RETRY,ACCESS",
    "KAFKA_STORAGE_ERROR,STORAGE_ERROR,FIND_LEADER,SLOW",
    "OFFSET_NOT_AVAILABLE,LEADER_UNAVAILABLE,FIND_LEADER,SLOW",
    "LEADER_NOT_AVAILABLE,LEADER_UNAVAILABLE,FIND_LEADER,SLOW",
    "REPLICA_NOT_AVAILABLE,LEADER_UNAVAILABLE,FIND_LEADER,SLOW",
    "CORRUPT_MESSAGE,DAMAGED_LOG,RETRY,SLOWEST",
    "UNSUPPORTED_COMPRESSION_TYPE,UNSUPPORTED_FORMAT,RETRY,SLOWEST",
    "UNKNOWN_SERVER_ERROR,LEADER_UNAVAILABLE,FIND_LEADER,SLOWEST"
  })
  void eachFetchErrorCode_hasExpectedErrorReasonAndRetryPolicy(
      Errors error, ErrorReason reason, Action action, RetryDelay retryDelay) {
    assertThat(PartitionErrors.recoveryFor(error)).isEqualTo(new Recovery(action, retryDelay));
    assertThat(LeaderMetadata.fault("broker 1", error).reason()).isEqualTo(reason);
  }

  @ParameterizedTest
  @EnumSource(value = Errors.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void anyErrorCode_errorMessageIncludesBrokerAndCode(Errors error) {
    KafkaFault fault = LeaderMetadata.fault("broker 1", error);

    assertThat(fault.message()).isEqualTo("broker 1 returned " + error.name());
  }
}
