package io.whence.lag;

import io.whence.model.UnreadRecords;
import java.util.OptionalLong;

/**
 * A group's lag in one topic, over the partitions whose lag is known. Immutable.
 *
 * @param offsetLag the total offset lag; negative if no partition's lag is known
 * @param recordLag the number of unread records, or {@link UnreadRecords#UNCOUNTED}
 * @param timeLagMs the largest time lag (the age of the first unread record) of any partition;
 *     negative if unknown
 */
public record TopicLag(
    String group,
    String topic,
    long offsetLag,
    long recordLag,
    long timeLagMs,
    LagForecast forecast,
    Assignment assignment) {

  /**
   * The partitions that are assigned to the group's members.
   *
   * @param partitions the number of assigned partitions; negative if the group could not be
   *     described
   * @param uncommittedPartitions the number of assigned partitions without a committed offset
   * @param uncommittedBacklog the total backlog, in offsets, of the uncommitted partitions
   */
  public record Assignment(int partitions, int uncommittedPartitions, long uncommittedBacklog) {
    public static final Assignment NONE = new Assignment(0, 0, 0);
  }

  public TopicLag {
    if (recordLag < UnreadRecords.UNCOUNTED) {
      throw new IllegalArgumentException("invalid unread record count: " + recordLag);
    }
  }

  /** Creates an instance with an unknown forecast, for a group that has no assigned partitions. */
  public TopicLag(String group, String topic, long offsetLag, long recordLag, long timeLagMs) {
    this(group, topic, offsetLag, recordLag, timeLagMs, LagForecast.UNKNOWN, Assignment.NONE);
  }

  static TopicLag of(String group, String topic, LagSum sum, int assignedPartitions) {
    boolean isLagKnown = sum.partitionsWithKnownLag() > 0;
    return new TopicLag(
        group,
        topic,
        isLagKnown ? sum.offsetLag() : -1,
        isLagKnown && sum.partitionsWithoutRecordLag() == 0
            ? sum.recordLag()
            : UnreadRecords.UNCOUNTED,
        sum.maxTimeLagMs().orElse(-1),
        sum.forecast(),
        new Assignment(assignedPartitions, sum.partitionsUncommitted(), sum.uncommittedBacklog()));
  }

  /** Returns {@link #timeLagMs}, or empty if it is unknown. */
  public OptionalLong timeLagMsIfKnown() {
    return timeLagMs < 0 ? OptionalLong.empty() : OptionalLong.of(timeLagMs);
  }
}
