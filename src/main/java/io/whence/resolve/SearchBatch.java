package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineBatch;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the same {@link Position} in several logs together. The searches are interleaved so that
 * their CPU cache misses overlap. Each search uses a timeline, which is the in-memory time index of
 * a segment. This class handles only the common case, where the match is found in memory and
 * deleted, corrupt or unindexed records cannot affect the result. {@link MemoryResolver} handles
 * all other cases. Not thread-safe.
 */
public final class SearchBatch {
  public static final int CAPACITY = TimelineBatch.CAPACITY;

  private @Nullable LogSnapshot[] logs = new LogSnapshot[CAPACITY];
  private final long[] logStartOffsets = new long[CAPACITY];
  private final long[] firstOffsets = new long[CAPACITY];
  private final long[] endOffsets = new long[CAPACITY];
  private final long[] untimedCounts = new long[CAPACITY];
  private final TimelineBatch timelineBatch = new TimelineBatch();

  /** Returns whether this class can resolve the given position. */
  public static boolean supports(Position position) {
    return position instanceof Position.AtOrAfter
        || position instanceof Position.Latest
        || (position instanceof Position.AtOrBefore before
            && before.targetTimestampMs() >= 0
            && before.targetTimestampMs() < Long.MAX_VALUE);
  }

  /**
   * Sets the log to search at {@code index}, which must be less than {@link #CAPACITY}. Null logs
   * are skipped.
   */
  public void set(int index, @Nullable LogSnapshot log) {
    logs[index] = log;
  }

  public @Nullable LogSnapshot log(int index) {
    return logs[index];
  }

  /** Returns the segment timeline (time index) that the last search used for a log. */
  @Nullable SegmentTimeline timeline(int index) {
    return timelineBatch.timeline(index);
  }

  /** Releases the logs, so that a pooled batch does not retain them. */
  public void clear() {
    logs = new LogSnapshot[CAPACITY];
    timelineBatch.clear();
  }

  /**
   * Resolves a position in the first {@code count} logs, and returns a bit mask in which bit {@code
   * i} is set if log {@code i} was resolved.
   */
  long resolve(int count, Position position, IsolationLevel isolation) {
    long nonNullLogMask = 0;
    for (int i = 0; i < count; i++) {
      LogSnapshot log = logs[i];
      if (log != null) {
        logStartOffsets[i] = log.logStartOffset();
        firstOffsets[i] = log.firstOffset();
        endOffsets[i] = log.endOffset(isolation);
        untimedCounts[i] = log.untimedCount();
        nonNullLogMask |= 1L << i;
      }
    }
    if (position instanceof Position.AtOrAfter after) {
      return atOrAfter(count, Math.max(after.targetTimestampMs(), 0), isolation);
    }
    return position instanceof Position.AtOrBefore before
        ? atOrBefore(count, before.targetTimestampMs(), isolation)
        : nonNullLogMask;
  }

  private long atOrAfter(int count, long targetMs, IsolationLevel isolation) {
    for (int i = 0; i < count; i++) {
      LogSnapshot log = logs[i];
      // MemoryResolver reports that a deleted record may have matched.
      timelineBatch.set(
          i,
          log == null || log.mayHaveDeletedAtOrAfter(targetMs)
              ? null
              : log.timelineForAtOrAfter(targetMs, isolation));
    }
    return withoutDeleted(timelineBatch.firstAtOrAfter(count, targetMs), count);
  }

  private long atOrBefore(int count, long targetMs, IsolationLevel isolation) {
    for (int i = 0; i < count; i++) {
      LogSnapshot log = logs[i];
      timelineBatch.set(i, log == null ? null : log.timelineForAtOrBefore(targetMs, isolation));
    }
    return withoutDeleted(timelineBatch.lastAtOrBefore(count, targetMs), count);
  }

  /** A timeline keeps the records below its log's first offset until the segment is deleted. */
  private long withoutDeleted(long found, int count) {
    long[] offsets = timelineBatch.offsets();
    long deleted = 0;
    for (int i = 0; i < count; i++) {
      deleted |= offsets[i] < firstOffsets[i] ? 1L << i : 0;
    }
    return found & ~deleted;
  }

  /**
   * Returns the log start offsets. In all result arrays, only the elements for resolved logs are
   * valid.
   */
  public long[] logStartOffsets() {
    return logStartOffsets;
  }

  /**
   * Returns the end offsets for the isolation level. They are also the results for {@link
   * Position.Latest}.
   */
  public long[] endOffsets() {
    return endOffsets;
  }

  /** Returns each log's {@link LogSnapshot#untimedCount}. */
  public long[] untimedCounts() {
    return untimedCounts;
  }

  /** Returns the offsets of the matching records, for timestamp positions. */
  public long[] offsets() {
    return timelineBatch.offsets();
  }

  public long[] timestampsMs() {
    return timelineBatch.timestampsMs();
  }

  /** Returns the leader epochs of the matching records, with -1 for an unknown epoch. */
  public int[] leaderEpochs() {
    return timelineBatch.leaderEpochs();
  }

  /** Returns a bit mask of the matching records whose timestamp type is LogAppendTime. */
  public long logAppendTimeMask() {
    return timelineBatch.logAppendTimeMask();
  }
}
