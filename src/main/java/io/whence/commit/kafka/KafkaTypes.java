package io.whence.commit.kafka;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommittedOffset;
import io.whence.model.TopicPartition;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** Converts between Whence's and Kafka's value types. */
final class KafkaTypes {
  /** Marks a field that OffsetFetch does not report. */
  private static final long UNKNOWN = -1;

  private KafkaTypes() {}

  static org.apache.kafka.common.TopicPartition toKafka(TopicPartition partition) {
    return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
  }

  static TopicPartition partition(org.apache.kafka.common.TopicPartition partition) {
    return new TopicPartition(partition.topic(), partition.partition());
  }

  static OffsetAndMetadata toKafka(CommitEntry entry) {
    Optional<Integer> epoch =
        entry.leaderEpoch() < 0 ? Optional.empty() : Optional.of(entry.leaderEpoch());
    return new OffsetAndMetadata(entry.nextOffset(), epoch, entry.metadata());
  }

  static CommittedOffset committed(OffsetAndMetadata offset) {
    return new CommittedOffset(
        offset.offset(),
        offset.leaderEpoch().orElse(-1),
        offset.metadata(),
        UNKNOWN,
        UNKNOWN,
        null,
        UNKNOWN,
        UNKNOWN);
  }
}
