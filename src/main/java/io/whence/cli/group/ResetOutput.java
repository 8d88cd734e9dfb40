package io.whence.cli.group;

import com.google.protobuf.Message;
import io.whence.cli.csv.GroupCsv;
import io.whence.cli.csv.OffsetsCsv;
import io.whence.cli.csv.OffsetsCsv.Row;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Format;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides what {@code whence reset} prints in each output mode.
 *
 * @param unattended whether {@code --apply} was given, so that nothing is prompted for
 * @param export whether the plans are printed as a file for {@code --from-file}
 */
record ResetOutput(
    OutputOptions output,
    PlanTable table,
    ResetTargetOptions target,
    FallbackOptions fallbacks,
    boolean unattended,
    boolean export) {
  void checkFormat() {
    if (export && !output.isTable()) {
      throw new BadInputException(
          "--export",
          "--export cannot be combined with --format " + output.format() + "; omit one of them");
    }
    if (unattended && output.format() == Format.csv) {
      throw new BadInputException(
          "--format",
          "--format csv only previews a plan; use --export instead to print CSV with --apply");
    }
  }

  boolean printsTable() {
    return output.isTable() && !export;
  }

  void printWarnings(List<PlanResetResponse> plans, SimilarGroups similarGroups) {
    // With --apply, JSON output contains only the results, which do not include the plans'
    // warnings.
    boolean plansHidden = export || (output.json() && unattended);
    for (PlanResetResponse plan : plans) {
      if (!output.json() || plansHidden) {
        GroupWarnings.printAlways(plan.getGroup(), plan.getWarningsList(), output);
      }
      if (plansHidden || output.format() == Format.csv) {
        GroupWarnings.printPartitionWarnings(plan, output);
      }
      fallbacks.printDecisions(plan, output);
    }
    similarGroups.suggestFor(
        plans.stream()
            .filter(PlanResetResponse::getCreatesGroup)
            .map(PlanResetResponse::getGroup)
            .toList());
  }

  /**
   * Prints the plans if the output mode shows them, and returns whether every partition could be
   * planned.
   */
  boolean show(List<PlanResetResponse> plans) {
    Tally tally = new Tally();
    plans.forEach(plan -> PlanTable.collectFailures(plan, tally));
    if (output.json()) {
      if (!unattended || tally.hasFailures() || isEmpty(plans)) {
        printJsonResponses(plans);
      }
      return !tally.hasFailures();
    }
    if (output.format() == Format.csv) {
      new GroupCsv(output).printResetPlans(plans);
    } else if (!export) {
      if (!target.note().isEmpty()) {
        output.line("  " + target.note(), TextStyle.PLAIN);
      }
      plans.forEach(plan -> table.print(plan, target.describe()));
      output.out().flush();
    }
    if (tally.hasFailures()) {
      tally.printFailuresToStderr(output);
      output.warn(
          "nothing was changed because some partitions could not be planned; fix them, or "
              + (target.file().isPresent()
                  ? "remove their rows from the file"
                  : "select the others with --topic"));
    }
    return !tally.hasFailures();
  }

  void export(List<PlanResetResponse> plans) {
    fallbacks.requireDecisions(plans);
    List<Row> rows = new ArrayList<>();
    for (PlanResetResponse plan : plans) {
      for (PlannedReset reset : plan.getPartitionsList()) {
        if (fallbacks.willCommit(plan, reset)
            || reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_UNCHANGED) {
          rows.add(
              new Row(
                  plan.getGroup(),
                  reset.getTopic(),
                  reset.getPartition(),
                  reset.getPlannedOffset()));
        }
      }
    }
    new OffsetsCsv(true, rows).print(output, plans.size() > 1);
  }

  /** Prints one JSON document: the response itself for one group, or a list for several groups. */
  private void printJsonResponses(List<? extends Message> responses) {
    if (responses.size() == 1) {
      output.printJson(responses.get(0));
    } else {
      output.line(toJsonList(responses));
    }
  }

  static String toJsonList(List<? extends Message> responses) {
    return responses.stream()
        .map(OutputOptions::json)
        .collect(Collectors.joining(",\n", "{\"results\": [\n", "\n]}"));
  }

  static boolean isEmpty(List<PlanResetResponse> plans) {
    return plans.stream().allMatch(plan -> plan.getPartitionsCount() == 0);
  }

  /** Shows a plan that was requested again, and prompts for its fallback offsets. */
  void showRenewed(PlanResetResponse plan, SimilarGroups similarGroups) {
    if (printsTable()) {
      table.print(plan, target.describe());
    }
    printWarnings(List.of(plan), similarGroups);
    if (!unattended) {
      output.out().flush();
      fallbacks.prompt(plan, output);
    }
  }

  void showApplied(PlanResetResponse plan, ApplyResetResponse applied) {
    GroupWarnings.printNewWarnings(plan, applied, output);
    if (printsTable()) {
      table.print(applied);
    }
  }
}
