package io.whence.cli.histogram;

import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.cli.output.Tally;
import io.whence.cli.output.TimeDisplay;
import io.whence.cli.output.UntimedRecords;
import io.whence.v1.EstimateWarning;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.PartitionHistogram;

/** Explains which counts of a histogram are not exact, and why. Immutable. */
record HistogramNotes(GetHistogramResponse response, OutputOptions output) {
  void print() {
    Tally tally = new Tally();
    PartitionSet estimated = new PartitionSet();
    PartitionSet unindexed = new PartitionSet();
    PartitionSet trimmed = new PartitionSet();
    UntimedRecords untimed = new UntimedRecords();
    String topic = response.getTopic();
    for (PartitionHistogram partition : response.getPartitionsList()) {
      untimed.add(topic, partition.getPartition(), partition.getUntimedCount());
      if (partition.hasError()) {
        tally.addFailure(topic, partition.getPartition(), partition.getError());
      } else if (partition.getUnindexedBuckets() > 0) {
        (partition.hasEstimate() ? estimated : unindexed).add(topic, partition.getPartition());
      }
      if (mayLackDeletedRecords(partition)) {
        trimmed.add(topic, partition.getPartition());
      }
    }
    if (!trimmed.isEmpty()) {
      output.note(
          "Older records were deleted from "
              + trimmed
              + ", so the first buckets may have originally contained more records.");
    }
    printLowerBounds(unindexed);
    printEstimate(estimated);
    if (!output.isTable() && HistogramChart.isFuture(response, response.getTotalsCount() - 1)) {
      output.note("The last buckets are empty because they are in the future.");
    }
    if (!output.json()) {
      untimed.warn(!response.getEventTime().isEmpty(), output);
    }
    tally.printFailures(output);
  }

  private void printLowerBounds(PartitionSet unindexed) {
    if (unindexed.isEmpty()) {
      return;
    }
    output.note(
        (output.isTable() && HistogramChart.hasNoCounts(response)
                ? "There are no counts yet"
                : "Some counts are lower bounds")
            + ": the index does not cover this period in "
            + unindexed
            + ".");
    if (response.getEventTime().isEmpty() && !response.hasEstimate()) {
      output.note("Add --estimate for approximate counts, which need no index.");
    }
    if (!response.hasEstimate()) {
      output.note(
          "An on-demand server has now started to download and index this period: 'whence describe'"
              + " shows the progress, and 'whence index drop' stops it. In a cluster, check 'whence"
              + " nodes' for missing replicas.");
    }
  }

  private void printEstimate(PartitionSet estimated) {
    if (!estimated.isEmpty()) {
      output.note(
          (output.isTable() ? "Counts marked ~ are" : "Counts are")
              + " estimated from the offsets of "
              + estimated
              + ", so late records count where they were appended."
              + " 'whence window' can count one period exactly.");
    }
    if (response.getEstimate().getWidened()) {
      output.note(
          "The buckets were widened to "
              + TimeDisplay.formatDuration(response.getBucketMs())
              + " to limit the load on the brokers. For more detail, select a shorter period or"
              + " fewer partitions.");
    }
    response.getEstimate().getWarningsList().forEach(warning -> output.note(text(warning)));
  }

  private static String text(EstimateWarning warning) {
    return switch (warning) {
      case ESTIMATE_WARNING_COMPACTED ->
          "The topic is compacted, so the estimates include records that Kafka has removed.";
      case ESTIMATE_WARNING_TRANSACTIONS ->
          "The topic has transactional producers, so the estimates include transaction markers and"
              + " aborted records.";
      case ESTIMATE_WARNING_FUTURE_TIMESTAMPS ->
          "Records appear to have been written with future timestamps, so other records may be"
              + " counted too late. A gap may not be an outage.";
      case ESTIMATE_WARNING_TIERED_STORAGE ->
          "The first buckets omit records in tiered storage. Add --estimate-tiered to include them,"
              + " which makes the brokers read from the remote store.";
      case ESTIMATE_WARNING_EVENT_TIME ->
          "Nothing was estimated, because the brokers cannot search by event time.";
      case ESTIMATE_WARNING_UNCHECKED ->
          "Could not check for compaction and transactions, which inflate the estimates. The check"
              + " needs Kafka 2.8 and the DescribeConfigs and Read ACLs on the topic.";
      case ESTIMATE_WARNING_LOOKUP_FAILED ->
          "A lookup on the brokers failed, so some partitions were not estimated. Retry.";
      case ESTIMATE_WARNING_UNSPECIFIED, UNRECOGNIZED ->
          "The server considers the estimates unreliable. Upgrade this CLI to see the reason.";
    };
  }

  private static boolean mayLackDeletedRecords(PartitionHistogram partition) {
    if (partition.getEstimate().hasStartCut()) {
      return partition.getEstimate().getStartCut();
    }
    long logStart = partition.getBounds().getLogStartOffset();
    if (partition.getUnindexedBuckets() > 0) {
      return logStart > 0 && partition.getEstimate().getOffsets().getStartOffset() == logStart;
    }
    // An older server does not set the flag, so an empty first bucket is the only hint.
    return partition.hasStartCut()
        ? partition.getStartCut()
        : logStart > 0 && partition.getCountsCount() > 0 && partition.getCounts(0) == 0;
  }
}
