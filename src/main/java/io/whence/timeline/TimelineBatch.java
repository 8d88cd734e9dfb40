package io.whence.timeline;

import io.whence.model.TimestampType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches many timelines for the same time. A single search is a chain of dependent cache misses
 * and comparisons. Here each loop performs one link of that chain for all timelines, so the
 * processor overlaps them. Sets of indexes are bit masks. Thread safety: single-writer.
 */
public final class TimelineBatch {
  public static final int CAPACITY = Long.SIZE;

  private @Nullable SegmentTimeline[] timelines = new SegmentTimeline[CAPACITY];
  private @Nullable Steps[] steps = new Steps[CAPACITY];
  private final int[] parts = new int[CAPACITY];
  private final int[] frames = new int[CAPACITY];
  private final int[] rows = new int[CAPACITY];

  /** For parts without staircases: the frame's position, and the row at which its scan starts. */
  private final int[] positions = new int[CAPACITY];

  private final int[] scanRows = new int[CAPACITY];
  private final long[] offsets = new long[CAPACITY];
  private final long[] timestampsMs = new long[CAPACITY];
  private final int[] leaderEpochs = new int[CAPACITY];
  private final TimelineHit hit = new TimelineHit();
  private long appendTimes;

  /** Keeps the compiler from removing the prefetching reads. */
  @SuppressWarnings("UnusedVariable")
  private long prefetched;

  /** Sets the timeline at an index; null skips it. */
  public void set(int index, @Nullable SegmentTimeline timeline) {
    timelines[index] = timeline;
  }

  /**
   * Releases the timelines. It replaces the arrays, because G1 adds a memory fence to reference
   * stores into old objects.
   */
  public void clear() {
    timelines = new SegmentTimeline[CAPACITY];
    steps = new Steps[CAPACITY];
  }

  /**
   * Searches for the first record at or after a time of 0 or above, and returns where it found one.
   */
  public long firstAtOrAfter(int count, long timestampMs) {
    long withoutStaircase = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      int part = timeline == null ? -1 : timeline.firstPartReaching(timestampMs);
      parts[i] = part;
      Steps staircase = timeline == null || part < 0 ? null : timeline.ascending(part);
      steps[i] = staircase;
      withoutStaircase |= part >= 0 && staircase == null ? 1L << i : 0;
    }
    search(count, timestampMs);
    locateFrames(withoutStaircase, timestampMs, true);
    return readResults(count, timestampMs, true);
  }

  /** Like {@link #firstAtOrAfter}, for the last record at or before a time below the maximum. */
  public long lastAtOrBefore(int count, long timestampMs) {
    long withoutStaircase = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      int part = timeline == null ? -1 : timeline.lastPartReaching(timestampMs);
      parts[i] = part;
      Steps staircase = timeline == null || part < 0 ? null : timeline.descending(part);
      steps[i] = staircase;
      withoutStaircase |= part >= 0 && staircase == null ? 1L << i : 0;
    }
    search(count, timestampMs + 1);
    locateFrames(withoutStaircase, timestampMs, false);
    return readResults(count, timestampMs, false);
  }

  /** Performs {@link Steps#firstAtOrAfter} on every staircase. */
  private void search(int count, long timestampMs) {
    for (int i = 0; i < count; i++) {
      Steps searched = steps[i];
      frames[i] = searched == null ? -1 : searched.lastFrameBefore(timestampMs);
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      Steps searched = steps[i];
      sum += searched == null || frames[i] < 0 ? 0 : searched.prefetch(frames[i]);
    }
    prefetched = sum;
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

  /** Finds and prefetches the frame that holds the result, in the parts without staircases. */
  private void locateFrames(long indexes, long timestampMs, boolean ascending) {
    long sum = 0;
    for (long rest = indexes; rest != 0; rest &= rest - 1) {
      sum += framesAt(Long.numberOfTrailingZeros(rest)).prefetchSummaries();
    }
    for (long rest = indexes; rest != 0; rest &= rest - 1) {
      int i = Long.numberOfTrailingZeros(rest);
      RecordFrames part = framesAt(i);
      positions[i] =
          ascending
              ? part.firstPositionReaching(timestampMs)
              : part.position(part.lastFrame(Integer.MAX_VALUE, 0, timestampMs));
    }
    for (long rest = indexes; rest != 0; rest &= rest - 1) {
      int i = Long.numberOfTrailingZeros(rest);
      long[] words = framesAt(i).words();
      sum += words[positions[i]] + words[positions[i] + Frame.HEADER_WORDS - 1];
    }
    for (long rest = indexes; rest != 0; rest &= rest - 1) {
      int i = Long.numberOfTrailingZeros(rest);
      long[] words = framesAt(i).words();
      scanRows[i] =
          ascending
              ? Frame.rowsBefore(words, positions[i], timestampMs)
              : Frame.rowsUpTo(words, positions[i], timestampMs);
      sum += Frame.prefetch(words, positions[i], scanRows[i]);
    }
    prefetched += sum;
  }

  private RecordFrames framesAt(int index) {
    return Objects.requireNonNull(timelines[index]).frames(parts[index]);
  }

  private long readResults(int count, long timestampMs, boolean ascending) {
    long found = 0;
    appendTimes = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      if (timeline != null && read(timeline, i, timestampMs, ascending)) {
        offsets[i] = hit.offset();
        timestampsMs[i] = hit.timestampMs();
        leaderEpochs[i] = Math.max(-1, hit.leaderEpoch());
        appendTimes |= hit.timestampType() == TimestampType.LOG_APPEND_TIME ? 1L << i : 0;
        found |= 1L << i;
      }
    }
    return found;
  }

  private boolean read(SegmentTimeline timeline, int index, long timestampMs, boolean ascending) {
    if (parts[index] < 0) {
      return ascending
          ? timeline.firstInTail(timestampMs, hit)
          : timeline.lastInTail(timestampMs, hit);
    }
    int part = parts[index];
    Steps staircase = steps[index];
    if (staircase != null) {
      return ascending
          ? timeline.readAscending(part, staircase, rows[index], hit)
          : timeline.readDescending(part, staircase, rows[index] - 1, hit);
    }
    return readFrame(timeline, index, timestampMs, ascending);
  }

  private boolean readFrame(
      SegmentTimeline timeline, int index, long timestampMs, boolean ascending) {
    int part = parts[index];
    if (ascending) {
      timeline.frames(part).readFirstAtOrAfter(positions[index], scanRows[index], timestampMs, hit);
    } else {
      timeline.frames(part).readLastAtOrBefore(positions[index], scanRows[index], timestampMs, hit);
    }
    return timeline.setMarks(part, hit);
  }

  /** Returns whether an earlier record precedes the one that {@link #firstAtOrAfter} found. */
  public boolean hasPredecessor(int index) {
    SegmentTimeline timeline = timelines[index];
    return parts[index] > 0
        || rows[index] > 0
        || (timeline != null && timeline.first(hit) && hit.offset() < offsets[index]);
  }

  /** Returns the offsets of the records found. Elements at other indexes are undefined. */
  public long[] offsets() {
    return offsets;
  }

  public long[] timestampsMs() {
    return timestampsMs;
  }

  /** An unknown epoch is -1. */
  public int[] leaderEpochs() {
    return leaderEpochs;
  }

  /** Returns where the record found has a log append time instead of a create time. */
  public long appendTimes() {
    return appendTimes;
  }
}
