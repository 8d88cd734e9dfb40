package io.whence.log.follower;

import com.google.common.collect.Iterables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.segment.CleanedSegment;
import io.whence.log.segment.CompactionGroup;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.RecordRetentionFilter;
import io.whence.log.segment.SegmentCleaner;
import io.whence.log.segment.SegmentCleaningPlan;
import io.whence.model.Cancellation;
import io.whence.model.WhenceException;
import io.whence.record.RecordCursor;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Compacts a replica by removing the records that no longer exist on the leader. It queries the
 * leader and writes files outside the log's lock. Thread-safe, but only one compaction pass may run
 * at a time.
 *
 * <p>Invariant: segment swaps and truncations never overlap. A truncating thread calls {@link
 * #interrupt}, acquires {@code rewriteLock}, and calls {@link #resume} when it has finished.
 */
final class FollowedCompactor {
  // See ReplicaLocks.
  private final Object rewriteLock;

  private final Object indexFilesLock;
  private final Object lock;

  @GuardedBy("rewriteLock")
  private final SegmentCleaner cleaner;

  private final LogContext context;
  private final WritableContentsSupplier contents;

  /**
   * Makes a new snapshot of the log visible to readers and returns it. Called with the lock held.
   */
  private final Supplier<LogSnapshot> publisher;

  /** Counts calls of {@link #interrupt}. */
  private final AtomicInteger interrupts = new AtomicInteger();

  /** Counts the calls of {@link #resume}. */
  private final AtomicInteger resumes = new AtomicInteger();

  /** Supplies the log's contents; called with the lock held. */
  @FunctionalInterface
  interface WritableContentsSupplier {
    /** Returns the writable contents; a new instance after each reload. */
    FollowedContents get() throws IOException;
  }

  FollowedCompactor(
      ReplicaLocks locks,
      LogContext context,
      WritableContentsSupplier contents,
      Supplier<LogSnapshot> publisher) {
    this.rewriteLock = locks.rewrite();
    this.indexFilesLock = locks.indexFiles();
    this.lock = locks.contents();
    this.cleaner = new SegmentCleaner(context);
    this.context = context;
    this.contents = contents;
    this.publisher = publisher;
  }

  /**
   * Cancels the running pass, which then releases {@code rewriteLock}, and any pass that starts
   * before {@link #resume}.
   */
  void interrupt() {
    interrupts.incrementAndGet();
  }

  void resume() {
    resumes.incrementAndGet();
  }

  /** Records that all log files were deleted; the caller already holds {@code rewriteLock}. */
  void filesDeleted() {
    synchronized (rewriteLock) {
      cleaner.onAllFilesDeleted();
    }
  }

  /** The state of one pass. */
  private record Pass(
      FollowedContents contents,
      LeaderRecords leader,
      Cancellation cancellation,
      AfterSwap afterSwap) {}

  /** Seals a replacement segment; called without the lock. */
  @FunctionalInterface
  interface AfterSwap {
    void run() throws IOException;
  }

  /**
   * Compacts and merges segments; see {@link FollowedLog#removeCompactedRecords}.
   *
   * @param selector picks consecutive segments from the sealed ones
   */
  OptionalLong compact(
      UnaryOperator<List<LogSegment>> selector, LeaderRecords leader, AfterSwap afterSwap)
      throws IOException {
    Cancellation cancellation = untilInterrupted(resumes.get());
    try {
      Pass pass;
      Queue<LogSegment> sealed;
      long firstOffset;
      synchronized (lock) {
        pass = new Pass(contents.get(), leader, cancellation, afterSwap);
        sealed = new ArrayDeque<>(selector.apply(pass.contents().segments().sealed()));
        firstOffset = publisher.get().firstOffset();
      }
      RecordRetentionFilter retentionFilter =
          (batch, record) -> shouldKeep(firstOffset, leader, record);
      return OptionalLong.of(
          SegmentCleaner.compact(
              Iterables.consumingIterable(sealed), // Releases the replaced segments' timelines.
              context.config(),
              retentionFilter,
              cancellation,
              segment -> isInLog(pass, List.of(segment)),
              group -> rewrite(pass, group)));
    } catch (CancellationException e) {
      return OptionalLong.empty();
    }
  }

  /**
   * Returns whether to keep a record. Records below the log start are always kept: readers cannot
   * see them, but recovery needs them to find the transactions that began below the log start.
   */
  private static boolean shouldKeep(long firstOffset, LeaderRecords leader, RecordCursor record) {
    long offset = record.offset();
    return offset < firstOffset || leader.containsRecord(offset, record.timestampMs());
  }

  private Cancellation untilInterrupted(int finishedInterrupts) {
    return () -> {
      if (interrupts.get() != finishedInterrupts) {
        throw new CancellationException("the log was truncated");
      }
    };
  }

  /**
   * Returns whether consecutive segments are still part of the log. They may have been deleted
   * because the log start offset advanced.
   */
  private boolean isInLog(Pass pass, List<LogSegment> segments) {
    synchronized (lock) {
      return pass.contents().segments().contains(segments);
    }
  }

  private long rewrite(Pass pass, CompactionGroup group) throws IOException {
    if (!pass.leader().isStillValid()) {
      throw new CancellationException("the leader's log was replaced");
    }
    CompactionGroup remainingGroup = withoutDeletedSegments(pass, group);
    while (remainingGroup.needsRewrite()) {
      if (tryReplace(pass, remainingGroup)) {
        pass.afterSwap().run();
        return remainingGroup.removedRecordCount();
      }
      // The log start advanced, so the next attempt has fewer segments.
      remainingGroup = withoutDeletedSegments(pass, remainingGroup);
    }
    return 0;
  }

  /** Returns a group with only those segments of {@code group} that are still in the log. */
  private CompactionGroup withoutDeletedSegments(Pass pass, CompactionGroup group) {
    CompactionGroup remainingGroup = new CompactionGroup(context.config());
    synchronized (lock) {
      for (SegmentCleaningPlan plan : group.cleaningPlans()) {
        if (pass.contents().segments().contains(List.of(plan.segment()))) {
          remainingGroup.tryAdd(plan);
        }
      }
    }
    return remainingGroup;
  }

  /** Replaces a group of segments. Returns false if the group is no longer part of the log. */
  private boolean tryReplace(Pass pass, CompactionGroup group) throws IOException {
    synchronized (rewriteLock) {
      pass.cancellation().check();
      cleaner.requireNoUnfinishedSwap();
      LogSnapshot log;
      synchronized (lock) {
        log = requireNotReloaded(pass);
      }
      CleanedSegment cleaned;
      try {
        cleaned = cleaner.write(group, pass.cancellation());
      } catch (IOException | WhenceException e) {
        if (isInLog(pass, group.segments())) {
          throw e;
        }
        return false; // A segment was deleted during the rewrite.
      }
      return swap(pass, group, log, cleaned);
    }
  }

  @GuardedBy("lock")
  private LogSnapshot requireNotReloaded(Pass pass) throws IOException {
    if (contents.get() != pass.contents()) {
      throw new CancellationException("the log was reloaded");
    }
    return publisher.get();
  }

  @GuardedBy("rewriteLock")
  private boolean swap(Pass pass, CompactionGroup group, LogSnapshot log, CleanedSegment cleaned)
      throws IOException {
    LogSegment segment = cleaned.asSegment(context.nowMs());
    segment.closeForAppends(); // Packs the timeline outside the lock.
    Optional<SegmentView> committed;
    try {
      committed = ReadCommittedTimelines.committedViewOf(log, segment.view(), pass.cancellation());
    } catch (RuntimeException e) {
      cleaned.discard(e);
      throw e;
    }

    Runnable install =
        () -> {
          pass.contents().replace(group.segments(), segment, committed);
          var unused = publisher.get();
        };

    synchronized (indexFilesLock) {
      synchronized (lock) {
        return cleaner.swap(pass.contents().segments(), group, cleaned, install, () -> {});
      }
    }
  }
}
