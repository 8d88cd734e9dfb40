package io.whence.source.kafka.replica;

import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;

/** Identifies a partition of a Kafka source, whether or not it has a replica. */
public record KafkaPartition(String source, TopicId topicId, TopicPartition partition) {
  /** Returns an error whose message is the partition's name followed by {@code problem}. */
  public WhenceException failure(ErrorReason reason, String problem) {
    return WhenceException.of(
        reason,
        "partition " + partition.partition() + " of topic '" + partition.topic() + "' " + problem,
        "source",
        source,
        "topic",
        partition.topic(),
        "partition",
        partition.partition());
  }
}
