package io.whence.log.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.SegmentView;
import io.whence.log.file.EpochEntry;
import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.log.segment.RecordRetentionFilter;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A partition log for which this server is the leader. Concurrent appends share one fsync. Readers
 * use {@link #snapshot} and never block. Thread-safe.
 *
 * <p>Invariants: everything below the high watermark that readers see is durable; a batch whose
 * write failed is truncated before the next append.
 */
public final class PartitionLog {
  static final int LEADER_EPOCH = 0;

  private final Object lock = new Object();
  private final LogContext context;

  @GuardedBy("lock")
  private final LeaderSegments segments;

  private final LogWriter writer;
  private final LogCompactor compactor;

  PartitionLog(LogContext context, LeaderSegments segments) {
    this.context = context;
    this.segments = segments;
    this.writer = new LogWriter(lock, context, segments);
    this.compactor = new LogCompactor(lock, context, segments, writer);
    writer.reportMemory();
  }

  public LogSnapshot snapshot() {
    return writer.snapshot();
  }

  public TopicPartition partition() {
    return context.partition();
  }

  public LogConfig config() {
    return context.config();
  }

  public Path directory() {
    return context.directory();
  }

  /**
   * Appends a batch.
   *
   * @return completes with the records' offsets once they are durable; fails with a {@link
   *     WhenceException} if the batch was not appended
   */
  public CompletionStage<OffsetRange> append(AppendBatch batch) {
    return append(batch, OptionalLong.empty());
  }

  /**
   * Appends a batch only if its first record would get the expected offset.
   *
   * @param expectedBaseOffset the expected log end offset, including appends that are not yet
   *     durable
   * @return completes with the records' offsets once they are durable; fails with a {@link
   *     WhenceException} if the batch was not appended. The error reason is {@code CONFLICT} if the
   *     log end offset is not the expected one.
   */
  public CompletionStage<OffsetRange> append(AppendBatch batch, long expectedBaseOffset) {
    return append(batch, OptionalLong.of(expectedBaseOffset));
  }

  private CompletionStage<OffsetRange> append(AppendBatch batch, OptionalLong expectedBaseOffset) {
    CompletableFuture<OffsetRange> future = new CompletableFuture<>();
    writer.append(batch, expectedBaseOffset, future);
    return future;
  }

  /**
   * Registers a listener that runs when records that have just become readable may have a timestamp
   * at or after {@code targetMs}, and when the log is {@linkplain #closeForDeletion closed for
   * deletion}. Take the {@link #snapshot} after registering, to avoid missing records.
   *
   * @param onRecords runs on a log thread, outside the lock; must not block
   */
  public LogWatch watch(long targetMs, Runnable onRecords) {
    return writer.watchers().add(targetMs, onRecords);
  }

  public int watchCount() {
    return writer.watchers().count();
  }

  /**
   * Raises the log start offset. A lower offset has no effect.
   *
   * @param store called with the new log start offset before anything changes
   * @return the resulting log start offset
   * @throws WhenceException {@code OFFSET_OUT_OF_RANGE} if the offset is above the high watermark
   */
  public long trim(long newLogStartOffset, LogStartStore store) throws IOException {
    synchronized (lock) {
      writer.requireOpen();
      if (newLogStartOffset > segments.highWatermark()) {
        throw aboveHighWatermark(newLogStartOffset);
      }
      raiseLogStartOffset(newLogStartOffset, "trim", store);
      return segments.logStartOffset();
    }
  }

  @GuardedBy("lock")
  private WhenceException aboveHighWatermark(long offset) {
    return WhenceException.of(
        ErrorReason.OFFSET_OUT_OF_RANGE,
        "before_offset: " + offset + " is above the high watermark " + segments.highWatermark(),
        "offset",
        offset,
        "log_start_offset",
        segments.logStartOffset(),
        "end_offset",
        segments.highWatermark());
  }

  /**
   * Applies time-based and size-based retention. The new log start offset is passed to {@code
   * store} before any segment is deleted.
   */
  public void applyRetention(LogStartStore store) throws IOException {
    try {
      synchronized (lock) {
        if (writer.isStopped()) {
          return;
        }
        segments.truncateFailedTail();
        Retention retention = new Retention(context);
        // Consider unflushed records too. Rolling the active segment would make them durable, and
        // they may be too recent to delete.
        List<SegmentView> views = segments.writtenViews();
        int count = retention.deletableSegments(views);
        if (count == 0) {
          return;
        }
        if (count == views.size()) {
          writer.roll();
        }
        raiseLogStartOffset(
            segments.baseOffsetAt(count),
            "retention",
            (p, offset) -> storeIfPossible(offset, store));
      }
    } finally {
      writer.completeFuturesAndNotifyWatchers();
    }
  }

  /**
   * Stores the log start offset, and logs a warning instead of throwing if that fails. If the
   * offset is not stored, deleted segments may reappear after a crash, and retention then deletes
   * them again.
   */
  private void storeIfPossible(long offset, LogStartStore store) {
    try {
      store.store(context.partition(), offset);
    } catch (IOException e) {
      // Continue anyway: if the disk is full, retention must still be able to free space.
      context.warn("could not store the log start offset: " + e);
    }
  }

  @GuardedBy("lock")
  private void raiseLogStartOffset(long newLogStartOffset, String reason, LogStartStore store)
      throws IOException {
    if (newLogStartOffset <= segments.logStartOffset()) {
      return;
    }
    store.store(context.partition(), newLogStartOffset);
    List<LogSegment> removed = segments.raiseLogStartOffset(newLogStartOffset);
    writer.publish();
    context.events().trimmed(context.partition(), newLogStartOffset, reason);
    for (LogSegment segment : removed) {
      try {
        context.deleteLater(segment);
      } catch (IOException e) {
        // The segment is below the log start; recovery deletes it.
        context.warn("could not delete a segment: " + e);
      }
    }
  }

  /**
   * Compacts and merges the sealed segments before the first corrupt one, preserving offsets.
   * Appends and reads continue; a second compaction waits for the first.
   *
   * @param filter decides which records to keep, and is called once per record in offset order. It
   *     may drop a record only if a newer, durable record supersedes it.
   * @return the number of removed records
   * @throws IOException if compaction fails; segments not yet replaced are unchanged
   * @throws WhenceException {@code DAMAGED_LOG} if compaction finds new corruption, in which case
   *     segments not yet replaced are also unchanged; {@code DRAINING} if the log is closed
   */
  public long compact(RecordRetentionFilter filter) throws IOException {
    return compactor.compact(filter);
  }

  /** Waits for pending appends, then flushes and closes the log. */
  public void close() throws IOException {
    compactor.stop();
    try {
      synchronized (lock) {
        if (writer.isStopped()) {
          return;
        }
        writer.stop(ErrorReason.DRAINING);
        try {
          segments.truncateFailedTail();
          segments.active().seal();
          writeLeaderEpochCheckpoint();
        } finally {
          segments.closePermanently();
        }
      }
    } finally {
      writer.completeFuturesAndNotifyWatchers();
    }
  }

  @GuardedBy("lock")
  private void writeLeaderEpochCheckpoint() throws IOException {
    LeaderEpochCheckpoint epochs =
        new LeaderEpochCheckpoint(context.directory().resolve(LeaderEpochCheckpoint.FILE_NAME));
    if (segments.highWatermark() > segments.baseOffsetAt(0) && epochs.read().isEmpty()) {
      epochs.write(List.of(new EpochEntry(LEADER_EPOCH, segments.baseOffsetAt(0))));
    }
  }

  /** Closes the log before its files are deleted. */
  public void closeForDeletion() throws IOException {
    compactor.stop();
    try {
      synchronized (lock) {
        writer.stop(ErrorReason.STALE_TOPIC);
        segments.closePermanently();
      }
    } finally {
      writer.completeFuturesAndNotifyWatchers();
      writer.watchers().notifyAllListeners();
    }
  }

  /** Makes log start offsets durable. */
  @FunctionalInterface
  public interface LogStartStore {
    /** Returns once the offset is durable. */
    void store(TopicPartition partition, long logStartOffset) throws IOException;
  }
}
