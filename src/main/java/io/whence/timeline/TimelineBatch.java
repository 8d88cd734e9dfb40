package io.whence.timeline;

import org.jspecify.annotations.Nullable;

/**
 * Searches many timelines for the same time. A single search is a chain of dependent cache misses
 * and comparisons. Here each loop performs one link of that chain for all timelines, so the
 * processor overlaps them. Thread safety: single-writer.
 */
public final class TimelineBatch {
  private final @Nullable SegmentTimeline[] timelines;
  private final @Nullable Steps[] steps;
  private final int[] parts;
  private final int[] frames;
  private final int[] rows;
  private boolean ascending;

  public TimelineBatch(int capacity) {
    timelines = new SegmentTimeline[capacity];
    steps = new Steps[capacity];
    parts = new int[capacity];
    frames = new int[capacity];
    rows = new int[capacity];
  }

  /** Sets the timeline at an index; null skips it. */
  public void set(int index, @Nullable SegmentTimeline timeline) {
    timelines[index] = timeline;
  }

  /** Searches for the first record at or after a time of 0 or above. */
  public void firstAtOrAfter(int count, long timestampMs) {
    ascending = true;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      parts[i] = timeline == null ? -1 : timeline.firstPartReaching(timestampMs);
      steps[i] = timeline == null || parts[i] < 0 ? null : timeline.ascending(parts[i]);
    }
    search(count, timestampMs);
  }

  /** Searches for the last record at or before a time in {@code [0, Long.MAX_VALUE)}. */
  public void lastAtOrBefore(int count, long timestampMs) {
    ascending = false;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      parts[i] = timeline == null ? -1 : timeline.lastPartReaching(timestampMs);
      steps[i] = timeline == null || parts[i] < 0 ? null : timeline.descending(parts[i]);
    }
    search(count, timestampMs + 1);
  }

  /** Performs {@link Steps#firstAtOrAfter} on every staircase. */
  private void search(int count, long timestampMs) {
    for (int i = 0; i < count; i++) {
      Steps searched = steps[i];
      frames[i] = searched == null ? -1 : searched.lastFrameBefore(timestampMs);
    }
    for (int i = 0; i < count; i++) {
      Steps searched = steps[i];
      rows[i] = searched == null || frames[i] < 0 ? 0 : searched.candidates(frames[i], timestampMs);
    }
    for (int i = 0; i < count; i++) {
      Steps searched = steps[i];
      if (searched != null && frames[i] >= 0) {
        rows[i] = searched.search(frames[i], rows[i], timestampMs);
      }
    }
  }

  /**
   * Reads the result for one timeline. Returns false if there is none, or if it is among the
   * records that are not packed yet.
   */
  public boolean result(int index, TimelineHit hit) {
    SegmentTimeline timeline = timelines[index];
    if (timeline == null || parts[index] < 0) {
      return hit.clear();
    }
    return ascending
        ? timeline.readAscending(parts[index], rows[index], hit)
        : timeline.readDescending(parts[index], rows[index] - 1, hit);
  }
}
