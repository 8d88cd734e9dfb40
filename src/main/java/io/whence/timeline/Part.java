package io.whence.timeline;

import io.whence.timeline.Timeline.PartSummary;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The packed index of a range of consecutive data records in a segment. Every part can serve
 * timestamp lookups. A <em>complete</em> part describes each record, so it can also serve counts,
 * time windows and offset lookups.
 *
 * <p>A part's <em>staircases</em> are the running maxima and minima of its timestamps, as described
 * in {@link Timeline}. Implementations are immutable.
 */
sealed interface Part permits Timeline, RecordFrames {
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
  @Nullable Timeline staircases();

  /** Returns the staircases, and computes them if necessary. */
  Timeline toStaircases();

  /** Returns the number of packed rows, which is proportional to the cost of a merge. */
  int rowCount();

  /**
   * Returns the lowest offset from which this part remains exact if the log start moves to {@code
   * startOffset}, which must fall within this part. See {@link SegmentTimeline#firstExactOffset}.
   */
  long firstExactOffset(long startOffset);

  /**
   * Returns a part without the records below an offset, which must be a result of {@link
   * #firstExactOffset}.
   */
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

  /** Adds the records in an offset range to a tally. The range must overlap this part. */
  void tally(long startOffset, long endOffset, RecordTally tally);

  /** Passes all records to a writer. */
  void copyTo(FramesWriter writer);
}
