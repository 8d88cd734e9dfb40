package io.whence.cli;

import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.Origin;
import io.whence.v1.Outcome;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQueryResult;
import java.util.Locale;

/** Prints the results of one ResolveTimestamp query. Immutable. */
record ResolveTable(OutputOptions output, TimeDisplay times) {

  private static final String FROM_BROKER_NOTE = "from the broker";

  /** Adds the outcomes and failures of a query to the tally. */
  static void addToTally(TimestampQueryResult result, Tally tally) {
    if (result.hasError()) {
      tally.addFailure("topic " + result.getTopic(), result.getError());
    }
    for (TimestampAnswer answer : result.getAnswersList()) {
      tally.add(answer.getOutcome());
      if (answer.hasError()) {
        tally.addFailure(result.getTopic(), answer.getPartition(), answer.getError());
      }
    }
  }

  /** Prints the resolved time and a row per partition. */
  void print(
      ResolveTimestampResponse response,
      TimestampQueryResult result,
      String isolation,
      String note) {
    if (result.hasError()) {
      return;
    }
    String kind =
        result
            .getPositionKind()
            .name()
            .replaceFirst("^POSITION_KIND_", "")
            .toLowerCase(Locale.ROOT);
    String target =
        result.hasTargetTimestampMs()
            ? " " + times.textWithUtcAndEpoch(result.getTargetTimestampMs())
            : "";
    output.line(
        DisplayText.printable(result.getTopic()) + ": " + kind.replace('_', ' ') + target,
        TextStyle.BOLD);
    if (!note.isEmpty()) {
      output.line("  " + note, TextStyle.PLAIN);
    }
    output.line(
        "  source " + DisplayText.printable(response.getSource()) + ", " + isolation,
        TextStyle.DIM);
    output.line("");
    output.table(table(result));
    output.line("");
  }

  private TextTable table(TimestampQueryResult result) {
    TextTable table =
        new TextTable(
            TextTable.right("partition"),
            TextTable.left("outcome"),
            TextTable.right("offset"),
            TextTable.left(output.timeColumnHeading() + " (" + times.zoneName() + ")"),
            TextTable.right("distance"),
            TextTable.right("log start"),
            TextTable.right("log end"),
            TextTable.left("notes"));
    for (TimestampAnswer answer : result.getAnswersList()) {
      table.add(
          answer.getPartition(),
          Cells.outcome(answer.getOutcome()),
          answer.hasOffset()
              ? new Cell(String.valueOf(answer.getOffset()), TextStyle.BOLD)
              : Cells.none(),
          Cells.time(answer.getRecord(), times),
          answer.hasDistanceMs() ? TimeDisplay.formatSignedDuration(answer.getDistanceMs()) : "",
          answer.hasBounds() ? answer.getBounds().getLogStartOffset() : Cells.none(),
          answer.hasBounds() ? answer.getBounds().getEndOffset() : Cells.none(),
          // start_cut means that deleted records could have changed the result. A bounded result
          // comes from a scan that stopped early, so it may be inexact.
          Cells.notes(
              answer.getRecord(),
              answer.getStartCut(),
              answer.getFutureTimestamp(),
              extraNotes(answer),
              BoundedResults.note(answer.getBounded())));
    }
    return table;
  }

  /**
   * Returns additional notes for a row. The boundary offset, which is set only for --all-after
   * lookups, is the lowest offset from which no record is older than the target time.
   */
  private static String extraNotes(TimestampAnswer answer) {
    boolean boundaryDiffers =
        answer.hasBoundaryOffset()
            && !(answer.hasOffset() && answer.getOffset() == answer.getBoundaryOffset());
    if (boundaryDiffers) {
      return "boundary " + answer.getBoundaryOffset();
    }
    String resumeNote = answer.getOutcome() == Outcome.OUTCOME_AFTER_END ? "resume at log end" : "";
    if (answer.getOrigin() != Origin.ORIGIN_BROKER) {
      return resumeNote;
    }
    return resumeNote.isEmpty() ? FROM_BROKER_NOTE : FROM_BROKER_NOTE + ", " + resumeNote;
  }
}
