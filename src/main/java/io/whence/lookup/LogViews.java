package io.whence.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.log.UnreplicatedPrefix;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.remote.RemoteLog;
import io.whence.remote.RemoteSearch;
import io.whence.remote.ScanLimits;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogView;
import io.whence.source.BrokerWait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the {@link LogView} through which a request reads each partition. A view reads from the
 * local replica, from a peer (another Whence node), from the brokers, or from a partial replica
 * combined with the brokers. Not thread-safe.
 */
final class LogViews {
  private final PartitionReads reads;
  private final LookupRounds rounds;
  private final Cancellation cancellation;
  private final Map<Key, CombinedView> remoteViews = new HashMap<>();
  private final Map<Key, RemoteSearch> leaderSearches = new HashMap<>();

  /**
   * The reason why each partition has no local replica. A replica that is opened later in the
   * request is ignored, so that all results for a partition come from the same view.
   */
  private final Map<TopicPartition, WhenceException> missingReplicas = new HashMap<>();

  private final Map<TopicPartition, Boolean> prefersPeers = new HashMap<>();
  private final boolean clustered;

  /** The views of other sources that this request reads. */
  private final List<LogViews> otherSources = new ArrayList<>();

  /**
   * The index misses (lookups that had to read from the brokers) that were already reported, by
   * topic. This prevents a request that runs several batches of lookups from reporting the same
   * miss twice.
   */
  private final Map<String, IndexMiss> reportedMisses = new HashMap<>();

  /**
   * The index misses of one topic.
   *
   * @param fromMs the earliest target timestamp among the misses
   * @param neededIndex whether a lookup could not complete without an index
   */
  private record IndexMiss(long fromMs, boolean neededIndex) {
    IndexMiss plus(IndexMiss other) {
      return new IndexMiss(Math.min(fromMs, other.fromMs), neededIndex || other.neededIndex);
    }
  }

  private record Key(TopicPartition partition, IsolationLevel isolation) {}

  LogViews(PartitionReads reads, ScanLimits limits, BrokerWait wait, PeerViews peers) {
    this(reads, new LookupRounds(limits, wait, peers), wait.cancellation());
  }

  private LogViews(PartitionReads reads, LookupRounds rounds, Cancellation cancellation) {
    this.reads = reads;
    this.rounds = rounds;
    this.clustered = reads.source().cluster().isPresent();
    this.cancellation = cancellation;
  }

  /**
   * Returns the views of a second source. Both sources share this request's scan budget (the limit
   * on data read from the brokers), and their peer and broker requests are batched together.
   */
  LogViews forOtherSource(PartitionReads other) {
    LogViews views = new LogViews(other, rounds, cancellation);
    otherSources.add(views);
    return views;
  }

  PartitionReads reads() {
    return reads;
  }

  /**
   * Runs a lookup for each key, with their broker requests batched. A lookup may run several times
   * and must let {@link io.whence.remote.ResponsePending} propagate.
   *
   * @return a function that returns a key's result or throws its failure
   */
  <K, T> Uni<Function<K, T>> resolveAll(Collection<K> keys, Function<K, T> lookup) {
    return rounds.run(keys, lookup);
  }

  /**
   * Returns a snapshot of the local replica, or null if the partition must be read elsewhere or its
   * replica failed to catch up with the leader. Throws if the replica is unusable or exceeds the
   * request's staleness limit.
   */
  @Nullable LogSnapshot localSnapshot(TopicPartition partition) {
    TopicReads topic = reads.topic(partition.topic());
    int partitionId = partition.partition();
    if (partitionId >= topic.count()
        || !topic.isLocal(partitionId)
        || reads.hasFailed(partition)
        || preferredPeer(partition, IsolationLevel.READ_UNCOMMITTED).isPresent()) {
      return null;
    }
    if (reads.hasLocalOnlyStalenessLimit()) {
      reads.requireWithinStalenessLimit(partition, topic.stalenessMs(partitionId));
    }
    return topic.snapshot(partitionId);
  }

  /**
   * Throws if the local replica could not be confirmed to have reached the leader's log end. Does
   * nothing if the partition is read from a peer.
   */
  void requireConfirmed(TopicPartition partition) {
    if (!isServedByPeer(partition)) {
      reads.requireConfirmed(partition);
    }
  }

  /** Returns whether a peer is read instead of this node's replica. */
  boolean isServedByPeer(TopicPartition partition) {
    return preferredPeer(partition, IsolationLevel.READ_UNCOMMITTED).isPresent();
  }

  private Optional<LogView> preferredPeer(TopicPartition partition, IsolationLevel isolation) {
    boolean preferred =
        clustered
            && prefersPeers.computeIfAbsent(
                partition, key -> reads.topic(key.topic()).prefersPeers(key.partition()));
    Optional<LogView> peer =
        preferred ? rounds.peers().view(reads, partition, isolation) : Optional.empty();
    if (preferred && peer.isEmpty()) {
      prefersPeers.put(partition, false);
    }
    return peer;
  }

  /** Returns a view that may lack the leader's newest records. */
  LogView view(TopicPartition partition, IsolationLevel isolation) {
    Key key = new Key(partition, isolation);
    LogView view = preferredPeer(partition, isolation).orElse(remoteViews.get(key));
    if (view != null) {
      return view;
    }
    WhenceException cause = missingReplicas.get(partition);
    if (cause != null) {
      return viewWithoutReplica(key, cause);
    }
    LogSnapshot log;
    try {
      reads.requireReplica(partition);
      log = reads.snapshot(partition);
    } catch (WhenceException e) {
      if (!reads.lacksReplica(e)) {
        throw e;
      }
      missingReplicas.put(partition, e);
      return viewWithoutReplica(key, e);
    }
    UnreplicatedPrefix prefix = log.unreplicatedPrefix();
    if (prefix == null || !reads.canFallBack()) {
      return new CombinedView(log, null, isolation, cancellation);
    }
    LogBounds bounds =
        new LogBounds(prefix.startOffset(), Math.min(prefix.endOffset(), log.endOffset(isolation)));
    long prefixMaxTimestampMs =
        prefix.timestampBoundMs() == Long.MAX_VALUE
            ? Long.MAX_VALUE
            : Math.max(0, prefix.timestampBoundMs()) - 1;
    return storeRemoteView(
        key,
        log,
        new RemoteSearch(open(key, bounds), ErrorReason.NOT_FOLLOWED, prefixMaxTimestampMs));
  }

  /**
   * Switches a partition to the brokers if its replica's files failed a search, and returns whether
   * it did.
   */
  boolean bypassUnreadableReplica(TopicPartition partition, WhenceException failure) {
    ErrorReason reason = failure.reason();
    if ((reason != ErrorReason.STORAGE_ERROR && reason != ErrorReason.DAMAGED_LOG)
        || !reads.canFallBack()
        || missingReplicas.putIfAbsent(partition, failure) != null) {
      return false;
    }
    for (IsolationLevel isolation : IsolationLevel.values()) {
      Key key = new Key(partition, isolation);
      storeRemoteView(key, null, new RemoteSearch(open(key, null), reason, Long.MAX_VALUE));
    }
    return true;
  }

  private LogView viewWithoutReplica(Key key, WhenceException cause) {
    Optional<LogView> peer = rounds.peers().view(reads, key.partition(), key.isolation());
    if (peer.isPresent()) {
      return peer.get();
    }
    if (!reads.canFallBack()) {
      // NOT_FOLLOWED means that this node does not replicate the partition.
      boolean isHostedElsewhere = clustered && cause.reason() == ErrorReason.NOT_FOLLOWED;
      throw isHostedElsewhere && reads.source().eventTime().isPresent()
          ? WhenceException.of(
              ErrorReason.NOT_READY,
              key.partition()
                  + " is loading or unavailable on its nodes, and the brokers cannot search by event"
                  + " time; check whence nodes and retry",
              "topic",
              key.partition().topic(),
              "partition",
              key.partition().partition())
          : cause;
    }
    reads.requireConfirmed(key.partition());
    return storeRemoteView(
        key, null, new RemoteSearch(open(key, null), cause.reason(), Long.MAX_VALUE));
  }

  /**
   * Returns a search of the leader's whole log, for positions that only a broker can resolve, such
   * as tiered storage offsets.
   */
  RemoteSearch leader(TopicPartition partition, IsolationLevel isolation) {
    if (reads.source().eventTime().isPresent()) {
      throw WhenceException.of(
          ErrorReason.UNSUPPORTED,
          "only the brokers can resolve this position, and they do not support event time; use a source without"
              + " event-time");
    }
    return leaderSearches.computeIfAbsent(
        new Key(partition, isolation),
        key -> new RemoteSearch(open(key, null), ErrorReason.NOT_FOLLOWED, Long.MAX_VALUE));
  }

  private RemoteLog open(Key key, @Nullable LogBounds bounds) {
    TopicId id = reads.info(key.partition().topic()).topicId().orElseThrow();
    return rounds.open(
        reads.source().replication().brokers().orElseThrow(),
        new Brokers.Target(key.partition(), id, key.isolation()),
        bounds);
  }

  private LogView storeRemoteView(Key key, @Nullable LogSnapshot log, RemoteSearch remote) {
    CombinedView view = new CombinedView(log, remote, key.isolation(), cancellation);
    remoteViews.put(key, view);
    return view;
  }

  /** Returns the start of the index that a failed lookup requested, or {@link Long#MAX_VALUE}. */
  long requiredIndexStartMs(String topic) {
    IndexMiss miss = reportedMisses.get(topic);
    return miss != null && miss.neededIndex() ? miss.fromMs() : Long.MAX_VALUE;
  }

  long peerCompactionCheckAgeMs(TopicPartition partition) {
    return rounds.peers().compactionCheckAgeMs(reads, partition);
  }

  /**
   * Reports this request's index misses to the source. Requests an on-demand index for a topic if a
   * lookup could not complete without an index, or if the topic's lookups have repeatedly fallen
   * back to the brokers. An on-demand index consists of local replicas that are created when
   * queries need them.
   */
  void requestIndexes() {
    Map<String, IndexMiss> topics = new HashMap<>();
    remoteViews.forEach(
        (key, view) ->
            view.earliestIndexMissMs()
                .ifPresent(
                    ms ->
                        topics.merge(
                            key.partition().topic(),
                            new IndexMiss(ms, view.wasLookupIncomplete()),
                            IndexMiss::plus)));
    topics.forEach(
        (topic, miss) -> {
          if (!miss.equals(reportedMisses.put(topic, miss))
              && (miss.neededIndex()
                  || reads.source().indexing().countMiss(topic, miss.fromMs()))) {
            rounds.peers().requestIndex(reads.source(), topic, miss.fromMs());
          }
        });
    otherSources.forEach(LogViews::requestIndexes);
  }
}
