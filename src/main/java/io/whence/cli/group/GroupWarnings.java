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

/**
 * Prints the warnings that the server returns for an offset commit or an offset reset. A reset plan
 * is the list of proposed offset changes, with one row per partition.
 */
final class GroupWarnings {
  private GroupWarnings() {}

  /**
   * Prints warnings to standard error, so that exported CSV stays parsable. Prints nothing with
   * JSON output, because the JSON response already contains the warnings.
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
   * Prints the partitions that a plan skips and the warnings for individual partitions. Used when
   * the output does not include the plan itself.
   */
  static void printPartitionWarnings(PlanResetResponse plan, OutputOptions output) {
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

  /**
   * Prints the warnings that were returned when the reset was applied, except those already in the
   * plan.
   */
  static void printNewWarnings(
      PlanResetResponse plan, ApplyResetResponse applied, OutputOptions output) {
    List<String> newWarnings = new ArrayList<>(applied.getWarningsList());
    newWarnings.removeAll(plan.getWarningsList());
    print(plan.getGroup(), newWarnings, output);
  }

  /**
   * Returns the exit code of a completed reset. It is {@code NOTHING_FOUND} if the reset was meant
   * to translate offsets from another cluster ({@code --from-source}) but skipped every partition.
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
