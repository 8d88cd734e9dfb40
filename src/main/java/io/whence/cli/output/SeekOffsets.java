package io.whence.cli.output;

import com.google.gson.JsonObject;
import io.whence.v1.Outcome;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQueryResult;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the offsets found by timestamp lookups, and prints them in the format of
 * kafka-get-offsets ({@code --format kafka}) or as Spark source options ({@code --format spark}). A
 * partition is unmatched if none of its records satisfies the lookup. Not thread-safe.
 */
public final class SeekOffsets {
  private final List<String> kafkaLines = new ArrayList<>();
  private final JsonObject sparkOptions = new JsonObject();
  private final PartitionSet unmatchedPartitions = new PartitionSet();
  private boolean includesRecordsOutsideWindow;

  /**
   * Adds start offsets. For a partition without a match, uses the log start offset if the requested
   * time precedes all its records, and otherwise the log end offset.
   */
  public void add(TimestampQueryResult result) {
    for (TimestampAnswer answer : result.getAnswersList()) {
      long fallbackOffset =
          answer.getOutcome() == Outcome.OUTCOME_BEFORE_START
              ? answer.getBounds().getLogStartOffset()
              : answer.getBounds().getEndOffset();
      addStartOffset(
          result.getTopic(),
          answer.getPartition(),
          answer.getOutcome(),
          answer.hasOffset() ? answer.getOffset() : fallbackOffset);
    }
  }

  /** Adds offset ranges. A partition without a match gets an empty range at its log end offset. */
  public void add(WindowQueryResult result) {
    for (WindowAnswer answer : result.getAnswersList()) {
      long logEnd = answer.getBounds().getEndOffset();
      addStartOffset(
          result.getTopic(),
          answer.getPartition(),
          answer.getOutcome(),
          answer.hasRange() ? answer.getRange().getStartOffset() : logEnd);
      putSparkOffset(
          "endingOffsets",
          result.getTopic(),
          answer.getPartition(),
          answer.hasRange() ? answer.getRange().getEndOffset() : logEnd);
      includesRecordsOutsideWindow |= answer.getOutsideCount() > 0;
    }
  }

  /**
   * Prints the offsets. The kafka format omits partitions without a match, as kafka-get-offsets
   * does. The spark format prints nothing if a partition failed, because Spark requires every
   * partition.
   */
  public void print(OutputOptions output, Tally tally) {
    if (output.format() == Format.kafka) {
      kafkaLines.forEach(output.out()::println);
    } else if (tally.hasFailures()) {
      output.warn("no offsets were printed, because Spark needs every partition and some failed");
      return;
    } else {
      output.out().println(sparkOptions);
    }
    if (!unmatchedPartitions.isEmpty()) {
      output.warn(
          "no matching record in "
              + unmatchedPartitions
              + (output.format() == Format.kafka
                  ? "; omitted"
                  : "; using the log start or end offset"));
    }
    if (includesRecordsOutsideWindow) {
      output.warn("the ranges include records from outside the window; filter them by timestamp");
    }
  }

  private void addStartOffset(String topic, int partition, Outcome outcome, long offset) {
    putSparkOffset("startingOffsets", topic, partition, offset);
    if (outcome == Outcome.OUTCOME_FOUND) {
      kafkaLines.add(DisplayText.printable(topic) + ":" + partition + ":" + offset);
    } else if (outcome != Outcome.OUTCOME_FAILED) {
      unmatchedPartitions.add(topic, partition);
    }
  }

  private void putSparkOffset(String option, String topic, int partition, long offset) {
    getOrCreateChild(getOrCreateChild(sparkOptions, option), topic)
        .addProperty(String.valueOf(partition), offset);
  }

  private static JsonObject getOrCreateChild(JsonObject parent, String name) {
    return parent.asMap().computeIfAbsent(name, key -> new JsonObject()).getAsJsonObject();
  }
}
