package io.whence.model;

/** A partition of a topic. */
public record TopicPartition(String topic, int partition) {
  public TopicPartition {
    if (partition < 0) {
      throw new IllegalArgumentException("partition " + partition + " is negative");
    }
  }

  /** Returns Kafka's directory name for the partition. */
  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}
