package io.whence.cli.group;

import io.whence.cli.output.ExitCode;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints warnings that concern a whole commit or reset. */
final class GroupWarnings {
  private GroupWarnings() {}

  /**
   * Prints warnings to standard error, so that exported CSV stays parsable. Prints nothing with
   * JSON output, because the document already contains the warnings.
   */
  static void print(String group, List<String> warnings, OutputOptions output) {
    if (!output.json()) {
      printAlways(group, warnings, output);
    }
  }

  static void printAlways(String group, List<String> warnings, OutputOptions output) {
    warnings.forEach(warning -> output.warn("warning: group " + group + ": " + warning));
  }

  /**
   * Prints the skipped partitions and row warnings of a plan, for output modes that do not print
   * the plan.
   */
  static void printRowNotes(PlanResetResponse plan, OutputOptions output) {
    Map<String, PartitionSet> notes = new LinkedHashMap<>();
    for (PlannedReset reset : plan.getPartitionsList()) {
      List<String> rowNotes = new ArrayList<>(reset.getWarningsList());
      if (reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_SKIP) {
        rowNotes.add(0, "skipped: " + reset.getReason());
      }
      rowNotes.forEach(
          note ->
              notes
                  .computeIfAbsent(note, key -> new PartitionSet())
                  .add(reset.getTopic(), reset.getPartition()));
    }
    notes.forEach(
        (note, partitions) ->
            printAlways(plan.getGroup(), List.of(partitions + ": " + note), output));
  }

  /** Prints the warnings of an applied reset that its plan did not have. */
  static void printNew(PlanResetResponse plan, ApplyResetResponse applied, OutputOptions output) {
    List<String> added = new ArrayList<>(applied.getWarningsList());
    added.removeAll(plan.getWarningsList());
    print(plan.getGroup(), added, output);
  }

  /**
   * Returns the exit code of a completed reset. It is {@code NOTHING_FOUND} if a reset with {@code
   * --from-source} skipped every partition.
   */
  static int exitCode(
      List<PlanResetRequest> requests, List<PlanResetResponse> plans, OutputOptions output) {
    boolean fromAnotherSource =
        requests.stream().anyMatch(request -> request.getTarget().hasSourceGroup());
    boolean allSkipped =
        plans.stream()
            .flatMap(plan -> plan.getPartitionsList().stream())
            .allMatch(reset -> reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_SKIP);
    if (!fromAnotherSource || !allSkipped) {
      return ExitCode.SUCCESS;
    }
    output
        .err()
        .println(
            "whence: every partition was skipped; if mirroring renamed the topics, add"
                + " --mirror-prefix or --mirror-topic");
    return ExitCode.NOTHING_FOUND;
  }
}
