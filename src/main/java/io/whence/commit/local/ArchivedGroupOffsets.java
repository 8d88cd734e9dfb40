package io.whence.commit.local;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupOffsets;
import io.whence.commit.OffsetChange;
import io.whence.commit.format.OffsetValue;
import io.whence.commit.format.OffsetsKey;
import io.whence.commit.format.OffsetsReplay;
import io.whence.commit.format.OffsetsTopic;
import io.whence.commit.format.StoredCommits;
import io.whence.log.LogSnapshot;
import io.whence.log.TransactionOutcome;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.source.LogSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads group offsets from {@code __consumer_offsets} in an archive (a broker's log directories,
 * opened read-only). Each partition is read on first use and cached. A corrupt partition fails only
 * the requests that could depend on it. Thread-safe.
 */
public final class ArchivedGroupOffsets implements GroupOffsets {
  private final LogSource source;
  private final Map<Integer, Contents> contentsByPartition = new ConcurrentHashMap<>();

  /**
   * Determines which offsets partitions may be missing from the archive. Null until all archived
   * partitions have been read.
   */
  private volatile @Nullable OffsetsCoverage coverage;

  /**
   * The contents of one offsets partition.
   *
   * @param groups the groups by name; empty if the partition is unreadable
   * @param readError why the partition is unreadable; null if it was read
   */
  private record Contents(Map<String, Group> groups, @Nullable WhenceException readError) {
    private static final Contents EMPTY = new Contents(Map.of(), null);
  }

  /** Creates an instance. No log is read until the first request. */
  public ArchivedGroupOffsets(LogSource source) {
    this.source = source;
  }

  private Contents contents(int partition) {
    return contentsByPartition.computeIfAbsent(partition, this::readPartition);
  }

  private Contents readPartition(int partition) {
    Optional<LogSnapshot> log = log(partition);
    if (log.isEmpty()) {
      return Contents.EMPTY;
    }
    try {
      return new Contents(
          OffsetsReplay.read(
              log.get(),
              StoredCommits.partitionName(partition),
              (request, responseTimeMs, position) -> {},
              Cancellation.NONE),
          null);
    } catch (WhenceException e) {
      if (e.reason().isRetriable()) {
        throw e; // Do not cache transient failures, such as an I/O error.
      }
      return new Contents(Map.of(), e);
    }
  }

  private int partitionCount() {
    try {
      return source.topic(OffsetsTopic.NAME).partitionCount();
    } catch (WhenceException e) {
      if (e.reason() != ErrorReason.UNKNOWN_TOPIC) {
        throw e;
      }
      // If the cluster had the topic but it was not archived, the error includes its partition
      // count.
      return Integer.parseInt(e.metadata().getOrDefault("partition_count", "0"));
    }
  }

  private boolean isAbsent(int partition) {
    try {
      return log(partition).isEmpty();
    } catch (WhenceException e) {
      return false; // The partition is present but unreadable. Requests that need it will fail.
    }
  }

  private OffsetsCoverage loadCoverage() {
    OffsetsCoverage current = coverage;
    if (current == null) {
      int count = partitionCount();
      Map<Integer, Set<String>> groups = new HashMap<>();
      for (int partition = 0; partition < count; partition++) {
        if (!isAbsent(partition)) {
          groups.put(partition, contents(partition).groups().keySet());
        }
      }
      current = new OffsetsCoverage(count, groups);
      coverage = current;
    }
    return current;
  }

  @Override
  public List<String> warnings() {
    OffsetsCoverage current = coverage;
    boolean complete =
        current == null
            ? IntStream.range(0, partitionCount()).noneMatch(this::isAbsent)
            : current.isComplete();
    return complete
        ? List.of()
        : List.of(OffsetsTopic.NAME + ": partitions are missing, so the group list is incomplete");
  }

  private WhenceException notArchived(String group, int partition) {
    return WhenceException.of(
        ErrorReason.UNKNOWN_PARTITION,
        "group '"
            + group
            + "' may be stored in a partition of "
            + OffsetsTopic.NAME
            + " that archive '"
            + source.name()
            + "' lacks; use a copy of the group coordinator's log directories, including that topic",
        "source",
        source.name(),
        "topic",
        OffsetsTopic.NAME,
        "partition",
        partition);
  }

  /** Returns a partition's log; empty if the archive does not contain it. */
  private Optional<LogSnapshot> log(int partition) {
    try {
      return Optional.of(source.snapshot(new TopicPartition(OffsetsTopic.NAME, partition)));
    } catch (WhenceException e) {
      if (e.reason() == ErrorReason.UNKNOWN_PARTITION || e.reason() == ErrorReason.UNKNOWN_TOPIC) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public Optional<Group> group(String group) {
    OptionalInt partition = partitionOf(group);
    return partition.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(contents(partition.getAsInt()).groups().get(group));
  }

  /**
   * Returns the partition that stores a group. Searches all archived partitions, because the
   * original partition count may be unknown.
   */
  private OptionalInt partitionOf(String group) {
    WhenceException readFailure = null;
    for (int partition = 0; partition < partitionCount(); partition++) {
      Contents contents = contents(partition);
      if (contents.groups().containsKey(group)) {
        return OptionalInt.of(partition);
      }
      readFailure = readFailure == null ? contents.readError() : readFailure;
    }
    if (readFailure != null) {
      throw readFailure; // The group may be in the unreadable partition.
    }
    OptionalInt absentPartition = loadCoverage().absentPartitionFor(group);
    if (absentPartition.isPresent()) {
      throw notArchived(group, absentPartition.getAsInt());
    }
    return OptionalInt.empty();
  }

  @Override
  public Collection<Group> groups() {
    List<Group> groups = new ArrayList<>();
    for (int partition = 0; partition < partitionCount(); partition++) {
      Contents contents = contents(partition);
      if (contents.readError() != null) {
        throw contents.readError();
      }
      groups.addAll(contents.groups().values());
    }
    // Determine now which partitions may be missing, so that warnings() can report the result.
    loadCoverage();
    return groups;
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    // The expiry time is known only if the commit record contains it. Other offsets expire
    // according to the broker's retention setting, which is not stored in the log directories.
    return offset.explicitExpiryMs();
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    OptionalInt offsetsPartition = partitionOf(group);
    if (offsetsPartition.isEmpty()) {
      return List.of();
    }
    return log(offsetsPartition.getAsInt())
        .map(log -> new CommitHistory(log, group, partition, limit).find(cancellation))
        .orElse(List.of());
  }

  /**
   * Scans an offsets partition for a group's commits to one topic partition. Commits that
   * compaction has removed are not found. Not thread-safe.
   */
  private static final class CommitHistory {
    private final LogSnapshot log;
    private final OffsetsKey targetKey;
    private final int limit;
    private final Deque<OffsetChange> newestFirst = new ArrayDeque<>();
    private long previousOffset = -1;

    CommitHistory(LogSnapshot log, String group, TopicPartition partition, int limit) {
      this.log = log;
      this.targetKey = new OffsetsKey.Offset(group, partition.topic(), partition.partition());
      this.limit = limit;
    }

    List<OffsetChange> find(Cancellation cancellation) {
      log.readWithOutcomes(log.logStartOffset(), this::visit, cancellation);
      return new ArrayList<>(newestFirst);
    }

    private boolean visit(RecordBatch batch, RecordCursor record, TransactionOutcome outcome) {
      byte[] key = record.key();

      boolean isVisible =
          outcome != TransactionOutcome.ABORTED && outcome != TransactionOutcome.OPEN;
      if (isVisible && key != null && hasTargetKey(record, key)) {
        byte[] value = record.value();
        if (value == null) {
          newestFirst.clear();
          previousOffset = -1;
        } else {
          add(StoredCommits.parse(record.offset(), () -> OffsetValue.parse(value)));
        }
      }
      return true;
    }

    private boolean hasTargetKey(RecordCursor record, byte[] key) {
      return StoredCommits.parse(record.offset(), () -> OffsetsKey.parse(key)).equals(targetKey);
    }

    private void add(OffsetValue committed) {
      newestFirst.addFirst(
          new OffsetChange(
              committed.commitTimeMs(),
              "",
              previousOffset,
              committed.nextOffset(),
              "",
              ChangeCause.UNKNOWN));
      previousOffset = committed.nextOffset();
      if (newestFirst.size() > limit) {
        newestFirst.removeLast();
      }
    }
  }

  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    throw readOnly();
  }

  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    throw readOnly();
  }

  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    throw readOnly();
  }

  private WhenceException readOnly() {
    return WhenceException.of(
        ErrorReason.READ_ONLY_SOURCE,
        "source: '" + source.name() + "' is read-only; commit to an embedded or Kafka source",
        "source",
        source.name());
  }
}
