package io.whence.cli;

import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.RecordInfo;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;

/**
 * Prints the results of one ResolveWindow query, which maps a time window to an offset range in
 * each partition. If timestamps are out of order, a range can also contain records whose timestamps
 * are outside the window. The "outside" column counts those records. Immutable.
 */
public record WindowTable(OutputOptions output, TimeDisplay times) {

  /** Adds the results and failures of a query to the tally. */
  public static void addToTally(WindowQueryResult result, Tally tally) {
    if (result.hasError()) {
      tally.addFailure("topic " + result.getTopic(), result.getError());
    }
    for (WindowAnswer answer : result.getAnswersList()) {
      tally.add(answer.getOutcome());
      if (answer.hasError()) {
        tally.addFailure(result.getTopic(), answer.getPartition(), answer.getError());
      }
    }
  }

  /** Prints the resolved window, a row per partition and the totals. */
  public void print(String source, WindowQueryResult result, String isolation) {
    if (result.hasError()) {
      return;
    }
    output.line(
        DisplayText.printable(result.getTopic())
            + ": "
            + times.window(result.getFromMs(), result.getToMs()),
        TextStyle.BOLD);
    if (result.getToMs() != Long.MAX_VALUE) {
      output.line(
          "  = ["
              + TimeDisplay.UTC.text(result.getFromMs())
              + ", "
              + TimeDisplay.UTC.text(result.getToMs())
              + "), "
              + result.getFromMs()
              + " to "
              + result.getToMs()
              + " ms",
          TextStyle.DIM);
    }
    output.line("  source " + DisplayText.printable(source) + ", " + isolation, TextStyle.DIM);
    output.line("");
    output.table(table(result));
    output.line("");
  }

  private TextTable table(WindowQueryResult result) {
    boolean isSingleDay =
        times.isSameDay(result.getFromMs(), Math.max(result.getFromMs(), result.getToMs() - 1));
    String dayOrZone = isSingleDay ? times.day(result.getFromMs()) : times.zoneName();
    TextTable table =
        new TextTable(
            TextTable.right("partition"),
            TextTable.left("outcome"),
            TextTable.right("start"),
            TextTable.right("end"),
            TextTable.right("in window"),
            TextTable.right("outside"),
            TextTable.left("first (" + dayOrZone + ")"),
            TextTable.left("last by offset"),
            TextTable.left("notes"));
    Tally tally = new Tally();
    long inWindowCount = 0;
    long outsideCount = 0;
    for (WindowAnswer answer : result.getAnswersList()) {
      tally.add(answer.getOutcome());
      inWindowCount += countInWindow(answer);
      outsideCount += answer.getOutsideCount();
      addRow(table, answer, isSingleDay);
    }
    String found = tally.matchCount() + " of " + tally.resultCount() + " found";
    boolean countsUnknown =
        result.getAnswersList().stream()
            .anyMatch(answer -> answer.getBounded().getCountsUnknown() || answer.hasError());
    table.setTotals(
        "sum",
        found,
        "",
        "",
        countsUnknown ? Cells.unknown() : inWindowCount,
        countsUnknown ? Cells.unknown() : outsideCount,
        "",
        "",
        "");
    return table;
  }

  private void addRow(TextTable table, WindowAnswer answer, boolean isSingleDay) {
    boolean found = answer.hasRange();
    table.add(
        answer.getPartition(),
        Cells.outcome(answer.getOutcome()),
        found
            ? new Cell(String.valueOf(answer.getRange().getStartOffset()), TextStyle.BOLD)
            : Cells.none(),
        found
            ? new Cell(String.valueOf(answer.getRange().getEndOffset()), TextStyle.BOLD)
            : Cells.none(),
        countCell(answer, countInWindow(answer)),
        countCell(answer, answer.getOutsideCount()),
        found ? time(answer.getFirstRecord(), isSingleDay) : Cells.none(),
        found ? time(answer.getLastRecord(), isSingleDay) : Cells.none(),
        // start_cut means that deleted records could have been in the window. A bounded result
        // comes from a scan that stopped early, so it may be inexact.
        Cells.notes(
            answer.getFirstRecord(),
            answer.getStartCut(),
            false,
            BoundedResults.note(answer.getBounded())));
  }

  /** Returns the number of records in the offset range whose timestamps fall within the window. */
  private static long countInWindow(WindowAnswer answer) {
    return answer.getRecordCount() - answer.getOutsideCount();
  }

  private static Cell countCell(WindowAnswer answer, long count) {
    return answer.getBounded().getCountsUnknown()
        ? Cells.unknown()
        : Cells.number(answer.hasRange(), count);
  }

  private Cell time(RecordInfo record, boolean isSingleDay) {
    return record.hasTimestampMs() && isSingleDay
        ? Cell.of(times.timeOfDay(record.getTimestampMs()))
        : Cells.time(record, times);
  }
}
