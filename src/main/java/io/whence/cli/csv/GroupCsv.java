package io.whence.cli.csv;

import static io.whence.cli.csv.CsvTable.name;
import static io.whence.cli.csv.CsvTable.optional;

import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GroupOffsetsResult;
import io.whence.v1.OffsetResult;
import io.whence.v1.OffsetStatus;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import java.util.List;

/**
 * Prints the CSV output of the consumer group commands. Scripts depend on the column order, so add
 * new columns only at the end.
 */
public record GroupCsv(OutputOptions output) {
  /**
   * Prints committed offsets. The offset cell is empty unless the status is CURRENT, so that a user
   * who restores offsets from this output cannot commit an invalid offset by accident.
   */
  public void printOffsets(FetchOffsetResponse response) {
    CsvTable csv = CsvTable.start(output, "group,topic,partition,offset,status,metadata");
    for (GroupOffsetsResult group : response.getResultsList()) {
      for (OffsetResult offset : group.getOffsetsList()) {
        csv.row(
            group.getGroup(),
            offset.getTopic(),
            offset.getPartition(),
            optional(
                offset.getStatus() == OffsetStatus.OFFSET_STATUS_CURRENT,
                offset.getCommitted().getNextOffset()),
            name(offset.getStatus(), "OFFSET_STATUS_"),
            DisplayText.printable(offset.getCommitted().getMetadata()));
      }
    }
  }

  /** Prints offset reset plans, with one row per group and partition. */
  public void printResetPlans(List<PlanResetResponse> plans) {
    CsvTable csv =
        CsvTable.start(
            output,
            "group,topic,partition,offset_before,offset_after,outcome,records_skipped,"
                + "records_replayed,reason,warnings");
    for (PlanResetResponse plan : plans) {
      for (PlannedReset reset : plan.getPartitionsList()) {
        csv.row(
            plan.getGroup(),
            reset.getTopic(),
            reset.getPartition(),
            optional(reset.hasOffsetBefore(), reset.getOffsetBefore()),
            optional(reset.hasPlannedOffset(), reset.getPlannedOffset()),
            name(reset.getOutcome(), "PLAN_OUTCOME_"),
            optional(reset.hasRecordsSkipped(), reset.getRecordsSkipped()),
            optional(reset.hasRecordsReplayed(), reset.getRecordsReplayed()),
            reset.getReason(),
            String.join("; ", reset.getWarningsList()));
      }
    }
  }
}
