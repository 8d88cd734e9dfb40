package io.whence.timeline;

import io.whence.model.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * Searches many {@linkplain SegmentTimeline timelines} in memory for the same timestamp. A single
 * search is a chain of dependent memory reads, each of which may miss the CPU cache. Each loop in
 * this class performs one step of that chain for all timelines, so that the processor can overlap
 * the cache misses. Each timeline occupies a numbered slot, and sets of slots are represented as
 * bit masks. Not thread-safe.
 */
public final class TimelineBatch {
  public static final int CAPACITY = Long.SIZE;

  private static final long[] NO_PAGE = {};

  private @Nullable SegmentTimeline[] timelines = new SegmentTimeline[CAPACITY];

  /** The page and frame that hold each slot's result; {@link #NO_PAGE} if it is not in a page. */
  private long[][] pages = new long[CAPACITY][];

  /** Holds the index of the page, or -1, until {@link #locateFrames} replaces it. */
  private final int[] frames = new int[CAPACITY];

  private final long[] offsets = new long[CAPACITY];
  private final long[] timestampsMs = new long[CAPACITY];
  private final int[] leaderEpochs = new int[CAPACITY];
  private final TimelineHit hit = new TimelineHit();
  private long logAppendTimeMask;

  /** Keeps the compiler from removing the prefetching reads. */
  @SuppressWarnings("UnusedVariable")
  private long prefetchSink;

  /** Puts a timeline into a slot. Searches skip a slot that is set to null. */
  public void set(int slot, @Nullable SegmentTimeline timeline) {
    timelines[slot] = timeline;
  }

  /**
   * Releases the timelines. This method allocates new arrays instead of reusing the existing ones,
   * because the G1 garbage collector adds a memory fence whenever a reference is stored into an
   * old-generation object.
   */
  public void clear() {
    timelines = new SegmentTimeline[CAPACITY];
    pages = new long[CAPACITY][];
  }

  /**
   * Searches each timeline for the first record at or after a timestamp, which must not be
   * negative.
   *
   * @return a bit mask of the slots for which a record was found
   */
  public long firstAtOrAfter(int count, long timestampMs) {
    return search(count, timestampMs, true);
  }

  /** Like {@link #firstAtOrAfter}, but finds the last record at or before a time. */
  public long lastAtOrBefore(int count, long timestampMs) {
    return search(count, timestampMs, false);
  }

  private long search(int count, long timestampMs, boolean forFirst) {
    locatePages(count, timestampMs, forFirst);
    locateFrames(count, timestampMs, forFirst);
    long found = 0;
    logAppendTimeMask = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      if (timeline != null && read(timeline, i, timestampMs, forFirst)) {
        offsets[i] = hit.offset();
        timestampsMs[i] = hit.timestampMs();
        leaderEpochs[i] = Math.max(-1, hit.leaderEpoch());
        logAppendTimeMask |= hit.timestampType() == TimestampType.LOG_APPEND_TIME ? 1L << i : 0;
        found |= 1L << i;
      }
    }
    return found;
  }

  private @Nullable TimeRanges times(int slot, long timestampMs, boolean forFirst) {
    SegmentTimeline timeline = timelines[slot];
    if (timeline == null) {
      return null;
    }
    return forFirst
        ? timeline.timesIfAtOrAfter(timestampMs)
        : timeline.timesIfAtOrBefore(timestampMs);
  }

  private void locatePages(int count, long timestampMs, boolean forFirst) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      TimeRanges times = times(i, timestampMs, forFirst);
      sum += times == null ? 0 : times.prefetch(timestampMs, forFirst);
    }
    prefetchSink = sum;
    for (int i = 0; i < count; i++) {
      TimeRanges times = times(i, timestampMs, forFirst);
      if (times == null) {
        frames[i] = -1;
      } else {
        frames[i] =
            forFirst ? times.firstAtOrAfter(timestampMs) : times.lastAtOrBefore(timestampMs);
      }
    }
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      pages[i] = timeline == null || frames[i] < 0 ? NO_PAGE : timeline.loadedPage(frames[i]);
    }
  }

  private void locateFrames(int count, long timestampMs, boolean forFirst) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += frames[i] < 0 ? 0 : Page.prefetch(pages[i], forFirst);
    }
    for (int i = 0; i < count; i++) {
      if (frames[i] >= 0) {
        frames[i] =
            forFirst
                ? Page.frameAtOrAfter(pages[i], timestampMs)
                : Page.frameAtOrBefore(pages[i], timestampMs);
      }
    }
    for (int i = 0; i < count; i++) {
      sum += frames[i] < 0 ? 0 : Frame.prefetchHeader(pages[i], frames[i]);
    }
    for (int i = 0; i < count; i++) {
      sum += frames[i] < 0 ? 0 : FrameSearch.prefetch(pages[i], frames[i], timestampMs, forFirst);
    }
    prefetchSink += sum;
  }

  private boolean read(SegmentTimeline timeline, int slot, long timestampMs, boolean forFirst) {
    if (frames[slot] < 0) {
      return forFirst
          ? timeline.firstAtOrAfter(0, timestampMs, hit)
          : timeline.lastAtOrBefore(timestampMs, hit);
    }
    if (forFirst) {
      Page.readFirstAtOrAfter(pages[slot], frames[slot], timestampMs, hit);
    } else {
      Page.readLastAtOrBefore(pages[slot], frames[slot], timestampMs, hit);
    }
    return timeline.setPageAttributes(hit);
  }

  /** Returns the timeline that was set for a slot. */
  public @Nullable SegmentTimeline timeline(int slot) {
    return timelines[slot];
  }

  /**
   * Returns the offsets of the records found. Elements are undefined for slots without a result.
   */
  public long[] offsets() {
    return offsets;
  }

  public long[] timestampsMs() {
    return timestampsMs;
  }

  /** Returns the leader epochs of the records found. An unknown epoch is -1. */
  public int[] leaderEpochs() {
    return leaderEpochs;
  }

  /** Returns a bit mask of the slots whose record has the timestamp type LogAppendTime. */
  public long logAppendTimeMask() {
    return logAppendTimeMask;
  }
}
