package io.whence.cli;

import io.whence.cli.output.Cells;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.cli.output.TopicSummaryText;
import io.whence.v1.DamagedRange;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.PartitionDescription;
import io.whence.v1.PreloadState;
import io.whence.v1.SegmentDescription;
import io.whence.v1.TimestampHealth;
import java.util.List;
import java.util.TreeMap;

/**
 * Prints a DescribeTopic response as tables. The note "followed from N" means that Whence
 * replicates the partition only from offset N onward. The note "future" means that the largest
 * timestamp is later than the server's time. The "disorder" column is the largest amount by which a
 * timestamp is older than that of an earlier record. Immutable.
 */
record DescribeTables(OutputOptions output, TimeDisplay times) {

  void print(DescribeTopicResponse response) {
    output.line(TopicSummaryText.of(response.getTopic()), TextStyle.BOLD);
    new TreeMap<>(response.getConfigMap())
        .forEach(
            (key, value) ->
                output.line(DisplayText.printable("  " + key + "=" + value), TextStyle.DIM));
    new IndexSummary(output, times).print(response);
    printMemoryCoverage(response);
    printIndexProblem(response);
    output.line("");
    output.table(partitionTable(response));
    IndexTable index = new IndexTable(output, times);
    index.print(response.getPartitionsList());
    index.printReplicas(response.getPartitionsList());
    Tally failures = new Tally();
    for (PartitionDescription partition : response.getPartitionsList()) {
      if (partition.hasError()) {
        failures.addFailure(
            response.getTopic().getTopic(), partition.getPartition(), partition.getError());
      }
      partition.getDamagesList().forEach(corruption -> printCorruption(partition, corruption));
      if (partition.getSegmentsCount() > 0) {
        output.line("");
        output.line("partition " + partition.getPartition(), TextStyle.BOLD);
        output.table(segmentTable(partition));
      }
    }
    new TimestampTable(output, times).print(response, failures);
    failures.printFailures(output);
  }

  /** Reports failing replicas that show no error, because the brokers serve their partitions. */
  private void printIndexProblem(DescribeTopicResponse response) {
    List<String> problems =
        response.getPartitionsList().stream()
            .filter(partition -> !partition.hasError() && partition.getIndex().hasProblem())
            .map(partition -> partition.getIndex().getProblem())
            .toList();
    if (!problems.isEmpty()) {
      output.line(
          "  indexing fails in %s of %s partitions: %s"
              .formatted(
                  problems.size(),
                  response.getPartitionsCount(),
                  DisplayText.printable(problems.get(0))));
    }
  }

  private void printMemoryCoverage(DescribeTopicResponse response) {
    response.getPartitionsList().stream()
        .map(PartitionDescription::getPreload)
        .filter(PreloadState::hasInMemoryFromMs)
        .mapToLong(PreloadState::getInMemoryFromMs)
        .max()
        .ifPresent(
            fromMs ->
                output.line(
                    "  timestamp lookups: from memory since %s (%s), from the index on disk before that"
                        .formatted(times.text(fromMs), times.zoneName())));
  }

  private TextTable partitionTable(DescribeTopicResponse response) {
    String zone = " (" + times.zoneName() + ")";
    TextTable table =
        new TextTable(
            TextTable.right("partition"),
            TextTable.right("start"),
            TextTable.right("end"),
            TextTable.right("stable"),
            TextTable.right("records"),
            TextTable.right("bytes"),
            TextTable.right("segments"),
            TextTable.right("in memory"),
            TextTable.left("min timestamp" + zone),
            TextTable.left("max timestamp"),
            TextTable.right("disorder"),
            TextTable.left("notes"));
    for (PartitionDescription partition : response.getPartitionsList()) {
      TimestampHealth stats = partition.getTimestamps();
      boolean unindexed = IndexTable.isUnindexed(partition);
      boolean allStable = partition.getLastStableOffset() == partition.getHighWatermark();
      table.add(
          partition.getPartition(),
          partition.getLogStartOffset(),
          partition.getHighWatermark(),
          allStable ? "" : partition.getLastStableOffset(),
          unindexed ? "" : stats.getRecordCount(),
          unindexed ? "" : partition.getSizeBytes(),
          unindexed ? "" : partition.getSegmentCount(),
          inMemorySegmentsCell(partition),
          unindexed ? "" : time(stats.hasMinTimestampMs(), stats.getMinTimestampMs()),
          partition.hasMaxTimestampMs() && unindexed
              ? time(true, partition.getMaxTimestampMs())
              : time(stats.hasMaxTimestampMs(), stats.getMaxTimestampMs()),
          stats.getMaxDisorderMs() == 0 ? "" : TimeDisplay.formatDuration(stats.getMaxDisorderMs()),
          notes(partition));
    }
    return table;
  }

  private static Cell inMemorySegmentsCell(PartitionDescription partition) {
    PreloadState preload = partition.getPreload();
    return preload.getUnloadedSegmentCount() == 0
        ? Cell.of(partition.hasPreload() && !IndexTable.isUnindexed(partition) ? "all" : "")
        : Cell.of(String.valueOf(preload.getLoadedSegmentCount()));
  }

  private TextTable segmentTable(PartitionDescription partition) {
    TextTable table =
        new TextTable(
            TextTable.right("base offset"),
            TextTable.right("next offset"),
            TextTable.right("records"),
            TextTable.right("bytes"),
            TextTable.right("index bytes"),
            TextTable.left("min timestamp (" + times.zoneName() + ")"),
            TextTable.left("max timestamp"),
            TextTable.left("notes"));
    for (SegmentDescription segment : partition.getSegmentsList()) {
      table.add(
          segment.getBaseOffset(),
          segment.getNextOffset(),
          segment.getRecordCount(),
          segment.getSizeBytes(),
          segment.getTimelineBytes(),
          time(segment.hasMinTimestampMs(), segment.getMinTimestampMs()),
          time(segment.hasMaxTimestampMs(), segment.getMaxTimestampMs()),
          notes(segment));
    }
    return table;
  }

  private static String notes(SegmentDescription segment) {
    if (segment.getActive()) {
      return "active";
    }
    return segment.getPreloaded() ? "" : "not in memory";
  }

  private Cell time(boolean present, long epochMs) {
    return present ? Cell.of(times.text(epochMs)) : Cells.none();
  }

  private static Cell notes(PartitionDescription partition) {
    if (partition.hasError()) {
      return new Cell("failed", TextStyle.RED);
    }
    if (partition.getDamagesCount() > 0) {
      return new Cell("corrupt", TextStyle.RED);
    }
    if (partition.hasFollowedFrom()) {
      return new Cell("followed from " + partition.getFollowedFrom(), TextStyle.YELLOW);
    }
    if (partition.getTimestamps().getFuture()
        || (IndexTable.isUnindexed(partition)
            && TimeDisplay.isFuture(partition.getMaxTimestampMs(), System.currentTimeMillis()))) {
      return new Cell("future", TextStyle.YELLOW);
    }
    long withoutTimestampCount = partition.getTimestamps().getWithoutTimestampCount();
    return withoutTimestampCount == 0
        ? Cell.of("")
        : new Cell(withoutTimestampCount + " without timestamp", TextStyle.YELLOW);
  }

  private void printCorruption(PartitionDescription partition, DamagedRange corruption) {
    output.line(
        DisplayText.printable(
            "  partition "
                + partition.getPartition()
                + " is corrupt: offsets ["
                + corruption.getRange().getStartOffset()
                + ", "
                + corruption.getRange().getEndOffset()
                + "), "
                + corruption.getPath()
                + " at byte "
                + corruption.getPosition()
                + ": expected "
                + corruption.getExpected()
                + ", found "
                + corruption.getFound()),
        TextStyle.RED);
  }
}
