package io.whence.lag;

import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * A group's lag in one topic, over the partitions whose lag is known. Immutable.
 *
 * @param offsetLag the total offset lag; empty if no partition's lag is known
 * @param recordLag the number of unread records; empty if they were not counted
 * @param timeLagMs the largest time lag (the age of the first unread record) of any partition;
 *     empty if unknown
 * @param verdicts the verdict of every rule
 */
public record TopicLag(
    String group,
    String topic,
    OptionalLong offsetLag,
    OptionalLong recordLag,
    OptionalLong timeLagMs,
    LagForecast forecast,
    Assignment assignment,
    Map<LagRule, Verdict> verdicts) {

  /**
   * The partitions that are assigned to the group's members.
   *
   * @param partitions the number of assigned partitions; empty if the group could not be described
   * @param uncommittedPartitions the number of assigned partitions without a committed offset
   * @param uncommittedBacklog the total backlog, in offsets, of the uncommitted partitions
   */
  public record Assignment(
      OptionalLong partitions, int uncommittedPartitions, long uncommittedBacklog) {}

  public Verdict verdict(LagRule rule) {
    return Objects.requireNonNull(verdicts.get(rule));
  }
}
