package io.whence.commit.lag;

import java.util.List;

/**
 * The result of one lag poll over many groups. Thread safety: immutable.
 *
 * @param lags by group and topic, for topics where at least one partition's lag is known
 * @param unknownPartitions the partitions that have a committed offset but whose lag could not be
 *     computed, excluding those of topics that do not exist
 * @param failedGroups the groups, or group coordinators, that could not be read
 * @param problem a description of the first failure; empty if there was none
 */
public record LagPollResult(
    List<TopicLag> lags, int unknownPartitions, int failedGroups, String problem) {
  public LagPollResult {
    lags = List.copyOf(lags);
  }
}
