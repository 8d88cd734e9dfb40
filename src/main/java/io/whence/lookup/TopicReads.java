package io.whence.lookup;

import io.whence.log.LogSnapshot;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.RecoveredFailures;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.PartitionLogs;
import io.whence.source.PartitionsByTopic;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request's view of one topic (see {@link PartitionReads}). Methods take a partition number
 * rather than a {@code TopicPartition} to avoid allocations. Not thread-safe.
 *
 * <p>A <i>confirmation</i> fetches the leader's log end offset and waits for the local replica to
 * reach that offset. <i>Staleness</i> is the time since the last confirmation. A partition is
 * <i>deferred</i> if its result must wait for a confirmation.
 */
public final class TopicReads {
  private final PartitionReads request;
  private final Freshness freshness;
  private final long sourceStalenessMs;
  private final String name;
  private final int topicIndex;
  private @Nullable PartitionLogs logs;
  private @Nullable WhenceException failure;
  private int count;

  private @Nullable DeferredPartitions deferred;
  private @Nullable BitSet accepted;

  TopicReads(PartitionReads request, Freshness freshness, String name, int topicIndex) {
    this.request = request;
    this.freshness = freshness;
    this.sourceStalenessMs = freshness.sourceStalenessMs();
    this.topicIndex = topicIndex;
    this.name = name;
    try {
      logs = request.source().logs(name).asOfNow();
      count = logs.count();
    } catch (WhenceException e) {
      failure = e;
    }
  }

  /** Throws if the topic has been deleted or recreated since this request obtained its logs. */
  void requireValid() {
    WhenceException invalidation = logs == null ? null : logs.invalidation();
    if (invalidation != null) {
      throw invalidation;
    }
  }

  /**
   * Returns the time since Kafka last reported the topic's partition count. See {@link
   * PartitionLogs#partitionListAgeMs}.
   */
  public long partitionListAgeMs() {
    return logs == null
        ? PartitionLogs.NO_AGE
        : Math.min(logs.partitionListAgeMs(), request.maxMetadataAgeMs(name));
  }

  /**
   * Returns whether the partition list must be checked with Kafka to meet the request's staleness
   * limit. Once the list's age exceeds half of the limit, this method starts a background check, so
   * that a client that queries regularly never waits.
   */
  public boolean needsPartitionListRefresh() {
    long limitMs = freshness.maxStalenessMs();
    if (failure != null) { // The topic may have been created or recreated since the last check.
      return freshness.usesBrokers() && limitMs != LookupOptions.ANY_STALENESS;
    }
    long ageMs = partitionListAgeMs();
    if (ageMs == PartitionLogs.NO_AGE) {
      return false;
    }
    if (freshness.usesBrokers() && (ageMs > limitMs || limitMs == 0)) {
      return true;
    }
    if (ageMs > limitMs / 2) {
      request.source().replication().checkTopicSoon(name);
    }
    return false;
  }

  /** Throws unless the partition list is recent enough for a query of the whole topic. */
  public void requireFreshPartitionList() {
    WhenceException metadataFailure = request.metadataCheckFailure(name);
    if (metadataFailure != null) {
      throw metadataFailure;
    }
    freshness.requireFreshPartitionList(name, partitionListAgeMs());
  }

  /** See {@link PartitionLogs#compactionCheckAgeMs}. */
  public long compactionCheckAgeMs(int partition) {
    return logs == null ? PartitionLogs.NO_AGE : logs.compactionCheckAgeMs(partition);
  }

  /**
   * If a replica or leader failed because the topic was deleted during the read, returns the error
   * for that deletion. Otherwise returns {@code readFailure}.
   */
  public RuntimeException translateFailure(RuntimeException readFailure) {
    WhenceException invalidation = logs == null ? null : logs.invalidation();
    return invalidation != null
            && readFailure instanceof WhenceException cause
            && (cause.reason() == ErrorReason.STORAGE_ERROR
                || cause.reason() == ErrorReason.LEADER_UNAVAILABLE)
        ? invalidation
        : readFailure;
  }

  /**
   * Returns the number of partitions that count towards the request's partition limit for one
   * query. {@code requestedCount} is the number of partitions that the query names, or 0 if it
   * queries the whole topic. An unknown topic counts as one partition.
   */
  public int queriedPartitionCount(int requestedCount) {
    if (requestedCount > 0) {
      return requestedCount;
    }
    return failure == null ? count : 1;
  }

  /** Returns the requested partitions, or all of the topic's partitions if the list is empty. */
  public List<TopicPartition> select(List<Integer> requested) {
    Stream<Integer> numbers =
        requested.isEmpty() ? IntStream.range(0, count).boxed() : requested.stream();
    return numbers.map(partition -> new TopicPartition(name, partition)).toList();
  }

  /**
   * Validates a query against the topic's metadata. Throws for errors that affect the whole query,
   * such as an unexpected partition count.
   *
   * @return the partition count; empty if the topic is unavailable, in which case the error is
   *     reported separately for each requested partition
   */
  public OptionalInt validateQuery(int requestedCount, boolean expectsCount, int expectedCount) {
    if (failure != null) {
      if (requestedCount == 0) {
        throw failure;
      }
      return OptionalInt.empty();
    }
    if (requestedCount == 0 || expectsCount) {
      requireFreshPartitionList();
    }
    if (expectsCount && count != expectedCount) {
      throw WhenceException.of(
          ErrorReason.PARTITION_COUNT_CHANGED,
          "topic '" + name + "' has " + count + " partitions, not " + expectedCount,
          "topic",
          name,
          "expected",
          expectedCount,
          "partition_count",
          count);
    }
    return OptionalInt.of(count);
  }

  /**
   * Defers a partition until the confirmation. Returns false if the partition is not known to
   * exist.
   */
  public boolean defer(int partition) {
    if (partition >= count) {
      return false;
    }
    if (deferred == null) {
      deferred = new DeferredPartitions();
    }
    if (deferred.add(partition)) {
      request.onPartitionDeferred();
    }
    return true;
  }

  /**
   * Exempts a partition from the confirmation if the request accepts its replica's staleness, and
   * returns whether it did.
   */
  boolean accept(int partition) {
    if (partition >= count
        || !isLocal(partition)
        || !freshness.accepts(currentStalenessMs(partition))) {
      return false;
    }
    try {
      var unused = snapshot(partition);
    } catch (WhenceException unusable) {
      return false; // For example, it exceeds max-staleness. A confirmation can still refresh it.
    }
    if (accepted == null) {
      accepted = new BitSet(count);
    }
    accepted.set(partition);
    return true;
  }

  /** Returns whether {@link #accept} succeeded and no other lookup has deferred the partition. */
  boolean isAccepted(int partition) {
    return accepted != null && accepted.get(partition) && !isDeferred(partition);
  }

  /**
   * Like {@link #defer}, for a partition that has no result yet and must be searched after the
   * confirmation.
   */
  public boolean deferWithoutResult(int partition) {
    boolean exists = defer(partition);
    if (exists) {
      Objects.requireNonNull(deferred).markOutdated(partition);
      request.onPartitionDeferredWithoutResult();
    }
    return exists;
  }

  /**
   * Defers the partitions whose lookup is likely to need a confirmation. The loop body is
   * deliberately small, so that the CPU can fetch the data of several partitions from memory in
   * parallel.
   */
  public void deferIfConfirmationLikely(
      int[] partitions, int length, Position position, IsolationLevel isolation) {
    PartitionLogs topicLogs = logs;
    long stalenessLimitMs = freshness.maxStalenessWithoutConfirmationMs(position);
    for (int i = 0; topicLogs != null && i < length; i++) {
      LogSnapshot log = stalenessLimitMs < 0 ? null : topicLogs.peek(partitions[i]);
      if (log == null
          || (!freshness.acceptsStaleness()
              && position instanceof Position.AtOrAfter after
              && log.mayNeedUnreplicatedRecords(after.targetTimestampMs(), isolation))
          || (stalenessLimitMs != LookupOptions.ANY_STALENESS
              && topicLogs.stalenessMs(partitions[i], sourceStalenessMs) > stalenessLimitMs)) {
        defer(partitions[i]);
      }
    }
  }

  /** Returns the partition count, or 0 if the topic is unavailable. */
  public int count() {
    return count;
  }

  public String name() {
    return name;
  }

  /**
   * Returns whether other Whence nodes should be tried before the local replica, because the
   * replica is unhealthy or this node is still loading its replicas.
   */
  public boolean prefersPeers(int partition) {
    return freshness.usesBrokers()
        && partition < count
        && isLocal(partition)
        && (request.isWarming() || !logs().isHealthy(partition));
  }

  /** Returns whether this node has a caught-up replica of the partition. */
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

  void addDeferredTo(PartitionsByTopic partitions) {
    if (deferred != null) {
      partitions.put(name, deferred.toArray());
    }
  }

  /**
   * Discards the snapshots of deferred partitions that changed during the confirmation. Returns
   * whether all snapshots are still current, with a staleness of 0.
   */
  boolean refreshDeferred() {
    DeferredPartitions partitions = deferred;
    if (partitions == null) {
      return true;
    }
    if (logs != null && failure == null) {
      failure = logs.invalidation(); // The topic may have been recreated before the confirmation.
    }
    SnapshotTable table = request.table();
    boolean unchanged = true;
    for (int partition : partitions.toArray()) {
      int slot = table.slot(topicIndex, partition);
      if (partitions.isOutdated(partition) || !isCurrent(table, slot, partition)) {
        partitions.markOutdated(partition);
        table.set(slot, topicIndex, partition, null);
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
      RecoveredFailures.logIfUnexpected(
          "cannot check whether a snapshot is current; repeating the lookup", e);
      return false; // The repeated lookup reports the failure.
    }
  }

  public LogSnapshot snapshot(int partition) {
    SnapshotTable table = request.table();
    int slot = table.slot(topicIndex, partition);
    LogSnapshot snapshot = table.get(slot);
    if (snapshot == null) {
      table.setStalenessMs(slot, currentStalenessMs(partition));
      snapshot = currentSnapshot(partition);
      table.set(slot, topicIndex, partition, snapshot);
    }
    return snapshot;
  }

  /**
   * Takes a snapshot without storing it. Use this method only if the request looks up the partition
   * once. Call {@link #currentStalenessMs} first, so that the snapshot is at least as fresh as
   * reported.
   */
  public LogSnapshot currentSnapshot(int partition) {
    return logs().snapshot(partition);
  }

  /**
   * If {@link #snapshot} rejects a partition's replica as too stale, returns the replica's last
   * snapshot anyway. Otherwise returns null.
   */
  public @Nullable LogSnapshot snapshotIfTooStale(int partition) {
    if (partition >= count || !isLocal(partition)) {
      return null;
    }
    try {
      var unused = currentSnapshot(partition);
      return null;
    } catch (WhenceException tooStale) {
      return logs().peek(partition);
    }
  }

  public long currentStalenessMs(int partition) {
    return logs().stalenessMs(partition, sourceStalenessMs);
  }

  /** Returns the staleness of the partition's {@link #snapshot}. */
  public long stalenessMs(int partition) {
    SnapshotTable table = request.table();
    int slot = table.slot(topicIndex, partition);
    if (table.get(slot) == null) {
      snapshot(partition);
      slot = table.slot(topicIndex, partition);
    }
    return table.stalenessMs(slot);
  }

  void discard(int partition) {
    SnapshotTable table = request.table();
    table.set(table.slot(topicIndex, partition), topicIndex, partition, null);
  }

  private PartitionLogs logs() {
    if (failure != null) {
      throw failure;
    }
    return Objects.requireNonNull(logs, name);
  }
}
