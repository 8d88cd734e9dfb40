package io.whence.client;

import io.whence.v1.ExportRange;
import io.whence.v1.IsolationLevel;
import io.whence.v1.OffsetRange;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowAnswer;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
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
  final OptionalLong maxLatenessMs;
  final Map<String, String> topicIds;
  private final Instant start;
  private final Instant end;
  private final Map<PartitionId, Range> partitions = new LinkedHashMap<>();
  private final Map<PartitionId, OffsetRange> unsearched = new LinkedHashMap<>();

  Window(
      ResolveWindowResponse response, Map<String, String> topicIds, ResolveWindowRequest request) {
    this.source = response.getSource();
    this.isolation = request.getIsolationLevel();
    this.maxLatenessMs = Fields.number(request.hasMaxLatenessMs(), request.getMaxLatenessMs());
    this.topicIds = topicIds;
    start = Instant.ofEpochMilli(response.getResults(0).getFromMs());
    end = Instant.ofEpochMilli(response.getResults(0).getToMs());
    for (var result : response.getResultsList()) {
      Fields.check(result.getTopic(), result.hasError(), result.getError());
      for (WindowAnswer answer : result.getAnswersList()) {
        add(new PartitionId(result.getTopic(), answer.getPartition()), answer);
      }
    }
  }

  private void add(PartitionId id, WindowAnswer answer) {
    Fields.check(id, answer.hasError(), answer.getError());
    long first = answer.getRange().getStartOffset();
    long last = answer.getRange().getEndOffset();
    var count =
        Fields.number(!answer.hasBounded(), answer.getRecordCount() - answer.getOutsideCount());
    partitions.put(id, new Range(first, last, count, Marks.of(answer)));
    if (answer.getBounded().hasUnsearched()) {
      unsearched.put(id, answer.getBounded().getUnsearched());
    }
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

  /** Returns whether an open transaction may hold back records of the window. */
  public boolean openTransaction() {
    return partitions.values().stream().anyMatch(range -> range.marks().openTransaction());
  }

  /** Includes the offsets below {@code searchEnd} that a bounded window did not search. */
  ExportRange.Builder exportRange(PartitionId id, long searchEnd) {
    long first = partitions.get(id).startOffset();
    long last = partitions.get(id).endOffset();
    OffsetRange rest = unsearched.get(id);
    if (rest != null) {
      first = first < last ? Math.min(first, rest.getStartOffset()) : rest.getStartOffset();
      last = Math.max(last, Math.min(rest.getEndOffset(), searchEnd));
    }
    return ExportRange.newBuilder()
        .setTopic(id.topic())
        .setTopicId(topicIds.get(id.topic()))
        .setPartition(id.partition())
        .setStartOffset(first)
        .setEndOffset(last);
  }
}
