package io.whence.cli.group;

import com.google.protobuf.Message;
import io.whence.cli.csv.GroupCsv;
import io.whence.cli.csv.OffsetsCsv;
import io.whence.cli.csv.OffsetsCsv.Row;
import io.whence.cli.options.Client;
import io.whence.cli.options.IsolationOption;
import io.whence.cli.options.ScanBudgetOption;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.options.WriterOption;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Consent;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Format;
import io.whence.cli.output.Formats;
import io.whence.cli.output.Ink;
import io.whence.cli.output.OutcomeUnknownException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TopicWords;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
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
 * Plans resets and applies them: all plans are shown, and all are fit to be applied, before the
 * first is. Single-writer.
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
  /** What to do with the plan. Single-writer. */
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
      description = "Print the plan as CSV for --from-file. Applies it only with --apply.")
  private boolean export;

  @Option(names = "--reset-offsets", hidden = true)
  private boolean unusedKafkaAction;

  @ArgGroup(exclusive = true, multiplicity = "1")
  private ResetTargetChoice target = new ResetTargetChoice();

  @Spec private @Nullable CommandSpec spec;

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private Mode mode = new Mode();

  @Override
  public Integer call() {
    checkFormat();
    fallbacks.check();
    PlanTable table = new PlanTable(output, times.display());
    Optional<ResetFile> file = target.file().map(this::read);
    try (Client client = server.connect()) {
      List<PlanResetResponse> plans = new ArrayList<>();
      List<PlanResetRequest> requests = requests(client, file);
      for (PlanResetRequest request : requests) {
        plans.add(client.groups(groups -> groups.planReset(request)));
      }
      fallbacks.requirePlanned(plans);
      boolean ready =
          show(
              file.map(rows -> plans.stream().map(rows::markFallbacks).toList()).orElse(plans),
              table);
      plans.forEach(plan -> GroupWarnings.print(plan.getGroup(), plan.getWarningsList(), output));
      if (!ready) {
        return ExitCode.SOME_FAILED;
      }
      if (plans.stream().allMatch(plan -> plan.getPartitionsCount() == 0)) {
        output.err().println("whence: no partitions to reset; select them with --topic");
        return ExitCode.NOTHING_FOUND;
      }
      if (export) {
        export(plans);
      }
      if (isWanted(plans)) {
        apply(client, plans, table);
      }
      return GroupWarnings.exitCode(requests, plans, output);
    }
  }

  private void checkFormat() {
    if (export && !output.isTable()) {
      throw new BadInputException(
          "--export", "--export cannot be combined with --format " + output.format());
    }
    if (mode.apply && output.format() == Format.csv) {
      throw new BadInputException(
          "--format", "--format csv only previews a plan; use --export with --apply");
    }
  }

  private ResetFile read(String file) {
    if (!scope.topics().isEmpty()) {
      throw new BadInputException("--topic", "--topic cannot be combined with --from-file");
    }
    return ResetFile.read(file, scope.namedGroups(), output);
  }

  private List<PlanResetRequest> requests(Client client, Optional<ResetFile> file) {
    PlanResetRequest.Builder base =
        PlanResetRequest.newBuilder()
            .setSource(server.source())
            .setIsolationLevel(isolation.level())
            .setAllowUnusualTime(times.allowUnusualTime())
            .setScan(budget.options(false));
    if (file.isPresent()) {
      boolean unattended = mode.apply || export;
      boolean preview = !unattended && (mode.dryRun || !output.isTable() || !Consent.canAsk());
      return file.get()
          .requests(base.build(), row -> fallbacks.keeps(row, preview, !unattended, output));
    }
    List<String> arguments =
        Objects.requireNonNull(spec).commandLine().getParseResult().expandedArgs();
    base.setTarget(target.target(times, arguments));
    return scope.groups(client, server.source(), output).entrySet().stream()
        .map(group -> base.clone().setGroup(group.getKey()).addAllTopics(group.getValue()).build())
        .toList();
  }

  /** Shows the plans as far as the mode wants it; returns whether all could be planned. */
  private boolean show(List<PlanResetResponse> plans, PlanTable table) {
    Tally tally = new Tally();
    plans.forEach(plan -> PlanTable.count(plan, tally));
    if (output.json()) {
      if (!mode.apply || tally.hasFailures()) {
        documents(plans);
      }
      return !tally.hasFailures();
    }
    if (output.format() == Format.csv) {
      new GroupCsv(output).plans(plans);
    } else if (!export) {
      if (!target.note().isEmpty()) {
        output.line("  " + target.note(), Ink.PLAIN);
      }
      plans.forEach(plan -> table.print(plan, target.words()));
      output.out().flush();
    }
    if (tally.hasFailures()) {
      tally.printFailuresToStderr(output);
      output
          .err()
          .println(
              "whence: nothing was changed because some partitions could not be planned; fix or"
                  + " exclude them and retry");
    }
    return !tally.hasFailures();
  }

  private boolean isWanted(List<PlanResetResponse> plans) {
    if (mode.apply) {
      requireDecisions(plans);
      return true;
    }
    if (mode.dryRun || export || !output.isTable()) {
      return false;
    }
    if (!Consent.canAsk()) {
      throw new BadInputException(
          "--apply",
          "nothing was changed because there is no terminal for a prompt; add --apply to"
              + " confirm, or --dry-run to preview");
    }
    plans.forEach(plan -> fallbacks.ask(plan, output));
    String effect =
        plans.stream()
            .map(this::effect)
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining("; "));
    if (effect.isEmpty()) {
      output.line("nothing to change");
      return false;
    }
    if (!Consent.isGranted("This resets " + effect + ". Continue?", output)) {
      throw new BadInputException("--apply", "cancelled; nothing was changed");
    }
    return true;
  }

  private String effect(PlanResetResponse plan) {
    long moved = plan.getPartitionsList().stream().filter(r -> fallbacks.commits(plan, r)).count();
    return moved == 0
        ? ""
        : TopicWords.count(moved, "partition") + " of group '" + plan.getGroup() + "'";
  }

  private void requireDecisions(List<PlanResetResponse> plans) {
    List<String> undecided = new ArrayList<>();
    for (PlanResetResponse plan : plans) {
      for (PlannedReset reset : fallbacks.undecided(plan)) {
        undecided.add(reset.getTopic() + ":" + reset.getPartition());
      }
    }
    if (!undecided.isEmpty()) {
      throw new BadInputException(
          "--accept-fallbacks",
          TopicWords.count(undecided.size(), "fallback offset")
              + " not accepted ("
              + DisplayText.cut(String.join(", ", undecided), 200)
              + "); nothing was changed. Add --accept-fallbacks, --accept-fallback"
              + " TOPIC:PARTITION or --leave-out-fallbacks");
    }
  }

  private void export(List<PlanResetResponse> plans) {
    requireDecisions(plans);
    List<Row> rows = new ArrayList<>();
    for (PlanResetResponse plan : plans) {
      for (PlannedReset reset : plan.getPartitionsList()) {
        if (fallbacks.commits(plan, reset)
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

  private void apply(Client client, List<PlanResetResponse> plans, PlanTable table) {
    PlanApplication application =
        new PlanApplication(client, span -> Thread.sleep(span.toMillis()));
    List<ApplyResetResponse> applied = new ArrayList<>();
    for (PlanResetResponse plan : plans) {
      ApplyResetRequest.Builder request =
          ApplyResetRequest.newBuilder()
              .setSource(server.source())
              .setPlanId(plan.getPlanId())
              .setWriter(writer.name());
      fallbacks.decide(plan, request);
      try {
        applied.add(application.apply(plan.getGroup(), request.build()));
        GroupWarnings.printNew(plan, applied.get(applied.size() - 1), output);
      } catch (CallFailedException | OutcomeUnknownException e) {
        applied.forEach(
            done ->
                output
                    .err()
                    .println(
                        "whence: group "
                            + DisplayText.printable(done.getGroup())
                            + " was reset before this failure"));
        throw e;
      }
      if (output.isTable() && !export) {
        table.print(applied.get(applied.size() - 1));
      }
    }
    if (output.json()) {
      documents(applied);
    }
  }

  /** Prints one document: a response, or with several groups a list of them. */
  private void documents(List<? extends Message> responses) {
    if (responses.size() == 1) {
      output.document(responses.get(0));
      return;
    }
    output.line(
        responses.stream()
            .map(OutputOptions::json)
            .collect(Collectors.joining(",\n", "{\"results\": [\n", "\n]}")));
  }
}
