package io.whence.cli.group;

import io.whence.cli.options.Client;
import io.whence.cli.options.TopicOptions;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.TopicPartitions;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Selects the groups and partitions of a reset. Filled once by the parser. */
final class ResetScope {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "GROUP",
      description = "Consumer group ID. Optional if --from-file has a group column.")
  private @Nullable String group;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "TOPIC[:LIST]",
      description = "Same as --topic.")
  private List<String> arguments = List.of();

  @Option(names = "--group", paramLabel = "GROUP", description = "Consumer group ID. Repeatable.")
  private List<String> groups = List.of();

  @Option(
      names = "--all-groups",
      description = "Reset every group that has committed offsets, or every group in --from-file.")
  private boolean allGroups;

  @Mixin private TopicOptions selection = new TopicOptions();

  @Option(
      names = "--all-topics",
      description = "Reset all partitions with a committed offset. This is the default.")
  private boolean allTopics;

  List<TopicPartitions> topics() {
    List<TopicPartitions> topics = selection.scopes(arguments);
    if (allTopics && !topics.isEmpty()) {
      throw new BadInputException("--all-topics", "--all-topics cannot be combined with --topic");
    }
    return topics;
  }

  /** Returns the groups named on the command line. */
  List<String> namedGroups() {
    if (Collections.frequency(List.of(group != null, !groups.isEmpty(), allGroups), true) > 1) {
      throw new BadInputException(
          "GROUP", "use only one of GROUP, --group and --all-groups; name topics with --topic");
    }
    return group == null ? groups.stream().distinct().toList() : List.of(group);
  }

  /** Returns the groups for a target other than a file. */
  List<String> groups(Client client, String source, OutputOptions output) {
    List<String> named = namedGroups();
    if (allGroups) {
      ListGroupsResponse listing =
          GroupPages.all(client, ListGroupsRequest.newBuilder().setSource(source));
      listing.getWarningsList().forEach(output::warn);
      return listing.getGroupsList().stream().map(GroupSummary::getGroup).toList();
    }
    if (named.isEmpty()) {
      throw new BadInputException("GROUP", "missing GROUP; specify the group to reset");
    }
    return named;
  }
}
