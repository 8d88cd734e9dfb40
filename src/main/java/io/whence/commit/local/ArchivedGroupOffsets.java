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
 * The group offsets in an archive's offsets topic. Each partition is read on first use and cached.
 * A corrupt partition fails only the requests that could depend on it. Thread-safe.
 */
public final class ArchivedGroupOffsets implements GroupOffsets {
  private final LogSource source;
  private final Map<Integer, Contents> read = new ConcurrentHashMap<>();

  /** Null until all archived partitions have been read. */
  private volatile @Nullable OffsetsCoverage coverage;

  /**
   * The contents of one offsets partition.
   *
   * @param groups by name; empty if the partition is unreadable
   * @param damage why the partition is unreadable; null if it was read
   */
  private record Contents(Map<String, Group> groups, @Nullable WhenceException damage) {
    private static final Contents NOTHING = new Contents(Map.of(), null);
  }

  /** Reads nothing until the first request. */
  public ArchivedGroupOffsets(LogSource source) {
    this.source = source;
  }

  private Contents contents(int partition) {
    return read.computeIfAbsent(partition, this::readPartition);
  }

  private Contents readPartition(int partition) {
    Optional<LogSnapshot> log = log(partition);
    if (log.isEmpty()) {
      return Contents.NOTHING;
    }
    try {
      return new Contents(
          OffsetsReplay.read(
              log.get(),
              StoredCommits.nameOf(partition),
              (request, answeredMs, position) -> {},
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
      // The archive reports a count if the cluster had the topic.
      return Integer.parseInt(e.metadata().getOrDefault("partition_count", "0"));
    }
  }

  private boolean isAbsent(int partition) {
    try {
      return log(partition).isEmpty();
    } catch (WhenceException e) {
      return false; // Present but unreadable, which fails the requests that need it.
    }
  }

  private OffsetsCoverage loadCoverage() {
    OffsetsCoverage known = coverage;
    if (known == null) {
      int count = partitionCount();
      Map<Integer, Set<String>> groups = new HashMap<>();
      for (int partition = 0; partition < count; partition++) {
        if (!isAbsent(partition)) {
          groups.put(partition, contents(partition).groups().keySet());
        }
      }
      known = new OffsetsCoverage(count, groups);
      coverage = known;
    }
    return known;
  }

  @Override
  public List<String> warnings() {
    OffsetsCoverage known = coverage;
    boolean complete =
        known == null
            ? IntStream.range(0, partitionCount()).noneMatch(this::isAbsent)
            : known.isComplete();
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
    WhenceException damage = null;
    for (int partition = 0; partition < partitionCount(); partition++) {
      Contents contents = contents(partition);
      if (contents.groups().containsKey(group)) {
        return OptionalInt.of(partition);
      }
      damage = damage == null ? contents.damage() : damage;
    }
    if (damage != null) {
      throw damage; // The group may be in the unreadable partition.
    }
    OptionalInt absent = loadCoverage().absentPartitionFor(group);
    if (absent.isPresent()) {
      throw notArchived(group, absent.getAsInt());
    }
    return OptionalInt.empty();
  }

  @Override
  public Collection<Group> groups() {
    List<Group> groups = new ArrayList<>();
    for (int partition = 0; partition < partitionCount(); partition++) {
      Contents contents = contents(partition);
      if (contents.damage() != null) {
        throw contents.damage();
      }
      groups.addAll(contents.groups().values());
    }
    loadCoverage(); // The placement of the groups can reveal absent partitions to warnings().
    return groups;
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    // Other offsets expire by the broker's retention setting, which is not in its log directory.
    return offset.explicitExpiryMs();
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    OptionalInt number = partitionOf(group);
    if (number.isEmpty()) {
      return List.of();
    }
    return log(number.getAsInt())
        .map(log -> new Commits(log, group, partition, limit).find(cancellation))
        .orElse(List.of());
  }

  /** Collects the commits for one group and partition that remain in a log. Not thread-safe. */
  private static final class Commits {
    private final LogSnapshot log;
    private final OffsetsKey wanted;
    private final int limit;
    private final Deque<OffsetChange> newestFirst = new ArrayDeque<>();
    private long before = -1;

    Commits(LogSnapshot log, String group, TopicPartition partition, int limit) {
      this.log = log;
      this.wanted = new OffsetsKey.Offset(group, partition.topic(), partition.partition());
      this.limit = limit;
    }

    List<OffsetChange> find(Cancellation cancellation) {
      log.readAll(log.logStartOffset(), this::visit, cancellation);
      return new ArrayList<>(newestFirst);
    }

    private boolean visit(RecordBatch batch, RecordCursor record) {
      byte[] key = record.key();
      TransactionOutcome outcome = log.transactionOutcome(batch);
      boolean counts = outcome != TransactionOutcome.ABORTED && outcome != TransactionOutcome.OPEN;
      if (counts && key != null && isWanted(record, key)) {
        byte[] value = record.value();
        if (value == null) {
          newestFirst.clear();
          before = -1;
        } else {
          add(StoredCommits.parse(record.offset(), () -> OffsetValue.parse(value)));
        }
      }
      return true;
    }

    private boolean isWanted(RecordCursor record, byte[] key) {
      return StoredCommits.parse(record.offset(), () -> OffsetsKey.parse(key)).equals(wanted);
    }

    private void add(OffsetValue committed) {
      newestFirst.addFirst(
          new OffsetChange(
              committed.commitTimeMs(),
              "",
              before,
              committed.nextOffset(),
              "",
              ChangeCause.UNKNOWN));
      before = committed.nextOffset();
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
