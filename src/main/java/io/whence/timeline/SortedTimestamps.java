package io.whence.timeline;

import io.whence.timeline.Staircases.PartSummary;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A sorted copy of the timestamps in {@link RecordFrames}, which counts the records in a time range
 * by binary search. It is built only if many records are far out of order, because a count would
 * then have to decode many overlapping frames (bit-packed blocks of records). Immutable.
 *
 * <p>The frames are sorted in groups, which limits the memory that sorting needs. Each group is
 * stored as ordered {@link Staircases} whose offsets are the records' positions in sorted order.
 * The file layout is the sequence of those timelines.
 */
final class SortedTimestamps {
  static final int FRAMES_PER_GROUP = 256;

  /** The number of low bits of a sort key that identify a row within its group. */
  private static final int ROW_BITS = 17;

  /** The largest timestamp range that fits into the other bits of a sort key: about 2,000 years. */
  private static final long MAX_RANGE_MS = Long.MAX_VALUE >>> ROW_BITS;

  /**
   * A frame is far out of order if it overlaps the frame this many positions earlier by more than
   * {@link #MAX_JITTER_MS}.
   */
  private static final int OVERLAP_DISTANCE = 4;

  private static final long MAX_JITTER_MS = 10_000;

  private final Staircases[] groups;

  private SortedTimestamps(Staircases[] groups) {
    this.groups = groups;
  }

  /** Sorts the timestamps, or returns null unless most of the frames are far out of order. */
  static @Nullable SortedTimestamps ifFarOutOfOrder(RecordFrames frames) {
    if (!isFarOutOfOrder(frames) || frames.maxMs() - frames.minMs() > MAX_RANGE_MS) {
      return null;
    }
    Staircases[] groups = new Staircases[groupCount(frames)];
    Arrays.setAll(groups, group -> sort(frames, group));
    return new SortedTimestamps(groups);
  }

  private static boolean isFarOutOfOrder(RecordFrames frames) {
    int overlapping = 0;
    for (int frame = OVERLAP_DISTANCE; frame < frames.frameCount(); frame++) {
      int earlier = frame - OVERLAP_DISTANCE;
      long overlapStartMs = Math.max(frames.minMs(earlier), frames.minMs(frame));
      long overlapEndMs = Math.min(frames.maxMs(earlier), frames.maxMs(frame));
      if (overlapEndMs > overlapStartMs && overlapEndMs - overlapStartMs > MAX_JITTER_MS) {
        overlapping++;
      }
    }
    return overlapping > 0 && 2 * overlapping >= frames.frameCount();
  }

  private static int groupCount(RecordFrames frames) {
    return (frames.frameCount() - 1) / FRAMES_PER_GROUP + 1;
  }

  private static Staircases sort(RecordFrames frames, int group) {
    long[] words = frames.words();
    long baseMs = frames.minMs();
    int firstFrame = group * FRAMES_PER_GROUP;
    int endFrame = Math.min(frames.frameCount(), firstFrame + FRAMES_PER_GROUP);
    long[] keys = new long[Math.min(frames.rowCount(), FRAMES_PER_GROUP * Frame.MAX_ROWS)];
    int[] recordCounts = new int[keys.length];
    int rows = 0;
    for (int frame = firstFrame; frame < endFrame; frame++) {
      int frameStart = frames.startOfFrame(frame);
      for (int row = 0; row < Frame.rows(words, frameStart); row++) {
        long timestampMs = Frame.timestampMs(words, frameStart, row);
        if (timestampMs >= 0) {
          keys[rows] = (timestampMs - baseMs) << ROW_BITS | rows;
          recordCounts[rows++] = (int) Frame.length(words, frameStart, row);
        }
      }
    }
    if (rows == 0) {
      return Staircases.EMPTY;
    }
    Arrays.sort(keys, 0, rows);
    RunsWriter runs = new RunsWriter();
    long position = 0;
    for (int i = 0; i < rows; i++) {
      int recordCount = recordCounts[(int) keys[i] & ((1 << ROW_BITS) - 1)];
      runs.add(baseMs + (keys[i] >>> ROW_BITS), position, position + recordCount - 1);
      position += recordCount;
    }
    PartSummary summary = new PartSummary(0, baseMs + (keys[0] >>> ROW_BITS), position - 1, true);
    return runs.toTimeline(summary, RecordAttributes.NONE);
  }

  /**
   * Adds all records of a group to a tally.
   *
   * @param recordCount the number of records in the group, including those without a timestamp
   */
  void tally(int group, long recordCount, RecordTally tally) {
    Staircases sorted = groups[group];
    sorted.tally(0, Long.MAX_VALUE, tally);
    tally.add(-1, recordCount - sorted.recordCount());
  }

  int sizeInBytes() {
    return Arrays.stream(groups).mapToInt(Staircases::sizeInBytes).sum();
  }

  int writtenBytes() {
    return Arrays.stream(groups).mapToInt(Staircases::writtenBytes).sum();
  }

  void writeTo(ByteBuffer out) {
    for (Staircases group : groups) {
      group.writeTo(out);
    }
  }

  /** Reads the output of {@link #writeTo} for the given frames. */
  static SortedTimestamps readFrom(ByteBuffer in, RecordFrames frames) {
    Staircases[] groups = new Staircases[groupCount(frames)];
    Arrays.setAll(groups, group -> Staircases.readFrom(in).withHoles(Holes.NONE));
    return new SortedTimestamps(groups);
  }
}
