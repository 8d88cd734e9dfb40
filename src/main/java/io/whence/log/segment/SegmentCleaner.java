package io.whence.log.segment;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Rewrites groups of consecutive segments during compaction. As in Kafka's log cleaner, the
 * retained records of a group are written to a new segment, which is then swapped in for the group.
 * Every retained record is present in the log directory at all times, even after a crash. Not
 * thread-safe; only one compaction may run at a time.
 */
public final class SegmentCleaner {
  private final LogContext context;

  /**
   * Set if a failed swap left files that only recovery can resolve. Another swap could conflict
   * with those files.
   */
  private boolean hasUnfinishedSwap;

  /** Replaces a group of segments with one segment that contains their retained records. */
  @FunctionalInterface
  public interface Rewriter {
    /** Returns the number of removed records. */
    long rewrite(CompactionGroup group) throws IOException;
  }

  public SegmentCleaner(LogContext context) {
    this.context = context;
  }

  /**
   * Rewrites segments that have removable records or can be merged. Skips segments that are deleted
   * concurrently because the log start offset advances.
   *
   * @param sealed consecutive segments that no longer accept appends, oldest first
   * @param config limits the size of the rewritten segments
   * @param isInLog whether a segment is still in the log
   * @return the number of removed records
   */
  public static long compact(
      Iterable<LogSegment> sealed,
      LogConfig config,
      RecordRetentionFilter filter,
      Cancellation cancellation,
      Predicate<LogSegment> isInLog,
      Rewriter rewriter)
      throws IOException {
    long removed = 0;
    CompactionGroup group = new CompactionGroup(config);
    for (LogSegment segment : sealed) {
      Optional<SegmentCleaningPlan> plan = planCleaning(segment, filter, cancellation, isInLog);
      if (plan.isEmpty()) {
        group = new CompactionGroup(config); // Earlier segments were deleted too.
      } else if (!group.tryAdd(plan.get())) {
        removed += rewrite(group, rewriter);
        group = new CompactionGroup(config);
        group.tryAdd(plan.get());
      }
    }
    return removed + rewrite(group, rewriter);
  }

  /**
   * Finds the removable records of a segment. Returns empty if the segment is no longer in the log.
   */
  private static Optional<SegmentCleaningPlan> planCleaning(
      LogSegment segment,
      RecordRetentionFilter filter,
      Cancellation cancellation,
      Predicate<LogSegment> isInLog) {
    if (!isInLog.test(segment)) {
      return Optional.empty();
    }
    try {
      return Optional.of(SegmentCleaningPlan.of(segment, filter, cancellation));
    } catch (WhenceException e) {
      if (e.reason() != ErrorReason.STORAGE_ERROR || isInLog.test(segment)) {
        throw e;
      }
      return Optional.empty(); // The segment was deleted and closed during the read.
    }
  }

  private static long rewrite(CompactionGroup group, Rewriter rewriter) throws IOException {
    return group.needsRewrite() ? rewriter.rewrite(group) : 0;
  }

  /** Fails if an earlier swap is waiting for recovery. */
  public void requireNoUnfinishedSwap() throws IOException {
    if (hasUnfinishedSwap) {
      throw new IOException(
          context.partition()
              + ": an earlier compaction is incomplete; restart the server to finish it");
    }
  }

  /** Records that all log files were deleted, including those of an unfinished swap. */
  public void onAllFilesDeleted() {
    hasUnfinishedSwap = false;
  }

  /** Writes the retained records to a {@code .cleaned} file, which recovery discards. */
  public CleanedSegment write(CompactionGroup group, Cancellation cancellation) throws IOException {
    CleanedSegment cleaned = CleanedSegment.create(context, group.baseOffset());
    try {
      int last = group.cleaningPlans().size() - 1;
      for (int i = 0; i <= last; i++) {
        cleaned.appendRetainedRecords(group.cleaningPlans().get(i), i == last, cancellation);
      }
      cleaned.finish();
    } catch (IOException | RuntimeException e) {
      cleaned.discard(e);
      throw e;
    }
    return cleaned;
  }

  /**
   * Replaces a group of segments with its cleaned segment. The caller must hold the log's lock.
   *
   * @param install replaces the group in {@code segments} and publishes a snapshot. It runs after
   *     the swap is durable and before the old files are deleted.
   * @param onRenamed runs once the replacement has its final name, so that it can be sealed
   * @return false if the log start offset has moved past part of the group, in which case {@code
   *     cleaned} is discarded
   */
  public boolean swap(
      LogSegments segments,
      CompactionGroup group,
      CleanedSegment cleaned,
      Runnable install,
      Runnable onRenamed)
      throws IOException {
    if (!segments.contains(group.segments())) {
      cleaned.discard();
      return false;
    }
    try {
      cleaned.commit();
    } catch (IOException e) {
      cleaned.discard(e);
      hasUnfinishedSwap = cleaned.exists();
      throw e;
    }
    install.run();
    if (deleteReplacedSegments(group.segments(), cleaned)) {
      onRenamed.run();
    }
    return true;
  }

  /** Deletes the replaced segments. The log stays correct if this fails and returns false. */
  private boolean deleteReplacedSegments(List<LogSegment> replaced, CleanedSegment cleaned) {
    try {
      // Delete the oldest segment first. Recovery can then assume that the whole group is intact if
      // that segment still exists.
      for (LogSegment old : replaced) {
        context.deleteLater(old);
      }
      cleaned.finishSwap();
    } catch (IOException e) {
      hasUnfinishedSwap = true;
      context.warn("could not finish compaction; the next startup will complete it: " + e);
      return false;
    }
    return true;
  }
}
