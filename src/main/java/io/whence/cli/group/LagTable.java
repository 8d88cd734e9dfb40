package io.whence.cli.group;

import io.whence.cli.output.Cells;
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
import io.whence.v1.GroupSummary;
import io.whence.v1.LagStatus;
import io.whence.v1.LagSum;
import io.whence.v1.PartitionLag;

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
      TextTable table = partitionTable();
      group.getPartitionsList().forEach(lag -> addPartition(table, lag));
      addSum(table, group);
      output.table(table);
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
        + (group.getExists() || group.hasError() ? "" : noOffsetsSuffix);
  }

  /** Prints one row of totals for each group. */
  void printSums(LagReport report, String isolation) {
    printSource(report.lag(), isolation);
    TextTable table =
        new TextTable(
            TextTable.left("group"),
            TextTable.left("state"),
            TextTable.right("members"),
            TextTable.right("partitions"),
            TextTable.right("offset lag"),
            TextTable.right("records"),
            TextTable.right("max time lag"),
            TextTable.right("max span"),
            TextTable.left("trend"),
            TextTable.right("catch-up"),
            TextTable.right("retention margin"),
            TextTable.left("unsubscribed"),
            TextTable.left("notes"));
    report.forEach((group, summary) -> addGroup(table, group, summary));
    output.table(table);
    output.line("");
  }

  private static void addGroup(TextTable table, GroupLag group, GroupSummary summary) {
    LagSum sum = group.getSum();
    table.add(
        group.getGroup(),
        Membership.state(summary),
        Membership.memberCount(summary),
        sum.getPartitionCount(),
        Cells.number(LagCells.isKnown(sum), sum.getOffsetLag()),
        LagCells.records(sum),
        LagCells.timeLag(group, ""),
        LagCells.span(group, ""),
        LagCells.trend(sum.getTrend()),
        LagCells.catchUpTime(sum.getCatchUpMs()),
        LagCells.retentionMargin(sum.hasRetentionMarginMs(), sum.getRetentionMarginMs()),
        new Cell(String.join(", ", summary.getUnsubscribedTopicsList()), TextStyle.YELLOW),
        LagCells.notes(group));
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

  private static TextTable partitionTable() {
    return new TextTable(
        TextTable.left("topic"),
        TextTable.right("partition"),
        TextTable.right("committed"),
        TextTable.right("end"),
        TextTable.right("offset lag"),
        TextTable.right("records"),
        TextTable.right("time lag"),
        TextTable.right("span"),
        TextTable.left("status"),
        TextTable.left("trend"),
        TextTable.right("catch-up"),
        TextTable.right("retention margin"),
        TextTable.left("consumer"),
        TextTable.left("host"),
        TextTable.left("notes"));
  }

  private void addPartition(TextTable table, PartitionLag lag) {
    table.add(
        lag.getTopic(),
        lag.getPartition(),
        Cells.number(lag.hasCommittedOffset(), lag.getCommittedOffset()),
        Cells.number(lag.hasBounds(), lag.getBounds().getEndOffset()),
        Cells.number(lag.hasOffsetLag(), lag.getOffsetLag()),
        LagCells.records(lag),
        LagCells.timeLag(lag),
        LagCells.span(lag),
        LagCells.status(lag),
        LagCells.trend(lag.getTrend()),
        LagCells.catchUpTime(lag.getCatchUpMs()),
        LagCells.retentionMargin(lag.hasRetentionMarginMs(), lag.getRetentionMarginMs()),
        memberCell(lag.getClientId().isEmpty() ? lag.getMemberId() : lag.getClientId()),
        memberCell(lag.getHost()),
        LagCells.notes(lag));
  }

  private Cell memberCell(String text) {
    if (!showConsumers) {
      return Cell.of("");
    }
    return text.isEmpty() ? Cells.none() : Cell.of(text);
  }

  private static void addSum(TextTable table, GroupLag group) {
    LagSum sum = group.getSum();
    table.setTotals(
        "sum",
        sum.getPartitionCount(),
        "",
        "",
        Cells.number(LagCells.isKnown(sum), sum.getOffsetLag()),
        LagCells.records(sum),
        LagCells.timeLag(group, "max "),
        LagCells.span(group, "max "),
        "",
        LagCells.trend(sum.getTrend()),
        LagCells.catchUpTime(sum.getCatchUpMs()),
        LagCells.retentionMargin(sum.hasRetentionMarginMs(), sum.getRetentionMarginMs()),
        "",
        "",
        LagCells.notes(sum));
  }
}
