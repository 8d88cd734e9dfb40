package io.whence.lag;

import java.util.List;

/**
 * The result of one lag poll over many groups. Immutable.
 *
 * @param lags the lag of each group in each topic. A topic is included if the lag of at least one
 *     partition is known, or if a partition is assigned to a member but has no committed offset.
 * @param unknownPartitions the number of partitions whose lag could not be computed, excluding
 *     partitions of topics that do not exist
 * @param unreadablePartitions the number of partitions whose time lag (the age of the next unread
 *     record) is unknown because Whence lacks the Read ACL
 * @param failedGroups the number of groups or group coordinators that could not be read
 * @param problem a description of the first failure; empty if there was none
 * @param vanishedOffsets a warning for each group and topic whose offsets have just disappeared
 */
public record LagPollResult(
    List<TopicLag> lags,
    int unknownPartitions,
    int unreadablePartitions,
    int failedGroups,
    String problem,
    List<String> vanishedOffsets) {
  public LagPollResult {
    lags = List.copyOf(lags);
  }
}
