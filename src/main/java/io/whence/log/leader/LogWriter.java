package io.whence.log.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.file.StorageFailures;
import io.whence.log.index.BatchStats;
import io.whence.log.index.SegmentSealer;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.LogWatchers;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches to a partition log. Batches are written while holding the log's lock. The fsync
 * runs outside the lock, and one fsync covers all pending appends (known as <i>group commit</i>,
 * which is unrelated to consumer groups). Maintains the invariants of {@link PartitionLog}.
 * Thread-safe.
 */
final class LogWriter {
  private static final long STOP_TIMEOUT_SECONDS = 60;

  private final Object lock;
  private final LogContext context;

  @GuardedBy("lock")
  private final LeaderSegments segments;

  @GuardedBy("lock")
  private final GroupCommit groupCommit = new GroupCommit();

  @GuardedBy("lock")
  private @Nullable ErrorReason stopReason;

  private final LogWatchers watchers = new LogWatchers();
  private final SegmentSealer sealer;
  private final SegmentSealer.Account account;

  /** Until the first append, the log may be unknown to the task that evicts timelines. */
  @GuardedBy("lock")
  private boolean hasAppended;

  @GuardedBy("lock")
  private final List<LogSegment> failedSeals = new ArrayList<>();

  private volatile LogSnapshot snapshot;

  LogWriter(Object lock, LogContext context, LeaderSegments segments) {
    this.lock = lock;
    this.context = context;
    this.segments = segments;
    this.snapshot = segments.snapshot();
    this.sealer = context.environment().memory().sealer();
    this.account = sealer.register(this::maintain);
  }

  LogSnapshot snapshot() {
    return snapshot;
  }

  LogWatchers watchers() {
    return watchers;
  }

  /** Completes {@code future} after fsync; see {@link PartitionLog#append(AppendBatch, long)}. */
  void append(
      AppendBatch batch, OptionalLong expectedBaseOffset, CompletableFuture<OffsetRange> future) {
    try {
      long nowMs = context.nowMs();
      EncodedBatch encoded = EncodedBatch.of(batch, context.config(), nowMs);
      account.awaitCapacity();
      if (write(encoded, expectedBaseOffset, nowMs, future)) {
        startFlushing();
      }
      sealer.schedule();
    } catch (IOException e) {
      future.completeExceptionally(StorageFailures.ofWrite(e, context.directory()));
    } catch (WhenceException e) {
      future.completeExceptionally(e);
    } finally {
      completeFuturesAndNotifyWatchers();
    }
  }

  /** Writes a batch; returns whether the caller must start a flush. */
  private boolean write(
      EncodedBatch encoded,
      OptionalLong expectedBaseOffset,
      long nowMs,
      CompletableFuture<OffsetRange> future) {
    synchronized (lock) {
      requireOpen();
      try {
        // Truncate first, so that batches from a failed flush do not count toward the next offset.
        segments.truncateFailedTail();
        requireExpectedOffset(expectedBaseOffset);
        BatchStats stats = encoded.stats(segments.active().nextOffset());
        if (segments.active().shouldRoll(stats, context.config(), nowMs)) {
          roll();
        }
        segments
            .active()
            .append(encoded.assignOffsets(stats.baseOffset(), PartitionLog.LEADER_EPOCH), stats);
        hasAppended = true;
        reportMemory();
        return groupCommit.add(new OffsetRange(stats.baseOffset(), stats.lastOffset() + 1), future);
      } catch (IOException e) {
        throw StorageFailures.ofWrite(e, segments.active().file().path());
      }
    }
  }

  @GuardedBy("lock")
  private void requireExpectedOffset(OptionalLong expectedBaseOffset) {
    long nextOffset = segments.active().nextOffset();
    if (expectedBaseOffset.isPresent() && expectedBaseOffset.getAsLong() != nextOffset) {
      throw WhenceException.of(
          ErrorReason.CONFLICT,
          context.partition()
              + ": the next offset is "
              + nextOffset
              + ", not "
              + expectedBaseOffset.getAsLong()
              + " as expected; nothing was written",
          "expected",
          expectedBaseOffset.getAsLong(),
          "next_offset",
          nextOffset);
    }
  }

  private void startFlushing() {
    try {
      context.environment().flusher().execute(this::flushOnce);
    } catch (RejectedExecutionException e) {
      flushOnce(); // Flush in this thread so that appends complete during shutdown.
    }
  }

  /**
   * Runs one flush. If more appends are pending, submits a new task to the executor instead of
   * looping, so that a busy log cannot monopolize a thread.
   */
  private void flushOnce() {
    nextFlush().ifPresent(this::flush);
    completeFuturesAndNotifyWatchers();
    if (needsFlush()) {
      startFlushing();
    }
  }

  private boolean needsFlush() {
    synchronized (lock) {
      boolean hasPendingAppends = groupCommit.needsFlush();
      if (!hasPendingAppends) {
        lock.notifyAll();
      }
      return hasPendingAppends;
    }
  }

  private Optional<GroupCommit.Flush> nextFlush() {
    synchronized (lock) {
      return groupCommit.beginFlush(segments.active().view());
    }
  }

  private void flush(GroupCommit.Flush flush) {
    long startNanos = System.nanoTime();
    try {
      flush.view().file().force();
      completeFlush(flush, System.nanoTime() - startNanos);
    } catch (IOException | RuntimeException e) {
      synchronized (lock) {
        if (groupCommit.isValid(flush)) {
          failPending(e);
        }
      }
    }
  }

  private void completeFlush(GroupCommit.Flush flush, long nanos) {
    synchronized (lock) {
      if (!groupCommit.isValid(flush)) {
        return; // A concurrent flush failure has already failed these appends.
      }
      segments.setDurable(flush.view());
      publish();
      context.events().flushed(context.partition(), groupCommit.completeFlush(), nanos);
      if (segments.active().isCheckpointDue(context.environment().checkpointBytes())) {
        checkpointActiveSegment();
      }
    }
  }

  /**
   * Fails the pending appends and truncates their batches. If the truncation fails, it is retried
   * before the next append.
   */
  @GuardedBy("lock")
  private void failPending(Exception cause) {
    WhenceException failure = StorageFailures.ofWrite(cause, segments.active().file().path());
    groupCommit.fail(failure, segments.highWatermark());
    segments.markFlushFailed();
    try {
      segments.truncateFailedTail();
    } catch (IOException e) {
      context.warn("could not truncate unacknowledged batches: " + e);
    }
  }

  /** Fsyncs and publishes all written data. */
  @GuardedBy("lock")
  private void flushActiveSegment() throws IOException {
    try {
      segments.active().file().force();
      segments.setDurable(segments.active().view());
      publish();
    } catch (IOException e) {
      failPending(e);
      throw e;
    }
  }

  @GuardedBy("lock")
  private void checkpointActiveSegment() {
    try {
      flushActiveSegment();
      segments.active().writeCheckpoint();
    } catch (IOException e) {
      // A missing checkpoint only makes recovery slower.
      context.warn("could not write an index checkpoint: " + e);
    }
  }

  /** Fsyncs the active segment and starts a new one. */
  void roll() throws IOException {
    synchronized (lock) {
      LogSegment previous = segments.active();
      flushActiveSegment();
      LogSegment next = LogSegment.create(context, previous.nextOffset());
      previous.closeForAppends();
      if (!context.seal(previous)) {
        failedSeals.add(previous);
      }
      segments.add(next);
      context.events().rolled(context.partition(), next.baseOffset());
    }
  }

  /** The flush task completes any appends that the roll makes durable or fails. */
  private void maintain(SegmentSealer.Step step) throws IOException {
    synchronized (lock) {
      if (stopReason != null) {
        return;
      }
      try {
        segments.truncateFailedTail();
        retryFailedSeals();
        LogSegment active = segments.active();
        if (step == SegmentSealer.Step.ROLL_AND_STORE && !active.isEmpty()) {
          active.flush();
          roll();
          if (!hasAppended) {
            active.evictTimelineIfOverBudget(context.environment().memory());
          }
        }
      } catch (IOException e) {
        context.warn("could not seal a segment to limit the index memory: " + e);
        throw e;
      } finally {
        publish();
      }
    }
  }

  @GuardedBy("lock")
  private void retryFailedSeals() throws IOException {
    failedSeals.retainAll(segments.unstored());
    for (LogSegment segment : failedSeals) {
      segment.seal();
      segment.releaseBlockIndex(context.environment().memory());
      segments.invalidateSealedTable();
    }
    failedSeals.clear();
  }

  /** Reports the log's index memory to the sealer. */
  void reportMemory() {
    synchronized (lock) {
      account.update(
          segments.pinnedBytes(),
          segments.sealableBytes(),
          failedSeals.isEmpty() ? SegmentSealer.Work.NONE : SegmentSealer.Work.URGENT);
    }
  }

  boolean isStopped() {
    synchronized (lock) {
      return stopReason != null;
    }
  }

  /** Rejects new appends with {@code reason} and waits for the pending ones. */
  void stop(ErrorReason reason) throws IOException {
    synchronized (lock) {
      stopReason = reason;
      account.close();
      awaitFlushes();
    }
  }

  @GuardedBy("lock")
  private void awaitFlushes() throws IOException {
    boolean interrupted = false;
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_TIMEOUT_SECONDS);
    while (groupCommit.isFlushTaskRunning()) {
      if (System.nanoTime() > endNanos) {
        throw new IOException(
            context.partition()
                + ": fsync timed out after "
                + STOP_TIMEOUT_SECONDS
                + "s; check the disk");
      }
      try {
        lock.wait(100);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  void requireOpen() {
    synchronized (lock) {
      if (stopReason != null) {
        throw context.closedError(stopReason);
      }
    }
  }

  /** Makes the current state of the log visible to readers by publishing a new snapshot. */
  void publish() {
    synchronized (lock) {
      snapshot = segments.snapshot();
      reportMemory();
    }
  }

  /**
   * Completes append futures and notifies watchers. Must be called outside the lock, because the
   * futures' callbacks and the watchers can run arbitrary code.
   */
  void completeFuturesAndNotifyWatchers() {
    List<Runnable> completions;
    synchronized (lock) {
      completions = groupCommit.drainCompletions();
    }
    completions.forEach(Runnable::run);
    watchers.notifyMatchingListeners(snapshot);
  }
}
