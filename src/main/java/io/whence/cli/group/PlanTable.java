package io.whence.cli.group;

import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.AppliedReset;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Prints offset reset plans, which list the proposed offset for each partition, and the results of
 * applying them. Immutable.
 */
public record PlanTable(OutputOptions output, TimeDisplay times) {

  /** Adds the partitions that could not be planned to the tally's failures. */
  static void collectFailures(PlanResetResponse plan, Tally tally) {
    for (PlannedReset reset : plan.getPartitionsList()) {
      if (reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_FAILED || reset.hasError()) {
        tally.addFailure(
            "group " + plan.getGroup() + ", " + reset.getTopic(),
            reset.getPartition(),
            reset.getError());
      }
    }
  }

  /** Prints a plan. {@code target} describes the requested position, and appears in the heading. */
  public void print(PlanResetResponse plan, String target) {
    String targetTime =
        plan.hasTargetTimestampMs()
            ? " " + times.textWithUtcAndEpoch(plan.getTargetTimestampMs())
            : "";
    output.line(
        "plan for group "
            + DisplayText.printable(plan.getGroup())
            + ": "
            + DisplayText.printable(target)
            + targetTime,
        TextStyle.BOLD);
    output.line(
        "  source "
            + DisplayText.printable(plan.getSource())
            + ", plan expires at "
            + times.text(plan.getExpiresAtMs()),
        TextStyle.DIM);
    String sharedReason = commonReason(plan);
    if (!sharedReason.isEmpty()) {
      output.line("  move: " + DisplayText.printable(sharedReason), TextStyle.PLAIN);
    }
    output.line("");
    output.table(table(plan, sharedReason));
    output.line("");
    printNotes(plan);
  }

  /** Prints the offsets that were read back after the reset. */
  void print(ApplyResetResponse applied) {
    output.line(
        "reset "
            + Plurals.count(applied.getPartitionsCount(), "partition")
            + " of group "
            + DisplayText.printable(applied.getGroup()),
        TextStyle.BOLD);
    output.line("");
    if (applied.getPartitionsCount() == 0) {
      return;
    }
    TextTable table =
        new TextTable(
            TextTable.left("topic"),
            TextTable.right("partition"),
            TextTable.right("before"),
            TextTable.right("now"));
    for (AppliedReset reset : applied.getPartitionsList()) {
      table.add(
          reset.getTopic(),
          reset.getPartition(),
          Cells.number(reset.hasOffsetBefore(), reset.getOffsetBefore()),
          reset.getOffsetAfter());
    }
    output.table(table);
    output.line("");
  }

  /**
   * Returns the reason shared by all partitions whose offset changes, so that it can be printed
   * once. Returns an empty string if their reasons differ.
   */
  private static String commonReason(PlanResetResponse plan) {
    List<String> reasons =
        plan.getPartitionsList().stream()
            .filter(reset -> reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_MOVE)
            .map(PlannedReset::getReason)
            .distinct()
            .toList();
    return reasons.size() == 1 ? reasons.get(0) : "";
  }

  private TextTable table(PlanResetResponse plan, String commonReason) {
    TextTable table =
        new TextTable(
            TextTable.left("topic"),
            TextTable.right("partition"),
            TextTable.left("outcome"),
            TextTable.right("before"),
            TextTable.right("planned"),
            TextTable.right("skipped"),
            TextTable.right("replayed"),
            TextTable.right("distance"),
            TextTable.left(output.timeColumnHeading() + " (" + times.zoneName() + ")"),
            TextTable.left("reason"));
    List<PlannedReset> resets = plan.getPartitionsList();
    for (PlannedReset reset : resets) {
      table.add(
          reset.getTopic(),
          reset.getPartition(),
          outcome(reset.getOutcome()),
          Cells.number(reset.hasOffsetBefore(), reset.getOffsetBefore()),
          Cells.number(reset.hasPlannedOffset(), reset.getPlannedOffset()),
          skippedRecordsCell(List.of(reset)),
          replayedRecordsCell(List.of(reset)),
          reset.hasTimeDistanceMs()
              ? TimeDisplay.formatSignedDuration(reset.getTimeDistanceMs())
              : "",
          Cells.time(reset.getRecord(), times),
          showsReasonInRow(reset, commonReason) ? reset.getReason() : "");
    }
    Cell skipped = skippedRecordsCell(resets);
    Cell replayed = replayedRecordsCell(resets);
    table.setTotals("sum", resets.size(), "", "", "", skipped, replayed, "", "", "");
    return table;
  }

  /**
   * Returns whether the explanation of a partition's planned offset (the reason) is printed in its
   * table row. The reason for a fallback offset (proposed when the target has no match) is too long
   * for a cell, so it is printed below the table.
   */
  private static boolean showsReasonInRow(PlannedReset reset, String commonReason) {
    return reset.getOutcome() != PlanOutcome.PLAN_OUTCOME_FALLBACK
        && !reset.hasError()
        && !reset.getReason().equals(commonReason);
  }

  private void printNotes(PlanResetResponse plan) {
    Map<String, PartitionSet> partitionsByNote = new LinkedHashMap<>();
    for (PlannedReset reset : plan.getPartitionsList()) {
      List<String> notes = new ArrayList<>(reset.getWarningsList());
      if (reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_FALLBACK) {
        notes.add(0, reset.getReason());
      }
      for (String note : notes) {
        partitionsByNote
            .computeIfAbsent(note, key -> new PartitionSet())
            .add(reset.getTopic(), reset.getPartition());
      }
    }
    partitionsByNote.forEach((note, partitions) -> output.note(partitions + ": " + note));
    boolean anyCountUnknown =
        plan.getPartitionsList().stream()
            .anyMatch(
                reset ->
                    isRecordCountUnknown(
                        reset, reset.hasRecordsSkipped() && reset.hasRecordsReplayed()));
    if (anyCountUnknown) {
      output.note("<=: upper bound from the offsets; to count, raise --scan-budget (up to 1G)");
    }
    if (anyCountUnknown || !partitionsByNote.isEmpty()) {
      output.line("");
    }
  }

  /**
   * Returns whether the number of skipped or replayed records is unknown for a partition that has
   * both a committed and a planned offset.
   */
  private static boolean isRecordCountUnknown(PlannedReset reset, boolean hasRecordCount) {
    return !hasRecordCount && reset.hasOffsetBefore() && reset.hasPlannedOffset();
  }

  private static Cell recordCountCell(
      List<PlannedReset> resets,
      Predicate<PlannedReset> hasRecordCount,
      ToLongFunction<PlannedReset> count,
      int direction) {
    long sum = 0;
    for (PlannedReset reset : resets) {
      // If the record count is unknown, use the difference between the offsets. This is an upper
      // bound, because it includes compaction gaps and transaction markers.
      sum +=
          isRecordCountUnknown(reset, hasRecordCount.test(reset))
              ? Math.max(0, direction * (reset.getPlannedOffset() - reset.getOffsetBefore()))
              : count.applyAsLong(reset);
    }
    return resets.stream()
            .anyMatch(reset -> isRecordCountUnknown(reset, hasRecordCount.test(reset)))
        ? new Cell("<=" + sum, TextStyle.YELLOW)
        : Cells.number(resets.stream().anyMatch(hasRecordCount), sum);
  }

  private static Cell skippedRecordsCell(List<PlannedReset> resets) {
    return recordCountCell(
        resets, PlannedReset::hasRecordsSkipped, PlannedReset::getRecordsSkipped, 1);
  }

  private static Cell replayedRecordsCell(List<PlannedReset> resets) {
    return recordCountCell(
        resets, PlannedReset::hasRecordsReplayed, PlannedReset::getRecordsReplayed, -1);
  }

  private static Cell outcome(PlanOutcome outcome) {
    TextStyle style =
        switch (outcome) {
          case PLAN_OUTCOME_MOVE, PLAN_OUTCOME_UNCHANGED -> TextStyle.GREEN;
          case PLAN_OUTCOME_FAILED -> TextStyle.RED;
          default -> TextStyle.YELLOW;
        };
    return new Cell(Cells.enumLabel(outcome, "PLAN_OUTCOME_"), style);
  }
}
