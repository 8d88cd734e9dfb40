package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.v1.TopicPartitions;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Selects partitions of exactly one topic. Populated by picocli. */
public final class SingleTopicOptions {
  @Parameters(arity = "0..1", paramLabel = "TOPIC[:LIST]", description = "Same as --topic.")
  private @Nullable String argument;

  @Mixin private TopicOptions options = new TopicOptions();

  public String topic() {
    return topicPartitions().getTopic();
  }

  /** Returns the selected partitions, or an empty list for all. */
  public List<Integer> partitions() {
    return topicPartitions().getPartitionsList();
  }

  /** Returns the selected partition, for commands that operate on exactly one partition. */
  public int partition() {
    if (partitions().size() != 1) {
      throw new BadInputException(
          "--partition", "specify exactly one partition, as " + topic() + ":0 or with --partition");
    }
    return partitions().get(0);
  }

  private TopicPartitions topicPartitions() {
    List<TopicPartitions> topics = options.parseTopics(Stream.ofNullable(argument).toList());
    if (topics.size() != 1) {
      throw new BadInputException(
          "--topic", "specify exactly one topic, as an argument or with --topic");
    }
    if (!options.partitions().isEmpty()
        && !options.partitions().equals(topics.get(0).getPartitionsList())) {
      throw new BadInputException(
          "--partition",
          "--partition contradicts the partition list in TOPIC:LIST; remove one of them");
    }
    return topics.get(0);
  }
}
