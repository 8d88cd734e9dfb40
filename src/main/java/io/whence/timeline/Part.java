package io.whence.timeline;

import io.whence.timeline.Timeline.Figures;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The packed index of consecutive data records of a segment. Every part serves timestamp lookups. A
 * <em>complete</em> part describes each record, so it also serves counts, windows and offset
 * lookups. Implementations are immutable.
 */
sealed interface Part permits Timeline, RecordFrames {
  Figures figures();

  RecordMarks marks();

  default boolean isEmpty() {
    return figures().lastOffset() < figures().firstOffset();
  }

  /** Returns the smallest timestamp, or the largest long if no record has one. */
  long minMs();

  /** Returns the largest timestamp, or the smallest long if no record has one. */
  long maxMs();

  boolean isComplete();

  /** Returns the staircases if they are in memory. */
  @Nullable Timeline staircases();

  /** Returns the staircases, and computes them if necessary. */
  Timeline toStaircases();

  /** Returns the number of packed rows, which is proportional to the cost of a merge. */
  int rowCount();

  /** See {@link SegmentTimeline#knownFrom}. The offset falls within this part. */
  long knownFrom(long startOffset);

  /** Returns the records from an offset that {@link #knownFrom} returned. */
  Part from(long offset);

  int sizeInBytes();

  /** Returns the size of the smallest representation that serves timestamp lookups. */
  int lookupSizeInBytes();

  int writtenBytes();

  void writeTo(ByteBuffer out);

  // The remaining methods require a complete part. Time ranges are inclusive and not negative.

  long recordCount();

  /** Counts the records that have a timestamp. */
  long timedCount();

  /** Finds the first record from an offset that is at most the last one. */
  boolean firstFrom(long offset, TimelineHit hit);

  /** Finds the first record in a time range, from an offset that is at most the last one. */
  boolean firstIn(long startOffset, long fromMs, long lastMs, TimelineHit hit);

  boolean lastIn(long fromMs, long lastMs, TimelineHit hit);

  /** Adds the records of an offset range that overlaps this part. */
  void tally(long startOffset, long endOffset, RecordTally tally);

  /** Passes all records to a writer. */
  void copyTo(FramesWriter writer);
}
