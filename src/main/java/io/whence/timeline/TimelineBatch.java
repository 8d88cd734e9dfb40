package io.whence.timeline;

import io.whence.model.TimestampType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Searches many segment {@linkplain SegmentTimeline timelines} for the same timestamp. A single
 * search is a chain of dependent memory reads, each of which may miss the CPU cache. Each loop in
 * this class performs one step of that chain for all timelines, so that the processor can overlap
 * the cache misses. Each timeline occupies a numbered slot, and sets of slots are represented as
 * bit masks. Not thread-safe.
 *
 * <p>A timeline consists of {@link Part parts}, each of which covers a range of records. A part is
 * searched either through a <em>staircase</em>, which is a sorted table of its running timestamp
 * maxima or minima, or through its <em>frames</em>, which are bit-packed blocks that list every
 * record.
 */
public final class TimelineBatch {
  public static final int CAPACITY = Long.SIZE;

  private @Nullable SegmentTimeline[] timelines = new SegmentTimeline[CAPACITY];
  private @Nullable PackedTable[] staircases = new PackedTable[CAPACITY];
  private final int[] parts = new int[CAPACITY];
  private final int[] frames = new int[CAPACITY];
  private final int[] rows = new int[CAPACITY];

  /**
   * For parts that are searched through their frames: the position of the frame, and the row at
   * which the scan starts.
   */
  private final int[] positions = new int[CAPACITY];

  private final int[] scanRows = new int[CAPACITY];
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
    staircases = new PackedTable[CAPACITY];
  }

  /**
   * Searches each timeline for the first record at or after a timestamp, which must not be
   * negative.
   *
   * @return a bit mask of the slots for which a record was found
   */
  public long firstAtOrAfter(int count, long timestampMs) {
    long slotsWithoutStaircase = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      int part = timeline == null ? -1 : timeline.firstPartWithRecordAtOrAfter(timestampMs);
      parts[i] = part;
      PackedTable staircase = timeline == null || part < 0 ? null : timeline.ascending(part);
      staircases[i] = staircase;
      slotsWithoutStaircase |= part >= 0 && staircase == null ? 1L << i : 0;
    }
    search(count, timestampMs);
    locateFrames(slotsWithoutStaircase, timestampMs, true);
    return readResults(count, timestampMs, true);
  }

  /**
   * Like {@link #firstAtOrAfter}, but finds the last record at or before a time, which must be less
   * than {@link Long#MAX_VALUE}.
   */
  public long lastAtOrBefore(int count, long timestampMs) {
    long slotsWithoutStaircase = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      int part = timeline == null ? -1 : timeline.lastPartWithRecordAtOrBefore(timestampMs);
      parts[i] = part;
      PackedTable staircase = timeline == null || part < 0 ? null : timeline.descending(part);
      staircases[i] = staircase;
      slotsWithoutStaircase |= part >= 0 && staircase == null ? 1L << i : 0;
    }
    search(count, timestampMs + 1);
    locateFrames(slotsWithoutStaircase, timestampMs, false);
    return readResults(count, timestampMs, false);
  }

  /** Performs {@link PackedTable#firstAtOrAfter} on every staircase (see {@link Staircases}). */
  private void search(int count, long timestampMs) {
    for (int i = 0; i < count; i++) {
      PackedTable staircase = staircases[i];
      frames[i] = staircase == null ? -1 : staircase.lastFrameBefore(timestampMs);
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      PackedTable staircase = staircases[i];
      sum += staircase == null || frames[i] < 0 ? 0 : staircase.prefetch(frames[i]);
    }
    prefetchSink = sum;
    for (int i = 0; i < count; i++) {
      PackedTable staircase = staircases[i];
      rows[i] =
          staircase == null || frames[i] < 0 ? 0 : staircase.candidateRows(frames[i], timestampMs);
    }
    for (int i = 0; i < count; i++) {
      PackedTable staircase = staircases[i];
      if (staircase != null && frames[i] >= 0) {
        rows[i] = staircase.search(frames[i], rows[i], timestampMs);
      }
    }
  }

  /**
   * For each given slot, whose part has no staircase, finds and prefetches the frame that holds the
   * result.
   */
  private void locateFrames(long slots, long timestampMs, boolean ascending) {
    long sum = 0;
    for (long remaining = slots; remaining != 0; remaining &= remaining - 1) {
      sum += framesAt(Long.numberOfTrailingZeros(remaining)).prefetchSummaries();
    }
    for (long remaining = slots; remaining != 0; remaining &= remaining - 1) {
      int i = Long.numberOfTrailingZeros(remaining);
      RecordFrames part = framesAt(i);
      positions[i] =
          ascending
              ? part.firstFrameStartAtOrAfter(timestampMs)
              : part.startOfFrame(part.lastFrame(Integer.MAX_VALUE, 0, timestampMs));
    }
    for (long remaining = slots; remaining != 0; remaining &= remaining - 1) {
      int i = Long.numberOfTrailingZeros(remaining);
      long[] words = framesAt(i).words();
      sum += words[positions[i]] + words[positions[i] + Frame.HEADER_WORDS - 1];
    }
    for (long remaining = slots; remaining != 0; remaining &= remaining - 1) {
      int i = Long.numberOfTrailingZeros(remaining);
      long[] words = framesAt(i).words();
      scanRows[i] =
          ascending
              ? Frame.rowsBefore(words, positions[i], timestampMs)
              : Frame.rowsUpTo(words, positions[i], timestampMs);
      sum += Frame.prefetch(words, positions[i], scanRows[i]);
    }
    prefetchSink += sum;
  }

  private RecordFrames framesAt(int slot) {
    return Objects.requireNonNull(timelines[slot]).frames(parts[slot]);
  }

  private long readResults(int count, long timestampMs, boolean ascending) {
    long found = 0;
    logAppendTimeMask = 0;
    for (int i = 0; i < count; i++) {
      SegmentTimeline timeline = timelines[i];
      if (timeline != null && read(timeline, i, timestampMs, ascending)) {
        offsets[i] = hit.offset();
        timestampsMs[i] = hit.timestampMs();
        leaderEpochs[i] = Math.max(-1, hit.leaderEpoch());
        logAppendTimeMask |= hit.timestampType() == TimestampType.LOG_APPEND_TIME ? 1L << i : 0;
        found |= 1L << i;
      }
    }
    return found;
  }

  private boolean read(SegmentTimeline timeline, int slot, long timestampMs, boolean ascending) {
    if (parts[slot] < 0) {
      return ascending
          ? timeline.firstInTail(timestampMs, hit)
          : timeline.lastInTail(timestampMs, hit);
    }
    int part = parts[slot];
    PackedTable staircase = staircases[slot];
    if (staircase != null) {
      return ascending
          ? timeline.readAscending(part, staircase, rows[slot], hit)
          : timeline.readDescending(part, staircase, rows[slot] - 1, hit);
    }
    return readFrame(timeline, slot, timestampMs, ascending);
  }

  private boolean readFrame(
      SegmentTimeline timeline, int slot, long timestampMs, boolean ascending) {
    int part = parts[slot];
    if (ascending) {
      timeline.frames(part).readFirstAtOrAfter(positions[slot], scanRows[slot], timestampMs, hit);
    } else {
      timeline.frames(part).readLastAtOrBefore(positions[slot], scanRows[slot], timestampMs, hit);
    }
    return timeline.setAttributes(part, hit);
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
