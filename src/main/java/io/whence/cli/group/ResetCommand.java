package io.whence.cli.group;

import com.google.common.base.Ticker;
import com.google.protobuf.Message;
import io.whence.cli.csv.GroupCsv;
import io.whence.cli.csv.OffsetsCsv;
import io.whence.cli.csv.OffsetsCsv.Row;
import io.whence.cli.options.Client;
import io.whence.cli.options.DurationText;
import io.whence.cli.options.IsolationOption;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.options.WriterOption;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.UserConfirmation;
import io.whence.cli.output.Watch;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code whence reset} command, which resets the offsets of consumer groups. It first requests
 * a plan for each group, which lists the proposed offset of each partition. The plans are applied
 * only after all of them have been shown, and only if every partition could be planned. Not
 * thread-safe.
 */
@Command(
    name = "reset",
    description = "Reset a consumer group's offsets after previewing the plan.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {
      "  whence reset billing --topic orders --to-time 2024-03-09T14:00 --zone Asia/Shanghai",
      "",
      "If the target cannot be resolved in a partition (for example, no record at or after TIME),",
      "the plan proposes a fallback offset. Accept or skip it at the prompt or with an option."
    })
@Formats(Format.csv)
public final class ResetCommand implements Callable<Integer> {
  private static final Watch.Pause SLEEP = duration -> Thread.sleep(duration.toMillis());

  /** Whether to apply the plan. */
  static final class Mode {
    @Option(
        names = {"--apply", "--execute"},
        description = "Apply the plan without a confirmation prompt. Required without a terminal.")
    private boolean apply;

    @Option(names = "--dry-run", description = "Show the plan without applying it.")
    private boolean dryRun;
  }

  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private TimeOptions times = new TimeOptions();
  @Mixin private IsolationOption isolation = new IsolationOption();
  @Mixin private WriterOption writer = new WriterOption();
  @Mixin private FallbackOptions fallbacks = new FallbackOptions();
  @Mixin private ScanBudgetOption budget = new ScanBudgetOption();
  @Mixin private ResetScope scope = new ResetScope();

  @Option(
      names = "--export",
      description =
          "Print the plan as CSV for --from-file. The plan is not applied unless you add --apply.")
  private boolean export;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      description =
          "Wait up to DURATION for a running group to stop, then plan again and apply. Never removes a"
              + " member.")
  private @Nullable String wait;

  // Accepted and ignored, for compatibility with kafka-consumer-groups.
  @Option(names = "--reset-offsets", hidden = true)
  private boolean unusedResetOffsetsFlag;

  @ArgGroup(exclusive = true, multiplicity = "1")
  private ResetTargetOptions target = new ResetTargetOptions();

  @Spec private @Nullable CommandSpec spec;

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private Mode mode = new Mode();

  @Override
  public Integer call() {
    checkFormat();
    fallbacks.check();
    Optional<Duration> waitLimit = waitLimit();
    PlanTable table = new PlanTable(output, times.display());
    Optional<ResetFile> file = target.file().map(this::read);
    checkUnusedOptions();
    try (Client client = server.connect()) {
      List<PlanResetRequest> requests = requests(client, file);
      List<PlanResetResponse> plans = plan(client, requests);
      fallbacks.requireAcceptedPartitionsInPlans(plans);
      boolean allPlanned =
          show(
              file.map(rows -> plans.stream().map(rows::markFallbacks).toList()).orElse(plans),
              table);
      printWarnings(client, plans);
      if (!allPlanned) {
        return ExitCode.SOME_FAILED;
      }
      if (isEmpty(plans)) {
        output.warn(
            "no partitions to reset; "
                + (file.isPresent()
                    ? "add --accept-fallbacks to use the skipped rows"
                    : "specify a group, and select partitions with --topic"));
        return ExitCode.NOTHING_FOUND;
      }
      if (export) {
        export(plans);
      }
      int exitCode =
          shouldApply(plans)
              ? new ConfirmedReset(client, table, waitLimit).run(requests, plans)
              : ExitCode.SUCCESS;
      return exitCode == ExitCode.SUCCESS
          ? GroupWarnings.exitCode(requests, plans, output)
          : exitCode;
    }
  }

  private static boolean isEmpty(List<PlanResetResponse> plans) {
    return plans.stream().allMatch(plan -> plan.getPartitionsCount() == 0);
  }

  private void checkFormat() {
    if (export && !output.isTable()) {
      throw new BadInputException(
          "--export",
          "--export cannot be combined with --format " + output.format() + "; omit one of them");
    }
    if (mode.apply && output.format() == Format.csv) {
      throw new BadInputException(
          "--format",
          "--format csv only previews a plan; use --export instead to print CSV with --apply");
    }
  }

  private Optional<Duration> waitLimit() {
    if (wait != null && export) {
      throw new BadInputException(
          "--wait",
          "--wait cannot be combined with --export, because the plan can change while it waits;"
              + " omit one of them");
    }
    return Optional.ofNullable(wait)
        .map(text -> DurationText.parseInRange("--wait", text, "1s", "1d", "10m"));
  }

  private void checkUnusedOptions() {
    UnusedOptions unusedOptions = new UnusedOptions(output);
    unusedOptions.warnIf(
        (export || output.format() == Format.csv) && !target.isTime(),
        "on CSV output, unless --to-time is given",
        "--zone");

    unusedOptions.warnIf(isPreview(), "unless the plan is applied", "--writer", "--wait");
  }

  private boolean printsTable() {
    return output.isTable() && !export;
  }

  private boolean isPreview() {
    return !mode.apply && (mode.dryRun || !printsTable());
  }

  private List<PlanResetResponse> plan(Client client, List<PlanResetRequest> requests) {
    List<PlanResetResponse> plans = new ArrayList<>();
    for (PlanResetRequest request : requests) {
      try {
        plans.add(client.groups(groups -> groups.planReset(request)));
      } catch (CallFailedException e) {
        if (requests.size() > 1) {
          output.warn(
              "no group was reset, because group '"
                  + request.getGroup()
                  + "' could not be planned; fix it, or select the others with --group");
        }
        new SimilarGroups(client, server.source(), output).suggestFor(e);
        throw e;
      }
    }
    return plans;
  }

  private void printWarnings(Client client, List<PlanResetResponse> plans) {
    // With --apply, JSON output contains only the results, which do not include the plans'
    // warnings.
    boolean plansHidden = export || (output.json() && mode.apply);
    for (PlanResetResponse plan : plans) {
      if (!output.json() || plansHidden) {
        GroupWarnings.printAlways(plan.getGroup(), plan.getWarningsList(), output);
      }
      if (plansHidden) {
        GroupWarnings.printPartitionWarnings(plan, output);
      }
      fallbacks.printDecisions(plan, output);
    }
    new SimilarGroups(client, server.source(), output)
        .suggestFor(
            plans.stream()
                .filter(PlanResetResponse::getCreatesGroup)
                .map(PlanResetResponse::getGroup)
                .toList());
  }

  private ResetFile read(String file) {
    if (!scope.topics().isEmpty()) {
      throw new BadInputException(
          "--topic",
          "--topic cannot be combined with --from-file; omit it, and keep only the wanted rows in the file");
    }
    return ResetFile.read(file, scope.namedGroups(), output);
  }

  private List<PlanResetRequest> requests(Client client, Optional<ResetFile> file) {
    PlanResetRequest.Builder requestTemplate =
        PlanResetRequest.newBuilder()
            .setSource(server.source())
            .setIsolationLevel(isolation.level())
            .setAllowUnusualTime(times.allowUnusualTime())
            .setScan(budget.options(false));
    if (file.isPresent()) {
      boolean unattended = mode.apply || export;
      boolean preview =
          !unattended && (mode.dryRun || !output.isTable() || !UserConfirmation.canPrompt());
      return file.get()
          .requests(
              requestTemplate.build(),
              (row, reason) -> fallbacks.includesRow(row, reason, preview, !unattended, output));
    }
    List<String> arguments =
        Objects.requireNonNull(spec).commandLine().getParseResult().expandedArgs();
    requestTemplate.setTarget(target.target(times, arguments));
    if (!printsTable() && !target.note().isEmpty()) {
      output.warn(target.note());
    }
    return scope.groups(client, server.source(), output).entrySet().stream()
        .map(
            group ->
                requestTemplate
                    .clone()
                    .setGroup(group.getKey())
                    .addAllTopics(group.getValue())
                    .build())
        .toList();
  }

  /**
   * Prints the plans if the output mode shows them, and returns whether every partition could be
   * planned.
   */
  private boolean show(List<PlanResetResponse> plans, PlanTable table) {
    Tally tally = new Tally();
    plans.forEach(plan -> PlanTable.collectFailures(plan, tally));
    if (output.json()) {
      if (!mode.apply || tally.hasFailures() || isEmpty(plans)) {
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

  private boolean shouldApply(List<PlanResetResponse> plans) {
    if (mode.apply) {
      requireFallbackDecisions(plans);
      return true;
    }
    if (isPreview()) {
      return false;
    }
    if (!UserConfirmation.canPrompt()) {
      throw new BadInputException(
          "--apply",
          "nothing was changed because there is no terminal for a prompt; add --apply to"
              + " confirm, or --dry-run to preview");
    }
    plans.forEach(plan -> fallbacks.prompt(plan, output));
    String changeSummary =
        plans.stream()
            .map(this::describeChanges)
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; "));
    if (changeSummary.isEmpty()) {
      output.line("nothing to change");
      return false;
    }
    if (!UserConfirmation.promptForConfirmation(
        "This resets " + changeSummary + ". Continue?", output)) {
      throw new BadInputException("--apply", "cancelled; nothing was changed");
    }
    return true;
  }

  private String describeChanges(PlanResetResponse plan) {
    if (wait != null && plan.getMembersCount() > 0) {
      return "group '" + plan.getGroup() + "' with a new plan once its members have stopped";
    }
    long changedPartitions =
        plan.getPartitionsList().stream().filter(r -> fallbacks.willCommit(plan, r)).count();
    return changedPartitions == 0
        ? ""
        : Plurals.count(changedPartitions, "partition") + " of group '" + plan.getGroup() + "'";
  }

  private void requireFallbackDecisions(List<PlanResetResponse> plans) {
    List<String> undecided = new ArrayList<>();
    for (PlanResetResponse plan : plans) {
      for (PlannedReset reset : fallbacks.undecidedFallbacks(plan)) {
        undecided.add(reset.getTopic() + ":" + reset.getPartition());
      }
    }
    if (!undecided.isEmpty()) {
      throw new BadInputException(
          "--accept-fallbacks",
          Plurals.count(undecided.size(), "fallback offset")
              + " not accepted ("
              + DisplayText.truncate(String.join(", ", undecided), 200)
              + "); nothing was changed. Add --accept-fallbacks, --accept-fallback"
              + " TOPIC:PARTITION or --leave-out-fallbacks");
    }
  }

  private void export(List<PlanResetResponse> plans) {
    requireFallbackDecisions(plans);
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

  /** Applies the plans after the user has confirmed them. */
  private final class ConfirmedReset {
    private final Client client;
    private final PlanTable table;
    private final Optional<GroupStopWaiter> stopWaiter;

    ConfirmedReset(Client client, PlanTable table, Optional<Duration> waitLimit) {
      this.client = client;
      this.table = table;
      stopWaiter =
          waitLimit.map(
              limit ->
                  new GroupStopWaiter(
                      client, server.source(), output, limit, Ticker.systemTicker(), SLEEP));
    }

    int run(List<PlanResetRequest> requests, List<PlanResetResponse> plans) {
      stopWaiter.ifPresent(waiter -> awaitAll(plans, waiter));
      int exitCode = ExitCode.SUCCESS;
      if (plans.size() == 1) {
        ApplyResetResponse applied =
            stopWaiter.isEmpty()
                ? apply(plans.get(0))
                : applyOrRenew(requests.get(0), plans.get(0));
        if (output.json()) {
          output.printJson(applied);
        }
      } else {
        exitCode =
            new ResetPlanExecutor(plans, output)
                .apply(plan -> applyOrRenew(requests.get(plans.indexOf(plan)), plan));
      }
      new UnusedOptions(output).checkWriter(client, server.source());
      return exitCode;
    }

    /** Waits for all groups to stop before resetting any, so that an interrupt changes nothing. */
    private void awaitAll(List<PlanResetResponse> plans, GroupStopWaiter waiter) {
      for (PlanResetResponse plan : plans) {
        if (plan.getMembersCount() > 0 && !waiter.await(plan.getGroup())) {
          output.warn("group '" + plan.getGroup() + "' did not stop within --wait " + wait);
          return;
        }
      }
    }

    /**
     * Applies a plan. Requests a new plan first if the server has evicted this one, or if {@code
     * --wait} was given and the group was still running.
     */
    private ApplyResetResponse applyOrRenew(PlanResetRequest request, PlanResetResponse plan) {
      PlanRenewer renewer = new PlanRenewer(client, request, plan);
      if (stopWaiter.isEmpty() || plan.getMembersCount() == 0) {
        try {
          return renewer.applyOrRenew(this::apply);
        } catch (CallFailedException e) {
          if (stopWaiter.isEmpty() || !PlanRenewer.isGroupActive(e)) {
            throw e;
          }
        }
      }
      return renewer.applyWhenStopped(stopWaiter.orElseThrow(), this::showAndApply);
    }

    /**
     * Shows and applies a plan that was requested again after waiting for the group to stop. The
     * server rejects the plan if it has failed partitions, or fallback offsets that the user has
     * neither accepted nor skipped.
     */
    private ApplyResetResponse showAndApply(PlanResetResponse renewed) {
      if (renewed.getMembersCount() == 0) {
        if (printsTable()) {
          table.print(renewed, target.describe());
        }
        printWarnings(client, List.of(renewed));
        if (!mode.apply) {
          output.out().flush();
          fallbacks.prompt(renewed, output);
        }
      }
      return apply(renewed);
    }

    private ApplyResetResponse apply(PlanResetResponse plan) {
      ApplyResetRequest.Builder request =
          ApplyResetRequest.newBuilder()
              .setSource(server.source())
              .setPlanId(plan.getPlanId())
              .setWriter(writer.name());
      fallbacks.addDecisionsTo(plan, request);
      ApplyResetResponse applied =
          new RetryingPlanApplier(client, SLEEP).apply(plan.getGroup(), request.build());
      GroupWarnings.printNewWarnings(plan, applied, output);
      if (printsTable()) {
        table.print(applied);
      }
      return applied;
    }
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
}
