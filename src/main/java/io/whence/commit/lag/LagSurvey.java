package io.whence.commit.lag;

import io.smallrye.mutiny.Uni;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupsRead;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PeerViews;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import io.whence.remote.RemoteSearch;
import io.whence.remote.ScanLimits;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Polls the lag of many groups of a source and sums it by topic. It includes only partitions that
 * have a committed offset and a known lag, so an unknown lag is never reported as 0. It waits for
 * brokers and reads files, so it must not run on an event loop. Thread safety: thread-safe.
 */
public final class LagSurvey {
  private final LogSource source;
  private final Supplier<GroupsRead> groups;
  private final LagReader reader;
  private final InstantSource clock;
  private final Supplier<PeerViews> peers;

  /**
   * Creates a survey that uses no other nodes.
   *
   * @param groups reads the groups to poll
   * @param clock the clock for measuring staleness
   */
  public LagSurvey(
      LogSource source, Supplier<GroupsRead> groups, LagReader reader, InstantSource clock) {
    this(source, groups, reader, clock, () -> PeerViews.NONE);
  }

  /** Creates a survey that also reads the replicas of other nodes. */
  public LagSurvey(
      LogSource source,
      Supplier<GroupsRead> groups,
      LagReader reader,
      InstantSource clock,
      Supplier<PeerViews> peers) {
    this.peers = peers;
    this.source = source;
    this.groups = groups;
    this.reader = reader;
    this.clock = clock;
  }

  /**
   * Polls once. All groups are read before any log: logs only grow, so a valid committed offset
   * cannot appear to be beyond the log end.
   *
   * @throws WhenceException if no group can be read, or if the poll is cancelled
   */
  public LagPollResult poll(Cancellation cancellation) {
    GroupsRead read = groups.get();
    List<Lookup> lookups = new ArrayList<>();
    read.groups()
        .forEach(
            group ->
                group.forEach(
                    (topic, partition, offset) ->
                        lookups.add(new Lookup(new TopicPartition(topic, partition), offset))));
    Totals totals =
        new Totals(BrokerWait.block(cancellation, wait -> readAll(lookups, wait)), cancellation);
    read.groups().stream().sorted(Comparator.comparing(Group::name)).forEach(totals::add);
    String problem =
        read.failures().isEmpty()
            ? totals.problem
            : String.valueOf(read.failures().get(0).getMessage());
    return new LagPollResult(totals.lags, totals.unknown, read.failures().size(), problem);
  }

  /** Polling never scans unindexed records, so a large lag there has no record count. */
  private Uni<Function<Lookup, PartitionLag>> readAll(List<Lookup> keys, BrokerWait wait) {
    // The committed offsets are as old as the start of the poll.
    long nowMs = clock.millis();
    LookupOptions options =
        new LookupOptions(IsolationLevel.READ_UNCOMMITTED, ScanLimits.POLL, peers.get(), wait)
            .withoutIndexRequests();
    List<String> topics = keys.stream().map(key -> key.partition().topic()).distinct().toList();
    return PartitionLookups.open(source, options, MetadataCheck.RECENT, topics)
        .chain(
            lookups ->
                read(lookups, keys, nowMs)
                    .chain(
                        results ->
                            source.cluster().isEmpty()
                                ? Uni.createFrom().item(results)
                                : readUnindexed(lookups.withoutPeers(), keys, results, nowMs)));
  }

  /** Uses the brokers only for the groups whose offsets precede a peer's index. */
  private Uni<Function<Lookup, PartitionLag>> readUnindexed(
      PartitionLookups brokers,
      List<Lookup> keys,
      Function<Lookup, PartitionLag> results,
      long nowMs) {
    Set<Lookup> missed = new HashSet<>();
    for (Lookup lookup : keys) {
      try {
        var unused = results.apply(lookup);
      } catch (RuntimeException e) {
        if (brokers.reads().canFallBack(e)) {
          missed.add(lookup);
        }
      }
    }
    return read(brokers, List.copyOf(missed), nowMs)
        .map(retried -> lookup -> (missed.contains(lookup) ? retried : results).apply(lookup));
  }

  private Uni<Function<Lookup, PartitionLag>> read(
      PartitionLookups lookups, List<Lookup> keys, long nowMs) {
    return lookups
        .run(
            keys,
            Lookup::partition,
            FreshnessRule.<Lookup, PartitionLag>always(),
            (key, partition) -> {
              // A long poll can outlive the segment files of an older snapshot.
              lookups.reads().discard(key.partition());
              return read(key, partition.view(), nowMs);
            })
        .map(results -> results::of);
  }

  private PartitionLag read(Lookup lookup, LogView log, long nowMs) {
    // Read the id after the log, because the topic may have been recreated.
    Optional<TopicId> id = source.topic(lookup.partition().topic()).topicId();
    try {
      return reader.lag(Optional.of(lookup.offset()), id, log, nowMs);
    } catch (WhenceException e) {
      if (!RemoteSearch.isIncomplete(e)) {
        throw e;
      }
      return new PartitionLag(
          LagStatus.BEHIND,
          lookup.offset().nextOffset(),
          log.bounds(),
          UnreadRecords.UNKNOWN,
          nowMs);
    }
  }

  private record Lookup(TopicPartition partition, CommittedOffset offset) {}

  /** Sums the results of one poll. */
  private static final class Totals {
    private final Function<Lookup, PartitionLag> results;
    private final Cancellation cancellation;
    private final List<TopicLag> lags = new ArrayList<>();
    private int unknown;
    private String problem = "";

    Totals(Function<Lookup, PartitionLag> results, Cancellation cancellation) {
      this.results = results;
      this.cancellation = cancellation;
    }

    void add(Group group) {
      Map<String, LagSum> sums = new TreeMap<>();
      group.forEach(
          (topic, partition, offset) -> {
            cancellation.check();
            lag(new TopicPartition(topic, partition), offset)
                .filter(lag -> lag.status().isKnown())
                .ifPresent(lag -> sums.computeIfAbsent(topic, name -> new LagSum()).add(lag));
          });
      sums.forEach(
          (topic, sum) ->
              lags.add(
                  new TopicLag(
                      group.name(),
                      topic,
                      sum.offsetLag(),
                      sum.partitionsUncounted() == 0 ? sum.recordLag() : UnreadRecords.UNCOUNTED,
                      sum.maxStalenessMs().orElse(-1))));
    }

    /** Returns empty if the partition does not exist or its lookup failed. Counts the failures. */
    private Optional<PartitionLag> lag(TopicPartition partition, CommittedOffset offset) {
      try {
        PartitionLag lag = results.apply(new Lookup(partition, offset));
        if (lag.unread().equals(UnreadRecords.UNKNOWN)) {
          failed(
              "fetching the next unread records exceeds the poll's scan-budget; raise it or poll fewer groups");
        }
        return Optional.of(lag);
      } catch (WhenceException e) {
        cancellation.check();
        if (e.reason() != ErrorReason.UNKNOWN_TOPIC
            && e.reason() != ErrorReason.UNKNOWN_PARTITION) {
          failed(String.valueOf(e.getMessage()));
        }
        return Optional.empty();
      } catch (RuntimeException e) {
        failed(String.valueOf(e.getMessage()));
        return Optional.empty();
      }
    }

    private void failed(String cause) {
      unknown++;
      if (problem.isEmpty()) {
        problem = cause;
      }
    }
  }
}
