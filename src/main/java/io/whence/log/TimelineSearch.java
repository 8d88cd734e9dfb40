package io.whence.log;

import io.whence.log.index.StoredBlocks;
import io.whence.log.index.TimelineSlot;
import io.whence.log.index.TimestampHealth;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches a snapshot's loaded timelines without locks, I/O or allocation. Like {@link
 * BlockCursor}, it skips corrupt ranges. Thread safety: immutable.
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
  private final int last;
  private final long logStartOffset;

  /** Copied from the segments to save a search cache misses. */
  private final long firstMaxMs;

  private final long lastMaxMs;
  private final long lastMinMs;

  /** Whether the first segment begins below the log start. */
  private final boolean isHeadCut;

  /** Only the first segment may start below the log start. */
  TimelineSearch(SegmentTable sealed, @Nullable SegmentView lastSegment, long logStartOffset) {
    this.sealed = sealed;
    this.lastSegment = lastSegment;
    this.lastSlot = lastSegment == null ? null : lastSegment.slot();
    this.last = sealed.count() - (lastSegment == null ? 1 : 0);
    this.logStartOffset = logStartOffset;
    boolean any = last >= 0;
    this.firstMaxMs = any ? timestamps(0).maxMs() : Long.MIN_VALUE;
    this.lastMaxMs = any ? timestamps(last).maxMs() : Long.MIN_VALUE;
    this.lastMinMs = any ? timestamps(last).minMs() : Long.MAX_VALUE;
    this.isHeadCut = any && segment(0).index().baseOffset() < logStartOffset;
  }

  /** Searches all records of segments from the log start on. */
  public static TimelineSearch of(List<SegmentView> views, long logStartOffset) {
    int sealedCount = Math.max(0, views.size() - 1);
    return new TimelineSearch(
        new SegmentTable(views.subList(0, sealedCount)),
        views.isEmpty() ? null : views.get(sealedCount),
        logStartOffset);
  }

  public int segmentCount() {
    return last + 1;
  }

  public long baseOffset(int at) {
    return segment(at).index().baseOffset();
  }

  public long nextOffset(int at) {
    return segment(at).index().nextOffset();
  }

  /** Returns a segment's timeline if it is in memory and complete, and otherwise null. */
  public @Nullable SegmentTimeline complete(int at) {
    SegmentTimeline timeline = loaded(at);
    return timeline != null && timeline.isComplete() ? timeline : null;
  }

  /** Applies {@link SegmentTimeline#isCheapWindow} to every segment that a window may touch. */
  public boolean isCheapWindow(long fromMs, long toMs) {
    int end = lastSegmentReaching(toMs - 1);
    for (int at = firstSegmentReaching(fromMs); at <= end; at++) {
      SegmentTimeline timeline = slot(at).timeline();
      if (timeline == null || !timeline.isCheapWindow(fromMs, toMs)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the first segment that may have a record at or after a time. */
  public int firstSegmentReaching(long timestampMs) {
    return firstMaxMs >= timestampMs ? 0 : sealed.firstReaching(timestampMs);
  }

  /** Returns the last segment that may have a record at or before a time; -1 for none. */
  public int lastSegmentReaching(long timestampMs) {
    return lastMinMs <= timestampMs ? last : sealed.lastReaching(timestampMs);
  }

  private SegmentView segment(int i) {
    if (lastSegment != null && i == last) {
      return lastSegment;
    }
    return sealed.segment(i);
  }

  private TimelineSlot slot(int i) {
    return lastSlot != null && i == last ? lastSlot : sealed.segment(i).slot();
  }

  /** Summarizes a segment's visible records and any below the log start. */
  public TimestampHealth timestamps(int i) {
    return segment(i).index().timestamps();
  }

  /** Finds the first record at or after a time of 0 or above. */
  public Result firstAtOrAfter(long timestampMs, TimelineHit hit) {
    if (firstMaxMs >= timestampMs) {
      Result result = firstAtOrAfter(0, timestampMs, hit);
      if (result != Result.NONE) {
        return result;
      }
    }
    int segment = sealed.firstReaching(timestampMs);
    if (segment < sealed.count()) {
      return firstAtOrAfter(segment, timestampMs, hit);
    }
    return last > 0 && lastMaxMs >= timestampMs
        ? firstAtOrAfter(last, timestampMs, hit)
        : Result.NONE;
  }

  private Result firstAtOrAfter(int at, long timestampMs, TimelineHit hit) {
    SegmentTimeline timeline = loaded(at);
    if (timeline == null || (at == 0 && isHeadCut && !beginsAtStart(timeline, hit))) {
      return Result.NOT_LOADED;
    }
    return timeline.firstAtOrAfter(timestampMs, hit) ? Result.FOUND : Result.NONE;
  }

  /** Returns a time that no record exceeds. */
  long maxMs() {
    return Math.max(lastMaxMs, maxMsBeforeLast());
  }

  /** Returns a time that no record before the last segment exceeds. */
  long maxMsBeforeLast() {
    return last > 0 ? Math.max(firstMaxMs, sealed.maxMsAfterFirst()) : Long.MIN_VALUE;
  }

  long lastMinMs() {
    return lastMinMs;
  }

  /**
   * Returns the last segment's timeline if the memory budget never evicts it and it has no deleted
   * records, and otherwise null.
   */
  @Nullable SegmentTimeline activeTimeline() {
    return lastSegment == null
            || lastSegment.index().blocks() instanceof StoredBlocks
            || (last == 0 && isHeadCut)
        ? null
        : lastSegment.slot().timeline();
  }

  /**
   * Returns the timeline that {@link #firstAtOrAfter} searches first, so that a record found in it
   * is the result. Returns null if that timeline is not loaded or has deleted records.
   */
  @Nullable SegmentTimeline firstTimeline(long timestampMs, TimelineHit scratch) {
    if (last < 0) {
      return null;
    }
    int at = firstMaxMs >= timestampMs ? 0 : Math.min(sealed.firstReaching(timestampMs), last);
    SegmentTimeline timeline = slot(at).timeline();
    return timeline == null || (at == 0 && isHeadCut && !beginsAtStart(timeline, scratch))
        ? null
        : timeline;
  }

  /** Like {@link #firstTimeline}, for {@link #lastAtOrBefore}. */
  @Nullable SegmentTimeline lastTimeline(long timestampMs, TimelineHit scratch) {
    int at = lastSegmentReaching(timestampMs);
    SegmentTimeline timeline = at < 0 ? null : slot(at).timeline();
    return timeline == null || (at == 0 && isHeadCut && !beginsAtStart(timeline, scratch))
        ? null
        : timeline;
  }

  /** Returns a loaded timeline, or else asks the preload for it and returns null. */
  private @Nullable SegmentTimeline loaded(int at) {
    TimelineSlot slot = slot(at);
    SegmentTimeline timeline = slot.timeline();
    if (timeline == null) {
      slot.want();
    }
    return timeline;
  }

  /** A record below the log start may hide others from the staircase. */
  private boolean beginsAtStart(SegmentTimeline timeline, TimelineHit scratch) {
    return !timeline.first(scratch) || scratch.offset() >= logStartOffset;
  }

  /** Finds the last record at or before a time. Pass {@code next} on to {@link #next}. */
  public Result lastAtOrBefore(long timestampMs, TimelineHit hit, TimelineHit next) {
    if (last < 0 || timestampMs < 0) {
      return Result.NONE;
    }
    if (lastMinMs <= timestampMs) {
      Result result = lastAtOrBefore(last, timestampMs, hit, next);
      if (result != Result.NONE) {
        return result;
      }
    }
    int segment = sealed.lastReaching(timestampMs);
    return segment < 0 ? Result.NONE : lastAtOrBefore(segment, timestampMs, hit, next);
  }

  private Result lastAtOrBefore(int at, long timestampMs, TimelineHit hit, TimelineHit next) {
    SegmentTimeline timeline = loaded(at);
    if (timeline == null) {
      return Result.NOT_LOADED;
    }
    boolean found =
        timeline.lastAtOrBefore(timestampMs, hit, next) && hit.offset() >= logStartOffset;
    return found ? Result.FOUND : Result.NONE;
  }

  /** Finds the first record, with a timestamp or without. */
  public Result first(TimelineHit hit) {
    return firstFrom(0, hit);
  }

  /**
   * Finds the record after the one that {@link #lastAtOrBefore} has just found.
   *
   * @param next as that call left it; receives the record
   */
  public Result next(TimelineHit hit, TimelineHit next) {
    return next.isFound() ? Result.FOUND : firstFrom(segmentOf(hit.offset()) + 1, next);
  }

  private Result firstFrom(int at, TimelineHit hit) {
    for (int i = at; i <= last; i++) {
      if (timestamps(i).recordCount() == 0) {
        continue;
      }
      SegmentTimeline timeline = loaded(i);
      if (timeline == null) {
        return Result.NOT_LOADED;
      }
      if (timeline.first(hit)) {
        return hit.offset() >= logStartOffset ? Result.FOUND : Result.NOT_LOADED;
      }
    }
    return Result.NONE;
  }

  /** Returns the first segment that ends above an offset, or else the last one. */
  public int segmentOf(long offset) {
    int low = 0;
    int high = last;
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

  /** Finds the first of the records with the largest timestamp. */
  public Result firstOfLargest(TimelineHit hit) {
    if (last < 0) {
      return Result.NONE;
    }
    long firstMs = firstMaxMs;
    long sealedMs = sealed.maxMsAfterFirst();
    long lastMs = last == 0 ? Long.MIN_VALUE : lastMaxMs;
    if (firstMs >= 0 && firstMs >= sealedMs && firstMs >= lastMs) {
      Result result = firstOfLargest(0, hit);
      if (result == Result.FOUND && hit.offset() < logStartOffset) {
        return Result.NOT_LOADED; // The maximum of the remaining records is unknown.
      }
      boolean isLargest = result == Result.FOUND && hit.timestampMs() >= Math.max(sealedMs, lastMs);
      if (isLargest || result == Result.NOT_LOADED) {
        return result;
      }
    }
    if (sealedMs >= 0 && sealedMs >= lastMs) {
      return firstOfLargest(sealed.firstReaching(sealedMs), hit);
    }
    return lastMs >= 0 ? firstOfLargest(last, hit) : Result.NONE;
  }

  private Result firstOfLargest(int at, TimelineHit hit) {
    SegmentTimeline timeline = loaded(at);
    if (timeline == null) {
      return Result.NOT_LOADED;
    }
    return timeline.firstOfLargest(hit) ? Result.FOUND : Result.NONE;
  }

  /** Returns whether any record exists, optionally only one with a timestamp. */
  public Result anyRecord(boolean timedOnly, TimelineHit scratch) {
    for (int i = 1; i <= last; i++) {
      TimestampHealth times = timestamps(i);
      if (times.recordCount() > (timedOnly ? times.withoutTimestampCount() : 0)) {
        return Result.FOUND;
      }
    }
    if (last < 0) {
      return Result.NONE;
    }
    if (!timedOnly) {
      return first(scratch);
    }
    return firstMaxMs >= 0 ? firstAtOrAfter(0, 0, scratch) : Result.NONE;
  }
}
