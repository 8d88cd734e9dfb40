package io.whence.commit.local;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.commit.OffsetChange;
import io.whence.commit.format.OffsetsTopic;
import io.whence.commit.format.StoredCommits;
import io.whence.commit.rules.CommitFailures;
import io.whence.commit.rules.EntryChecks;
import io.whence.commit.rules.EntryPrecheck;
import io.whence.log.SegmentInfo;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.InternalTopic;
import io.whence.source.WritableLogSource;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The group offsets of the embedded source (Whence's built-in log store). They are stored in that
 * source's {@code __consumer_offsets} topic, which is created on the first commit. All offsets are
 * held in memory; the log is read at startup and when a client requests an offset's commit history.
 * Thread-safe.
 */
public final class EmbeddedGroupOffsets implements GroupOffsets {
  private static final int EXPIRY_BATCH_SIZE = 1_000;

  private final Object lock = new Object();
  private final WritableLogSource source;
  private final GroupOptions options;
  private final ExpiryRule expiry;

  /** Limits the number of request IDs that are kept to deduplicate retried commits. */
  private final RequestTable.Capacity requestIdCapacity;

  /** The size of each partition's sealed (non-active) segments after its last compaction. */
  private final Map<Integer, Long> compactedBytes = new ConcurrentHashMap<>();

  /** Empty until the topic is created. */
  private volatile List<OffsetsPartition> partitions = List.of();

  private EmbeddedGroupOffsets(WritableLogSource source, GroupOptions options) {
    this.source = source;
    this.options = options;
    this.expiry = new ExpiryRule(options.retention());
    this.requestIdCapacity = new RequestTable.Capacity(options.maxRequests());
  }

  /**
   * Loads the committed offsets.
   *
   * @param loadExecutor runs one loading task per partition of the offsets topic
   */
  public static EmbeddedGroupOffsets open(
      WritableLogSource source, GroupOptions options, Executor loadExecutor) {
    EmbeddedGroupOffsets offsets = new EmbeddedGroupOffsets(source, options);
    Optional<InternalTopic> topic = source.internalTopic(OffsetsTopic.NAME);
    if (topic.isPresent()) {
      offsets.partitions = offsets.read(topic.get(), loadExecutor);
    }
    return offsets;
  }

  private List<OffsetsPartition> read(InternalTopic topic, Executor loadExecutor) {
    List<CompletableFuture<OffsetsPartition>> loads = new ArrayList<>();
    for (int i = 0; i < topic.partitionCount(); i++) {
      int partitionId = i;
      loads.add(CompletableFuture.supplyAsync(() -> read(topic, partitionId), loadExecutor));
    }
    return loads.stream().map(CompletableFuture::join).toList();
  }

  private OffsetsPartition read(InternalTopic topic, int partitionId) {
    RequestTable requests = new RequestTable(options.requestWindow().toMillis(), requestIdCapacity);
    return OffsetsPartition.open(topic, partitionId, requests, options.clock().millis());
  }

  @Override
  public Optional<Group> group(String group) {
    List<OffsetsPartition> currentPartitions = partitions;
    return currentPartitions.isEmpty()
        ? Optional.empty()
        : partitionOf(group, currentPartitions).group(group);
  }

  private static OffsetsPartition partitionOf(
      String group, List<OffsetsPartition> currentPartitions) {
    return currentPartitions.get(OffsetsTopic.partitionFor(group, currentPartitions.size()));
  }

  @Override
  public Collection<Group> groups() {
    List<Group> groups = new ArrayList<>();
    partitions.forEach(partition -> groups.addAll(partition.groups()));
    return groups;
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return expiry.expiresAtMs(group, offset);
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    List<OffsetsPartition> currentPartitions = partitions;
    if (currentPartitions.isEmpty()) {
      return List.of();
    }
    OffsetsPartition groupPartition = partitionOf(group, currentPartitions);
    // Read the group before the log snapshot, so that the snapshot contains the group's records.
    Optional<CommittedOffset> offset =
        groupPartition.group(group).flatMap(g -> g.offset(partition));
    int effectiveLimit = Math.min(limit, options.historyLimit());
    return offset.isEmpty()
        ? List.of()
        : StoredCommits.history(groupPartition.log(), offset.get(), effectiveLimit, cancellation);
  }

  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    EntryChecks checks = new EntryChecks(source, options.metadataMaxChars());
    List<EntryPrecheck> prechecks = new ArrayList<>(request.entries().size());
    for (CommitEntry entry : request.entries()) {
      prechecks.add(checks.check(entry));
    }
    long nowMs = options.clock().millis();
    if (request.dryRun() && partitions.isEmpty()) {
      // A dry run must not create the topic.
      return OffsetsPartition.dryRun(request, prechecks, nowMs);
    }
    List<OffsetsPartition> currentPartitions = ensureCreated();
    if (!request.requestId().isEmpty() && requestIdCapacity.isFull()) {
      currentPartitions.forEach(partition -> partition.evictExpiredRequests(nowMs));
    }
    return partitionOf(request.group(), currentPartitions).commit(request, prechecks, nowMs);
  }

  /** Returns the partitions, creating the topic if needed. */
  private List<OffsetsPartition> ensureCreated() {
    if (partitions.isEmpty()) {
      synchronized (lock) {
        if (partitions.isEmpty()) {
          InternalTopic topic =
              source.createInternalTopic(
                  OffsetsTopic.NAME,
                  OffsetsTopic.PARTITION_COUNT,
                  OffsetsTopic.settings(options.segmentBytes()));
          partitions = read(topic, Runnable::run);
        }
      }
    }
    return partitions;
  }

  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> toDelete, Cancellation cancellation) {
    List<OffsetsPartition> currentPartitions = partitions;
    return currentPartitions.isEmpty()
        ? CompletableFuture.completedFuture(
            toDelete.stream().map(partition -> new DeletedOffset(partition, -1)).toList())
        : partitionOf(group, currentPartitions).delete(group, toDelete, options.clock().millis());
  }

  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    List<OffsetsPartition> currentPartitions = partitions;
    if (currentPartitions.isEmpty()) {
      throw CommitFailures.unknownGroup(group);
    }
    return partitionOf(group, currentPartitions).deleteGroup(group, options.clock().millis());
  }

  /**
   * Removes expired offsets. An offset that is committed again concurrently is not removed.
   *
   * @return the number of removed offsets, once the removal is durable; fails if any removal fails
   */
  public CompletionStage<Integer> expire() {
    long nowMs = options.clock().millis();
    CompletionStage<Integer> removed = CompletableFuture.completedFuture(0);
    for (OffsetsPartition partition : readablePartitions()) {
      partition.evictExpiredRequests(nowMs);
      Deque<String> groupNames = new ArrayDeque<>();
      for (Group group : partition.groups()) {
        if (!expiry.expiredPartitions(group, nowMs).isEmpty()) {
          groupNames.add(group.name());
        }
      }
      while (!groupNames.isEmpty()) {
        removed =
            removed.thenCombine(
                partition.expire(expiry, groupNames, EXPIRY_BATCH_SIZE, nowMs), Integer::sum);
      }
    }
    return removed;
  }

  /**
   * Compacts, one at a time, the partitions in which more than half of the data may be obsolete.
   * Blocks on file I/O and may take a long time.
   *
   * @return the number of removed records
   * @throws IOException if a partition could not be compacted. That partition is left unchanged,
   *     and the other partitions are still compacted. Later failures are attached to the first
   *     failure as suppressed exceptions.
   */
  public long compact() throws IOException {
    long removed = 0;
    IOException failure = null;
    for (OffsetsPartition partition : readablePartitions()) {
      try {
        removed += compact(partition);
      } catch (IOException | WhenceException e) {
        failure = addFailure(failure, partition.partitionId(), e);
      }
    }
    if (failure != null) {
      throw failure;
    }
    return removed;
  }

  private long compact(OffsetsPartition partition) throws IOException {
    if (!isWorthCompacting(partition)) {
      return 0;
    }
    long removed = partition.compact(options);
    compactedBytes.put(partition.partitionId(), sealedBytes(partition));
    return removed;
  }

  private static IOException addFailure(
      @Nullable IOException first, int partition, Exception failure) {
    IOException wrapped =
        new IOException(
            StoredCommits.partitionName(partition) + ": " + failure.getMessage(), failure);
    if (first == null) {
      return wrapped;
    }
    first.addSuppressed(wrapped);
    return first;
  }

  private List<OffsetsPartition> readablePartitions() {
    return partitions.stream().filter(OffsetsPartition::isReadable).toList();
  }

  private boolean isWorthCompacting(OffsetsPartition partition) {
    long sealed = sealedBytes(partition);
    return sealed > 2 * compactedBytes.getOrDefault(partition.partitionId(), 0L);
  }

  private static long sealedBytes(OffsetsPartition partition) {
    return partition.log().segments().stream()
        .filter(segment -> !segment.active())
        .mapToLong(SegmentInfo::sizeBytes)
        .sum();
  }

  @Override
  public List<String> warnings() {
    return partitions.stream().flatMap(partition -> partition.warning().stream()).toList();
  }

  /** Returns counts for metrics, excluding unreadable partitions. */
  public GroupOffsetCounts offsetCounts() {
    long nowMs = options.clock().millis();
    long offsetCount = 0;
    long expiringSoonCount = 0;
    int groups = 0;
    for (OffsetsPartition partition : readablePartitions()) {
      for (Group group : partition.groups()) {
        groups++;
        offsetCount += group.offsetCount();
        expiringSoonCount +=
            expiry
                .expiredPartitions(group, nowMs + GroupOffsetCounts.EXPIRING_SOON_WINDOW_MS)
                .size();
      }
    }
    return new GroupOffsetCounts(groups, offsetCount, expiringSoonCount, requestIdCapacity.used());
  }
}
