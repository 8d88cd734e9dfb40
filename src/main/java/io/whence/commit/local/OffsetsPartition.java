package io.whence.commit.local;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommittedOffset;
import io.whence.commit.DeletedOffset;
import io.whence.commit.Group;
import io.whence.commit.format.OffsetsReplay;
import io.whence.commit.format.RequestKey;
import io.whence.commit.format.StoredCommits;
import io.whence.commit.format.StoredResponse;
import io.whence.commit.rules.CommitFailures;
import io.whence.commit.rules.CommitValidation;
import io.whence.commit.rules.EntryPrecheck;
import io.whence.log.LogSnapshot;
import io.whence.log.leader.AppendBatch;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.source.InternalTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Manages the consumer groups that are stored in one {@code __consumer_offsets} partition. Each
 * change is validated against all earlier writes and appended to the log under a single lock. Once
 * changes are durable, they are published (made visible to readers) and acknowledged in the order
 * in which they were written. Readers take no lock. Thread-safe.
 */
final class OffsetsPartition {
  private final Object lock = new Object();
  private final InternalTopic topic;
  private final int partitionId;

  /** The groups by name, reflecting only durable changes. */
  private final Map<String, Group> groups;

  /** The error that prevented the partition from loading, or null if it loaded. */
  private final @Nullable WhenceException loadFailure;

  @GuardedBy("lock")
  private final PendingCommits pending;

  @GuardedBy("lock")
  private final RequestTable requests;

  private OffsetsPartition(
      InternalTopic topic,
      int partitionId,
      Map<String, Group> groups,
      long nextOffset,
      RequestTable requests,
      @Nullable WhenceException loadFailure) {
    this.topic = topic;
    this.partitionId = partitionId;
    this.groups = new ConcurrentHashMap<>(groups);
    this.pending = new PendingCommits(nextOffset);
    this.requests = requests;
    this.loadFailure = loadFailure;
  }

  /**
   * Loads a partition. If its log is unreadable or malformed, the partition still opens and fails
   * every request with that error, so that other partitions are unaffected.
   */
  static OffsetsPartition open(
      InternalTopic topic, int partitionId, RequestTable requests, long nowMs) {
    LogSnapshot log = topic.snapshot(partitionId);
    try {
      Map<String, Group> groups =
          OffsetsReplay.read(
              log,
              StoredCommits.partitionName(partitionId),
              (request, responseTimeMs, responseOffset) ->
                  requests.addStored(
                      RequestKey.of(request.group(), request.requestId()),
                      responseTimeMs,
                      responseOffset,
                      nowMs),
              Cancellation.NONE);
      return new OffsetsPartition(topic, partitionId, groups, log.highWatermark(), requests, null);
    } catch (WhenceException e) {
      return new OffsetsPartition(topic, partitionId, Map.of(), log.highWatermark(), requests, e);
    }
  }

  boolean isReadable() {
    return loadFailure == null;
  }

  Optional<String> warning() {
    return Optional.ofNullable(loadFailure)
        .map(
            failure ->
                StoredCommits.partitionName(partitionId)
                    + ": could not load group offsets: "
                    + failure.getMessage());
  }

  private void requireReadable() {
    if (loadFailure != null) {
      throw loadFailure;
    }
  }

  Optional<Group> group(String name) {
    requireReadable();
    return Optional.ofNullable(groups.get(name));
  }

  Collection<Group> groups() {
    requireReadable();
    return groups.values();
  }

  LogSnapshot log() {
    return topic.snapshot(partitionId);
  }

  int partitionId() {
    return partitionId;
  }

  /** Validates a request as if the group had no committed offsets, and writes nothing. */
  static CommitReply dryRun(CommitRequest request, List<EntryPrecheck> prechecks, long nowMs) {
    CommitValidation validation =
        CommitValidation.of(request, prechecks, Group.empty(request.group()), nowMs, 0);
    return new CommitReply(validation.results(), false, CompletableFuture.completedFuture(null));
  }

  /** Validates a request and writes the accepted entries. */
  CommitReply commit(CommitRequest request, List<EntryPrecheck> prechecks, long nowMs) {
    requireReadable();
    if (request.requestId().isEmpty() || request.dryRun()) {
      synchronized (lock) {
        return validateAndWrite(request, prechecks, nowMs, null);
      }
    }
    RequestKey key = RequestKey.of(request.group(), request.requestId());
    long fingerprint = StoredResponse.fingerprintOf(request);
    long responseOffset;
    synchronized (lock) {
      Optional<RequestTable.Entry> earlierRequest = requests.find(key, nowMs);
      if (earlierRequest.isEmpty()) {
        requests.requireCapacity(nowMs);
        return validateAndWrite(request, prechecks, nowMs, key);
      }
      Optional<CommitReply> reply = earlierRequest.get().pendingReply();
      if (reply.isPresent()) {
        earlierRequest.get().requireFingerprint(fingerprint, request.group(), request.requestId());
        return new CommitReply(reply.get().results(), true, reply.get().durable());
      }
      responseOffset = earlierRequest.get().responseOffset();
    }
    return replayStoredResponse(request, fingerprint, responseOffset);
  }

  /** Responds to a retried request with the original response, which is read from the log. */
  private CommitReply replayStoredResponse(
      CommitRequest request, long fingerprint, long responseOffset) {
    StoredResponse response = StoredCommits.responseAt(log(), responseOffset);
    if (response.fingerprint() != fingerprint) {
      throw CommitFailures.requestIdReused(request.group(), request.requestId());
    }
    return new CommitReply(response.results(), true, CompletableFuture.completedFuture(null));
  }

  @GuardedBy("lock")
  private CommitReply validateAndWrite(
      CommitRequest request, List<EntryPrecheck> prechecks, long nowMs, @Nullable RequestKey key) {
    Group before = groupIncludingPendingWrites(request.group());
    CommitValidation validation =
        CommitValidation.of(request, prechecks, before, nowMs, pending.nextOffset());
    if (request.dryRun() || (validation.writes().isEmpty() && key == null)) {
      // The results reflect pending writes, which must be durable before the client sees them.
      return new CommitReply(validation.results(), false, pending.whenAllDurable());
    }
    pending.requireCapacity();
    CommitRecords.requireWithinBatchLimit(request, validation);
    long fingerprint = key == null ? 0 : StoredResponse.fingerprintOf(request);
    List<SourceRecord> records = CommitRecords.offsetRecords(request, validation, nowMs);
    if (key != null) {
      records.add(CommitRecords.responseRecord(request, validation, fingerprint, nowMs));
    }
    List<Group> updatedGroups =
        validation.writes().isEmpty() ? List.of() : List.of(validation.after());
    PendingCommits.Batch batch = pending.add(records.size(), updatedGroups, key);
    CommitReply reply = new CommitReply(validation.results(), false, batch.durable());
    if (key != null) {
      requests.addPending(key, nowMs, fingerprint, batch.endOffset() - 1, reply);
    }
    write(batch, records);
    return reply;
  }

  @GuardedBy("lock")
  private Group groupIncludingPendingWrites(String name) {
    return pending.find(name).orElseGet(() -> groups.getOrDefault(name, Group.empty(name)));
  }

  @GuardedBy("lock")
  private void write(PendingCommits.Batch batch, List<SourceRecord> records) {
    CompletionStage<OffsetRange> appendResult =
        CompletableFuture.failedFuture(
            WhenceException.of(
                ErrorReason.INTERNAL, "could not write the commit; check the server log"));
    try {
      appendResult =
          topic.append(
              partitionId, new AppendBatch(records, CompressionCodec.NONE), batch.baseOffset());
    } catch (RuntimeException e) {
      appendResult = CompletableFuture.failedFuture(e);
    } finally {
      // This also runs after an Error such as OutOfMemoryError, because a batch that was never
      // written must be failed and removed from the pending queue.
      completeWhenWritten(batch, appendResult);
    }
  }

  private void completeWhenWritten(
      PendingCommits.Batch batch, CompletionStage<OffsetRange> appendResult) {
    CompletionStage<OffsetRange> unused =
        appendResult.whenComplete(
            (range, failure) -> {
              if (failure == null) {
                publish(range.endOffset());
              } else {
                failPending(batch, failure);
              }
            });
  }

  /**
   * Publishes all pending batches up to an offset. Once one batch is durable, all earlier batches
   * are too.
   */
  private void publish(long endOffset) {
    List<PendingCommits.Batch> durable;
    synchronized (lock) {
      durable = pending.removeDurable(endOffset);
      for (PendingCommits.Batch batch : durable) {
        batch.updatedGroups().forEach(this::publish);
        RequestKey request = batch.request();
        if (request != null) {
          requests.markDurable(request);
        }
      }
    }
    durable.forEach(batch -> batch.durable().complete(null));
  }

  private void publish(Group group) {
    if (group.isEmpty()) {
      groups.remove(group.name());
    } else {
      groups.put(group.name(), group);
    }
  }

  private void failPending(PendingCommits.Batch failed, Throwable failure) {
    List<PendingCommits.Batch> discarded;
    synchronized (lock) {
      discarded = pending.removeFailedAndLater(failed, topic.snapshot(partitionId).highWatermark());
      for (PendingCommits.Batch batch : discarded) {
        RequestKey request = batch.request();
        if (request != null) {
          requests.remove(request);
        }
      }
    }
    RuntimeException reason = CommitFailures.toClientError(failure);
    discarded.forEach(batch -> batch.durable().completeExceptionally(reason));
  }

  /** Deletes offsets of a group atomically. */
  CompletionStage<List<DeletedOffset>> delete(
      String group, List<TopicPartition> partitions, long nowMs) {
    requireReadable();
    synchronized (lock) {
      Group before = groupIncludingPendingWrites(group);
      List<DeletedOffset> deleted = new ArrayList<>();
      for (TopicPartition partition : partitions) {
        long offset = before.offset(partition).map(CommittedOffset::nextOffset).orElse(-1L);
        deleted.add(new DeletedOffset(partition, offset));
      }
      List<TopicPartition> partitionsWithOffset =
          deleted.stream()
              .filter(d -> d.previousOffset() >= 0)
              .map(DeletedOffset::partition)
              .toList();
      return remove(List.of(new Removal(before, partitionsWithOffset)), nowMs)
          .thenApply(ignored -> List.copyOf(deleted));
    }
  }

  /** Deletes all offsets of a group and returns the number of deleted offsets. */
  CompletionStage<Integer> deleteGroup(String group, long nowMs) {
    requireReadable();
    synchronized (lock) {
      Group before = groupIncludingPendingWrites(group);
      if (before.isEmpty()) {
        // A pending deletion may have emptied the group. That deletion must be durable before the
        // group is reported as unknown.
        return pending
            .whenAllDurable()
            .thenApply(
                ignored -> {
                  throw CommitFailures.unknownGroup(group);
                });
      }
      return remove(List.of(new Removal(before, before.partitions())), nowMs)
          .thenApply(ignored -> before.offsetCount());
    }
  }

  /**
   * Removes expired offsets. Expiry is checked again under the lock, so an offset that a pending
   * commit has just updated is not removed.
   *
   * @param groupNames the groups to check; each group is removed from the queue once it is fully
   *     processed
   * @param limit the maximum number of offsets to remove
   * @return the number of removed offsets, once the removal is durable
   */
  CompletionStage<Integer> expire(
      ExpiryRule rule, Deque<String> groupNames, int limit, long nowMs) {
    synchronized (lock) {
      List<Removal> removals = new ArrayList<>();
      int count = 0;
      while (!groupNames.isEmpty() && count < limit) {
        Group group = groupIncludingPendingWrites(groupNames.element());
        List<TopicPartition> expired = rule.expiredPartitions(group, nowMs);
        List<TopicPartition> selected = expired.subList(0, Math.min(expired.size(), limit - count));
        removals.add(new Removal(group, selected));
        count += selected.size();
        if (selected.size() == expired.size()) {
          groupNames.remove();
        }
      }
      int removed = count;
      return remove(removals, nowMs).thenApply(ignored -> removed);
    }
  }

  /** The offsets to remove from a group's current state. */
  private record Removal(Group group, List<TopicPartition> partitions) {}

  @GuardedBy("lock")
  private CompletionStage<Void> remove(List<Removal> removals, long nowMs) {
    List<SourceRecord> records = new ArrayList<>();
    List<Group> updatedGroups = new ArrayList<>();
    for (Removal removal : removals) {
      if (!removal.partitions().isEmpty()) {
        records.addAll(CommitRecords.tombstones(removal.group(), removal.partitions(), nowMs));
        updatedGroups.add(removal.group().without(removal.partitions()));
      }
    }
    if (records.isEmpty()) {
      return pending.whenAllDurable();
    }
    pending.requireCapacity();
    PendingCommits.Batch batch = pending.add(records.size(), updatedGroups, null);
    write(batch, records);
    return batch.durable();
  }

  /** Compacts the log and returns the number of removed records. */
  long compact(GroupOptions options) throws IOException {
    OffsetsCompaction compaction =
        OffsetsCompaction.of(
            log(),
            options.historyLimit(),
            options.requestWindow().toMillis(),
            options.clock().millis());
    return topic.compact(partitionId, compaction);
  }

  void evictExpiredRequests(long nowMs) {
    synchronized (lock) {
      requests.evictExpired(nowMs);
    }
  }
}
