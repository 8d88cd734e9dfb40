package io.whence.commit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.LogSource;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * In-memory {@link GroupOffsets} with a simulated disk that a test can block or fail. Guards see
 * pending commits, but reads see only durable ones. Thread safety: thread-safe.
 */
public final class MapGroupOffsets implements GroupOffsets {
  private final Object lock = new Object();
  private final LogSource source;
  private final InstantSource clock;

  @GuardedBy("lock")
  private final Map<String, Group> onDisk = new HashMap<>();

  @GuardedBy("lock")
  private final Map<String, Group> written = new HashMap<>();

  @GuardedBy("lock")
  private final Map<String, Completed> requests = new HashMap<>();

  @GuardedBy("lock")
  private final List<CommitRequest> made = new ArrayList<>();

  @GuardedBy("lock")
  private final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean held;

  @GuardedBy("lock")
  private boolean readOnly;

  @GuardedBy("lock")
  private long nextPosition;

  /** A completed request, which may have been rejected. */
  private record Completed(List<CommitEntry> entries, List<CommitResult> results) {}

  public MapGroupOffsets(LogSource source, InstantSource clock) {
    this.source = source;
    this.clock = clock;
  }

  /** Rejects later commits, as an archive does. */
  public void makeReadOnly() {
    synchronized (lock) {
      readOnly = true;
    }
  }

  /** Holds later commits as pending. */
  public void holdDisk() {
    synchronized (lock) {
      held = true;
    }
  }

  /** Makes the pending commits durable. */
  public void releaseDisk() {
    List<CompletableFuture<Void>> done;
    synchronized (lock) {
      held = false;
      publish();
      done = List.copyOf(waiting);
      waiting.clear();
    }
    done.forEach(commit -> commit.complete(null));
  }

  /** Fails the pending commits, as a full disk does. */
  public void failDisk() {
    List<CompletableFuture<Void>> rejected;
    synchronized (lock) {
      held = false;
      written.clear();
      written.putAll(onDisk);
      requests.clear();
      rejected = List.copyOf(waiting);
      waiting.clear();
    }
    WhenceException full = WhenceException.of(ErrorReason.STORAGE_FULL, "the disk is full");
    rejected.forEach(commit -> commit.completeExceptionally(full));
  }

  /** Returns the requests that committed something, in order. */
  public List<CommitRequest> made() {
    synchronized (lock) {
      return List.copyOf(made);
    }
  }

  /** Commits one offset for the current topic, without guards. */
  public void put(String group, TopicPartition partition, long offset) {
    put(group, partition, offset, source.topic(partition.topic()).id());
  }

  /** Commits one offset with this topic ID, even if no such topic exists. */
  public void put(String group, TopicPartition partition, long offset, @Nullable TopicId id) {
    put(group, partition, offset, id, -1);
  }

  /** Commits one offset with a writer epoch. */
  public void put(
      String group, TopicPartition partition, long offset, @Nullable TopicId id, long fence) {
    synchronized (lock) {
      CommittedOffset committed =
          new CommittedOffset(offset, 3, "kept", clock.millis(), -1, id, fence, nextPosition++);
      change(group, Map.of(partition, Optional.of(committed)));
      publish();
    }
  }

  @Override
  public Optional<Group> group(String group) {
    synchronized (lock) {
      return Optional.ofNullable(onDisk.get(group));
    }
  }

  @Override
  public Collection<Group> groups() {
    synchronized (lock) {
      return List.copyOf(onDisk.values());
    }
  }

  @Override
  public OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    return OptionalLong.empty();
  }

  @Override
  public List<OffsetChange> history(
      String group, TopicPartition partition, int limit, Cancellation cancellation) {
    return List.of();
  }

  @Override
  public CommitReply commit(CommitRequest request, Cancellation cancellation) {
    synchronized (lock) {
      if (readOnly) {
        throw WhenceException.of(ErrorReason.READ_ONLY_SOURCE, "it is an archive");
      }
      String key = request.group() + "\n" + request.requestId();
      Completed earlier = requests.get(key);
      if (!request.requestId().isEmpty() && !request.dryRun() && earlier != null) {
        if (!earlier.entries().equals(request.entries())) {
          throw WhenceException.of(ErrorReason.REQUEST_ID_REUSED, "another request");
        }
        return reply(earlier.results(), true);
      }
      List<CommitResult> results = new ArrayList<>();
      for (CommitEntry entry : request.entries()) {
        results.add(checkEntry(request, entry));
      }
      boolean rejected = results.stream().anyMatch(r -> r.failure().isPresent());
      if (rejected && request.atomic()) {
        results = results.stream().map(MapGroupOffsets::notApplied).toList();
      } else if (!request.dryRun()) {
        applyEntries(request, results);
      }
      if (!request.dryRun()) {
        requests.put(key, new Completed(request.entries(), results));
      }
      return reply(results, false);
    }
  }

  @Override
  public CompletionStage<List<DeletedOffset>> deleteOffsets(
      String group, List<TopicPartition> partitions, Cancellation cancellation) {
    synchronized (lock) {
      List<DeletedOffset> deleted = new ArrayList<>();
      for (TopicPartition partition : partitions) {
        Optional<CommittedOffset> stored = stored(group, partition);
        deleted.add(
            new DeletedOffset(partition, stored.map(CommittedOffset::nextOffset).orElse(-1L)));
        change(group, Map.of(partition, Optional.empty()));
      }
      publish();
      return CompletableFuture.completedFuture(deleted);
    }
  }

  @Override
  public CompletionStage<Integer> deleteGroup(String group, Cancellation cancellation) {
    throw new UnsupportedOperationException("not used by tests");
  }

  private static CommitResult notApplied(CommitResult result) {
    return result.failure().isPresent()
        ? result
        : new CommitResult(
            CommitOutcome.NOT_APPLIED, result.previousOffset(), result.previousOffset(), null);
  }

  @GuardedBy("lock")
  private CommitReply reply(List<CommitResult> results, boolean replayed) {
    CompletableFuture<Void> durable = new CompletableFuture<>();
    if (held) {
      waiting.add(durable);
    } else {
      publish();
      durable.complete(null);
    }
    return new CommitReply(results, replayed, durable);
  }

  @GuardedBy("lock")
  private CommitResult checkEntry(CommitRequest request, CommitEntry entry) {
    Optional<CommittedOffset> stored = stored(request.group(), entry.partition());
    long before = stored.map(CommittedOffset::nextOffset).orElse(-1L);
    Optional<ErrorReason> rejection = rejection(entry, stored);
    if (rejection.isPresent()) {
      WhenceException error = WhenceException.of(rejection.get(), "rejected: " + rejection.get());
      return new CommitResult(CommitOutcome.FAILED, before, before, error);
    }
    boolean same =
        stored
            .filter(
                s ->
                    s.nextOffset() == entry.nextOffset()
                        && s.storedLeaderEpoch() == entry.leaderEpoch())
            .filter(s -> s.metadata().equals(entry.metadata()))
            .isPresent();
    CommitOutcome outcome = same ? CommitOutcome.UNCHANGED : CommitOutcome.COMMITTED;
    return new CommitResult(outcome, before, entry.nextOffset(), null);
  }

  private Optional<ErrorReason> rejection(CommitEntry entry, Optional<CommittedOffset> stored) {
    Optional<TopicId> id;
    LogSnapshot log;
    try {
      id = source.topic(entry.partition().topic()).topicId();
      log = source.snapshot(entry.partition());
    } catch (WhenceException e) {
      return Optional.of(e.reason());
    }
    boolean stale = stored.filter(s -> s.isStaleFor(id)).isPresent();
    if (entry.topicId() != null && !id.equals(Optional.of(entry.topicId()))) {
      return Optional.of(ErrorReason.STALE_TOPIC);
    } else if (!isExpected(entry.expected(), stored, stale)) {
      return Optional.of(ErrorReason.CONFLICT);
    } else if (!stale
        && stored.filter(s -> s.highestWriterEpoch() > entry.writerEpoch()).isPresent()) {
      return Optional.of(ErrorReason.FENCED);
    } else if (!entry.allowRewind()
        && !stale
        && stored.filter(s -> s.nextOffset() > entry.nextOffset()).isPresent()) {
      return Optional.of(ErrorReason.REGRESSION);
    }
    boolean outside =
        entry.nextOffset() < log.logStartOffset() || entry.nextOffset() > log.highWatermark();
    return outside && !entry.allowOutOfRange()
        ? Optional.of(ErrorReason.OFFSET_OUT_OF_RANGE)
        : Optional.empty();
  }

  private static boolean isExpected(
      Expected expected, Optional<CommittedOffset> stored, boolean stale) {
    if (expected instanceof Expected.Nothing) {
      return stored.isEmpty() || stale;
    } else if (expected instanceof Expected.Offset offset) {
      return stored.filter(s -> s.nextOffset() == offset.offset()).isPresent();
    } else if (expected instanceof Expected.UnchangedSince change) {
      return stored.filter(s -> s.isSameChange(change.committed())).isPresent();
    }
    return true;
  }

  @GuardedBy("lock")
  private void applyEntries(CommitRequest request, List<CommitResult> results) {
    Map<TopicPartition, Optional<CommittedOffset>> changes = new HashMap<>();
    for (int i = 0; i < results.size(); i++) {
      CommitEntry entry = request.entries().get(i);
      if (results.get(i).failure().isEmpty()) {
        Optional<CommittedOffset> stored = stored(request.group(), entry.partition());
        boolean same = results.get(i).outcome() == CommitOutcome.UNCHANGED;
        CommittedOffset next =
            new CommittedOffset(
                entry.nextOffset(),
                entry.leaderEpoch(),
                entry.metadata(),
                clock.millis(),
                -1,
                source.topic(entry.partition().topic()).id(),
                entry.writerEpoch(),
                same ? stored.orElseThrow().changePosition() : nextPosition++);
        changes.put(entry.partition(), Optional.of(next));
      }
    }
    change(request.group(), changes);
    made.add(request);
  }

  @GuardedBy("lock")
  private Optional<CommittedOffset> stored(String group, TopicPartition partition) {
    return Optional.ofNullable(written.get(group)).flatMap(known -> known.offset(partition));
  }

  @GuardedBy("lock")
  private void change(String group, Map<TopicPartition, Optional<CommittedOffset>> changes) {
    Map<String, TreeMap<Integer, Optional<CommittedOffset>>> byTopic = new HashMap<>();
    changes.forEach(
        (partition, offset) ->
            byTopic
                .computeIfAbsent(partition.topic(), topic -> new TreeMap<>())
                .put(partition.partition(), offset));
    written.compute(
        group, (name, known) -> (known == null ? Group.empty(name) : known).with(byTopic));
  }

  @GuardedBy("lock")
  private void publish() {
    onDisk.putAll(written);
    onDisk.values().removeIf(Group::isEmpty);
  }
}
