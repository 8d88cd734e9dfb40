package io.whence.cli.group;

import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import io.whence.v1.CommitResult;

/** Prints commit results. Immutable. */
record CommitTable(OutputOptions output) {

  static void collectFailures(CommitOffsetResponse response, Tally tally) {
    for (CommitResult result : response.getResultsList()) {
      if (result.getOutcome() == CommitOutcome.COMMIT_OUTCOME_FAILED || result.hasError()) {
        tally.addFailure(result.getTopic(), result.getPartition(), result.getError());
      }
    }
  }

  void print(CommitOffsetResponse response, String group, boolean dryRun) {
    output.line(
        "group "
            + DisplayText.printable(group)
            + ", source "
            + DisplayText.printable(response.getSource())
            + (dryRun ? ": dry run, nothing was committed" : ""),
        TextStyle.BOLD);
    if (response.getReplayed()) {
      output.line(
          "  duplicate request ID: showing the result of the earlier request", TextStyle.YELLOW);
    }
    output.line("");
    output.table(table(response));
  }

  private static TextTable table(CommitOffsetResponse response) {
    TextTable table =
        new TextTable(
            TextTable.left("topic"),
            TextTable.right("partition"),
            TextTable.left("outcome"),
            TextTable.right("before"),
            TextTable.right("now"));
    for (CommitResult result : response.getResultsList()) {
      table.add(
          result.getTopic(),
          result.getPartition(),
          outcome(result.getOutcome()),
          Cells.number(result.hasOffsetBefore(), result.getOffsetBefore()),
          Cells.number(result.hasOffsetNow(), result.getOffsetNow()));
    }
    return table;
  }

  private static Cell outcome(CommitOutcome outcome) {
    TextStyle style =
        switch (outcome) {
          case COMMIT_OUTCOME_COMMITTED, COMMIT_OUTCOME_UNCHANGED -> TextStyle.GREEN;
          case COMMIT_OUTCOME_FAILED -> TextStyle.RED;
          default -> TextStyle.YELLOW;
        };
    return new Cell(Cells.enumLabel(outcome, "COMMIT_OUTCOME_"), style);
  }
}
