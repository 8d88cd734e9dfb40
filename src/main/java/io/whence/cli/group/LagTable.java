package io.whence.cli.group;

import io.whence.cli.csv.CsvTable;
import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.Ink;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.cli.output.TopicWords;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagStatus;
import io.whence.v1.LagSum;
import io.whence.v1.PartitionLag;
import java.util.ArrayList;
import java.util.List;

/** Prints consumer group lag in records and in time. Immutable. */
public record LagTable(OutputOptions output, TimeDisplay times) {

  static void count(GroupLag group, Tally tally) {
    if (group.hasError()) {
      tally.failed("group " + group.getGroup(), group.getError());
    }
    for (PartitionLag lag : group.getPartitionsList()) {
      if (lag.getStatus() == LagStatus.LAG_STATUS_FAILED || lag.hasError()) {
        tally.failed(lag.getTopic(), lag.getPartition(), lag.getError());
      }
    }
  }

  /** Prints one group: each partition, and the sums. */
  public void print(GetGroupLagResponse response, GroupLag group, String isolation) {
    output.line(
        "group "
            + DisplayText.printable(group.getGroup())
            + (group.getExists() || group.hasError() ? "" : ": no committed offsets"),
        Ink.BOLD);
    printSource(response, isolation);
    if (group.getPartitionsCount() > 0) {
      output.table(partitions(group));
      output.line("");
    }
  }

  /** Prints one line for each group. */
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
            TextTable.right("max staleness"),
            TextTable.right("max span"),
            TextTable.left("unsubscribed"),
            TextTable.left("notes"));
    report.forEach(
        (group, summary) -> {
          LagSum sum = group.getSum();
          table.add(
              group.getGroup(),
              Membership.state(summary),
              Membership.memberCount(summary),
              sum.getPartitionCount(),
              Cells.number(isKnown(sum), sum.getOffsetLag()),
              records(sum),
              Cells.span(sum.hasMaxStalenessMs(), sum.getMaxStalenessMs()),
              isSpanUnknown(group)
                  ? Cells.unknown()
                  : Cells.span(sum.hasMaxSpanMs(), sum.getMaxSpanMs()),
              new Cell(String.join(", ", summary.getUnsubscribedTopicsList()), Ink.YELLOW),
              notes(group));
        });
    output.table(table);
    output.line("");
  }

  void printSumsAsCsv(LagReport report) {
    CsvTable csv =
        CsvTable.start(
            output,
            "group,state,members,partitions,offset_lag,record_lag,max_staleness_ms,max_span_ms,"
                + "unsubscribed_topics,notes");
    report.forEach(
        (group, summary) -> {
          LagSum sum = group.getSum();
          boolean counted = isKnown(sum) && sum.getPartitionsUncounted() == 0;
          csv.row(
              group.getGroup(),
              Membership.state(summary).replace(' ', '_'),
              Membership.memberCount(summary),
              CsvTable.optional(group.hasSum(), sum.getPartitionCount()),
              CsvTable.optional(isKnown(sum), sum.getOffsetLag()),
              CsvTable.optional(counted, sum.getRecordLag()),
              CsvTable.optional(sum.hasMaxStalenessMs(), sum.getMaxStalenessMs()),
              CsvTable.optional(
                  isKnown(sum) && !isSpanUnknown(group) && sum.hasMaxSpanMs(), sum.getMaxSpanMs()),
              String.join(" ", summary.getUnsubscribedTopicsList()),
              notes(group).text());
        });
  }

  private void printSource(GetGroupLagResponse response, String isolation) {
    output.line(
        "  source "
            + DisplayText.printable(response.getSource())
            + ", "
            + isolation
            + ", at "
            + times.text(response.getServerTimeMs()),
        Ink.DIM);
    output.line("");
  }

  private static TextTable partitions(GroupLag group) {
    TextTable table =
        new TextTable(
            TextTable.left("topic"),
            TextTable.right("partition"),
            TextTable.right("committed"),
            TextTable.right("end"),
            TextTable.right("offset lag"),
            TextTable.right("records"),
            TextTable.right("staleness"),
            TextTable.right("span"),
            TextTable.left("status"),
            TextTable.left("notes"));
    for (PartitionLag lag : group.getPartitionsList()) {
      table.add(
          lag.getTopic(),
          lag.getPartition(),
          Cells.number(lag.hasCommittedOffset(), lag.getCommittedOffset()),
          Cells.number(lag.hasBounds(), lag.getBounds().getEndOffset()),
          Cells.number(lag.hasOffsetLag(), lag.getOffsetLag()),
          isUncounted(lag) ? Cells.unknown() : Cells.number(lag.hasRecordLag(), lag.getRecordLag()),
          Cells.span(lag.hasStalenessMs(), lag.getStalenessMs()),
          isUncounted(lag) && !lag.hasSpanMs()
              ? Cells.unknown()
              : Cells.span(lag.hasSpanMs(), lag.getSpanMs()),
          status(lag.getStatus()),
          notes(lag));
    }
    addSum(table, group);
    return table;
  }

  private static void addSum(TextTable table, GroupLag group) {
    LagSum sum = group.getSum();
    table.sum(
        "sum",
        sum.getPartitionCount(),
        "",
        "",
        Cells.number(isKnown(sum), sum.getOffsetLag()),
        records(sum),
        max(sum.hasMaxStalenessMs(), sum.getMaxStalenessMs()),
        isSpanUnknown(group) ? Cells.unknown() : max(sum.hasMaxSpanMs(), sum.getMaxSpanMs()),
        "",
        notes(sum));
  }

  /** The sum is unknown, not 0, if no partition has a known lag. */
  private static boolean isKnown(LagSum sum) {
    return sum.getPartitionCount()
        > sum.getPartitionsWithoutOffset() + sum.getPartitionsStale() + sum.getPartitionsFailed();
  }

  private static boolean isUncounted(PartitionLag lag) {
    return lag.hasOffsetLag() && !lag.hasRecordLag();
  }

  /** A partition can have a span although its records were not counted. */
  private static boolean isSpanUnknown(GroupLag group) {
    return group.getPartitionsList().stream()
            .filter(lag -> isUncounted(lag) && lag.hasSpanMs())
            .count()
        < group.getSum().getPartitionsUncounted();
  }

  private static Cell records(LagSum sum) {
    return sum.getPartitionsUncounted() > 0
        ? Cells.unknown()
        : Cells.number(isKnown(sum), sum.getRecordLag());
  }

  private static Cell max(boolean present, long ms) {
    return present ? Cell.of("max " + TimeDisplay.span(ms)) : Cells.none();
  }

  private static Cell status(LagStatus status) {
    Ink ink =
        switch (status) {
          case LAG_STATUS_CAUGHT_UP -> Ink.GREEN;
          case LAG_STATUS_BEHIND -> Ink.PLAIN;
          case LAG_STATUS_FAILED -> Ink.RED;
          default -> Ink.YELLOW;
        };
    return new Cell(Cells.words(status, "LAG_STATUS_"), ink);
  }

  private static Cell notes(PartitionLag lag) {
    List<String> notes = new ArrayList<>();
    if (lag.hasLostOffsets()) {
      notes.add(TopicWords.count(lag.getLostOffsets(), "offset") + " lost");
    }
    if (lag.hasAheadBy()) {
      notes.add(lag.getAheadBy() + " past the log end");
    }
    if (lag.getFutureTimestamp()) {
      notes.add("future");
    }
    return new Cell(String.join(", ", notes), Ink.YELLOW);
  }

  private static Cell notes(GroupLag group) {
    if (group.hasError()) {
      return new Cell("failed", Ink.RED);
    }
    return group.getExists() ? notes(group.getSum()) : new Cell("no committed offsets", Ink.YELLOW);
  }

  private static Cell notes(LagSum sum) {
    List<String> notes = new ArrayList<>();
    note(notes, sum.getPartitionsWithoutOffset(), "no offset");
    note(notes, sum.getPartitionsStale(), "stale topic");
    note(notes, sum.getPartitionsBelowStart(), "below start");
    note(notes, sum.getPartitionsAheadOfEnd(), "ahead of end");
    note(notes, sum.getPartitionsFailed(), "failed");
    return new Cell(String.join(", ", notes), Ink.YELLOW);
  }

  private static void note(List<String> notes, int count, String what) {
    if (count > 0) {
      notes.add(count + " " + what);
    }
  }
}
