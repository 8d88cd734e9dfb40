package io.whence.log;

import io.whence.log.index.TimelineSlot;
import io.whence.log.index.TimestampHealth;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches a log snapshot by timestamp, without locks, I/O or allocation. This class uses only the
 * {@linkplain SegmentTimeline timelines} that are already in memory. Like {@link BlockCursor}, it
 * skips corrupt ranges. The search methods store the record that they find in a {@link TimelineHit}
 * supplied by the caller. Immutable.
 */
public final class TimelineSearch {
  /** The outcome of a search. */
  public enum Result {
    /** A record matches. */
    FOUND,
    /** No record matches. */
    NONE,
    /** The result depends on a timeline that is not loaded. */
    NOT_LOADED
  }

  private final SegmentTable sealed;
  private final @Nullable SegmentView lastSegment;
  private final @Nullable TimelineSlot lastSlot;
  private final int lastIndex;
  private final long logStartOffset;

  /**
   * The largest timestamp of the first segment. This field and the next two are copied from the
   * segments to avoid CPU cache misses during a search.
   */
  private final long firstSegmentMaxMs;

  private final long lastSegmentMaxMs;
  private final long lastSegmentMinMs;

  /** Whether the first segment begins below the log start. */
  private final boolean startsBelowLogStart;

  /** Creates a search. Only the first segment may start below the log start offset. */
  public TimelineSearch(
      SegmentTable sealed, @Nullable SegmentView lastSegment, long logStartOffset) {
    this.sealed = sealed;
    this.lastSegment = lastSegment;
    this.lastSlot = lastSegment == null ? null : lastSegment.slot();
    this.lastIndex = sealed.count() - (lastSegment == null ? 1 : 0);
    this.logStartOffset = logStartOffset;
    boolean hasSegments = lastIndex >= 0;
    this.firstSegmentMaxMs = hasSegments ? timestamps(0).maxMs() : Long.MIN_VALUE;
    this.lastSegmentMaxMs = hasSegments ? timestamps(lastIndex).maxMs() : Long.MIN_VALUE;
    this.lastSegmentMinMs = hasSegments ? timestamps(lastIndex).minMs() : Long.MAX_VALUE;
    this.startsBelowLogStart = hasSegments && segment(0).index().baseOffset() < logStartOffset;
  }

  /** Creates a search over the given segments that ignores records below the log start offset. */
  public static TimelineSearch of(List<SegmentView> views, long logStartOffset) {
    int sealedCount = Math.max(0, views.size() - 1);
    return new TimelineSearch(
        new SegmentTable(views.subList(0, sealedCount)),
        views.isEmpty() ? null : views.get(sealedCount),
        logStartOffset);
  }

  public int segmentCount() {
    return lastIndex + 1;
  }

  public long baseOffset(int segmentIndex) {
    return segment(segmentIndex).index().baseOffset();
  }

  public long nextOffset(int segmentIndex) {
    return segment(segmentIndex).index().nextOffset();
  }

  /**
   * Returns whether every segment that may overlap a time window has its timeline in memory and can
   * be searched quickly enough to run on an event loop thread. See {@link
   * SegmentTimeline#isCheapWindow}.
   */
  public boolean canSearchWindowQuickly(long fromMs, long toMs) {
    int first = firstSegmentAtOrAfter(fromMs);
    int end = lastSegmentAtOrBefore(toMs - 1);
    if (first > end) {
      // The outcome of a window between two segments depends on both.
      return (end < 0 || slot(end).timeline() != null)
          && (first > lastIndex || slot(first).timeline() != null);
    }
    for (int segmentIndex = first; segmentIndex <= end; segmentIndex++) {
      SegmentTimeline timeline = slot(segmentIndex).timeline();
      if (timeline == null || !timeline.isCheapWindow(logStartOffset, fromMs, toMs)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the first segment that may have a record at or after a time. */
  public int firstSegmentAtOrAfter(long timestampMs) {
    return firstSegmentMaxMs >= timestampMs ? 0 : sealed.firstWithRecordAtOrAfter(timestampMs);
  }

  /**
   * Returns the last segment that may have a record at or before a time, or -1 if there is none.
   */
  public int lastSegmentAtOrBefore(long timestampMs) {
    return lastSegmentMinMs <= timestampMs
        ? lastIndex
        : sealed.lastWithRecordAtOrBefore(timestampMs);
  }

  public SegmentView segment(int i) {
    if (lastSegment != null && i == lastIndex) {
      return lastSegment;
    }
    return sealed.segment(i);
  }

  private TimelineSlot slot(int i) {
    return lastSlot != null && i == lastIndex ? lastSlot : sealed.slot(i);
  }

  /**
   * Returns a segment's timestamp summary, which may include records below the log start offset.
   */
  public TimestampHealth timestamps(int i) {
    return segment(i).index().timestamps();
  }

  /** Finds the first record at or after a non-negative time. */
  public Result firstAtOrAfter(long timestampMs, TimelineHit hit) {
    if (firstSegmentMaxMs >= timestampMs) {
      Result result = firstAtOrAfter(0, timestampMs, hit);
      if (result != Result.NONE) {
        return result;
      }
    }
    int segment = sealed.firstWithRecordAtOrAfter(timestampMs);
    if (segment < sealed.count()) {
      return firstAtOrAfter(segment, timestampMs, hit);
    }
    return lastIndex > 0 && lastSegmentMaxMs >= timestampMs
        ? firstAtOrAfter(lastIndex, timestampMs, hit)
        : Result.NONE;
  }

  private Result firstAtOrAfter(int segmentIndex, long timestampMs, TimelineHit hit) {
    SegmentTimeline timeline = loadedTimeline(segmentIndex);
    return timeline == null
        ? Result.NOT_LOADED
        : resultOf(timeline.firstAtOrAfter(logStartOffset, timestampMs, hit));
  }

  private static Result resultOf(boolean found) {
    return found ? Result.FOUND : Result.NONE;
  }

  /** Returns an upper bound of all timestamps. */
  long maxMs() {
    return Math.max(lastSegmentMaxMs, maxMsBeforeLastSegment());
  }

  /** Returns an upper bound of the timestamps in all segments but the last. */
  long maxMsBeforeLastSegment() {
    return lastIndex > 0 ? Math.max(firstSegmentMaxMs, sealed.maxMsAfterFirst()) : Long.MIN_VALUE;
  }

  long lastSegmentMinMs() {
    return lastSegmentMinMs;
  }

  /** Returns the last segment's timeline, or null if that timeline can be evicted from memory. */
  @Nullable SegmentTimeline activeTimeline() {
    return lastSlot == null || lastSlot.stored() != null ? null : lastSlot.timeline();
  }

  /**
   * Returns the timeline that {@link #firstAtOrAfter} would search first, or null if it is not
   * loaded. Its first match is the result for the whole log, unless that record is deleted.
   */
  @Nullable SegmentTimeline firstTimeline(long timestampMs) {
    return lastIndex < 0
        ? null
        : slot(Math.min(firstSegmentAtOrAfter(timestampMs), lastIndex)).timeline();
  }

  /** Like {@link #firstTimeline}, for {@link #lastAtOrBefore}. */
  @Nullable SegmentTimeline lastTimeline(long timestampMs) {
    int segmentIndex = lastSegmentAtOrBefore(timestampMs);
    return segmentIndex < 0 ? null : slot(segmentIndex).timeline();
  }

  /**
   * Returns a segment's timeline. If it is not in memory, requests that it be loaded and returns
   * null.
   */
  public @Nullable SegmentTimeline loadedTimeline(int segmentIndex) {
    TimelineSlot slot = slot(segmentIndex);
    SegmentTimeline timeline = slot.timeline();
    if (timeline == null) {
      slot.requestLoad();
    }
    return timeline;
  }

  /** Finds the last record at or before a time. */
  public Result lastAtOrBefore(long timestampMs, TimelineHit hit) {
    if (lastIndex < 0 || timestampMs < 0) {
      return Result.NONE;
    }
    if (lastSegmentMinMs <= timestampMs) {
      Result result = lastAtOrBefore(lastIndex, timestampMs, hit);
      if (result != Result.NONE) {
        return result;
      }
    }
    int segment = sealed.lastWithRecordAtOrBefore(timestampMs);
    return segment < 0 ? Result.NONE : lastAtOrBefore(segment, timestampMs, hit);
  }

  private Result lastAtOrBefore(int segmentIndex, long timestampMs, TimelineHit hit) {
    SegmentTimeline timeline = loadedTimeline(segmentIndex);
    if (timeline == null) {
      return Result.NOT_LOADED;
    }
    return resultOf(timeline.lastAtOrBefore(timestampMs, hit) && hit.offset() >= logStartOffset);
  }

  /** Finds the first record at or above an offset, whether or not it has a timestamp. */
  public Result firstFrom(long offset, TimelineHit hit) {
    long from = Math.max(offset, logStartOffset);
    for (int i = segmentOf(from); i <= lastIndex; i++) {
      if (timestamps(i).recordCount() == 0) {
        continue;
      }
      SegmentTimeline timeline = loadedTimeline(i);
      if (timeline == null) {
        return Result.NOT_LOADED;
      }
      if (timeline.firstFrom(from, hit)) {
        return Result.FOUND;
      }
    }
    return Result.NONE;
  }

  /** Returns the first segment that ends above an offset, or the last segment if there is none. */
  public int segmentOf(long offset) {
    int low = 0;
    int high = lastIndex;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (segment(middle).index().nextOffset() <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Finds the first record that has the largest timestamp. */
  public Result firstWithMaxTimestamp(TimelineHit hit) {
    if (lastIndex < 0) {
      return Result.NONE;
    }
    long firstMs = firstSegmentMaxMs;
    long sealedMs = sealed.maxMsAfterFirst();
    long lastMs = lastIndex == 0 ? Long.MIN_VALUE : lastSegmentMaxMs;
    if (firstMs >= 0 && firstMs >= sealedMs && firstMs >= lastMs) {
      Result result = firstWithMaxTimestamp(0, hit);

      boolean isLargest = result == Result.FOUND && hit.timestampMs() >= Math.max(sealedMs, lastMs);
      if (isLargest || result == Result.NOT_LOADED) {
        return result;
      }
    }
    if (sealedMs >= 0 && sealedMs >= lastMs) {
      return firstWithMaxTimestamp(sealed.firstWithRecordAtOrAfter(sealedMs), hit);
    }
    return lastMs >= 0 ? firstWithMaxTimestamp(lastIndex, hit) : Result.NONE;
  }

  private Result firstWithMaxTimestamp(int segmentIndex, TimelineHit hit) {
    SegmentTimeline timeline = loadedTimeline(segmentIndex);
    if (timeline == null) {
      return Result.NOT_LOADED;
    }
    return resultOf(timeline.firstWithMaxTimestamp(logStartOffset, hit));
  }

  /**
   * Returns {@link Result#FOUND} if the log has at least one record. If {@code requireTimestamp} is
   * set, only records with a timestamp count.
   */
  public Result anyRecord(boolean requireTimestamp, TimelineHit scratch) {
    for (int i = startsBelowLogStart ? 1 : 0; i <= lastIndex; i++) {
      TimestampHealth times = timestamps(i);
      if (times.recordCount() > (requireTimestamp ? times.withoutTimestampCount() : 0)) {
        return Result.FOUND;
      }
    }
    if (!startsBelowLogStart) {
      return Result.NONE;
    }
    if (!requireTimestamp) {
      return firstFrom(0, scratch);
    }
    return firstSegmentMaxMs >= 0 ? firstAtOrAfter(0, 0, scratch) : Result.NONE;
  }
}
