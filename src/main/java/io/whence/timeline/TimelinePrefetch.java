package io.whence.timeline;

import org.jspecify.annotations.Nullable;

/**
 * Loads what searches of several timelines will read into the CPU cache. Each loop follows one
 * reference for all timelines, and branches only on data that an earlier loop has loaded, so the
 * cache misses overlap. Thread safety: single-writer.
 */
public final class TimelinePrefetch {
  private final Timeline[] parts;

  public TimelinePrefetch(int capacity) {
    parts = new Timeline[capacity];
  }

  /** Returns a meaningless sum, which the caller must keep so that the compiler keeps the reads. */
  public long load(@Nullable SegmentTimeline[] timelines, int count, long timestampMs) {
    long sum = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      sum += timeline == null ? 0 : timeline.touchParts();
    }
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      parts[i] = timeline == null ? Timeline.EMPTY : timeline.partAt(timestampMs);
    }
    for (int i = 0; i < count; i++) {
      sum += parts[i].touchSteps();
    }
    for (int i = 0; i < count; i++) {
      sum += parts[i].glance(timestampMs);
      parts[i] = Timeline.EMPTY;
    }
    return sum;
  }
}
