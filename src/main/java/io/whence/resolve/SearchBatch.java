package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.timeline.TimelineBatch;
import io.whence.timeline.TimelineHit;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the same {@link Position} in several logs at once. Interleaving the searches lets their
 * CPU cache misses overlap. It covers only the common case: the outcome is FOUND, the result comes
 * from memory, and no deleted, corrupt or unindexed record could change it. {@link MemoryResolver}
 * handles all other cases. Not thread-safe.
 */
public final class SearchBatch {
  public static final int CAPACITY = TimelineBatch.CAPACITY;

  private @Nullable LogSnapshot[] logs = new LogSnapshot[CAPACITY];
  private final long[] logStartOffsets = new long[CAPACITY];
  private final long[] endOffsets = new long[CAPACITY];
  private final TimelineBatch records = new TimelineBatch();
  private final TimelineHit scratch = new TimelineHit();

  /** Returns whether a batch can resolve a position. */
  public static boolean supports(Position position) {
    return position instanceof Position.AtOrAfter
        || position instanceof Position.Latest
        || (position instanceof Position.AtOrBefore before
            && before.targetTimestampMs() >= 0
            && before.targetTimestampMs() < Long.MAX_VALUE);
  }

  /** Sets the log at an index below {@link #CAPACITY}. An index with a null log is skipped. */
  public void set(int index, @Nullable LogSnapshot log) {
    logs[index] = log;
  }

  public @Nullable LogSnapshot log(int index) {
    return logs[index];
  }

  /** Releases the logs, so that a pooled batch does not retain them. */
  public void clear() {
    logs = new LogSnapshot[CAPACITY];
    records.clear();
  }

  /**
   * Resolves a position in the first {@code count} logs, and returns a bit mask of the resolved
   * indexes.
   */
  long resolve(int count, Position position, IsolationLevel isolation) {
    long present = 0;
    for (int i = 0; i < count; i++) {
      LogSnapshot log = logs[i];
      if (log != null) {
        logStartOffsets[i] = log.logStartOffset();
        endOffsets[i] = log.endOffset(isolation);
        present |= 1L << i;
      }
    }
    if (position instanceof Position.AtOrAfter after) {
      return atOrAfter(count, Math.max(after.targetTimestampMs(), 0), isolation);
    }
    return position instanceof Position.AtOrBefore before
        ? atOrBefore(count, before.targetTimestampMs(), isolation)
        : present;
  }

  private long atOrAfter(int count, long targetMs, IsolationLevel isolation) {
    for (int i = 0; i < count; i++) {
      LogSnapshot log = logs[i];
      records.set(i, log == null ? null : log.firstTimeline(targetMs, isolation, scratch));
    }
    long found = records.firstAtOrAfter(count, targetMs);
    for (int i = 0; i < count; i++) {
      // Leave a match on the first remaining record unresolved, because its result may have to
      // report that a deleted record could have matched too (start_cut).
      if (logStartOffsets[i] > 0 && !records.hasPredecessor(i)) {
        found &= ~(1L << i);
      }
    }
    return found;
  }

  private long atOrBefore(int count, long targetMs, IsolationLevel isolation) {
    for (int i = 0; i < count; i++) {
      LogSnapshot log = logs[i];
      records.set(i, log == null ? null : log.lastTimeline(targetMs, isolation, scratch));
    }
    return records.lastAtOrBefore(count, targetMs);
  }

  /** Returns the log start offsets. In all result arrays, only the resolved indexes are defined. */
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

  /** Returns the offsets of the matching records, for timestamp positions. */
  public long[] offsets() {
    return records.offsets();
  }

  public long[] timestampsMs() {
    return records.timestampsMs();
  }

  /** Returns the leader epochs of the matching records, with -1 for an unknown epoch. */
  public int[] leaderEpochs() {
    return records.leaderEpochs();
  }

  /** Returns a bit mask of the matching records whose timestamp type is LogAppendTime. */
  public long appendTimes() {
    return records.logAppendTimeMask();
  }
}
