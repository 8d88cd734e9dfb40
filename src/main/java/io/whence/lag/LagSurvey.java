package io.whence.lag;

import io.smallrye.mutiny.Uni;
import io.whence.commit.DescribedGroups;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.commit.GroupReadResult;
import io.whence.commit.Membership;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PeerViews;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls the lag of many consumer groups in one source (such as a Kafka cluster), and sums each
 * group's lag by topic. It covers the partitions that have a committed offset or are assigned to a
 * member, and never reports an unknown lag as 0. It waits for brokers and reads files, so it must
 * not run on an event loop. Polls of one monitor must not overlap.
 */
public record LagSurvey(
    LogSource source,
    GroupOffsets offsets,
    Predicate<String> groupFilter,
    LagMonitor monitor,
    Supplier<PeerViews> peers) {

  /** A group's lookups, and their results in the same order. */
  record PolledGroup(
      String name, Assignments assignments, List<LagLookup> lookups, List<PartitionLag> lags) {}

  private record Results(
      LagMonitor.Measurement measurement, Function<LagLookup, PartitionLag> lags) {}

  /**
   * Runs one poll. The committed offsets of all groups are read before any log is read. Because
   * logs only grow, this order ensures that a valid committed offset never appears to be beyond the
   * log end.
   *
   * @throws WhenceException if no group can be read, or if the poll is cancelled
   */
  public LagPollResult poll(Cancellation cancellation) {
    GroupReadResult groupsRead = offsets.groups(groupFilter);
    long nowMs = monitor.nowMs();
    PollTotals totals = new PollTotals();
    groupsRead.failures().forEach(totals::addFailedGroup);
    List<PolledGroup> groups = withAssignments(groupsRead.groups(), totals, cancellation);
    List<LagLookup> keys = groups.stream().flatMap(group -> group.lookups.stream()).toList();
    Results results = BrokerWait.block(cancellation, wait -> readAll(keys, nowMs, wait));
    List<String> belowStart = new ArrayList<>();
    for (PolledGroup group : groups) {
      group.lookups.forEach(key -> group.lags.add(totals.checked(() -> results.lags.apply(key))));
      if (group.lags.stream().anyMatch(lag -> lag.status() == LagStatus.BELOW_START)) {
        belowStart.add(group.name);
      }
    }
    FetchedGroups later =
        BrokerWait.block(cancellation, wait -> LagReader.readAgain(offsets, belowStart, wait));
    Set<LagLookup> possiblyAborted = new HashSet<>();
    for (PolledGroup group : groups) {
      cancellation.check();
      totals.add(results.measurement, group, later, possiblyAborted);
    }
    if (!possiblyAborted.isEmpty()) {
      BrokerWait.block(
          cancellation,
          wait -> results.measurement.findAbortedTails(possiblyAborted, peers.get(), wait));
    }
    List<String> vanished =
        VanishedOffsets.warnings(results.measurement.polls(), groupsRead, nowMs);
    return totals.result(monitor.endPoll(nowMs), vanished);
  }

  private List<PolledGroup> withAssignments(
      Collection<Group> groups, PollTotals totals, Cancellation cancellation) {
    Predicate<Group> mayHaveMembers = group -> group.state().memberCount() != 0;
    List<String> names = groups.stream().filter(mayHaveMembers).map(Group::name).toList();
    DescribedGroups described =
        BrokerWait.block(cancellation, wait -> offsets.describe(names, wait));
    List<PolledGroup> polled = new ArrayList<>();
    for (Group group : groups) {
      Assignments assignments = Assignments.UNKNOWN;
      try {
        assignments =
            mayHaveMembers.test(group)
                ? described.membership(group.name()).map(Assignments::of).orElse(assignments)
                : Assignments.of(Membership.ABSENT);
      } catch (WhenceException e) {
        totals.addFailedGroup(e);
      }
      List<LagLookup> lookups = new ArrayList<>();
      group.partitions().forEach(each -> lookups.add(new LagLookup(each, group.offset(each))));
      assignments.partitions().stream()
          .filter(each -> group.offset(each).isEmpty())
          .forEach(each -> lookups.add(new LagLookup(each, Optional.empty())));
      polled.add(new PolledGroup(group.name(), assignments, lookups, new ArrayList<>()));
    }
    polled.sort(Comparator.comparing(PolledGroup::name));
    return polled;
  }

  /**
   * Runs all lookups. A poll never scans records that Whence has not indexed. If a group is far
   * behind in an unindexed partition, the number of unread records is therefore not reported.
   */
  private Uni<Results> readAll(List<LagLookup> keys, long nowMs, BrokerWait wait) {
    LookupOptions options = options(IsolationLevel.READ_UNCOMMITTED, peers.get(), wait);
    List<String> topics = keys.stream().map(key -> key.partition().topic()).distinct().toList();
    return PartitionLookups.open(source, options, MetadataCheck.RECENT, topics)
        .chain(
            lookups ->
                monitor
                    .measure(source, topics, options, nowMs)
                    .call(() -> prefetchBounds(lookups, keys))
                    .chain(
                        measurement ->
                            measurement
                                .readAll(lookups, keys)
                                .map(lags -> new Results(measurement, lags))));
  }

  /**
   * Prefetches the log bounds of partitions that Whence has not indexed. This is much cheaper than
   * making each group's lookup wait for them separately. In a Whence cluster, the other nodes
   * return the bounds with their results.
   */
  private Uni<?> prefetchBounds(PartitionLookups lookups, List<LagLookup> keys) {
    if (source.cluster().isPresent()) {
      return Uni.createFrom().voidItem();
    }
    return lookups.run(
        keys.stream().map(LagLookup::partition).distinct().toList(),
        FreshnessRule.<TopicPartition, LogBounds>always(),
        (name, partition) -> partition.view().bounds());
  }

  static LookupOptions options(IsolationLevel isolation, PeerViews peers, BrokerWait wait) {
    return new LookupOptions(isolation, ScanLimits.POLL, peers, wait)
        .withoutIndexRequests()
        .withBackground(true);
  }
}
