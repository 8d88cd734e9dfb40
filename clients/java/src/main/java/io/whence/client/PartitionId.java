package io.whence.client;

/** A topic and partition number, like Kafka's {@code TopicPartition}. */
public record PartitionId(String topic, int partition) {
  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}
