package io.whence.cli;

import io.whence.cli.output.Cells;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.IndexState;
import io.whence.v1.IndexStatus;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReplicaDescription;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Prints how much of each partition of a Kafka topic is indexed, and the progress of any download.
 * The table is omitted if the topic is fully indexed. Whence indexes a partition by replicating
 * ("following") it, and "backfilling" extends a replica to older offsets.
 */
record IndexTable(OutputOptions output, TimeDisplay times) {
  void print(List<PartitionDescription> partitions) {
    List<PartitionDescription> withIndexStatus =
        partitions.stream().filter(PartitionDescription::hasIndex).toList();
    if (withIndexStatus.stream()
        .allMatch(
            p ->
                p.getIndex().getState() == IndexState.INDEX_STATE_FOLLOWING
                    && !p.hasFollowedFrom())) {
      return;
    }
    if (withIndexStatus.stream()
        .allMatch(p -> p.getIndex().getState() == IndexState.INDEX_STATE_NOT_INDEXED)) {
      output.line("");
      output.line("  not indexed, so record counts and sizes are unknown", TextStyle.DIM);
    } else {
      printCoverage(withIndexStatus);
    }
  }

  private void printCoverage(List<PartitionDescription> withIndexStatus) {
    TextTable table =
        new TextTable(
            TextTable.right("partition"),
            TextTable.left("index"),
            TextTable.right("coverage"),
            TextTable.left("complete from (" + times.zoneName() + ")"),
            TextTable.right("progress"),
            TextTable.right("time left"));
    for (PartitionDescription partition : withIndexStatus) {
      IndexStatus index = partition.getIndex();

      table.add(
          partition.getPartition(),
          state(index.getState()),
          coverage(partition),
          index.hasCompleteFromMs() ? times.text(index.getCompleteFromMs()) : "",
          progress(index),
          index.hasRemainingMs() ? remainingTime(index.getRemainingMs()) : "");
    }
    output.line("");
    output.table(table);
    output.line("");
    output.note(
        "the records, timestamp and bytes (size of the log files) columns cover only indexed records");
    output.note(
        "coverage is the share of offsets indexed; progress refers to the running download");
  }

  /** Prints the state of the partition's replica on each Whence node. */
  void printReplicas(List<PartitionDescription> partitions) {
    if (partitions.stream().allMatch(partition -> partition.getReplicasCount() == 0)) {
      return;
    }
    TextTable table =
        new TextTable(
            TextTable.right("partition"),
            TextTable.left("node"),
            TextTable.left("replica"),
            TextTable.right("lag"),
            TextTable.right("staleness"),
            TextTable.right("warm-up"));
    Map<String, String> problems = new TreeMap<>();
    for (PartitionDescription partition : partitions) {
      for (ReplicaDescription replica : partition.getReplicasList()) {
        boolean available = replica.getProblem().isEmpty();
        table.add(
            partition.getPartition(),
            replica.getNodeId(),
            available ? state(replica.getIndex().getState()) : "unavailable",
            Cells.number(replica.hasLagOffsetCount(), replica.getLagOffsetCount()),
            Cells.duration(replica.hasStalenessMs(), replica.getStalenessMs()),
            progress(replica.getIndex()));
        if (!available) {
          problems.putIfAbsent(replica.getNodeId(), replica.getProblem());
        }
      }
    }
    output.line("");
    output.table(table);
    problems.forEach((node, problem) -> output.note(node + ": " + problem));
  }

  private static String progress(IndexStatus index) {
    long fetched = index.getFetchedOffsetCount();
    long remaining = index.getRemainingOffsetCount();
    return remaining > 0 ? percent(fetched, fetched + remaining) : "";
  }

  /**
   * Formats the remaining time, rounded up to seconds, or to minutes if it is two minutes or more.
   */
  private static String remainingTime(long ms) {
    long seconds = Math.max(1, (ms + 999) / 1000);
    return TimeDisplay.formatShortDuration(
        1000 * (seconds < 120 ? seconds : (seconds + 59) / 60 * 60));
  }

  /**
   * Returns whether the partition has no index, in which case only its start and end offsets are
   * known.
   */
  static boolean isUnindexed(PartitionDescription partition) {
    return partition.hasIndex() && partition.getSegmentCount() == 0;
  }

  private static String state(IndexState state) {
    return switch (state) {
      case INDEX_STATE_NOT_INDEXED -> "not indexed";
      case INDEX_STATE_CATCHING_UP -> "catching up";
      case INDEX_STATE_BACKFILLING -> "backfilling";
      case INDEX_STATE_FOLLOWING -> "following";
      default -> "unknown";
    };
  }

  private static String coverage(PartitionDescription partition) {
    if (isUnindexed(partition)) {
      return "0%";
    }
    long end = partition.getHighWatermark();
    // followed_from is the first replicated offset. It is set only for a partial replica.
    return partition.hasFollowedFrom()
        ? percent(end - partition.getFollowedFrom(), end - partition.getLogStartOffset())
        : "100%";
  }

  private static String percent(long part, long total) {
    return (int) (100.0 * part / total) + "%";
  }
}
