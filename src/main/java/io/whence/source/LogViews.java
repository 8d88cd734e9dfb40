package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.log.UnfollowedHead;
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
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Extends a request's {@link PartitionReads} to partitions on other nodes and to offsets that are
 * not indexed. Read the views inside {@link #resolveAll}, after {@link PartitionReads#confirm}.
 * Thread safety: one thread at a time.
 */
public final class LogViews {
  private final PartitionReads reads;
  private final LookupRounds rounds;
  private final Cancellation cancellation;
  private final Map<Key, CombinedView> remoteViews = new HashMap<>();
  private final Map<Key, RemoteSearch> leaders = new HashMap<>();

  /** Why partitions have no local replica. One that appears later is ignored (I4). */
  private final Map<TopicPartition, WhenceException> missing = new HashMap<>();

  private final Map<TopicPartition, Boolean> prefersPeers = new HashMap<>();
  private final boolean clustered;

  private record Key(TopicPartition partition, IsolationLevel isolation) {}

  public LogViews(PartitionReads reads, ScanLimits limits, BrokerWait wait) {
    this(reads, limits, wait, PeerViews.NONE);
  }

  public LogViews(PartitionReads reads, ScanLimits limits, BrokerWait wait, PeerViews peers) {
    this(reads, new LookupRounds(limits, wait, peers), wait.cancellation());
  }

  private LogViews(PartitionReads reads, LookupRounds rounds, Cancellation cancellation) {
    this.reads = reads;
    this.rounds = rounds;
    this.clustered = reads.source().cluster().isPresent();
    this.cancellation = cancellation;
  }

  /** Returns views of a second source that share this request's budget and rounds. */
  public LogViews and(PartitionReads other) {
    return new LogViews(other, rounds, cancellation);
  }

  public PartitionReads reads() {
    return reads;
  }

  /**
   * Runs a lookup for each key, with their broker requests batched. A lookup may run several times
   * and must let {@link io.whence.remote.ResponsePending} propagate.
   *
   * @return a function that returns a key's result or throws its failure
   */
  public <K, T> Uni<Function<K, T>> resolveAll(Collection<K> keys, Function<K, T> lookup) {
    return rounds.run(keys, lookup);
  }

  /** Returns a view whose log end is current, or throws why it could not be confirmed. */
  public LogView confirmed(TopicPartition partition, IsolationLevel isolation) {
    requireConfirmed(partition);
    return view(partition, isolation);
  }

  /**
   * Returns the local snapshot that a partition's view would try first. Returns null if it prefers
   * a peer or the confirmation has failed, and throws if there is no usable replica.
   */
  public @Nullable LogSnapshot localSnapshot(TopicReads topic, int partition) {
    TopicPartition name = new TopicPartition(topic.name(), partition);
    return reads.hasFailed(name) || preferredPeer(name, IsolationLevel.READ_UNCOMMITTED).isPresent()
        ? null
        : topic.snapshot(partition);
  }

  /** Throws why the local log end could not be confirmed, unless the view does not use it. */
  public void requireConfirmed(TopicPartition partition) {
    if (preferredPeer(partition, IsolationLevel.READ_UNCOMMITTED).isEmpty()) {
      reads.requireConfirmed(partition);
    }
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
  public LogView view(TopicPartition partition, IsolationLevel isolation) {
    Key key = new Key(partition, isolation);
    LogView view = preferredPeer(partition, isolation).orElse(remoteViews.get(key));
    if (view != null) {
      return view;
    }
    WhenceException cause = missing.get(partition);
    if (cause != null) {
      return withoutReplica(key, cause);
    }
    LogSnapshot log;
    try {
      reads.requireReplica(partition);
      log = reads.snapshot(partition);
    } catch (WhenceException e) {
      if (!PartitionReads.isUnindexed(e)) {
        throw e;
      }
      missing.put(partition, e);
      return withoutReplica(key, e);
    }
    UnfollowedHead head = log.head();
    if (head == null || !reads.canFallBack()) {
      return new CombinedView(log, null, isolation, cancellation);
    }
    LogBounds bounds =
        new LogBounds(head.startOffset(), Math.min(head.endOffset(), log.endOffset(isolation)));
    long maxMs =
        head.belowMs() == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, head.belowMs()) - 1;
    return keep(key, log, new RemoteSearch(open(key, bounds), ErrorReason.NOT_FOLLOWED, maxMs));
  }

  private LogView withoutReplica(Key key, WhenceException cause) {
    Optional<LogView> peer = rounds.peers().view(reads, key.partition(), key.isolation());
    if (peer.isPresent()) {
      return peer.get();
    }
    if (!reads.canFallBack()) {
      throw cause;
    }
    reads.requireConfirmed(key.partition());
    return keep(key, null, new RemoteSearch(open(key, null), cause.reason(), Long.MAX_VALUE));
  }

  /** Returns a search of the leader's whole log, for positions that no replica has. */
  public RemoteSearch leader(TopicPartition partition, IsolationLevel isolation) {
    return leaders.computeIfAbsent(
        new Key(partition, isolation),
        key -> new RemoteSearch(open(key, null), ErrorReason.NOT_FOLLOWED, Long.MAX_VALUE));
  }

  private RemoteLog open(Key key, @Nullable LogBounds bounds) {
    TopicId id = reads.info(key.partition().topic()).topicId().orElseThrow();
    return rounds.open(
        reads.source().brokers().orElseThrow(),
        new Brokers.Target(key.partition(), id, key.isolation()),
        bounds);
  }

  private LogView keep(Key key, @Nullable LogSnapshot log, RemoteSearch remote) {
    CombinedView view = new CombinedView(log, remote, key.isolation(), cancellation);
    remoteViews.put(key, view);
    return view;
  }

  /** Returns the staleness of a view, which is 0 if it was read entirely from the leader. */
  public long stalenessMs(TopicPartition partition, IsolationLevel isolation) {
    LogView view = view(partition, isolation);
    return view.snapshot().isEmpty()
        ? view.remoteStalenessMs()
        : reads.topic(partition.topic()).stalenessMs(partition.partition());
  }

  /** Asks an on-demand source to index the topics and times that lookups read from the brokers. */
  public void requestIndexes() {
    Map<String, Long> topics = new HashMap<>();
    remoteViews.forEach(
        (key, view) ->
            view.missedFromMs()
                .ifPresent(ms -> topics.merge(key.partition().topic(), ms, Math::min)));
    topics.forEach((topic, fromMs) -> rounds.peers().requestIndex(reads.source(), topic, fromMs));
  }
}
