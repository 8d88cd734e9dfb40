package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.timeline.SegmentTimeline;

/**
 * A {@link RangeVisitor} that can also process a whole segment without reading the log. It uses
 * either the segment's summary (record counts and timestamp range) or the segment's <i>timeline</i>
 * (its exact time index).
 */
interface RangeCounter extends RangeVisitor {
  /**
   * Visits the summary of a segment or a block (about 4 KiB of the log). This method is called only
   * if all the summarized records are in the range and readable by consumers.
   *
   * @param timestampedCount the number of records with a timestamp; if it is 0, {@code minMs} and
   *     {@code maxMs} are undefined
   * @return true if the summary was sufficient; false to have the same records visited through the
   *     timeline, block by block, or individually
   */
  boolean visitSummary(long recordCount, long timestampedCount, long minMs, long maxMs);

  /** Visits the records in {@code [startOffset, endOffset)} using the segment's timeline. */
  void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset);

  @Override
  default boolean visitBlock(BlockCursor block) {
    return visitSummary(
        block.recordCount(), block.timestampedRecordCount(), block.minMs(), block.maxMs());
  }
}
