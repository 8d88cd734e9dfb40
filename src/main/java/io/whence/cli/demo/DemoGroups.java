package io.whence.cli.demo;

import com.google.protobuf.Duration;
import io.whence.cli.group.LagTable;
import io.whence.cli.group.PlanTable;
import io.whence.cli.options.Client;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.CommitEntry;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupQuery;
import io.whence.v1.LocalTime;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.Position;
import io.whence.v1.ResetTarget;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.TopicPartitions;
import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;

/**
 * The part of the demo that shows the lag of a stopped consumer group and previews a reset of its
 * offsets. Immutable.
 */
record DemoGroups(Client client, OutputOptions output, String topic) {
  /** The consumer group whose offsets the demo commits. */
  static final String GROUP = "billing";

  private static final String SOURCE = "embedded";
  private static final Duration TIME_SINCE_GROUP_STOPPED =
      Duration.newBuilder().setSeconds(7_200).build();
  // Three active partitions, and one that has been idle for days.
  private static final List<Integer> PARTITIONS = List.of(0, 1, 2, DemoTraffic.IDLE_PARTITION);

  /**
   * Commits sample offsets, shows the group's lag, and plans an offset reset.
   *
   * @throws IOException if the server rejects a commit
   */
  void show(LocalDateTime from) throws IOException {
    commit();
    TimeDisplay times = new TimeDisplay(ZoneId.of(DemoQueries.ZONE));
    output.line("What is the lag of a consumer group that stopped two hours ago?", TextStyle.BOLD);
    output.line("");
    TopicPartitions.Builder partitions =
        TopicPartitions.newBuilder()
            .setTopic(topic)
            .addAllPartitions(PARTITIONS)
            .addPartitions(DemoTraffic.EMPTY_PARTITION);
    GetGroupLagRequest request =
        GetGroupLagRequest.newBuilder()
            .setSource(SOURCE)
            .addQueries(GroupQuery.newBuilder().setGroup(GROUP).addTopics(partitions))
            .build();
    GetGroupLagResponse lag = client.groups(groups -> groups.getGroupLag(request));
    lag.getResultsList()
        .forEach(group -> new LagTable(output, times).print(lag, group, "read uncommitted"));
    output.line("What would a reset to yesterday 15:00 replay?", TextStyle.BOLD);
    output.line("");
    new PlanTable(output, times).print(plan(from), "at or after");
    output.line("  This is a dry run. No offsets were changed.");
  }

  private void commit() throws IOException {
    ResolveTimestampRequest request =
        ResolveTimestampRequest.newBuilder()
            .setSource(SOURCE)
            .addQueries(
                TimestampQuery.newBuilder()
                    .setTopic(topic)
                    .addAllPartitions(PARTITIONS)
                    .setPosition(
                        Position.newBuilder()
                            .setAtOrAfter(TimePoint.newBuilder().setAgo(TIME_SINCE_GROUP_STOPPED))))
            .build();
    ResolveTimestampResponse resolved = client.resolver(r -> r.resolveTimestamp(request));
    CommitOffsetRequest.Builder commit =
        CommitOffsetRequest.newBuilder()
            .setSource(SOURCE)
            .setGroup(GROUP)
            .setWriter("demo")
            .setAtomic(true);
    for (TimestampAnswer answer : resolved.getResults(0).getAnswersList()) {
      commit.addEntries(
          CommitEntry.newBuilder()
              .setTopic(topic)
              .setPartition(answer.getPartition())
              .setNextOffset(
                  answer.hasOffset() ? answer.getOffset() : answer.getBounds().getEndOffset()));
    }
    CommitOffsetResponse committed = client.groups(groups -> groups.commitOffset(commit.build()));
    if (committed.getResultsList().stream()
        .anyMatch(result -> result.getOutcome() != CommitOutcome.COMMIT_OUTCOME_COMMITTED)) {
      throw new IOException("the server rejected the sample commits");
    }
  }

  private PlanResetResponse plan(LocalDateTime from) {
    TimePoint time =
        TimePoint.newBuilder()
            .setLocalTime(
                LocalTime.newBuilder().setDateTime(from + ":00").setZone(DemoQueries.ZONE))
            .build();
    PlanResetRequest request =
        PlanResetRequest.newBuilder()
            .setSource(SOURCE)
            .setGroup(GROUP)
            .setTarget(ResetTarget.newBuilder().setAtOrAfter(time))
            .build();
    return client.groups(groups -> groups.planReset(request));
  }
}
