package io.whence.lag;

import io.whence.commit.FetchedGroups;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Sums the per-partition results of one consumer lag poll by group and topic. Not thread-safe. */
final class PollTotals {
  private static final String SCAN_BUDGET_EXCEEDED_MESSAGE =
      "fetching the next unread records exceeds the poll's scan-budget, so later polls will fetch the rest;"
          + " if this persists, raise scan-budget or poll fewer groups";
  static final String NO_TIMESTAMP_MESSAGE =
      "a group's next unread record has no timestamp or usable event time, so its time lag is unknown; 'whence lag' shows the partition";

  private static final String FULL_MESSAGE =
      "the heap cannot track all committed offsets, so some groups raise no alert; raise the heap size or narrow lag-groups";

  private final List<TopicLag> lags = new ArrayList<>();
  private int unknownLagCount;
  private int unreadableCount;
  private int failedGroups;
  private String firstProblem = "";
  private String missingAclMessage = "";

  void addFailedGroup(WhenceException failure) {
    failedGroups++;
    recordProblem(failure.getMessage());
  }

  /** Adds a group. {@code later} is for {@link LagReader#confirmLoss}. */
  void add(
      LagMonitor.Measurement measurement,
      LagSurvey.PolledGroup group,
      FetchedGroups later,
      Set<LagLookup> possiblyAborted) {
    String name = group.name();
    Map<String, TopicPoll> sums = new TreeMap<>();
    for (int i = 0; i < group.lookups().size(); i++) {
      LagLookup lookup = group.lookups().get(i);
      PartitionLag lag;
      try {
        lag = LagReader.confirmLoss(group.lags().get(i), name, lookup.partition(), later);
      } catch (WhenceException e) {
        lag = failed(e);
      }
      var unused =
          sums.computeIfAbsent(
                  lookup.partition().topic(),
                  topic -> measurement.poll(name, topic, group.assignments()))
              .add(lookup, lag);
    }
    sums.forEach(
        (topic, poll) -> {
          poll.finish().ifPresent(lags::add);
          measurement.addToHistory(name, topic, poll.sum());
          possiblyAborted.addAll(poll.possiblyAborted());
        });
  }

  /** Returns a lookup's result, and counts it if it is unknown. */
  PartitionLag checked(Supplier<PartitionLag> result) {
    try {
      PartitionLag lag = result.get();
      WhenceException error = lag.fetchError();
      if (error != null && lag.lacksReadAcl()) {
        unreadableCount++;
        if (missingAclMessage.isEmpty()) {
          missingAclMessage = error.getMessage();
        }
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
      return failed(e);
    }
  }

  private PartitionLag failed(RuntimeException cause) {
    unknownLagCount++;
    recordProblem(String.valueOf(cause.getMessage()));
    return PartitionLag.none(LagStatus.FAILED, Optional.empty());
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
  LagPollResult result(boolean isFull, List<String> vanishedOffsets) {
    recordProblem(isFull ? FULL_MESSAGE : "");
    return new LagPollResult(
        lags,
        Math.max(unknownLagCount, isFull ? 1 : 0),
        unreadableCount,
        failedGroups,
        firstProblem.isEmpty() ? missingAclMessage : firstProblem,
        vanishedOffsets);
  }
}
