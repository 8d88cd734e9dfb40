package io.whence.commit.local;

import io.whence.commit.Group;
import io.whence.commit.format.RequestKey;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The batches that have been written to one offsets partition but are not yet known to be durable,
 * in log order. A commit is validated against this pending state, so the commit depends on the
 * earlier pending commits and fails if any of them fails. Guarded by the partition's lock.
 */
final class PendingCommits {
  /** Bounds memory use when the disk stalls. */
  private static final int MAX_RECORDS = 500_000;

  private final Deque<Batch> batches = new ArrayDeque<>();

  /** The latest state of each group that has a pending batch. */
  private final Map<String, Group> latestGroupStates = new HashMap<>();

  private long nextOffset;

  /**
   * A pending batch.
   *
   * @param endOffset the offset after its last record
   * @param updatedGroups the new state of each group that the batch changes
   * @param request the commit request whose response is stored in the batch for deduplication; null
   *     if there is none
   * @param durable completes when the batch is durable and its changes are visible to readers
   */
  record Batch(
      long baseOffset,
      long endOffset,
      List<Group> updatedGroups,
      @Nullable RequestKey request,
      CompletableFuture<Void> durable) {}

  /** Creates an empty queue. {@code nextOffset} is the end of the durable log. */
  PendingCommits(long nextOffset) {
    this.nextOffset = nextOffset;
  }

  /** Returns the offset of the next record, assuming that all pending writes succeed. */
  long nextOffset() {
    return nextOffset;
  }

  /** Returns a group's pending state, if it has one. */
  Optional<Group> find(String group) {
    return Optional.ofNullable(latestGroupStates.get(group));
  }

  /** Fails with {@code OVERLOADED} if too many records are waiting for fsync. */
  void requireCapacity() {
    Batch first = batches.peekFirst();
    if (first != null && nextOffset - first.baseOffset() > MAX_RECORDS) {
      throw WhenceException.of(
          ErrorReason.OVERLOADED,
          "more than " + MAX_RECORDS + " commits are waiting for fsync; retry later");
    }
  }

  Batch add(int recordCount, List<Group> updatedGroups, @Nullable RequestKey request) {
    Batch batch =
        new Batch(
            nextOffset,
            nextOffset + recordCount,
            updatedGroups,
            request,
            new CompletableFuture<>());
    batches.add(batch);
    nextOffset = batch.endOffset();
    updatedGroups.forEach(group -> latestGroupStates.put(group.name(), group));
    return batch;
  }

  /** Returns a future that completes when all batches written so far are durable. */
  CompletableFuture<Void> whenAllDurable() {
    Batch last = batches.peekLast();
    return last == null ? CompletableFuture.completedFuture(null) : last.durable();
  }

  /** Removes and returns the batches that are now durable, in order. */
  @SuppressWarnings("ReferenceEquality") // A later batch may hold an equal but distinct Group.
  List<Batch> removeDurable(long endOffset) {
    List<Batch> removed = new ArrayList<>();
    while (!batches.isEmpty() && batches.peekFirst().endOffset() <= endOffset) {
      Batch batch = batches.removeFirst();
      removed.add(batch);
      for (Group group : batch.updatedGroups()) {
        if (latestGroupStates.get(group.name()) == group) {
          latestGroupStates.remove(group.name());
        }
      }
    }
    return removed;
  }

  /**
   * Removes and returns a failed batch and all later ones. If an earlier failure has already
   * removed the batch, this method removes nothing, because newer batches may have reused the
   * failed batch's offsets.
   *
   * @param durableEnd the end of the durable log
   */
  List<Batch> removeFailedAndLater(Batch failed, long durableEnd) {
    List<Batch> removed = new ArrayList<>();
    if (!batches.contains(failed)) {
      return removed;
    }
    for (Iterator<Batch> iterator = batches.iterator(); iterator.hasNext(); ) {
      Batch batch = iterator.next();
      if (batch.baseOffset() >= failed.baseOffset()) {
        iterator.remove();
        removed.add(batch);
      }
    }
    latestGroupStates.clear();
    batches.forEach(
        batch ->
            batch.updatedGroups().forEach(group -> latestGroupStates.put(group.name(), group)));
    nextOffset = batches.isEmpty() ? durableEnd : batches.peekLast().endOffset();
    return removed;
  }
}
