package io.whence.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.LogSource;
import io.whence.source.PartitionsByTopic;
import io.whence.source.Replication.Demand;
import io.whence.source.TopicInfo;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * One request's view of a source (a named set of topics, such as a Kafka cluster). All results for
 * a partition come from the same snapshot.
 *
 * <p>Results that depend on the log end, such as "not found", consumer lag, the offset range of a
 * time window and the target of an offset reset, are valid only after a confirmation. A
 * <i>confirmation</i> fetches the leader's high watermark and waits for the local replica to reach
 * it. A partition that is waiting for a confirmation is <i>deferred</i>, and results computed for
 * it in the meantime are <i>provisional</i>. See {@link Freshness}. Not thread-safe.
 */
public final class PartitionReads {

  private final LogSource source;
  private final Freshness freshness;

  /**
   * Whether reading a topic counts as a use of its on-demand index, which keeps the index from
   * being deleted as idle. See {@link LookupOptions#mayRequestIndexes}.
   */
  private final boolean requestsIndexes;

  private final boolean background;
  private boolean peersMustConfirm;

  private final Map<String, TopicReads> topics = new HashMap<>();
  private final Map<String, TopicInfo> topicInfos = new HashMap<>();

  /** The topics whose metadata was required to be at most {@link #maxMetadataAgeMs} old. */
  private Set<String> checkedTopics = Set.of();

  private long maxMetadataAgeMs;
  private Map<String, WhenceException> metadataCheckFailures = Map.of();

  private @Nullable TopicReads lastTopic;
  private int deferredCount;

  /** Whether a partition was deferred without a provisional result. */
  private boolean hasDeferredPartitionWithoutResult;

  /** The confirmation that was started. It is reset to null when another partition is deferred. */
  private @Nullable CompletableFuture<Map<TopicPartition, WhenceException>> confirmation;

  private @Nullable Set<TopicPartition> servedByPeers;
  private @Nullable Boolean warming;
  private @Nullable SnapshotTable snapshots;

  /** The partitions whose log end could not be confirmed; null before the confirmation. */
  private @Nullable Map<TopicPartition, WhenceException> confirmationFailures;

  public PartitionReads(LogSource source) {
    this.source = source;
    this.requestsIndexes = false;
    this.background = false;
    this.freshness = Freshness.of(source, false, LookupOptions.ANY_STALENESS, OptionalLong.empty());
  }

  PartitionReads(LogSource source, LookupOptions options) {
    this.source = source;
    this.requestsIndexes = options.mayRequestIndexes();
    this.background = options.background();
    this.freshness =
        Freshness.of(
            source, options.localOnly(), options.maxStalenessMs(), options.acceptStalenessMs());
  }

  public LogSource source() {
    return source;
  }

  /**
   * Returns whether the source replicates a Kafka cluster and the request allows contacting that
   * cluster's brokers.
   */
  public boolean usesBrokers() {
    return freshness.usesBrokers();
  }

  /**
   * Clears {@code table}, sizes it for {@code count} snapshots, and uses it for this request's
   * snapshots from now on. Snapshots that were taken earlier are discarded.
   */
  public void useSnapshotTable(SnapshotTable table, int count) {
    table.reset(count);
    snapshots = table;
  }

  /** Creates a snapshot table for {@code count} entries, unless the request already has one. */
  void ensureSnapshotTable(int count) {
    if (snapshots == null) {
      useSnapshotTable(new SnapshotTable(), count);
    }
  }

  SnapshotTable table() {
    ensureSnapshotTable(1);
    return Objects.requireNonNull(snapshots);
  }

  /** Records the outcome of a required {@link io.whence.source.MetadataCheck}. */
  void recordMetadataCheck(
      Collection<String> topicNames, long maxAgeMs, Map<String, WhenceException> failures) {
    checkedTopics = Set.copyOf(topicNames);
    maxMetadataAgeMs = maxAgeMs;
    metadataCheckFailures = failures;
  }

  @Nullable WhenceException metadataCheckFailure(String topic) {
    return metadataCheckFailures.get(topic);
  }

  /** Returns an upper bound for the age of a topic's metadata when the request arrived. */
  long maxMetadataAgeMs(String topic) {
    return checkedTopics.contains(topic) && !metadataCheckFailures.containsKey(topic)
        ? maxMetadataAgeMs
        : Long.MAX_VALUE;
  }

  /** Returns a topic's metadata as first seen by this request, or throws {@code UNKNOWN_TOPIC}. */
  public TopicInfo info(String topic) {
    TopicInfo info = topicInfos.get(topic);
    if (info == null) {
      info = source.topic(topic);
      if (topics.containsKey(topic)) {
        // The topic must not have been recreated since its logs were read.
        topic(topic).requireValid();
      }
      topicInfos.put(topic, info);
    }
    return info;
  }

  /**
   * Returns a topic's logs. If the topic does not exist, the error is thrown only when a partition
   * is read.
   */
  public TopicReads topic(String name) {
    TopicReads found = lastTopic;
    if (found == null || !found.name().equals(name)) {
      found =
          topics.computeIfAbsent(name, key -> new TopicReads(this, freshness, key, topics.size()));
      lastTopic = found;
      if (requestsIndexes) {
        source.indexing().recordQuery(name, !usesBrokers());
      }
      if (!background) {
        source.replication().recordDemand(name, freshness.demand());
      }
    }
    return found;
  }

  /** Counts the distinct names passed to {@link #topic}. */
  public int topicCount() {
    return topics.size();
  }

  /** Returns a snapshot of a partition's log, which may lack the leader's newest records. */
  public LogSnapshot snapshot(TopicPartition partition) {
    return topic(partition.topic()).snapshot(partition.partition());
  }

  /** Returns whether unindexed offsets can be read from the brokers. */
  boolean canFallBack() {
    return usesBrokers() && source.replication().brokers().isPresent();
  }

  /**
   * Returns whether a read that failed on the replica should be retried on a peer (another Whence
   * node) or broker. A source that indexes event time (a time inside the record's key, value or
   * header) cannot fall back to the brokers, but can still use peers.
   */
  public boolean canFallBack(RuntimeException localFailure) {
    return lacksReplica(localFailure)
        && (canFallBack() || (usesBrokers() && source.eventTime().isPresent()));
  }

  /**
   * Returns whether a failure concerns only this node's replica, so that a peer or broker can serve
   * the lookup.
   */
  boolean lacksReplica(RuntimeException localFailure) {
    return localFailure instanceof WhenceException failure
        && switch (failure.reason()) {
          case NOT_FOLLOWED, NOT_READY -> true;
          // A replica needs the Read ACL, but ListOffsets needs only Describe.
          case NOT_AUTHORIZED -> true;
          case STORAGE_FULL, STORAGE_ERROR, DAMAGED_LOG -> true;
          default -> failure.isReplicaFailure();
        };
  }

  /**
   * Throws if the confirmation found no usable replica, even if a replica has caught up since then.
   */
  void requireReplica(TopicPartition partition) {
    WhenceException failure =
        confirmationFailures == null ? null : confirmationFailures.get(partition);
    if (failure != null && canFallBack(failure)) {
      throw failure;
    }
  }

  public boolean isConfirmationComplete() {
    return confirmationFailures != null;
  }

  /** Returns whether a partition's confirmation has failed. */
  boolean hasFailed(TopicPartition partition) {
    return confirmationFailures != null
        && !confirmationFailures.isEmpty()
        && confirmationFailures.containsKey(partition);
  }

  /** Throws if a partition's confirmation has failed for any reason. */
  void requireNoFailure(TopicPartition partition) {
    WhenceException failure =
        confirmationFailures == null ? null : confirmationFailures.get(partition);
    if (failure != null) {
      throw failure;
    }
  }

  /** Makes the next read of a partition take a new snapshot. */
  public void discard(TopicPartition partition) {
    TopicReads topic = topics.get(partition.topic());
    if (topic != null && snapshots != null) {
      topic.discard(partition.partition());
    }
  }

  /**
   * Throws the failure of a partition's confirmation, unless the lookup will use a peer or broker
   * instead of the replica.
   */
  void requireConfirmed(TopicPartition partition) {
    if (!usesBrokers()) {
      return;
    }
    TopicReads topic = topic(partition.topic());
    int partitionId = partition.partition();
    if (topic.isAccepted(partitionId)) {
      return;
    }
    if (confirmationFailures == null
        || (partitionId < topic.count() && !topic.isDeferred(partitionId))) {
      throw new IllegalStateException("the log end of " + partition + " was not confirmed");
    }
    WhenceException failure = confirmationFailures.get(partition);
    if (failure != null && !canFallBack(failure)) {
      throw failure;
    }
  }

  /** Returns whether the request limits staleness but does not allow a confirmation. */
  public boolean hasLocalOnlyStalenessLimit() {
    return freshness.demand() == Demand.FAILS_IF_STALE;
  }

  /** See {@link LookupOptions#background}. */
  public boolean isBackground() {
    return background;
  }

  /** Returns whether staleness alone decides which partitions need a confirmation. */
  boolean acceptsStaleness() {
    return freshness.acceptsStaleness();
  }

  /**
   * Defers a partition whose replica exceeds the source's own staleness limit, if the request
   * accepts staleness and has not been confirmed yet. Returns whether it did.
   */
  public boolean deferIfTooStale(TopicReads topic, int partition) {
    return acceptsStaleness()
        && !isConfirmationComplete()
        && topic.snapshotIfTooStale(partition) != null
        && topic.deferWithoutResult(partition);
  }

  /** Returns the staleness up to which a peer may skip its confirmation. */
  public OptionalLong peerAcceptStalenessMs() {
    return acceptsStaleness() && !peersMustConfirm
        ? OptionalLong.of(freshness.acceptStalenessMs())
        : OptionalLong.empty();
  }

  void requireConfirmationOnPeers() {
    peersMustConfirm = true;
  }

  void requireWithinStalenessLimit(TopicPartition partition, long stalenessMs) {
    freshness.requireWithinStalenessLimit(partition.topic(), partition.partition(), stalenessMs);
  }

  /**
   * Returns a staleness limit. If the replica is within this limit, a lookup that finds a record
   * needs no confirmation. Returns -1 if a result for this position always needs a confirmation.
   */
  public long maxStalenessWithoutConfirmationMs(Position position) {
    return freshness.maxStalenessWithoutConfirmationMs(position);
  }

  /**
   * Returns whether this node is still loading the replicas that its Whence cluster assigned to it.
   */
  boolean isWarming() {
    if (warming == null) {
      warming = source.cluster().filter(Cluster::isWarming).isPresent();
    }
    return warming;
  }

  void onPartitionDeferred() {
    deferredCount++;
    confirmation = null;
  }

  void onPartitionDeferredWithoutResult() {
    hasDeferredPartitionWithoutResult = true;
  }

  /**
   * Returns whether partitions were {@linkplain TopicReads#defer deferred} and are not yet
   * confirmed.
   */
  public boolean awaitsConfirmation() {
    return deferredCount > 0 && confirmationFailures == null;
  }

  public int deferredCount() {
    return deferredCount;
  }

  /** Returns whether every deferred partition has provisional results. */
  public boolean hasProvisionalResults() {
    return !hasDeferredPartitionWithoutResult;
  }

  /** Returns whether the confirmation has started for all deferred partitions. */
  public boolean hasStartedConfirmation() {
    return confirmation != null;
  }

  public boolean isConfirming() {
    return confirmation != null && !confirmation.isDone();
  }

  /** See {@link PartitionLookups#startConfirmation}. */
  CompletableFuture<?> confirmDeferred(BrokerWait wait) {
    if (confirmation == null) {
      PartitionsByTopic partitions = new PartitionsByTopic();
      topics.values().forEach(topic -> topic.addDeferredTo(partitions));
      confirmation = catchUp(partitions, wait).subscribeAsCompletionStage();
    }
    return confirmation;
  }

  /** Keeps the confirmation from waiting for a replica that a peer will stand in for. */
  void markServedByPeer(TopicPartition partition) {
    if (servedByPeers == null) {
      servedByPeers = new HashSet<>();
    }
    servedByPeers.add(partition);
  }

  private Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    Set<TopicPartition> routed = servedByPeers;
    if (routed == null) {
      return source.replication().catchUp(partitions, wait);
    }
    List<TopicPartition> local =
        partitions.stream().filter(each -> !routed.contains(each)).toList();
    return Uni.combine()
        .all()
        .unis(
            source.replication().catchUp(local, wait),
            source.replication().catchUp(routed, wait.withoutRetries()))
        .with(
            (localFailures, routedFailures) -> {
              Map<TopicPartition, WhenceException> failures = new HashMap<>(localFailures);
              routedFailures.forEach(
                  (partition, failure) -> failures.put(partition, allowingFallback(failure)));
              return failures;
            });
  }

  /**
   * A replica that a peer stands in for did not wait for an election. If no peer serves the lookup,
   * its failure is therefore outdated, and the brokers must be tried.
   */
  private WhenceException allowingFallback(WhenceException failure) {
    return failure.reason() == ErrorReason.LEADER_UNAVAILABLE && canFallBack()
        ? WhenceException.withMetadata(
            ErrorReason.NOT_READY, failure.getMessage(), failure.metadata())
        : failure;
  }

  /** See {@link PartitionLookups#applyConfirmation}. */
  boolean applyConfirmation() {
    try {
      confirmationFailures = Objects.requireNonNull(confirmation, "a confirmation").join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    for (TopicPartition failed : confirmationFailures.keySet()) {
      topic(failed.topic()).deferWithoutResult(failed.partition());
    }
    boolean unchanged = true;
    for (TopicReads topic : topics.values()) {
      unchanged &= topic.refreshDeferred();
    }
    return unchanged;
  }

  /** Returns whether a timestamp lookup's result is valid only after a confirmation. */
  public boolean needsConfirmation(Position position, Outcome outcome, long stalenessMs) {
    return freshness.needsConfirmation(position, outcome, stalenessMs);
  }

  /**
   * Returns whether a timestamp lookup's result may be served. If not, the caller must defer the
   * partition and repeat the lookup.
   *
   * @throws WhenceException if the result is not fresh and confirmation failed or is not allowed
   */
  public boolean isFresh(
      TopicReads topic, int partition, Position position, Outcome outcome, long stalenessMs) {
    if (!freshness.needsConfirmation(position, outcome, stalenessMs)) {
      freshness.requireWithinStalenessLimit(topic.name(), partition, stalenessMs);
      return true;
    }
    if (confirmationFailures != null && !confirmationFailures.isEmpty()) {
      requireNoFailure(new TopicPartition(topic.name(), partition));
    }
    return confirmationFailures != null;
  }
}
