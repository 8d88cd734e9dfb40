package io.whence.log.follower;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.index.LogMemory;
import io.whence.log.index.SegmentSealer;
import io.whence.log.segment.CleanedSegment;
import io.whence.log.segment.IndexWrite;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.LogSetting;
import io.whence.model.Cancellation;
import io.whence.model.WhenceException;
import io.whence.record.BatchFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Does a replica's slow file work: it seals rolled segments, checkpoints the active one, merges
 * small ones and removes deleted records from the first one. The {@link SegmentSealer} decides
 * when. Sealing can run during a merge, and appends wait only while a result is installed.
 * Thread-safe.
 */
final class ReplicaMaintenance {
  /** The bytes after the last checkpoints of all logs together, which a restart has to scan. */
  private static final int TOTAL_RESCAN_BYTES = 64 << 20;

  private static final int MIN_CHECKPOINT_BYTES = 64 << 10;
  private static final long REWRITE_RETRY_MS = 60_000;

  private final ReplicaLocks locks;

  private final Object lock;
  private final LogContext context;
  private final LogMemory memory;
  private final FollowedCompactor compactor;
  private final SegmentSealer.Account account;

  /** Returns empty if the log is closed or must be reloaded. Called with the lock held. */
  private final Supplier<Optional<FollowedContents>> usableContents;

  /** Publishes a new snapshot and returns it. Called with the lock held. */
  private final Supplier<LogSnapshot> publisher;

  /** Until the first append, the log may be unknown to the task that evicts timelines. */
  private volatile boolean hasAppended;

  /** No segment may be replaced during a compaction pass, which would not check the new one. */
  private volatile boolean compacting;

  /** The first offset when the first segment was last checked for deleted records. */
  private volatile long checkedFirstOffset;

  /** Whether segments may have been added or merged since the last search for a merge. */
  private volatile boolean mayMerge = true;

  /** After a failure, no segment is trimmed or merged before this time. */
  private volatile long nextRewriteMs = Long.MIN_VALUE;

  ReplicaMaintenance(
      ReplicaLocks locks,
      LogContext context,
      FollowedCompactor compactor,
      Supplier<Optional<FollowedContents>> usableContents,
      Supplier<LogSnapshot> publisher) {
    this.locks = locks;
    this.lock = locks.contents();
    this.context = context;
    this.compactor = compactor;
    this.memory = context.environment().memory();
    this.usableContents = usableContents;
    this.publisher = publisher;
    this.account = memory.sealer().register(this::maintain);
  }

  /** See {@link SegmentSealer.Account#awaitCapacity}. */
  void beforeAppend() throws IOException {
    account.awaitCapacity();
    hasAppended = true;
  }

  void afterAppend() {
    schedule();
    memory.sealer().enforceLimit();
  }

  /** Reports the log's memory and pending work. The caller holds the lock. */
  void update(FollowedContents contents) {
    SegmentSealer.Work work = SegmentSealer.Work.NONE;
    if (!contents.segments().awaitingSeal().isEmpty()) {
      work = SegmentSealer.Work.URGENT;
    } else if (isCheckpointDue(contents)
        || needsTrimCheck(contents.segments())
        || needsMergeCheck()) {
      work = SegmentSealer.Work.ROUTINE;
    }
    account.update(contents.pinnedBytes(), contents.sealableBytes(), work);
  }

  /** Starts any pending work. The caller holds no lock. */
  void schedule() {
    memory.sealer().schedule();
  }

  /** Waits for a running trim or merge, and lets no other start until {@link #endCompaction}. */
  void beginCompaction() {
    synchronized (locks.rewrite()) {
      compacting = true;
    }
  }

  void endCompaction() {
    compacting = false;
  }

  void close() {
    account.close();
  }

  /** During catch-up, a segment is sealed too soon for a checkpoint to be useful. */
  private boolean isCheckpointDue(FollowedContents contents) {
    int bytes = context.environment().checkpointBytes();
    if (contents.isCaughtUp()) {
      int share = TOTAL_RESCAN_BYTES / Math.max(1, memory.sealer().logCount());
      bytes = Math.min(bytes, Math.max(MIN_CHECKPOINT_BYTES, share));
    }
    return contents.segments().active().isCheckpointDue(bytes);
  }

  private boolean needsTrimCheck(FollowedSegments segments) {
    return segments.logStartOffset() != checkedFirstOffset
        && segments.logStartOffset() > segments.all().get(0).baseOffset()
        && mayRewrite();
  }

  private boolean needsMergeCheck() {
    return mayMerge && memory.timelines().needsFewerSegments() && mayRewrite();
  }

  private boolean mayRewrite() {
    return !compacting && context.nowMs() >= nextRewriteMs;
  }

  private void maintain(SegmentSealer.Step step) throws IOException {
    if (step == SegmentSealer.Step.ROUTINE) {
      rewriteSegments();
    }
    try {
      writeIndexes(step == SegmentSealer.Step.ROLL_AND_STORE);
    } catch (IOException e) {
      context.warn("could not write indexes: " + e);
      throw e;
    }
  }

  private void rewriteSegments() {
    synchronized (locks.rewrite()) {
      try {
        trimFirstSegment();
        mergeSegments();
      } catch (IOException | WhenceException e) {
        context.warn("could not trim or merge segments, retrying later: " + e);
        checkedFirstOffset = 0;
        mayMerge = true;
        nextRewriteMs = context.nowMs() + REWRITE_RETRY_MS;
      }
    }
  }

  /** Called after a backfill has added segments. */
  void onPrepended() {
    mayMerge = true;
  }

  private void mergeSegments() throws IOException {
    synchronized (lock) {
      if (usableContents.get().isEmpty() || !needsMergeCheck()) {
        return;
      }
    }
    mayMerge = false;
    // Compaction reserves space for one empty batch.
    long maxBytes = context.config().getLong(LogSetting.SEGMENT_BYTES) - BatchFormat.RECORDS;
    compactor.compact(
        all -> MergePolicy.select(all, maxBytes), LeaderRecords.ALL, () -> writeIndexes(false));
  }

  /** Seals the rolled segments and writes a due checkpoint. The caller does not hold the lock. */
  void writeIndexes(boolean roll) throws IOException {
    synchronized (locks.indexFiles()) {
      FollowedContents contents;
      List<LogSegment> due;
      synchronized (lock) {
        contents = usableContents.get().orElse(null);
        if (contents == null) {
          return;
        }
        if (roll) {
          contents.roll();
        }
        due = new ArrayList<>(contents.segments().awaitingSeal());
        if (isCheckpointDue(contents)) {
          due.add(contents.segments().active());
        }
        var unused = publisher.get();
      }
      IOException failure = null;
      for (LogSegment segment : due) {
        try {
          writeIndexes(contents, segment);
        } catch (IOException e) {
          failure = e; // A failed fsync is permanent, and must not pin the later segments.
        }
      }
      if (failure != null) {
        throw failure;
      }
    }
  }

  /** The log start can pass the segment at any time, because that needs only {@code lock}. */
  private void writeIndexes(FollowedContents contents, LogSegment segment) throws IOException {
    FollowedSegments segments = contents.segments();
    IndexWrite write;
    synchronized (lock) {
      if (!segments.all().contains(segment)) {
        return;
      }
      write = segment.beginIndexWrite();
    }
    IndexWrite.Result written = write.run();
    synchronized (lock) {
      if (!segments.all().contains(segment)) {
        LogSegment.deleteIndexes(context.directory(), segment.baseOffset());
        return;
      }
      if (segment.finishIndexWrite(written, memory)) {
        mayMerge = true;
        segments.invalidateSealedTable();
        contents.onStored(segment, write.view().index().transactions());
        if (!hasAppended && !memory.timelines().tryReserveAtOpen(segment.view().timelineBytes())) {
          contents.evictTimelines(segment);
        }
      }
      var unused = publisher.get();
      contents.writeStateIfChanged();
    }
  }

  /** Replaces the first segment with a copy of its end, if that frees enough disk space. */
  private void trimFirstSegment() throws IOException {
    FollowedContents contents;
    LogSegment first;
    LogSnapshot log;
    OptionalLong newBase;
    synchronized (lock) {
      contents = usableContents.get().orElse(null);
      if (contents == null || !needsTrimCheck(contents.segments())) {
        return;
      }
      checkedFirstOffset = contents.segments().logStartOffset();
      first = contents.segments().all().get(0);
      newBase = ReplicaRetention.newFirstBaseOffset(publisher.get());
      if (newBase.isEmpty() || !contents.segmentsOnDisk().contains(first)) {
        return;
      }
      if (first == contents.segments().active()) {
        contents.roll();
      }
      log = publisher.get();
    }
    CleanedSegment copy = CleanedSegment.copyFrom(context, log.segment(0), newBase.getAsLong());
    LogSegment replacement = copy.asSegment(context.nowMs());
    replace(contents, log, first, copy, replacement);
  }

  /**
   * Installs the copy, or discards it if the log start has passed it. If a crash leaves both files,
   * recovery deletes the older one, because the copy begins at or below the stored log start.
   */
  private void replace(
      FollowedContents contents,
      LogSnapshot log,
      LogSegment first,
      CleanedSegment copy,
      LogSegment replacement)
      throws IOException {
    replacement.closeForAppends();
    Optional<SegmentView> committed =
        ReadCommittedTimelines.committedViewOf(log, replacement.view(), Cancellation.NONE);
    synchronized (locks.indexFiles()) {
      install(contents, first, copy, replacement, committed);
    }
  }

  private void install(
      FollowedContents contents,
      LogSegment first,
      CleanedSegment copy,
      LogSegment replacement,
      Optional<SegmentView> committed)
      throws IOException {
    synchronized (lock) {
      if (contents.segments().all().get(0) != first) {
        copy.discard();
        return;
      }
      try {
        contents.writeStateFrom(replacement.baseOffset());
        copy.finishSwap();
      } catch (IOException e) {
        copy.discard(e);
        throw e;
      }
      contents.replace(List.of(first), replacement, committed);
      var unused = publisher.get();
      context.deleteLater(first);
    }
  }
}
