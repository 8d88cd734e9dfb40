package io.whence.cli.group;

import io.whence.cli.group.LagReport.Row;
import io.whence.cli.output.Cells;
import io.whence.cli.output.Column;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagStatus;
import io.whence.v1.LagSum;
import io.whence.v1.PartitionLag;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Prints tables of consumer group lag, measured in offsets, records and time. Immutable.
 *
 * <p>The <i>span</i> column is the time between the next unread record and the newest unread
 * record. The <i>retention margin</i> column is the estimated time until retention can delete the
 * next unread record.
 *
 * @param showConsumers whether to show each partition's consumer and host
 */
public record LagTable(OutputOptions output, TimeDisplay times, boolean showConsumers) {
  private static final List<Column<Row>> GROUP_COLUMNS =
      List.of(
          Column.of("group", row -> row.lag().getGroup()),
          Column.of("state", row -> Membership.state(row.summary())),
          Column.right("members", row -> Membership.memberCount(row.summary())),
          Column.right("partitions", row -> row.sum().getPartitionCount()),
          Column.right("offset lag", row -> LagCells.offsetLag(row.sum())),
          Column.right("records", row -> LagCells.records(row.sum())),
          Column.right("max time lag", row -> LagCells.timeLag(row.lag(), "")),
          Column.right("max span", row -> LagCells.span(row.lag(), "")),
          Column.of("status", row -> LagCells.status(row.sum())),
          Column.right("allowed delay", row -> LagCells.allowedDelay(row.lag())),
          Column.right("catch-up", row -> LagCells.catchUpTime(row.sum().getCatchUpMs())),
          Column.right("retention margin", row -> LagCells.retentionMargin(row.sum())),
          Column.of("unsubscribed", row -> LagCells.unsubscribed(row.summary())),
          Column.of("notes", row -> LagCells.notes(row.lag())));

  /** A summary omits these columns by default, so that a group takes one line of 80 characters. */
  private static final Set<String> MEMBER_COLUMNS = Set.of("state", "members", "unsubscribed");

  private static final Set<String> WIDE_COLUMNS = Set.of("partitions", "records", "max span");

  public LagTable(OutputOptions output, TimeDisplay times) {
    this(output, times, false);
  }

  static void collectFailures(GroupLag group, Tally tally) {
    if (group.hasError()) {
      tally.addFailure("group " + group.getGroup(), group.getError());
    }
    for (PartitionLag lag : group.getPartitionsList()) {
      if (lag.getStatus() == LagStatus.LAG_STATUS_FAILED || lag.hasError()) {
        tally.addFailure(lag.getTopic(), lag.getPartition(), lag.getError());
      }
    }
  }

  /** Prints the lag of one group, with one row per partition followed by a row of totals. */
  public void print(GetGroupLagResponse response, GroupLag group, String isolation) {
    output.line(heading(group), TextStyle.BOLD);
    printSource(response, isolation);
    if (group.getPartitionsCount() > 0) {
      output.table(
          TextTable.of(partitionColumns(group, group.getSum()), group.getPartitionsList()));
      output.line("");
    }
  }

  private static String heading(GroupLag group) {
    String members =
        group.getMemberCount() == 0
            ? ""
            : " (%s, %s)"
                .formatted(
                    Cells.enumLabel(group.getState(), "GROUP_STATE_"),
                    Plurals.count(group.getMemberCount(), "member"));
    boolean isShareGroup = LagCells.isShareGroup(group);
    String noOffsetsSuffix = isShareGroup ? ": no start offsets" : ": no committed offsets";
    return (isShareGroup ? "share group " : "group ")
        + DisplayText.printable(group.getGroup())
        + members
        + (group.hasAllowedDelayMs() ? ", allowed delay " + LagCells.allowedDelay(group) : "")
        + (group.getExists() || group.hasError() ? "" : noOffsetsSuffix);
  }

  /** Prints one row of totals for each group. */
  void printSums(LagReport report, String isolation, boolean showsState, boolean wide) {
    printSource(report.lag(), isolation);
    List<Column<Row>> columns =
        GROUP_COLUMNS.stream()
            .filter(column -> wide || showsState || !MEMBER_COLUMNS.contains(column.header()))
            .filter(column -> wide || !WIDE_COLUMNS.contains(column.header()))
            .toList();
    output.table(TextTable.of(columns, report.rows()));
    output.line("");
  }

  private void printSource(GetGroupLagResponse response, String isolation) {
    output.line(
        "  source "
            + DisplayText.printable(response.getSource())
            + ", "
            + isolation
            + ", at "
            + times.text(response.getServerTimeMs()),
        TextStyle.DIM);
    output.line("");
  }

  private List<Column<PartitionLag>> partitionColumns(GroupLag group, LagSum sum) {
    return List.of(
        Column.of("topic", PartitionLag::getTopic).withTotal("sum"),
        right("partition", PartitionLag::getPartition).withTotal(sum.getPartitionCount()),
        right("committed", lag -> Cells.number(lag.hasCommittedOffset(), lag.getCommittedOffset())),
        right("end", lag -> Cells.number(lag.hasBounds(), lag.getBounds().getEndOffset())),
        right("offset lag", LagCells::offsetLag).withTotal(LagCells.offsetLag(sum)),
        right("records", LagCells::records).withTotal(LagCells.records(sum)),
        right("time lag", LagCells::timeLag).withTotal(LagCells.timeLag(group, "max ")),
        right("span", LagCells::span).withTotal(LagCells.span(group, "max ")),
        left("status", LagCells::status).withTotal(LagCells.status(sum)),
        right("catch-up", lag -> LagCells.catchUpTime(lag.getCatchUpMs()))
            .withTotal(LagCells.catchUpTime(sum.getCatchUpMs())),
        right("retention margin", LagCells::retentionMargin)
            .withTotal(LagCells.retentionMargin(sum)),
        left(
            "consumer",
            lag -> memberCell(lag.getClientId().isEmpty() ? lag.getMemberId() : lag.getClientId())),
        left("host", lag -> memberCell(lag.getHost())),
        left("notes", LagCells::notes).withTotal(LagCells.notes(sum)));
  }

  private static Column<PartitionLag> left(String header, Function<PartitionLag, ?> cell) {
    return Column.of(header, cell);
  }

  private static Column<PartitionLag> right(String header, Function<PartitionLag, ?> cell) {
    return Column.right(header, cell);
  }

  private Cell memberCell(String text) {
    if (!showConsumers) {
      return Cell.of("");
    }
    return text.isEmpty() ? Cells.none() : Cell.of(text);
  }
}
