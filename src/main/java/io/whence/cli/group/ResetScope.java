package io.whence.cli.group;

import io.grpc.Status;
import io.whence.cli.options.Client;
import io.whence.cli.options.TopicOptions;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.v1.FetchOffsetRequest;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupOffsetsResult;
import io.whence.v1.GroupQuery;
import io.whence.v1.GroupSummary;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.OffsetResult;
import io.whence.v1.PartitionError;
import io.whence.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The options that select the consumer groups and partitions whose offsets are reset. Populated by
 * picocli.
 */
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
      description = "Reset every group with offsets in the topics, or every group in --from-file.")
  private boolean allGroups;

  @Mixin private TopicOptions topicOptions = new TopicOptions();

  @Option(
      names = "--all-topics",
      description = "Reset all partitions with a committed offset. This is the default.")
  private boolean allTopics;

  List<TopicPartitions> topics() {
    List<TopicPartitions> topics = topicOptions.selectedPartitions(arguments);
    if (allTopics && !topics.isEmpty()) {
      throw new BadInputException(
          "--all-topics", "--all-topics cannot be combined with --topic; omit one of them");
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

  /**
   * Returns a map from each selected group to the topics whose offsets are reset. Not used with
   * {@code --from-file}.
   */
  Map<String, List<TopicPartitions>> groups(Client client, String source, OutputOptions output) {
    List<String> groupNames = namedGroups();
    if (groupNames.isEmpty() && !allGroups) {
      throw new BadInputException("GROUP", "missing GROUP; specify the group to reset");
    }
    List<TopicPartitions> topics = topics();
    Map<String, List<TopicPartitions>> selected = new LinkedHashMap<>();
    (allGroups ? listResettableGroups(client, source, topics.isEmpty(), output) : groupNames)
        .forEach(name -> selected.put(name, topics));
    if (allGroups && !topics.isEmpty()) {
      selected.replaceAll(
          (name, requestedTopics) ->
              topicsWithCommittedOffsets(client, source, name, requestedTopics));
      selected.values().removeIf(List::isEmpty);
      if (selected.isEmpty()) {
        output.warn("no group has committed offsets in " + PartitionSet.of(topics));
      }
    }
    return selected;
  }

  /** Lists the groups that can be reset, and prints a warning for the groups that are omitted. */
  private static List<String> listResettableGroups(
      Client client, String source, boolean requireCommittedOffsets, OutputOptions output) {
    ListGroupsResponse listing =
        GroupPages.fetchAllPages(
            client, ListGroupsRequest.newBuilder().setSource(source).setIncludeMembers(true));
    listing.getWarningsList().forEach(output::warn);
    List<String> names = new ArrayList<>();
    Map<String, List<String>> omittedGroupsByReason = new LinkedHashMap<>();
    for (GroupSummary group : listing.getGroupsList()) {
      String omissionReason = "";
      if (group.getKind() == GroupKind.GROUP_KIND_SHARE) {
        omissionReason = "share groups are omitted; use kafka-share-groups to reset them";
      } else if (group.getGroup().isEmpty()) {
        omissionReason = "the group with the empty ID is omitted, because it cannot be reset";
      } else if (requireCommittedOffsets && group.getOffsetCount() == 0) {
        omissionReason = "groups without committed offsets are omitted";
      }
      if (omissionReason.isEmpty()) {
        names.add(group.getGroup());
      } else {
        omittedGroupsByReason
            .computeIfAbsent(omissionReason, key -> new ArrayList<>())
            .add("'" + group.getGroup() + "'");
      }
    }
    omittedGroupsByReason.forEach(
        (omissionReason, groups) -> output.warn(omissionReason + ": " + String.join(", ", groups)));
    return names;
  }

  /** Returns the topics in which the group has a committed offset. */
  private static List<TopicPartitions> topicsWithCommittedOffsets(
      Client client, String source, String name, List<TopicPartitions> topics) {
    FetchOffsetRequest request =
        FetchOffsetRequest.newBuilder()
            .setSource(source)
            .addQueries(GroupQuery.newBuilder().setGroup(name).addAllTopics(topics))
            .build();
    GroupOffsetsResult result = client.groups(stub -> stub.fetchOffset(request)).getResults(0);
    if (result.hasError()) {
      throw offsetFetchFailure(client, name, result.getError());
    }
    Set<String> committedTopics = new HashSet<>();
    for (OffsetResult offset : result.getOffsetsList()) {
      if (offset.hasCommitted()) {
        committedTopics.add(offset.getTopic());
      } else if (offset.hasError()) {
        throw offsetFetchFailure(client, name, offset.getError());
      }
    }
    return topics.stream().filter(topic -> committedTopics.contains(topic.getTopic())).toList();
  }

  private static CallFailedException offsetFetchFailure(
      Client client, String name, PartitionError error) {
    String message =
        "nothing was changed; cannot read the offsets of group '"
            + name
            + "': "
            + error.getMessage()
            + "; fix this, or select the other groups with --group";
    return new CallFailedException(
        client.server(), Status.ABORTED.withDescription(message).asRuntimeException());
  }
}
