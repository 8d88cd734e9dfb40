package io.whence.cli;

import io.whence.cli.output.Cells;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.PartitionDescription;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimestampEffect;
import io.whence.v1.TimestampReport;
import io.whence.v1.UnusualRecords;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints a per-partition summary of the records with future, missing or out-of-order timestamps,
 * and their effects on lookups and retention. Immutable.
 */
record TimestampTable(OutputOptions output, TimeDisplay times) {

  /** Prints each partition's timestamp report, and adds any report errors to {@code failures}. */
  void print(DescribeTopicResponse response, Tally failures) {
    List<PartitionDescription> partitionsWithReport = new ArrayList<>();
    for (PartitionDescription partition : response.getPartitionsList()) {
      if (partition.getTimestampReport().hasError()) {
        failures.addFailure(
            "timestamps of " + response.getTopic().getTopic(),
            partition.getPartition(),
            partition.getTimestampReport().getError());
      } else if (partition.hasTimestampReport()) {
        partitionsWithReport.add(partition);
      }
    }
    if (partitionsWithReport.isEmpty()) {
      return;
    }
    output.line("");
    output.line("timestamps", TextStyle.BOLD);
    long unusualPartitionCount =
        partitionsWithReport.stream().filter(TimestampTable::isUnusual).count();
    if (unusualPartitionCount > 0) {
      output.table(table(partitionsWithReport));
    }
    output.line(
        unusualPartitionCount
            + " of "
            + partitionsWithReport.size()
            + " partitions have records with unusual timestamps");
  }

  /** Returns whether the partition has future, missing or out-of-order timestamps. */
  private static boolean isUnusual(PartitionDescription partition) {
    return partition.getTimestampReport().getEffectsCount() > 0;
  }

  private TextTable table(List<PartitionDescription> partitionsWithReport) {
    TextTable table =
        new TextTable(
            TextTable.right("partition"),
            TextTable.left("records"),
            TextTable.right("count"),
            TextTable.right("of"),
            TextTable.right("first offset"),
            TextTable.left("first time (" + times.zoneName() + ")"),
            TextTable.right("last offset"),
            TextTable.left("last time"),
            TextTable.left("effect"));
    for (PartitionDescription partition : partitionsWithReport) {
      TimestampReport report = partition.getTimestampReport();
      row(table, partition, "in the future", report.getFuture(), futureEffect(report));
      row(table, partition, "no timestamp", report.getMissing(), missingEffect(report));
      row(table, partition, "out of order", report.getDisordered(), disorderEffect(report));
    }
    return table;
  }

  private void row(
      TextTable table,
      PartitionDescription partition,
      String category,
      UnusualRecords records,
      String effect) {
    if (records.getCount() > 0) {
      table.add(
          partition.getPartition(),
          new Cell(category, TextStyle.YELLOW),
          records.getCount(),
          partition.getTimestampReport().getRecordCount(),
          records.getFirst().getOffset(),
          time(records.getFirst()),
          records.getLast().getOffset(),
          time(records.getLast()),
          effect);
    }
  }

  private Cell time(RecordInfo info) {
    return info.hasTimestampMs() ? Cell.of(times.text(info.getTimestampMs())) : Cells.none();
  }

  private static String futureEffect(TimestampReport report) {
    return "lookups match too early" + (hasFutureRecords(report) ? retentionEffect(report) : "");
  }

  private static String missingEffect(TimestampReport report) {
    boolean showsRetentionEffect = !hasFutureRecords(report);
    return "skipped by timestamp lookups" + (showsRetentionEffect ? retentionEffect(report) : "");
  }

  private static boolean hasFutureRecords(TimestampReport report) {
    return report.getFuture().getCount() > 0;
  }

  private static String retentionEffect(TimestampReport report) {
    return report.getEffectsList().contains(TimestampEffect.TIMESTAMP_EFFECT_RETENTION_HELD)
        ? "; segments from offset "
            + report.getRetentionHeldFromOffset()
            + " are held back from time-based retention"
        : "";
  }

  private static String disorderEffect(TimestampReport report) {
    return "offset ranges include records outside the time window; up to "
        + TimeDisplay.formatDuration(report.getMaxDisorderMs())
        + " late";
  }
}
