package io.whence.client;

import io.whence.v1.ExportRange;
import io.whence.v1.IsolationLevel;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The offsets and counts of the records with a time in {@code [start, end)}. Immutable. */
public final class Window {
  /**
   * The offsets {@code [startOffset, endOffset)} that hold a partition's records of the window.
   * They are equal if it has none.
   *
   * @param count the records in the window; empty if the range is bounded. The range can hold other
   *     records too, if timestamps are out of order.
   */
  public record Range(long startOffset, long endOffset, OptionalLong count, Marks marks) {}

  final String source;
  final IsolationLevel isolation;
  private final Instant start;
  private final Instant end;
  private final Map<PartitionId, Range> partitions = new LinkedHashMap<>();
  private final List<ExportRange> exportRanges = new ArrayList<>();

  Window(ResolveWindowResponse response, Map<String, String> topicIds, IsolationLevel isolation) {
    this.source = response.getSource();
    this.isolation = isolation;
    start = Instant.ofEpochMilli(response.getResults(0).getFromMs());
    end = Instant.ofEpochMilli(response.getResults(0).getToMs());
    for (var result : response.getResultsList()) {
      Fields.check(result.getTopic(), result.hasError(), result.getError());
      for (WindowAnswer answer : result.getAnswersList()) {
        add(
            new PartitionId(result.getTopic(), answer.getPartition()),
            topicIds.get(result.getTopic()),
            answer);
      }
    }
  }

  private void add(PartitionId id, String topicId, WindowAnswer answer) {
    Fields.check(id, answer.hasError(), answer.getError());
    long first = answer.getRange().getStartOffset();
    long last = answer.getRange().getEndOffset();
    var count =
        Fields.number(!answer.hasBounded(), answer.getRecordCount() - answer.getOutsideCount());
    partitions.put(id, new Range(first, last, count, Marks.of(answer)));
    // Read the offsets that a bounded window did not search too, so that no late record is missed.
    if (answer.getBounded().hasUnsearched()) {
      var rest = answer.getBounded().getUnsearched();
      first = first < last ? Math.min(first, rest.getStartOffset()) : rest.getStartOffset();
      last = Math.max(last, rest.getEndOffset());
    }
    exportRanges.add(
        ExportRange.newBuilder()
            .setTopic(id.topic())
            .setTopicId(topicId)
            .setPartition(id.partition())
            .setStartOffset(first)
            .setEndOffset(last)
            .build());
  }

  public Instant start() {
    return start;
  }

  public Instant end() {
    return end;
  }

  public Map<PartitionId, Range> partitions() {
    return Collections.unmodifiableMap(partitions);
  }

  /** Returns the number of records in all partitions; empty if a range is bounded. */
  public OptionalLong count() {
    return Fields.number(
        partitions.values().stream().allMatch(range -> range.count().isPresent()),
        partitions.values().stream().mapToLong(range -> range.count().orElse(0)).sum());
  }

  /** Returns whether deleted records could have been in the window. */
  public boolean deletedRecords() {
    return partitions.values().stream().anyMatch(range -> range.marks().deletedRecords());
  }

  List<ExportRange> exportRanges() {
    return exportRanges;
  }
}
