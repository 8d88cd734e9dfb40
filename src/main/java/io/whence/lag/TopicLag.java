package io.whence.lag;

import io.whence.model.UnreadRecords;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A group's lag in one topic, over the partitions whose lag is known. Immutable.
 *
 * @param offsetLag the total offset lag; negative if no partition's lag is known
 * @param recordLag the number of unread records, or {@link UnreadRecords#UNCOUNTED}
 * @param timeLagMs the largest time lag (the age of the first unread record) of any partition;
 *     negative if unknown
 * @param verdicts whether each rule is violated; a rule is absent if that is unknown
 */
public record TopicLag(
    String group,
    String topic,
    long offsetLag,
    long recordLag,
    long timeLagMs,
    LagForecast forecast,
    Assignment assignment,
    Map<LagRule, Boolean> verdicts) {

  /**
   * The partitions that are assigned to the group's members.
   *
   * @param partitions the number of assigned partitions; negative if the group could not be
   *     described
   * @param uncommittedPartitions the number of assigned partitions without a committed offset
   * @param uncommittedBacklog the total backlog, in offsets, of the uncommitted partitions
   */
  public record Assignment(int partitions, int uncommittedPartitions, long uncommittedBacklog) {}

  public TopicLag {
    if (recordLag < UnreadRecords.UNCOUNTED) {
      throw new IllegalArgumentException("invalid unread record count: " + recordLag);
    }
  }

  /** Returns {@link #timeLagMs}, or empty if it is unknown. */
  public OptionalLong timeLagMsIfKnown() {
    return timeLagMs < 0 ? OptionalLong.empty() : OptionalLong.of(timeLagMs);
  }
}
