package io.whence.cli.group;

import io.whence.cli.csv.OffsetsCsv;
import io.whence.cli.csv.OffsetsCsv.Row;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.v1.PartitionOffset;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The rows of the {@code --from-file} CSV file that a group offset reset uses. Each row has a
 * group, a partition and an offset. If the tool that wrote the file found no record at the
 * requested reset position, it substituted another offset, which is called a fallback offset.
 * Immutable.
 */
record ResetFile(OffsetsCsv csv) {

  /** Reads the file and keeps the rows of the given groups, or all rows if the list is empty. */
  static ResetFile read(String file, List<String> groups, OutputOptions output) {
    OffsetsCsv csv = OffsetsCsv.read(file, output::warn);
    if (!csv.hasGroups() && groups.isEmpty()) {
      throw new BadInputException(
          "GROUP", file + " has no group column; specify the group to reset, without --all-groups");
    }
    List<Row> rows = new ArrayList<>();
    int skipped = 0;
    for (Row row : csv.rows()) {
      if (!csv.hasGroups()) {
        groups.forEach(
            group -> rows.add(new Row(group, row.topic(), row.partition(), row.offset())));
      } else if (groups.isEmpty() || groups.contains(row.group())) {
        rows.add(row);
      } else {
        skipped++;
      }
    }
    for (String group : groups) {
      if (rows.stream().noneMatch(row -> row.group().equals(group))) {
        throw new BadInputException(
            "GROUP",
            file
                + " has no offsets for group '"
                + group
                + "'; check the name, or omit it to reset every group in the file");
      }
    }
    if (skipped > 0) {
      output.warn(file + ": skipped " + Plurals.count(skipped, "row") + " of other groups");
    }
    return new ResetFile(new OffsetsCsv(true, rows, csv.fallbacks()));
  }

  /**
   * Returns one request per group, in file order. The server cannot distinguish fallback offsets
   * from ordinary offsets, so they are filtered here. A row with a fallback offset is included only
   * if {@code keepFallback} returns true for the row and the reason for its fallback.
   */
  List<PlanResetRequest> requests(
      PlanResetRequest requestTemplate, BiPredicate<Row, String> keepFallback) {
    Map<String, PlanResetRequest.Builder> requests = new LinkedHashMap<>();
    for (Row row : csv.rows()) {
      if (fallbackReason(row.group(), row.topic(), row.partition())
          .map(reason -> keepFallback.test(row, reason))
          .orElse(true)) {
        requests
            .computeIfAbsent(row.group(), group -> requestTemplate.toBuilder().setGroup(group))
            .getTargetBuilder()
            .getOffsetsBuilder()
            .addOffsets(
                PartitionOffset.newBuilder()
                    .setTopic(row.topic())
                    .setPartition(row.partition())
                    .setOffset(row.offset()));
      }
    }
    return requests.values().stream().map(PlanResetRequest.Builder::build).toList();
  }

  /**
   * Returns a copy of the plan for display, in which partitions whose offset was a fallback in the
   * file have the outcome {@code FALLBACK}.
   */
  PlanResetResponse markFallbacks(PlanResetResponse plan) {
    PlanResetResponse.Builder marked = plan.toBuilder();
    for (PlannedReset.Builder reset : marked.getPartitionsBuilderList()) {
      boolean hasTargetOffset =
          reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_MOVE
              || reset.getOutcome() == PlanOutcome.PLAN_OUTCOME_UNCHANGED;
      fallbackReason(plan.getGroup(), reset.getTopic(), reset.getPartition())
          .filter(reason -> hasTargetOffset)
          .ifPresent(
              reason -> reset.setOutcome(PlanOutcome.PLAN_OUTCOME_FALLBACK).setReason(reason));
    }

    return marked.build();
  }

  private Optional<String> fallbackReason(String group, String topic, int partition) {
    if (csv.isFallback(topic, partition)) {
      return Optional.of(
          "Kafka's export found no matching record and substituted the log end offset");
    }
    return csv.isPlannedFallback(group, topic, partition)
        ? Optional.of("the saved plan proposed this offset as a fallback")
        : Optional.empty();
  }
}
