package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.v1.TopicPartitions;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The topic and partition options that commands share. Filled once by the parser. */
public final class TopicOptions {
  @Option(
      names = {"--topic", "-t"},
      paramLabel = "TOPIC[:LIST]",
      description = "Topic with optional partitions, such as orders:0-3,7.")
  private List<String> topics = List.of();

  @Option(
      names = {"--partitions", "--partition", "-p"},
      paramLabel = "LIST",
      description = "Partitions for each topic that has no LIST, such as 0-3,7.")
  private List<String> partitions = List.of();

  /** Returns the topics of the positional arguments and the options. No partitions means all. */
  public List<TopicPartitions> scopes(List<String> arguments) {
    List<TopicPartitions> scopes = named(arguments);
    if (scopes.isEmpty() && !partitions().isEmpty()) {
      throw new BadInputException("--partitions", "--partitions requires a TOPIC");
    }
    return scopes;
  }

  List<TopicPartitions> named(List<String> arguments) {
    List<Integer> shared = partitions();
    return Stream.concat(
            TopicScope.parseAll("TOPIC", arguments).stream(),
            TopicScope.parseAll("--topic", topics).stream())
        .map(
            scope ->
                scope.getPartitionsCount() > 0
                    ? scope
                    : scope.toBuilder().addAllPartitions(shared).build())
        .toList();
  }

  List<Integer> partitions() {
    return PartitionList.parse(String.join(",", partitions));
  }
}
