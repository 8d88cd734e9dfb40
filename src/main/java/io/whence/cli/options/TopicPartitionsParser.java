package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.v1.TopicPartitions;
import java.util.List;
import java.util.stream.Stream;

/** Parses topics with optional partitions, such as {@code orders} or {@code orders:0-3,7}. */
public final class TopicPartitionsParser {
  private TopicPartitionsParser() {}

  /**
   * Parses a value of the option {@code optionName}. A topic without a partition list selects all
   * partitions.
   */
  static TopicPartitions parse(String optionName, String text) {
    String stripped = text.strip();
    // A topic name cannot contain a colon.
    int colon = stripped.indexOf(':');
    String topic = colon < 0 ? stripped : stripped.substring(0, colon).strip();
    String partitionList = colon < 0 ? "" : stripped.substring(colon + 1);
    if (topic.isEmpty() || (colon >= 0 && partitionList.isBlank())) {
      throw new BadInputException(
          optionName,
          optionName
              + " '"
              + text
              + "': expected a topic with optional partitions, such as orders:0-3,7");
    }
    return TopicPartitions.newBuilder()
        .setTopic(topic)
        .addAllPartitions(PartitionList.parse(optionName, partitionList))
        .build();
  }

  /** Parses several arguments, each of which may list topics separated by commas. */
  public static List<TopicPartitions> parseAll(String optionName, List<String> texts) {
    return texts.stream()
        .flatMap(TopicPartitionsParser::split)
        .map(text -> parse(optionName, text))
        .toList();
  }

  /**
   * Splits a list of topics at commas, except for commas within a partition list. Text that
   * contains braces is not split, because its commas may belong to a regular expression quantifier
   * or to a partition list.
   */
  private static Stream<String> split(String text) {
    if (text.contains("{")) {
      return Stream.of(text);
    }
    return Stream.of(text.split(text.contains(":") ? ",(?=[^,]*[A-Za-z_:])" : ",", -1));
  }
}
