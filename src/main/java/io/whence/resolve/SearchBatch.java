package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.TimelineSearch;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.timeline.TimelineBatch;
import io.whence.timeline.TimelineHit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the timeline search of one position for several logs at once, which is faster than searching
 * them one by one. The resolver then starts from the record found here, and searches by itself
 * wherever this finds none. Thread safety: single-writer.
 */
public final class SearchBatch {
  /** Small, so that the logs of a batch stay in the CPU cache until they are resolved. */
  public static final int CAPACITY = 32;

  private final @Nullable LogSnapshot[] logs = new LogSnapshot[CAPACITY];
  private final TimelineBatch batch = new TimelineBatch(CAPACITY);
  private final TimelineHit scratch = new TimelineHit();
  private @Nullable Position position;
  private IsolationLevel isolation = IsolationLevel.READ_UNCOMMITTED;

  /** Returns whether {@link #search} helps with a position. */
  public static boolean supports(Position position) {
    return position instanceof Position.AtOrAfter
        || (position instanceof Position.AtOrBefore before
            && before.targetTimestampMs() >= 0
            && before.targetTimestampMs() < Long.MAX_VALUE);
  }

  /** Sets the log at an index below {@link #CAPACITY}; null skips it. */
  public void set(int index, @Nullable LogSnapshot log) {
    logs[index] = log;
    position = null;
  }

  public @Nullable LogSnapshot log(int index) {
    return logs[index];
  }

  /** Searches the first {@code count} logs for a {@linkplain #supports supported} position. */
  public void search(int count, Position wanted, IsolationLevel wantedIsolation) {
    isolation = wantedIsolation;
    if (wanted instanceof Position.AtOrAfter after) {
      long targetMs = Math.max(after.targetTimestampMs(), 0);
      for (int i = 0; i < count; i++) {
        TimelineSearch search = timelines(i);
        batch.set(i, search == null ? null : search.firstTimeline(targetMs, scratch));
      }
      batch.firstAtOrAfter(count, targetMs);
    } else {
      long targetMs = ((Position.AtOrBefore) wanted).targetTimestampMs();
      for (int i = 0; i < count; i++) {
        TimelineSearch search = timelines(i);
        batch.set(i, search == null ? null : search.lastTimeline(targetMs, scratch));
      }
      batch.lastAtOrBefore(count, targetMs);
    }
    for (int i = count; i < CAPACITY; i++) {
      logs[i] = null;
    }
    position = wanted;
  }

  private @Nullable TimelineSearch timelines(int index) {
    LogSnapshot log = logs[index];
    return log == null ? null : log.timelines(isolation);
  }

  /** Reads the record found at an index, provided that it was searched for this very lookup. */
  @SuppressWarnings("ReferenceEquality")
  boolean result(
      int index, LogSnapshot log, Position wanted, IsolationLevel level, TimelineHit hit) {
    return logs[index] == log
        && position == wanted
        && isolation == level
        && batch.result(index, hit);
  }
}
