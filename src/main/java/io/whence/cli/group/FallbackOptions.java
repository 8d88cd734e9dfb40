package io.whence.cli.group;

import io.whence.cli.csv.OffsetsCsv;
import io.whence.cli.options.TopicPartitionsParser;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.UserConfirmation;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.FallbackChoice;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import io.whence.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/**
 * The options and prompts with which the user accepts or skips fallback offsets during an offset
 * reset. A reset plan lists the new offset for each partition. If a partition has no offset that
 * matches the reset target (for example, no record at or after the requested time), the plan
 * proposes a substitute, called a fallback offset. A fallback offset is committed only if the user
 * accepts it. Not thread-safe.
 */
final class FallbackOptions {
  /** The choice for partitions that {@code --accept-fallback} does not name. */
  static final class DefaultChoice {
    @Option(
        names = "--accept-fallbacks",
        description = "Accept the fallback offset wherever the target cannot be resolved.")
    private boolean accept;

    @Option(
        names = "--leave-out-fallbacks",
        description = "Skip partitions whose fallback offset was not accepted.")
    private boolean leaveOut;
  }

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private DefaultChoice defaultChoice = new DefaultChoice();

  @Option(
      names = "--accept-fallback",
      paramLabel = "TOPIC[:LIST]",
      description = "Accept the fallback offsets of these partitions. Repeatable.")
  private List<String> acceptedPartitionArguments = List.of();

  /**
   * The user's replies at the prompt. A reply is reused if a later plan proposes the same fallback
   * offset.
   */
  private final Map<Proposal, Boolean> replies = new HashMap<>();

  private record Proposal(String group, String topic, int partition, long offset) {
    Proposal(PlanResetResponse plan, PlannedReset reset) {
      this(plan.getGroup(), reset.getTopic(), reset.getPartition(), reset.getPlannedOffset());
    }
  }

  /** Validates the partition lists before any request is sent. */
  void check() {
    TopicPartitionsParser.parseAll("--accept-fallback", acceptedPartitionArguments);
  }

  /**
   * Throws if {@code --accept-fallback} names a topic or partition that appears in none of the
   * plans, because that is probably a typing mistake.
   */
  void requireAcceptedPartitionsInPlans(List<PlanResetResponse> plans) {
    for (TopicPartitions scope :
        TopicPartitionsParser.parseAll("--accept-fallback", acceptedPartitionArguments)) {
      Set<Integer> planned = new HashSet<>();
      plans.stream()
          .flatMap(plan -> plan.getPartitionsList().stream())
          .filter(reset -> reset.getTopic().equals(scope.getTopic()))
          .forEach(reset -> planned.add(reset.getPartition()));
      if (planned.isEmpty()) {
        throw notInPlanError("topic '" + scope.getTopic() + "'");
      }
      for (int partition : scope.getPartitionsList()) {
        if (!planned.contains(partition)) {
          throw notInPlanError("partition " + partition + " of topic '" + scope.getTopic() + "'");
        }
      }
    }
  }

  private static BadInputException notInPlanError(String subject) {
    return new BadInputException(
        "--accept-fallback",
        "--accept-fallback: the plan has no "
            + subject
            + "; nothing was changed. Review the plan with --dry-run");
  }

  /** Returns the partitions whose fallback offset has been neither accepted nor skipped. */
  List<PlannedReset> undecidedFallbacks(PlanResetResponse plan) {
    return fallbacks(plan).stream()
        .filter(
            reset -> !defaultChoice.accept && !defaultChoice.leaveOut && !isAccepted(plan, reset))
        .filter(reset -> !replies.containsKey(new Proposal(plan, reset)))
        .toList();
  }

  /** Asks the user whether to accept each fallback offset that is still undecided. */
  void prompt(PlanResetResponse plan, OutputOptions output) {
    for (PlannedReset reset : undecidedFallbacks(plan)) {
      boolean confirmed =
          UserConfirmation.promptForConfirmation(
              "group '"
                  + plan.getGroup()
                  + "', "
                  + reset.getTopic()
                  + " partition "
                  + reset.getPartition()
                  + ": "
                  + reset.getReason()
                  + ". Reset to offset "
                  + reset.getPlannedOffset()
                  + "?",
              output);
      replies.put(new Proposal(plan, reset), confirmed);
    }
  }

  /** Returns whether applying the plan would commit a new offset for this partition. */
  boolean willCommit(PlanResetResponse plan, PlannedReset reset) {
    return switch (reset.getOutcome()) {
      case PLAN_OUTCOME_MOVE -> true;
      case PLAN_OUTCOME_FALLBACK -> defaultChoice.accept || isAccepted(plan, reset);
      default -> false;
    };
  }

  /**
   * Prints which fallback offsets are accepted and which are skipped. The printed plan does not
   * include these decisions.
   */
  void printDecisions(PlanResetResponse plan, OutputOptions output) {
    PartitionSet acceptedPartitions = new PartitionSet();
    PartitionSet skippedPartitions = new PartitionSet();
    for (PlannedReset reset : fallbacks(plan)) {
      if (willCommit(plan, reset) || defaultChoice.leaveOut) {
        (willCommit(plan, reset) ? acceptedPartitions : skippedPartitions)
            .add(reset.getTopic(), reset.getPartition());
      }
    }
    if (!acceptedPartitions.isEmpty()) {
      output.warn(
          "group " + plan.getGroup() + ": fallback offsets accepted for " + acceptedPartitions);
    }
    if (!skippedPartitions.isEmpty()) {
      output.warn(
          "group " + plan.getGroup() + ": fallback offsets left out for " + skippedPartitions);
    }
  }

  /** Adds the user's decisions about fallback offsets to the ApplyReset request. */
  void addDecisionsTo(PlanResetResponse plan, ApplyResetRequest.Builder request) {
    if (defaultChoice.accept) {
      request.setFallbacks(FallbackChoice.FALLBACK_CHOICE_ACCEPT);
      return;
    }
    if (defaultChoice.leaveOut
        || fallbacks(plan).stream().anyMatch(reset -> isDeclined(plan, reset))) {
      request.setFallbacks(FallbackChoice.FALLBACK_CHOICE_LEAVE_OUT);
    }
    Map<String, TopicPartitions.Builder> topics = new TreeMap<>();
    for (PlannedReset reset : fallbacks(plan)) {
      if (isAccepted(plan, reset)) {
        topics
            .computeIfAbsent(reset.getTopic(), t -> TopicPartitions.newBuilder().setTopic(t))
            .addPartitions(reset.getPartition());
      }
    }
    topics.values().forEach(request::addAcceptedFallbacks);
  }

  private boolean isAccepted(PlanResetResponse plan, PlannedReset reset) {
    return replies.getOrDefault(new Proposal(plan, reset), false)
        || isAcceptedByOption(reset.getTopic(), reset.getPartition());
  }

  private boolean isAcceptedByOption(String topic, int partition) {
    return TopicPartitionsParser.parseAll("--accept-fallback", acceptedPartitionArguments).stream()
        .anyMatch(
            scope ->
                scope.getTopic().equals(topic)
                    && (scope.getPartitionsCount() == 0
                        || scope.getPartitionsList().contains(partition)));
  }

  /** Returns whether to include a {@code --from-file} row that is marked as a fallback offset. */
  boolean includesRow(
      OffsetsCsv.Row row, String reason, boolean preview, boolean mayPrompt, OutputOptions output) {
    if (defaultChoice.accept || isAcceptedByOption(row.topic(), row.partition())) {
      return true;
    }
    String problem =
        "group '"
            + row.group()
            + "', "
            + row.topic()
            + " partition "
            + row.partition()
            + ": "
            + reason;
    if (defaultChoice.leaveOut) {
      output.warn("skipped " + problem);
      return false;
    }
    if (!preview && !mayPrompt) {
      throw new BadInputException(
          "--accept-fallbacks",
          problem
              + "; nothing was changed. Add --accept-fallbacks, --accept-fallback"
              + " TOPIC:PARTITION or --leave-out-fallbacks");
    }
    return preview
        || UserConfirmation.promptForConfirmation(
            problem + ". Reset to offset " + row.offset() + "?", output);
  }

  private boolean isDeclined(PlanResetResponse plan, PlannedReset reset) {
    return !replies.getOrDefault(new Proposal(plan, reset), true);
  }

  private static List<PlannedReset> fallbacks(PlanResetResponse plan) {
    return plan.getPartitionsList().stream()
        .filter(reset -> reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_FALLBACK)
        .toList();
  }

  /** Fails unless every fallback offset was accepted or skipped. */
  void requireDecisions(List<PlanResetResponse> plans) {
    List<String> undecided = new ArrayList<>();
    for (PlanResetResponse plan : plans) {
      for (PlannedReset reset : undecidedFallbacks(plan)) {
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
}
