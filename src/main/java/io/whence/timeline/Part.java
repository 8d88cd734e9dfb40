package io.whence.timeline;

import io.whence.timeline.Staircases.PartSummary;
import org.jspecify.annotations.Nullable;

/**
 * One part of a log segment's time index. It covers a range of consecutive data records, in
 * bit-packed form. Every part can serve timestamp lookups. A <em>complete</em> part stores the
 * offset and timestamp of every record, so it can also count records, search time ranges and look
 * up offsets.
 *
 * <p>A part's <em>staircases</em> are two sorted lists of records: those whose timestamp is larger
 * than all earlier ones, and those whose timestamp is smaller than all later ones. A timestamp
 * lookup can only return one of these records; see {@link Staircases}. Implementations are
 * immutable.
 */
sealed interface Part permits Staircases, RecordFrames {
  PartSummary summary();

  RecordAttributes attributes();

  default boolean isEmpty() {
    return summary().lastOffset() < summary().firstOffset();
  }

  /** Returns the smallest timestamp, or {@link Long#MAX_VALUE} if no record has one. */
  long minMs();

  /** Returns the largest timestamp, or {@link Long#MIN_VALUE} if no record has one. */
  long maxMs();

  boolean isComplete();

  /** Returns the staircases, or null if this part does not keep them in memory. */
  @Nullable Staircases staircases();

  /** Returns the staircases, and computes them if necessary. */
  Staircases toStaircases();

  /**
   * Returns the number of stored rows. The cost of merging this part with another is proportional
   * to that number.
   */
  int rowCount();

  /**
   * Returns the lowest offset from which this part still gives correct lookup results after the
   * records below {@code startOffset} are deleted. {@code startOffset} must fall within this part.
   * See {@link SegmentTimeline#firstExactOffset}.
   */
  long firstExactOffset(long startOffset);

  /**
   * Returns a copy of this part without the records below an offset. The offset must be a result of
   * {@link #firstExactOffset}.
   */
  Part from(long offset);

  int sizeInBytes();

  /** Returns the size of the smallest representation that serves timestamp lookups. */
  int lookupSizeInBytes();

  // The remaining methods require a complete part. The bounds of a time range are inclusive, and
  // must not be negative. A search stores its result in "hit" and returns whether it found a
  // record.

  long recordCount();

  /** Counts the records that have a timestamp. */
  long timestampedCount();

  /**
   * Finds the first record at or above an offset. The offset must not exceed this part's last
   * offset.
   */
  boolean firstFrom(long offset, TimelineHit hit);

  /**
   * Finds the first record in a time range, at or above {@code startOffset}. That offset must not
   * exceed this part's last offset.
   */
  boolean firstIn(long startOffset, long fromMs, long lastMs, TimelineHit hit);

  boolean lastIn(long fromMs, long lastMs, TimelineHit hit);

  /** Counts the records of an offset range in {@code tally}. The range must overlap this part. */
  void tally(long startOffset, long endOffset, RecordTally tally);

  /** Passes all records to a writer. */
  void copyTo(FramesWriter writer);
}
