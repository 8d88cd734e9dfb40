package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.resolve.LogView;
import io.whence.service.call.CallScope;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.LogSource;
import io.whence.v1.GroupQuery;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * Looks up the end offsets of leader epochs. Comparing a committed offset with the end offset of
 * its leader epoch shows whether the log was truncated after the commit.
 */
interface EpochEndOffsets {
  /** Returns the epoch's end offset if it is known, or throws if the log is unavailable. */
  OptionalLong endOffset(TopicPartition partition, int leaderEpoch);

  static EpochEndOffsets local(LogSource source) {
    return (partition, epoch) -> source.snapshot(partition).leaderEpochs().endOf(epoch);
  }

  /**
   * Creates an instance for the queried groups. The end offsets come from this node's replicas or
   * its peers. The leader is queried only for an offset beyond the end of a replica, because that
   * replica may be truncated or merely lagging.
   */
  static Uni<EpochEndOffsets> load(
      CallScope scope, LogSource source, List<GroupQuery> queries, FetchedGroups groups) {
    if (!source.isFollower()) {
      return Uni.createFrom().item(local(source));
    }
    Map<Key, Long> committed = highestCommits(scope, queries, groups);
    return lookUp(scope, source, committed.keySet(), false)
        .chain(
            cached -> {
              Set<Key> beyondEnd = new HashSet<>(committed.keySet());
              beyondEnd.removeIf(key -> !isBeyondEnd(cached, key, committed.getOrDefault(key, 0L)));
              return lookUp(scope, source, beyondEnd, true)
                  .map(
                      confirmed ->
                          (partition, epoch) -> {
                            Key key = new Key(partition, epoch);
                            return beyondEnd.contains(key)
                                ? OptionalLong.of(confirmed.apply(key).epochOrLogEnd())
                                : cached.apply(key).epochEnd();
                          });
            });
  }

  /** A leader epoch of a partition. */
  record Key(TopicPartition partition, int epoch) {}

  /** The end of an epoch, which is empty until a later epoch has records, and of the log. */
  record Ends(OptionalLong epochEnd, long logEnd) {
    long epochOrLogEnd() {
      return epochEnd.orElse(logEnd);
    }
  }

  private static boolean isBeyondEnd(Function<Key, Ends> results, Key key, long committed) {
    try {
      Ends ends = results.apply(key);
      return ends.epochEnd().isEmpty() && committed > ends.logEnd();
    } catch (WhenceException e) {
      return false; // There is no usable replica to compare with.
    }
  }

  private static Uni<Function<Key, Ends>> lookUp(
      CallScope scope, LogSource source, Set<Key> keys, boolean confirm) {
    // A local-only lookup may query other Whence nodes, but not the brokers. The offsets are
    // useful without this check, so it does not wait for an election.
    LookupOptions options =
        PeerReplicas.options(scope, IsolationLevel.READ_UNCOMMITTED, ScanLimits.DEFAULT)
            .withLocalOnly(!confirm)
            .withoutRetries()
            .withoutIndexRequests();
    return PartitionLookups.openWithCachedMetadata(source, options)
        .run(
            List.copyOf(keys),
            Key::partition,
            confirm ? FreshnessRule.<Key, Ends>always() : FreshnessRule.<Key, Ends>never(),
            (key, log) -> {
              LogView view = log.view();
              return new Ends(view.epochEndOffset(key.epoch()), view.bounds().endOffset());
            })
        .map(results -> results::of);
  }

  private static Map<Key, Long> highestCommits(
      CallScope scope, List<GroupQuery> queries, FetchedGroups groups) {
    Map<Key, Long> offsets = new HashMap<>();
    for (String name : queries.stream().map(GroupQuery::getGroup).distinct().toList()) {
      try {
        groups.group(name).ifPresent(group -> addCommits(group, offsets));
      } catch (WhenceException e) {
        // Stop only if the call was cancelled. Other errors are reported in the group's result.
        scope.cancellation().check();
      }
    }
    return offsets;
  }

  private static void addCommits(Group group, Map<Key, Long> offsets) {
    group.forEach(
        (topic, partition, offset) -> {
          if (offset.leaderEpoch().isPresent()) {
            Key key =
                new Key(new TopicPartition(topic, partition), offset.leaderEpoch().getAsInt());
            offsets.merge(key, offset.nextOffset(), Math::max);
          }
        });
  }
}
