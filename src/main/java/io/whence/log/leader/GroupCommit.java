package io.whence.log.leader;

import io.whence.log.SegmentView;
import io.whence.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks written appends that are waiting for fsync; all of them share the next flush. An append
 * succeeds only through a flush that began after its write, with no disk failure since that write
 * (I2). Guarded by the log's lock; the callbacks from {@link #takeSettled} run outside it.
 */
final class GroupCommit {
  private List<Waiting> waiting = new ArrayList<>();
  private List<Waiting> flushing = new ArrayList<>();
  private final List<Runnable> settled = new ArrayList<>();
  private boolean running;

  /** The number of failed flushes. */
  private int failures;

  private record Waiting(OffsetRange range, CompletableFuture<OffsetRange> done) {}

  /**
   * A flush in progress.
   *
   * @param view the data that the flush makes durable
   * @param failures the failure count when the flush began
   */
  record Flush(SegmentView view, int failures) {}

  /** Adds a written append. Returns whether the caller must start a flush. */
  boolean add(OffsetRange range, CompletableFuture<OffsetRange> done) {
    waiting.add(new Waiting(range, done));
    boolean first = !running;
    running = true;
    return first;
  }

  boolean isRunning() {
    return running;
  }

  /** Returns whether another flush is needed; if not, marks flushing as stopped. */
  boolean needsFlush() {
    running = !waiting.isEmpty();
    return running;
  }

  /** Begins a flush of all pending appends; empty if they have all failed in the meantime. */
  Optional<Flush> begin(SegmentView view) {
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    flushing = waiting;
    waiting = new ArrayList<>();
    return Optional.of(new Flush(view, failures));
  }

  /** Returns whether no flush has failed since this one began. */
  boolean isValid(Flush flush) {
    return flush.failures() == failures;
  }

  /** Completes the current flush and returns the number of appends that it covered. */
  int succeed() {
    int count = flushing.size();
    flushing.forEach(append -> settled.add(() -> append.done().complete(append.range())));
    flushing = new ArrayList<>();
    return count;
  }

  /**
   * Fails all pending and flushing appends and invalidates the current flush.
   *
   * @param highWatermark appends below it are already durable and succeed
   */
  void fail(RuntimeException failure, long highWatermark) {
    failures++;
    flushing.addAll(waiting);
    waiting = new ArrayList<>();
    for (Waiting append : flushing) {
      boolean durable = append.range().endOffset() <= highWatermark;
      settled.add(
          durable
              ? () -> append.done().complete(append.range())
              : () -> append.done().completeExceptionally(failure));
    }
    flushing = new ArrayList<>();
  }

  /** Removes and returns the callbacks that complete succeeded or failed appends. */
  List<Runnable> takeSettled() {
    List<Runnable> taken = List.copyOf(settled);
    settled.clear();
    return taken;
  }
}
