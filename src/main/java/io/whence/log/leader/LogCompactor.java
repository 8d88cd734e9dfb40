package io.whence.log.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.segment.CleanedSegment;
import io.whence.log.segment.CompactionGroup;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.LogSegments;
import io.whence.log.segment.RecordRetentionFilter;
import io.whence.log.segment.SegmentCleaner;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.util.List;

/**
 * Compacts sealed segments, oldest first. Writes each replacement outside the log's lock and swaps
 * it in under the lock. Thread-safe; compactions run one at a time.
 */
final class LogCompactor {
  /** Held while a compaction runs. Acquire it before the log's lock, never after. */
  private final Object compactionLock = new Object();

  private final Object lock;
  private final LogContext context;

  /** Used only while holding {@code compactionLock}. */
  private final SegmentCleaner cleaner;

  @GuardedBy("lock")
  private final LeaderSegments segments;

  private final LogWriter writer;
  private volatile boolean stopped;

  LogCompactor(Object lock, LogContext context, LeaderSegments segments, LogWriter writer) {
    this.lock = lock;
    this.context = context;
    this.cleaner = new SegmentCleaner(context);
    this.segments = segments;
    this.writer = writer;
  }

  /** Implements {@link PartitionLog#compact}. */
  long compact(RecordRetentionFilter retentionFilter) throws IOException {
    synchronized (compactionLock) {
      requireNotStopped();
      cleaner.requireNoUnfinishedSwap();
      return SegmentCleaner.compact(
          compactableSegments(),
          context.config(),
          retentionFilter,
          this::requireNotStopped,
          this::isInLog,
          this::rewrite);
    }
  }

  /** Cancels the running compaction, waits for it to end and rejects new ones. */
  void stop() {
    stopped = true;
    synchronized (compactionLock) {
      // Intentionally empty. Acquiring the lock blocks until the running compaction has either
      // deleted its output files or swapped them in. The directory can then be reopened safely.
    }
  }

  private void requireNotStopped() {
    if (stopped) {
      throw WhenceException.of(
          ErrorReason.DRAINING,
          context.partition() + ": compaction stopped because the log is closed",
          "topic",
          context.partition().topic());
    }
  }

  private List<LogSegment> compactableSegments() {
    synchronized (lock) {
      return segments.compactableSegments();
    }
  }

  private boolean isInLog(LogSegment segment) {
    synchronized (lock) {
      return segments.contains(List.of(segment));
    }
  }

  private long rewrite(CompactionGroup group) throws IOException {
    CleanedSegment cleaned = cleaner.write(group, this::requireNotStopped);
    synchronized (lock) {
      LogSegments lockedSegments = segments;
      LogSegment replacement = cleaned.asSegment(context.nowMs());
      Runnable install =
          () -> {
            lockedSegments.replace(group.segments(), replacement);
            writer.publish();
          };
      Runnable seal =
          () -> {
            if (context.seal(replacement)) {
              lockedSegments.invalidateSealedTable();
              writer.publish();
            }
          };
      boolean swapped = cleaner.swap(lockedSegments, group, cleaned, install, seal);
      return swapped ? group.removedRecordCount() : 0;
    }
  }
}
