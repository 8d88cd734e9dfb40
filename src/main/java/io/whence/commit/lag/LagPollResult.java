package io.whence.commit.lag;

import java.util.List;

/**
 * The result of one lag poll over many groups. Immutable.
 *
 * @param lags by group and topic, for topics with a known lag or an assigned partition that has no
 *     committed offset
 * @param unknownPartitions the partitions whose lag could not be computed, excluding those of
 *     topics that do not exist
 * @param unreadablePartitions the partitions whose time lag is unknown because Whence lacks the
 *     Read ACL
 * @param failedGroups the groups, or group coordinators, that could not be read
 * @param problem a description of the first failure; empty if there was none
 */
public record LagPollResult(
    List<TopicLag> lags,
    int unknownPartitions,
    int unreadablePartitions,
    int failedGroups,
    String problem) {
  public LagPollResult {
    lags = List.copyOf(lags);
  }

  /** Creates a result without unreadable partitions. */
  public LagPollResult(
      List<TopicLag> lags, int unknownPartitions, int failedGroups, String problem) {
    this(lags, unknownPartitions, 0, failedGroups, problem);
  }
}
