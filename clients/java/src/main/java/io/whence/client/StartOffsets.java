package io.whence.client;

import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimestampAnswer;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Where a consumer starts in each partition to read everything from a time on. */
public record StartOffsets(Map<PartitionId, Start> partitions) {
  /**
   * The first offset at or after the time. Without such a record, it is the end offset and {@code
   * time} is empty.
   */
  public record Start(long offset, Optional<Instant> time, Marks marks) {}

  /** Returns the offsets in the form that {@link WhenceClient#commit} takes. */
  public Map<PartitionId, Long> offsets() {
    Map<PartitionId, Long> offsets = new LinkedHashMap<>();
    partitions.forEach((partition, start) -> offsets.put(partition, start.offset()));
    return offsets;
  }

  static StartOffsets of(ResolveTimestampResponse response) {
    Map<PartitionId, Start> partitions = new LinkedHashMap<>();
    for (var result : response.getResultsList()) {
      Fields.check(result.getTopic(), result.hasError(), result.getError());
      PartitionCounts.record(result.getTopic(), result.getAnswersCount());
      for (TimestampAnswer answer : result.getAnswersList()) {
        partitions.put(
            new PartitionId(result.getTopic(), answer.getPartition()),
            new Start(
                offset(result.getTopic(), answer),
                Fields.time(answer.getRecord()),
                Marks.of(answer)));
      }
    }
    return new StartOffsets(Collections.unmodifiableMap(partitions));
  }

  static long offset(String topic, TimestampAnswer answer) {
    return switch (answer.getOutcome()) {
      case OUTCOME_FOUND -> answer.getOffset();
      case OUTCOME_AFTER_END, OUTCOME_EMPTY -> answer.getBounds().getEndOffset();
      default -> throw new LookupException(topic + "-" + answer.getPartition(), answer.getError());
    };
  }
}
