package io.whence.cli.group;

import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.ShellText;
import io.whence.cli.output.StalenessNotes;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagHealth;
import io.whence.v1.LagTrend;
import io.whence.v1.PartitionLag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Prints footnotes that explain why values in a consumer group lag report are unknown or may be
 * outdated. Most notes start with the table cell text that they explain, such as "unknown".
 * Immutable.
 */
record LagNotes(OutputOptions output, GetGroupLagResponse response) {
  private static final int MAX_TOPIC_ERRORS_SHOWN = 3;
  private static final int MAX_COMMANDS_SHOWN = 3;

  void print(boolean showsRecordCounts) {
    if (anyGroup(
        group ->
            exceedsScanBudget(group) && (showsRecordCounts || LagCells.isTimeLagUnknown(group)))) {
      output.note(ScanBudgetOption.UNKNOWN_NOTE);
    }
    if (anyGroup(group -> LagCells.isShareGroup(group) && LagCells.isTimeLagUnknown(group))) {
      output.note("unknown: Kafka reports only the offset lag of share groups");
    }
    printUnreadableTopics();
    if (partitions().anyMatch(LagCells::lacksTimestamp)) {
      output.note(
          "unknown: a partition's next unread record has no timestamp or usable event time, so the group's maximum time lag is unknown");
    }
    if (output.isTable() && partitions().anyMatch(LagCells::isUncommitted)) {
      output.note(
          "no commit: assigned to a member that has not committed an offset; the backlog counts"
              + " from the log start");
    }
    if (output.isTable() && partitions().anyMatch(PartitionLag::getUnsubscribed)) {
      output.note(
          "unsubscribed: no member reads the topic; if one should, it may have been evicted, so check its log");
    }
    StalenessNotes notes = new StalenessNotes();
    partitions()
        .filter(PartitionLag::hasCompactionCheckAgeMs)
        .forEach(
            lag ->
                notes.addCompactedPartition(
                    lag.getTopic(), lag.getPartition(), lag.getCompactionCheckAgeMs()));
    partitions().forEach(lag -> notes.addAcceptedStaleness(lag.getReplicaStalenessMs()));
    notes.print(output);
  }

  /**
   * Prints the error for each group whose members could not be described. For such a group, the
   * report cannot show the consumers, or the assigned partitions that have no committed offset.
   */
  void printMemberErrors() {
    response.getResultsList().stream()
        .filter(GroupLag::hasMembersError)
        .forEach(
            group ->
                output.note(
                    "the members of group '%s' are unknown: %s"
                        .formatted(group.getGroup(), group.getMembersError().getMessage())));
  }

  /**
   * For JSON and CSV output, explains why the lag of a group without committed offsets is unknown.
   * Such a group can still have running consumers.
   *
   * @param includesMembers whether the response includes the groups' members
   */
  void printGroupsWithoutCommit(boolean includesMembers) {
    for (GroupLag group : response.getResultsList()) {
      if (group.getExists() || group.hasError() || LagCells.isShareGroup(group)) {
        continue;
      }
      if (!includesMembers) {
        output.note(
            "group '%s' has no committed offsets, so its lag is unknown; add --wide for the backlog of running consumers"
                .formatted(group.getGroup()));
      } else if (group.getMemberCount() > 0) {
        output.note(
            "group '%s' is running but has no committed offsets, so its lag is unknown; its backlog is %s%s"
                .formatted(
                    group.getGroup(),
                    group.getSum().getUncommittedBacklogOffsets(),
                    output.json() ? " ('exists' reports only committed offsets)" : ""));
      }
    }
  }

  /** Explains an unknown trend. {@code sampled} is whether the command already waited for one. */
  void printIfTrendIsMissing(boolean sampled) {
    if (anyGroup(
        group ->
            group.getSum().getHealth() == LagHealth.LAG_HEALTH_MEASURING
                && group.hasMemberCount()
                && group.getMemberCount() == 0)) {
      output.note(
          "measuring: a group without members may be stopped, or may be a job that uses assign(); "
              + (sampled
                  ? "--sample 11m shows whether it commits"
                  : "add --sample 2m for the trend of a group that commits, or 11m to confirm that it has stopped"));
    } else if (anyGroup(group -> group.getSum().getHealth() == LagHealth.LAG_HEALTH_MEASURING)) {
      output.note(
          sampled
              ? "measuring: too few commits so far; sample for at least 2m and three commit intervals, or for 11m if the group never commits"
              : "measuring: a trend needs several commits; add --sample 2m, or three commit intervals if that is longer");
    } else if (sampled
        && partitions().anyMatch(PartitionLag::hasOffsetLag)
        && partitions()
            .allMatch(
                lag ->
                    lag.getTrend() == LagTrend.LAG_TREND_UNSPECIFIED
                        && lag.getHealth() == LagHealth.LAG_HEALTH_UNSPECIFIED)) {
      output.note("no trend: the group is a share group, or the server is too old to measure one");
    }
  }

  /** Prints the commands that show the records at which running consumers are stuck. */
  void printBlockingRecords(String connectionOptions) {
    List<String> commands = new ArrayList<>();
    for (GroupLag group : response.getResultsList()) {
      for (PartitionLag lag : group.getPartitionsList()) {
        boolean isStuck =
            lag.getHealth() == LagHealth.LAG_HEALTH_STUCK
                || (lag.getTrend() == LagTrend.LAG_TREND_STALLED && !lag.getMemberId().isEmpty());
        if (isStuck && lag.hasNextUnread()) {
          commands.add(
              "whence read %s --offset %s --max 1 --format jsonl%s"
                  .formatted(
                      ShellText.quote(lag.getTopic() + ":" + lag.getPartition()),
                      lag.getNextUnread().getOffset(),
                      connectionOptions));
        }
      }
    }
    if (!commands.isEmpty()) {
      output.note(
          commands.size() > MAX_COMMANDS_SHOWN
              ? "stuck: to see the blocking record in %s of %s partitions, run"
                  .formatted(MAX_COMMANDS_SHOWN, commands.size())
              : "stuck: to see the blocking record, run");
      commands.stream()
          .limit(MAX_COMMANDS_SHOWN)
          .forEach(command -> output.out().println("    " + DisplayText.printable(command)));
    }
  }

  /**
   * Returns whether some records were not counted because the request reached its scan budget, the
   * limit on the bytes that the server may fetch from Kafka.
   */
  private static boolean exceedsScanBudget(GroupLag group) {
    return !LagCells.isShareGroup(group)
        && group.getSum().getPartitionsUncounted() > group.getSum().getPartitionsUnreadable();
  }

  /**
   * Prints the server's error messages for unreadable topics. Each message names the missing ACL.
   */
  private void printUnreadableTopics() {
    Map<String, String> errorsByTopic = new LinkedHashMap<>();
    partitions()
        .filter(PartitionLag::hasRecordsError)
        .forEach(
            lag -> errorsByTopic.putIfAbsent(lag.getTopic(), lag.getRecordsError().getMessage()));
    List<String> messages = errorsByTopic.values().stream().distinct().toList();
    messages.stream()
        .limit(MAX_TOPIC_ERRORS_SHOWN)
        .forEach(message -> output.note("unknown: " + message));
    if (messages.size() > MAX_TOPIC_ERRORS_SHOWN) {
      output.note(
          errorsByTopic.size() + " topics are unreadable in total; --format json lists all");
    }
  }

  private boolean anyGroup(Predicate<GroupLag> condition) {
    return response.getResultsList().stream().anyMatch(condition);
  }

  private Stream<PartitionLag> partitions() {
    return response.getResultsList().stream().flatMap(group -> group.getPartitionsList().stream());
  }
}
