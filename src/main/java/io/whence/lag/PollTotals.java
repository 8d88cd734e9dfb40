package io.whence.lag;

import io.whence.lag.TopicLagSum.Assigned;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** Sums the per-partition results of one consumer lag poll by group and topic. Not thread-safe. */
final class PollTotals {
  private static final String SCAN_BUDGET_EXCEEDED_MESSAGE =
      "fetching the next unread records exceeds the poll's scan-budget, so later polls will fetch the rest;"
          + " if this persists, raise scan-budget or poll fewer groups";
  static final String NO_TIMESTAMP_MESSAGE =
      "a group's next unread record has no timestamp or usable event time, so its time lag is unknown; 'whence lag' shows the partition";

  private final LagMonitor.Measurement measurement;
  private final List<TopicLag> lags = new ArrayList<>();
  private int unknownLagCount;
  private int unreadableCount;
  private int failedGroups;
  private String firstProblem = "";
  private String missingAclMessage = "";

  PollTotals(LagMonitor.Measurement measurement) {
    this.measurement = measurement;
  }

  void addFailedGroup(WhenceException failure) {
    failedGroups++;
    recordProblem(failure.getMessage());
  }

  /**
   * Adds the lag of all partitions of a group.
   *
   * @param assigned the partitions assigned to the group's members; empty if the group's members
   *     are unknown
   * @param results returns the lag for an index into {@code partitions}, or throws the exception
   *     with which that lookup failed
   * @param onPossiblyAborted receives the index of each stalled partition whose unread records may
   *     all be aborted
   */
  void add(
      String group,
      List<TopicPartition> partitions,
      Optional<Set<TopicPartition>> assigned,
      IntFunction<PartitionLag> results,
      IntConsumer onPossiblyAborted) {
    Map<String, TopicLagSum> sums = new TreeMap<>();
    Map<String, Integer> assignedCounts = new HashMap<>();
    for (int i = 0; i < partitions.size(); i++) {
      TopicPartition partition = partitions.get(i);
      boolean isAssigned = assigned.isPresent() && assigned.get().contains(partition);
      assignedCounts.merge(partition.topic(), isAssigned ? 1 : 0, Integer::sum);
      PartitionLag lag = lag(i, results);
      Assigned assignment =
          isAssigned ? Assigned.YES : assigned.isPresent() ? Assigned.NO : Assigned.UNKNOWN;
      LagForecast forecast =
          sums.computeIfAbsent(partition.topic(), topic -> measurement.sum(group, topic))
              .add(partition, lag, assignment);
      if (isAssigned && forecast.trend() == LagTrend.STALLED && AbortedTails.isPossible(lag)) {
        onPossiblyAborted.accept(i);
      }
    }
    sums.forEach(
        (topic, topicSum) -> {
          LagSum sum = topicSum.finish(true);
          measurement.addToHistory(group, topic, sum);
          if (sum.partitionsWithKnownLag() > 0 || sum.partitionsUncommitted() > 0) {
            int count = assigned.isPresent() ? assignedCounts.getOrDefault(topic, 0) : -1;
            lags.add(TopicLag.of(group, topic, sum, count));
          }
        });
  }

  private PartitionLag lag(int index, IntFunction<PartitionLag> results) {
    try {
      PartitionLag lag = results.apply(index);
      WhenceException error = lag.fetchError();
      if (error != null && lag.lacksReadAcl()) {
        unreadableCount++;
        missingAclMessage = missingAclMessage.isEmpty() ? error.getMessage() : missingAclMessage;
      } else if (error != null) {
        unknownLagCount++;
        recordProblem(SCAN_BUDGET_EXCEEDED_MESSAGE);
      } else if (lag.isTimeLagUnknown()) {
        unknownLagCount++;
        recordProblem(
            lag.nextUnread().isPresent() ? NO_TIMESTAMP_MESSAGE : SCAN_BUDGET_EXCEEDED_MESSAGE);
      }
      return lag;
    } catch (RuntimeException e) {
      if (e instanceof WhenceException failure
          && (failure.reason() == ErrorReason.UNKNOWN_TOPIC
              || failure.reason() == ErrorReason.UNKNOWN_PARTITION)) {
        return PartitionLag.none(LagStatus.UNKNOWN_PARTITION, Optional.empty());
      }
      unknownLagCount++;
      recordProblem(String.valueOf(e.getMessage()));
      return PartitionLag.none(LagStatus.FAILED, Optional.empty());
    }
  }

  private void recordProblem(String cause) {
    if (firstProblem.isEmpty()) {
      firstProblem = cause;
    }
  }

  /**
   * Returns the totals. A missing ACL is reported only if there is no other problem, because an
   * operator may have withheld the ACL deliberately, and the message would then permanently hide
   * other problems.
   */
  LagPollResult result() {
    return new LagPollResult(
        lags,
        unknownLagCount,
        unreadableCount,
        failedGroups,
        firstProblem.isEmpty() ? missingAclMessage : firstProblem);
  }
}
