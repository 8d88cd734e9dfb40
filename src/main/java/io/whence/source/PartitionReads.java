package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetResolution;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request's view of a source. All results for a partition come from the same snapshot (I4).
 *
 * <p>Results that depend on the log end, such as "not found", windows, lag and reset targets, are
 * valid only after {@link #confirm} has brought the replica up to its leader's high watermark. See
 * {@link Freshness}. Thread safety: one thread at a time.
 */
public final class PartitionReads {
  /** A staleness limit that accepts any replica. */
  public static final long ANY_STALENESS = Long.MAX_VALUE;

  private final LogSource source;
  private final Freshness freshness;
  private final Map<String, TopicReads> topics = new HashMap<>();
  private final Map<String, TopicInfo> infos = new HashMap<>();
  private @Nullable TopicReads lastTopic;
  private int deferredCount;
  private boolean hasOutdated;

  /** The running confirmation, if it covers every deferred partition. */
  private @Nullable CompletableFuture<Map<TopicPartition, WhenceException>> confirmation;

  private @Nullable Boolean warming;
  private @Nullable SnapshotTable snapshots;

  /** The partitions whose log end could not be confirmed; null before {@link #confirm}. */
  private @Nullable Map<TopicPartition, WhenceException> unconfirmed;

  public PartitionReads(LogSource source) {
    this(source, false, ANY_STALENESS);
  }

  public PartitionReads(LogSource source, boolean localOnly, long maxStalenessMs) {
    this.source = source;
    this.freshness = Freshness.of(source, localOnly, maxStalenessMs);
  }

  public LogSource source() {
    return source;
  }

  /** Returns whether the source is a replica and the request allows contacting its brokers. */
  public boolean usesBrokers() {
    return freshness.usesBrokers();
  }

  /** Discards all snapshots and stores up to {@code count} new ones in a reused table. */
  public void useTable(SnapshotTable table, int count) {
    table.reset(count);
    snapshots = table;
  }

  SnapshotTable table() {
    if (snapshots == null) {
      snapshots = new SnapshotTable();
      snapshots.reset(1);
    }
    return snapshots;
  }

  /** Returns a topic's metadata as first seen by this request, or throws {@code UNKNOWN_TOPIC}. */
  public TopicInfo info(String topic) {
    return infos.computeIfAbsent(topic, source::topic);
  }

  /** Returns a topic's logs. A missing topic fails only when it is read. */
  public TopicReads topic(String name) {
    TopicReads found = lastTopic;
    if (found == null || !found.name().equals(name)) {
      found =
          topics.computeIfAbsent(name, key -> new TopicReads(this, freshness, key, topics.size()));
      lastTopic = found;
    }
    return found;
  }

  /** Counts the distinct names passed to {@link #topic}. */
  public int topicCount() {
    return topics.size();
  }

  /** Returns a log that may lack its leader's newest records. */
  public LogSnapshot snapshot(TopicPartition partition) {
    return topic(partition.topic()).snapshot(partition.partition());
  }

  /** Returns whether unindexed offsets can be read from the brokers. */
  boolean canFallBack() {
    return usesBrokers() && source.brokers().isPresent();
  }

  /** Returns whether {@link LogViews} can serve a read that failed on the replica. */
  public boolean canFallBack(RuntimeException localFailure) {
    return isUnindexed(localFailure) && canFallBack();
  }

  static boolean isUnindexed(RuntimeException localFailure) {
    return localFailure instanceof WhenceException known
        && (known.reason() == ErrorReason.NOT_FOLLOWED || known.reason() == ErrorReason.NOT_READY);
  }

  /** Throws if {@link #confirm} found no usable replica, even if one has caught up since. */
  public void requireReplica(TopicPartition partition) {
    WhenceException failure = unconfirmed == null ? null : unconfirmed.get(partition);
    if (failure != null && canFallBack(failure)) {
      throw failure;
    }
  }

  public boolean hasConfirmed() {
    return unconfirmed != null;
  }

  /** Returns whether a partition's confirmation has failed. */
  boolean hasFailed(TopicPartition partition) {
    return unconfirmed != null && !unconfirmed.isEmpty() && unconfirmed.containsKey(partition);
  }

  /**
   * Waits until the replicas contain everything their leaders have now, and discards their earlier
   * snapshots. Call it at most once. The partitions are listed only if brokers are involved.
   */
  public Uni<Void> confirm(
      Supplier<? extends Collection<TopicPartition>> partitions, BrokerWait wait) {
    if (!usesBrokers()) {
      return Uni.createFrom().voidItem();
    }
    Collection<TopicPartition> wanted = partitions.get();
    if (snapshots != null && !snapshots.isEmpty()) {
      wanted.forEach(this::discard);
    }
    return source
        .catchUp(wanted, wait)
        .invoke(failures -> unconfirmed = failures)
        .replaceWithVoid();
  }

  /** Makes the next read of a partition take a new snapshot. */
  public void discard(TopicPartition partition) {
    TopicReads topic = topics.get(partition.topic());
    if (topic != null && snapshots != null) {
      topic.discard(partition.partition());
    }
  }

  /**
   * Throws why {@link #confirm} failed for a partition, unless its view will not use the replica.
   */
  public void requireConfirmed(TopicPartition partition) {
    if (usesBrokers()) {
      WhenceException failure =
          Objects.requireNonNull(unconfirmed, "confirm() has not completed").get(partition);
      if (failure != null && !canFallBack(failure)) {
        throw failure;
      }
    }
  }

  /** Returns the staleness up to which a FOUND result may be served unconfirmed, or else -1. */
  public long maxFreshMs(Position position) {
    return freshness.maxFreshMs(position);
  }

  /** Returns whether this node is still loading its share of a cluster's replicas. */
  boolean isWarming() {
    if (warming == null) {
      warming = source.cluster().filter(Cluster::isWarming).isPresent();
    }
    return warming;
  }

  void countDeferred() {
    deferredCount++;
    confirmation = null;
  }

  void noteOutdated() {
    hasOutdated = true;
  }

  /**
   * Returns whether partitions were {@linkplain TopicReads#defer deferred} and are not yet
   * confirmed.
   */
  public boolean awaitsConfirmation() {
    return deferredCount > 0 && unconfirmed == null;
  }

  public int deferredCount() {
    return deferredCount;
  }

  /** Returns whether every deferred partition has provisional results. */
  public boolean hasProvisionalResults() {
    return !hasOutdated;
  }

  /** Returns whether {@link #confirmDeferred} has been called for all deferred partitions. */
  public boolean hasStartedConfirmation() {
    return confirmation != null;
  }

  public boolean isConfirming() {
    return confirmation != null && !confirmation.isDone();
  }

  /**
   * Starts confirming the deferred partitions, unless that is under way. It does not block, so the
   * caller can compute provisional results meanwhile. Call {@link #applyConfirmation} afterwards.
   */
  public CompletableFuture<?> confirmDeferred(BrokerWait wait) {
    if (confirmation == null) {
      PartitionsByTopic partitions = new PartitionsByTopic();
      topics.values().forEach(topic -> topic.listDeferred(partitions));
      confirmation = source.catchUp(partitions, wait).subscribeAsCompletionStage();
    }
    return confirmation;
  }

  /**
   * Ends a completed {@link #confirmDeferred}. A deferred partition keeps its snapshot and its
   * provisional results if it was confirmed and has not changed since.
   *
   * @return whether all provisional results stand, with a staleness of 0
   */
  public boolean applyConfirmation() {
    try {
      unconfirmed = Objects.requireNonNull(confirmation, "a confirmation").join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
    for (TopicPartition failed : unconfirmed.keySet()) {
      topic(failed.topic()).deferWithoutResult(failed.partition());
    }
    boolean unchanged = true;
    for (TopicReads topic : topics.values()) {
      unchanged &= topic.refreshDeferred();
    }
    return unchanged;
  }

  public boolean needsConfirmation(OffsetResolution result) {
    return Freshness.needsConfirmation(result);
  }

  /** Throws if the result depends on a log end that could not be confirmed. */
  public void requireFresh(TopicPartition partition, OffsetResolution result) {
    if (needsConfirmation(result)) {
      requireConfirmed(partition);
    }
  }

  /** Throws if a timestamp lookup needed a confirmation that failed. */
  public void requireFresh(
      TopicPartition partition, Position position, Outcome outcome, long stalenessMs) {
    if (freshness.needsConfirmation(position, outcome, stalenessMs)) {
      requireConfirmed(partition);
    }
  }

  /**
   * Returns whether a timestamp lookup's result may be served. If not, call {@link #confirm} and
   * repeat the lookup.
   *
   * @throws WhenceException if the result is not fresh and confirmation failed or is not allowed
   */
  public boolean isFresh(
      TopicReads topic, int partition, Position position, Outcome outcome, long stalenessMs) {
    if (!freshness.needsConfirmation(position, outcome, stalenessMs)) {
      freshness.requireWithinLimit(topic.name(), partition, stalenessMs);
      return true;
    }
    if (unconfirmed != null && !unconfirmed.isEmpty()) {
      TopicPartition name = new TopicPartition(topic.name(), partition);
      requireReplica(name);
      requireConfirmed(name);
    }
    return unconfirmed != null;
  }
}
