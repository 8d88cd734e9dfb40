package io.whence.cli.export;

import io.whence.cli.output.Tally;
import io.whence.v1.ExportRange;
import io.whence.v1.OffsetRange;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The offsets that can hold a window's records, by partition. Thread safety: single-writer. */
final class ExportPlan {
  final List<ExportRange> ranges = new ArrayList<>();

  /** Offsets after the ranges that the server did not search for late records. */
  final List<ExportRange> unsearched = new ArrayList<>();

  /** Partitions in which retention may have deleted records of the window. */
  final List<String> trimmed = new ArrayList<>();

  final Tally tally = new Tally();
  private final Set<String> seen = new HashSet<>();

  void add(WindowQueryResult result, String topicId) {
    if (result.hasError()) {
      tally.failed(result.getTopic(), result.getError());
    }
    for (WindowAnswer answer : result.getAnswersList()) {
      String name = result.getTopic() + "-" + answer.getPartition();
      if (!seen.add(name)) {
        continue;
      }
      if (answer.hasError()) {
        tally.failed(result.getTopic(), answer.getPartition(), answer.getError());
      }
      if (answer.getStartCut()) {
        trimmed.add(name);
      }
      ExportRange.Builder partition =
          ExportRange.newBuilder()
              .setTopic(result.getTopic())
              .setTopicId(topicId)
              .setPartition(answer.getPartition());
      OffsetRange found = answer.getRange();
      OffsetRange rest = answer.getBounded().getUnsearched();
      addRange(ranges, partition, found.getStartOffset(), found.getEndOffset());
      addRange(
          unsearched,
          partition,
          Math.max(found.getEndOffset(), rest.getStartOffset()),
          rest.getEndOffset());
    }
  }

  private static void addRange(
      List<ExportRange> list, ExportRange.Builder partition, long start, long end) {
    if (start < end) {
      list.add(partition.setStartOffset(start).setEndOffset(end).build());
    }
  }

  long unsearchedOffsets() {
    return unsearched.stream()
        .mapToLong(range -> range.getEndOffset() - range.getStartOffset())
        .sum();
  }
}
