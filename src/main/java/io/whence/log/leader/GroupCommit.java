package io.whence.log.leader;

import io.whence.log.SegmentView;
import io.whence.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks appends that have been written but not yet fsynced, so that a single flush (fsync) can
 * make all of them durable. This is group commit in the database sense, and is unrelated to
 * consumer groups.
 *
 * <p>An append succeeds only if a flush began after its write and no disk failure has occurred
 * since that write. Guarded by the log's lock. The callbacks from {@link #drainCompletions} must
 * run outside that lock.
 */
final class GroupCommit {
  private List<PendingAppend> pending = new ArrayList<>();
  private List<PendingAppend> flushing = new ArrayList<>();
  private final List<Runnable> completions = new ArrayList<>();
  private boolean flushTaskRunning;

  /** The number of failed flushes. */
  private int failureCount;

  private record PendingAppend(OffsetRange range, CompletableFuture<OffsetRange> future) {}

  /**
   * A flush in progress.
   *
   * @param view the data that the flush makes durable
   * @param failureCountAtStart the failure count when the flush began
   */
  record Flush(SegmentView view, int failureCountAtStart) {}

  /**
   * Registers an append whose batch has been written but not yet flushed. Returns whether the
   * caller must start a flush.
   */
  boolean add(OffsetRange range, CompletableFuture<OffsetRange> future) {
    pending.add(new PendingAppend(range, future));
    boolean mustStartFlush = !flushTaskRunning;
    flushTaskRunning = true;
    return mustStartFlush;
  }

  boolean isFlushTaskRunning() {
    return flushTaskRunning;
  }

  /**
   * Returns whether any appends are still waiting for a flush. If there are none, also records that
   * no flush task is running, so that the next append starts one.
   */
  boolean needsFlush() {
    flushTaskRunning = !pending.isEmpty();
    return flushTaskRunning;
  }

  /** Begins a flush of all pending appends. Returns empty if all of them have already failed. */
  Optional<Flush> beginFlush(SegmentView view) {
    if (pending.isEmpty()) {
      return Optional.empty();
    }
    flushing = pending;
    pending = new ArrayList<>();
    return Optional.of(new Flush(view, failureCount));
  }

  /** Returns true if no flush has failed since the given flush began. */
  boolean isValid(Flush flush) {
    return flush.failureCountAtStart() == failureCount;
  }

  /** Completes the current flush and returns the number of appends that it covered. */
  int completeFlush() {
    int count = flushing.size();
    flushing.forEach(append -> completions.add(() -> append.future().complete(append.range())));
    flushing = new ArrayList<>();
    return count;
  }

  /**
   * Fails all pending and flushing appends and invalidates the current flush.
   *
   * @param highWatermark appends below this offset are already durable and succeed
   */
  void fail(RuntimeException failure, long highWatermark) {
    failureCount++;
    flushing.addAll(pending);
    pending = new ArrayList<>();
    for (PendingAppend append : flushing) {
      boolean durable = append.range().endOffset() <= highWatermark;
      completions.add(
          durable
              ? () -> append.future().complete(append.range())
              : () -> append.future().completeExceptionally(failure));
    }
    flushing = new ArrayList<>();
  }

  /**
   * Removes and returns the callbacks that complete the futures of finished appends, whether
   * successful or failed.
   */
  List<Runnable> drainCompletions() {
    List<Runnable> callbacks = List.copyOf(completions);
    completions.clear();
    return callbacks;
  }
}
