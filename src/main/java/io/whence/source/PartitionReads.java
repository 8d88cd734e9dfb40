package io.whence.source;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.log.LogSnapshot;
import io.whence.log.UnfollowedHead;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetResolution;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request's view of a source, and the only class that decides whether a replica is fresh
 * enough.
 *
 * <p>All results for a partition come from the same snapshot (I4). A record found by searching
 * forward remains the result whatever is appended later, so it needs no broker. Every other result
 * depends on the log end: "not found", the last or largest timestamp, windows, lag and reset
 * targets. These are valid only after {@link #confirm} has brought the replica up to its leader's
 * high watermark. Thread safety: one thread at a time.
 */
public final class PartitionReads {
  /** A staleness limit that accepts any replica. */
  public static final long ANY_STALENESS = Long.MAX_VALUE;

  private final LogSource source;
  private final boolean usesBrokers;
  private final long maxStalenessMs;
  private final long sourceStalenessMs;
  private final Map<String, Topic> topics = new HashMap<>();
  private final Map<String, TopicInfo> infos = new HashMap<>();
  private @Nullable Topic lastTopic;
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
    this.sourceStalenessMs = source.stalenessMs();
    this.usesBrokers = source.isFollower() && !localOnly;
    this.maxStalenessMs = maxStalenessMs;
  }

  public LogSource source() {
    return source;
  }

  /** Returns whether the source is a replica and the request allows contacting its brokers. */
  public boolean usesBrokers() {
    return usesBrokers;
  }

  /** Discards all snapshots and stores up to {@code count} new ones in a reused table. */
  public void useTable(SnapshotTable table, int count) {
    table.reset(count);
    snapshots = table;
  }

  private SnapshotTable table() {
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
  public Topic topic(String name) {
    Topic found = lastTopic;
    if (found == null || !found.name.equals(name)) {
      found = topics.computeIfAbsent(name, Topic::new);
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
    return usesBrokers && source.brokers().isPresent();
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
    if (!usesBrokers) {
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
    Topic topic = topics.get(partition.topic());
    if (topic != null && snapshots != null) {
      int slot = snapshots.slot(topic.number, partition.partition());
      snapshots.set(slot, topic.number, partition.partition(), null);
    }
  }

  /**
   * Throws why {@link #confirm} failed for a partition, unless its view will not use the replica.
   */
  public void requireConfirmed(TopicPartition partition) {
    if (usesBrokers) {
      WhenceException failure =
          Objects.requireNonNull(unconfirmed, "confirm() has not completed").get(partition);
      if (failure != null && !canFallBack(failure)) {
        throw failure;
      }
    }
  }

  /** Returns whether every result for this position requires {@link #confirm}. */
  private boolean alwaysConfirms(Position position) {
    return usesBrokers && (maxStalenessMs == 0 || dependsOnEnd(position, Outcome.FOUND));
  }

  /**
   * Returns whether partitions were {@linkplain Topic#defer deferred} and are not yet confirmed.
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
   * Defers the partitions whose lookup is likely to need a confirmation. The loop is kept short, so
   * that the cache misses of consecutive partitions overlap.
   */
  public void anticipate(
      Topic topic, int[] partitions, int count, Position position, IsolationLevel isolation) {
    PartitionLogs logs = topic.logs;
    boolean always = alwaysConfirms(position);

    for (int i = 0; logs != null && i < count; i++) {
      LogSnapshot log = always ? null : logs.peek(partitions[i]);
      if (log == null
          || (position instanceof Position.AtOrAfter after
              && mayMiss(log, after.targetTimestampMs(), isolation))
          || (maxStalenessMs != ANY_STALENESS
              && isTooStale(logs.stalenessMs(partitions[i], sourceStalenessMs)))) {
        topic.defer(partitions[i]);
      }
    }
  }

  /** Returns whether the first record at or after a time may be outside the replica. */
  private static boolean mayMiss(LogSnapshot log, long targetMs, IsolationLevel isolation) {
    UnfollowedHead head = log.head();
    return !log.mayReach(targetMs, isolation) || (head != null && head.mayHave(targetMs));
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
    for (Topic topic : topics.values()) {
      unchanged &= topic.refreshDeferred();
    }
    return unchanged;
  }

  /** Returns whether the leader could have a record where the replica found none. */
  public boolean needsConfirmation(OffsetResolution result) {
    return result.record() == null;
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
    if (isTooStale(stalenessMs) || dependsOnEnd(position, outcome)) {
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
      Topic topic, int partition, Position position, Outcome outcome, long stalenessMs) {
    boolean tooStale = isTooStale(stalenessMs);
    if (!usesBrokers) {
      if (tooStale) {
        throw tooStale(topic.name, partition, stalenessMs);
      }
      return true;
    }
    if (!tooStale && !dependsOnEnd(position, outcome)) {
      return true;
    }
    if (unconfirmed != null && !unconfirmed.isEmpty()) {
      TopicPartition name = new TopicPartition(topic.name, partition);
      requireReplica(name);
      requireConfirmed(name);
    }
    return unconfirmed != null;
  }

  /** Staleness is rounded down, so a limit of 0 needs the leader even if the staleness is 0. */
  private boolean isTooStale(long stalenessMs) {
    return stalenessMs > maxStalenessMs || (usesBrokers && maxStalenessMs == 0);
  }

  private static boolean dependsOnEnd(Position position, Outcome outcome) {
    return !(position instanceof Position.Earliest)
        && !(position instanceof Position.AtOrAfter && outcome == Outcome.FOUND);
  }

  private WhenceException tooStale(String topic, int partition, long stalenessMs) {
    String remedy =
        source.isFollower()
            ? "omit local_only to confirm it with the leader"
            : "source '" + source.name() + "' receives no updates, so raise or omit the limit";
    return WhenceException.of(
        source.isFollower() ? ErrorReason.LEADER_UNAVAILABLE : ErrorReason.UNSUPPORTED,
        "partition %s of topic '%s' was last confirmed %s ms ago, which exceeds max_staleness_ms %s; %s"
            .formatted(partition, topic, stalenessMs, maxStalenessMs, remedy),
        "topic",
        topic,
        "partition",
        partition);
  }

  /** A topic's logs, read by partition number without allocating. */
  public final class Topic {
    private final String name;
    private final int number = topics.size();
    private @Nullable PartitionLogs logs;
    private @Nullable WhenceException failure;
    private int count;
    private @Nullable DeferredPartitions deferred;

    private Topic(String name) {
      this.name = name;
      try {
        logs = source.logs(name).asOfNow();
        count = logs.count();
      } catch (WhenceException e) {
        failure = e;
      }
    }

    /** Returns a query's cost against the partition limit. An unknown topic costs one error. */
    public int cost(int listedPartitions) {
      if (listedPartitions > 0) {
        return listedPartitions;
      }
      return failure == null ? count : 1;
    }

    /** Returns the listed partitions, or all of them if none are listed. */
    public List<TopicPartition> select(List<Integer> listed) {
      Stream<Integer> numbers =
          listed.isEmpty() ? IntStream.range(0, count).boxed() : listed.stream();
      return numbers.map(partition -> new TopicPartition(name, partition)).toList();
    }

    /**
     * Checks a query against the topic, and throws if the query fails as a whole.
     *
     * @return the partition count; empty if the topic is unavailable and each listed partition
     *     reports that itself
     */
    public OptionalInt check(int listedPartitions, boolean expectsCount, int expected) {
      if (failure != null) {
        if (listedPartitions == 0) {
          throw failure;
        }
        return OptionalInt.empty();
      }
      if (expectsCount && count != expected) {
        throw WhenceException.of(
            ErrorReason.PARTITION_COUNT_CHANGED,
            "topic '" + name + "' has " + count + " partitions, not " + expected,
            "topic",
            name,
            "expected",
            expected,
            "partition_count",
            count);
      }
      return OptionalInt.of(count);
    }

    /**
     * Marks a partition for {@link #confirmDeferred}. Returns false if it is not known to exist.
     */
    public boolean defer(int partition) {
      if (partition >= count) {
        return false;
      }
      if (deferred == null) {
        deferred = new DeferredPartitions();
      }
      if (deferred.add(partition)) {
        deferredCount++;
        confirmation = null;
      }
      return true;
    }

    /** Like {@link #defer}, for a partition whose lookups have no provisional result. */
    public boolean deferWithoutResult(int partition) {
      boolean exists = defer(partition);
      if (exists) {
        Objects.requireNonNull(deferred).markOutdated(partition);
        hasOutdated = true;
      }
      return exists;
    }

    /** Returns the partition count, or 0 if the topic is unavailable. */
    public int count() {
      return count;
    }

    public String name() {
      return name;
    }

    /**
     * Returns whether peers should be tried before a local replica that is failing or incomplete.
     */
    public boolean prefersPeers(int partition) {
      if (warming == null) {
        warming = source.cluster().filter(Cluster::isWarming).isPresent();
      }
      return usesBrokers
          && partition < count
          && isLocal(partition)
          && (warming || !logs().isHealthy(partition));
    }

    /** See {@link PartitionLogs#isLocal}. */
    public boolean isLocal(int partition) {
      return logs().isLocal(partition);
    }

    public boolean isDeferred(int partition) {
      return deferred != null && deferred.contains(partition);
    }

    /** Returns whether a deferred partition's lookups must run after the confirmation. */
    public boolean isOutdated(int partition) {
      return deferred != null && deferred.isOutdated(partition);
    }

    private void listDeferred(PartitionsByTopic partitions) {
      if (deferred != null) {
        partitions.put(name, deferred.toArray());
      }
    }

    private boolean refreshDeferred() {
      DeferredPartitions partitions = deferred;
      if (partitions == null) {
        return true;
      }
      SnapshotTable table = table();
      boolean unchanged = true;
      for (int partition : partitions.toArray()) {
        int slot = table.slot(number, partition);
        if (partitions.isOutdated(partition) || !isCurrent(table, slot, partition)) {
          partitions.markOutdated(partition);
          table.set(slot, number, partition, null);
          unchanged = false;
        } else {
          unchanged &= table.stalenessMs(slot) == 0;
        }
      }
      return unchanged;
    }

    /** Updates the staleness of a stored snapshot, and returns whether it is still the newest. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isCurrent(SnapshotTable table, int slot, int partition) {
      try {
        table.setStalenessMs(slot, currentStalenessMs(partition));
        return currentSnapshot(partition) == table.get(slot);
      } catch (RuntimeException e) {
        return false; // The repeated lookup reports the failure.
      }
    }

    public LogSnapshot snapshot(int partition) {
      SnapshotTable table = table();
      int slot = table.slot(number, partition);
      LogSnapshot snapshot = table.get(slot);
      if (snapshot == null) {
        table.setStalenessMs(slot, currentStalenessMs(partition));
        snapshot = currentSnapshot(partition);
        table.set(slot, number, partition, snapshot);
      }
      return snapshot;
    }

    /**
     * Takes a snapshot without storing it, for a request's only lookup of a partition. Read {@link
     * #currentStalenessMs} first, so that the snapshot is at least as fresh as reported.
     */
    public LogSnapshot currentSnapshot(int partition) {
      return logs().snapshot(partition);
    }

    public long currentStalenessMs(int partition) {
      return logs().stalenessMs(partition, sourceStalenessMs);
    }

    /** Returns the staleness of the partition's {@link #snapshot}. */
    public long stalenessMs(int partition) {
      SnapshotTable table = table();
      int slot = table.slot(number, partition);
      if (table.get(slot) == null) {
        snapshot(partition);
        slot = table.slot(number, partition);
      }
      return table.stalenessMs(slot);
    }

    private PartitionLogs logs() {
      if (failure != null) {
        throw failure;
      }
      return Objects.requireNonNull(logs, name);
    }
  }
}
