package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Format;
import io.whence.v1.TopicPartitions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.stream.Stream;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The topic and partition options that commands share. Populated by picocli. */
public final class TopicOptions implements ConditionalOptions {
  static final String UNUSED_PARTITIONS_WARNING =
      "--partitions has no effect, because every topic has its own partition list";

  @Option(
      names = {"--topic", "-t"},
      paramLabel = "TOPIC[:LIST]",
      description = "Topic with optional partitions, such as orders:0-3,7.")
  private List<String> topics = List.of();

  @Option(
      names = {"--partitions", "--partition", "-p"},
      paramLabel = "LIST",
      preprocessor = RejectBlank.class,
      description = "Partitions for each topic that has no LIST, such as 0-3,7.")
  private List<String> partitions = List.of();

  private boolean partitionsUnused;

  /**
   * Returns the topics from the positional arguments and {@code --topic}. An empty partition list
   * selects all partitions.
   */
  public List<TopicPartitions> selectedPartitions(List<String> arguments) {
    List<TopicPartitions> selectedTopics = parseTopics(arguments);
    if (selectedTopics.isEmpty() && !partitions().isEmpty()) {
      throw new BadInputException("--partitions", "--partitions requires a TOPIC");
    }
    partitionsUnused = isPartitionsOptionUnused(arguments);
    return selectedTopics;
  }

  @Override
  public Stream<String> unusedOptionWarnings(Format format) {
    return ConditionalOptions.when(partitionsUnused, UNUSED_PARTITIONS_WARNING);
  }

  List<TopicPartitions> parseTopics(List<String> arguments) {
    List<Integer> defaultPartitions = partitions();
    return Stream.concat(
            TopicPartitionsParser.parseAll("TOPIC", arguments).stream(),
            TopicPartitionsParser.parseAll("--topic", topics).stream())
        .map(
            topic ->
                topic.getPartitionsCount() > 0
                    ? topic
                    : topic.toBuilder().addAllPartitions(defaultPartitions).build())
        .toList();
  }

  /**
   * Returns whether --partitions was given but has no effect, because every topic argument has its
   * own partition list.
   */
  public boolean isPartitionsOptionUnused(List<String> arguments) {
    return !partitions().isEmpty()
        && Stream.concat(
                TopicPartitionsParser.parseAll("TOPIC", arguments).stream(),
                TopicPartitionsParser.parseAll("--topic", topics).stream())
            .allMatch(topic -> topic.getPartitionsCount() > 0);
  }

  List<Integer> partitions() {
    return PartitionList.parse(String.join(",", partitions));
  }

  /**
   * Rejects a blank partition list, so that an unset shell variable does not select every
   * partition.
   */
  static final class RejectBlank implements IParameterPreprocessor {
    /**
     * For backward compatibility, a blank --partitions selects all partitions in these commands.
     * The exception does not apply to the aliases --partition and -p.
     */
    private static final Set<String> LENIENT_COMMANDS =
        Set.of("describe", "offsets", "resolve", "watch", "window");

    @Override
    public boolean preprocess(
        Stack<String> args, CommandSpec command, ArgSpec option, Map<String, Object> info) {
      if (!args.isEmpty() && args.peek().isBlank() && !isLenient(command)) {
        throw new ParameterException(
            command.commandLine(),
            "the partition list is blank; specify a list such as 0-3,7, or 'all'");
      }
      return false;
    }

    private static boolean isLenient(CommandSpec command) {
      return LENIENT_COMMANDS.contains(command.name())
          && command.commandLine().getParseResult().originalArgs().stream()
              .noneMatch(arg -> arg.matches("(--partition|-p)(=.*)?"));
    }
  }
}
