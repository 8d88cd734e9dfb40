package io.whence.service.group;

import io.smallrye.mutiny.Uni;
import io.whence.commit.FetchedGroups;
import io.whence.lookup.FreshnessRule;
import io.whence.lookup.LookupOptions;
import io.whence.lookup.PartitionLookups;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.service.call.CallScope;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.LogSource;
import io.whence.v1.GroupQuery;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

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
   * Creates an instance for the queried groups. In cluster mode, this method collects the leader
   * epochs of the groups' committed offsets, and requests their end offsets from the other Whence
   * nodes in one round trip.
   */
  static Uni<EpochEndOffsets> load(
      CallScope scope, LogSource source, List<GroupQuery> queries, FetchedGroups groups) {
    if (scope.peers().cluster(source).isEmpty()) {
      return Uni.createFrom().item(local(source));
    }
    record Key(TopicPartition partition, int epoch) {}
    Set<Key> keys = new HashSet<>();
    for (String name : queries.stream().map(GroupQuery::getGroup).distinct().toList()) {
      try {
        groups
            .group(name)
            .ifPresent(
                group ->
                    group.forEach(
                        (topic, partition, offset) ->
                            offset
                                .leaderEpoch()
                                .ifPresent(
                                    epoch ->
                                        keys.add(
                                            new Key(
                                                new TopicPartition(topic, partition), epoch)))));
      } catch (WhenceException e) {
        // Stop only if the call was cancelled. Other errors are reported in the group's result.
        scope.cancellation().check();
      }
    }
    // A local-only lookup may query other Whence nodes, but not the brokers.
    LookupOptions options =
        PeerReplicas.options(scope, IsolationLevel.READ_UNCOMMITTED, ScanLimits.DEFAULT)
            .withLocalOnly(true)
            .withoutIndexRequests();
    return PartitionLookups.openWithCachedMetadata(source, options)
        .run(
            List.copyOf(keys),
            Key::partition,
            FreshnessRule.<Key, OptionalLong>never(),
            (key, log) -> log.view().epochEndOffset(key.epoch()))
        .map(endOffsets -> (partition, epoch) -> endOffsets.of(new Key(partition, epoch)));
  }
}
