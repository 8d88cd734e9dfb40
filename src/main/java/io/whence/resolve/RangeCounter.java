package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.timeline.SegmentTimeline;

/**
 * A {@link RangeVisitor} that can also process a whole segment without reading its blocks, from
 * either the segment's summary or its <i>timeline</i> (its exact in-memory time index).
 */
interface RangeCounter extends RangeVisitor {
  /**
   * Visits the summary of a block or segment whose records are all visible and in the range.
   *
   * @param timed the number of records with a timestamp; if it is 0, {@code minMs} and {@code
   *     maxMs} are undefined
   * @return whether the summary was sufficient; otherwise the same records are visited again in
   *     more detail
   */
  boolean visitSummary(long records, long timed, long minMs, long maxMs);

  /**
   * Visits the records in {@code [startOffset, endOffset)} of a timeline that covers its whole
   * segment.
   */
  void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset);

  @Override
  default boolean visitBlock(BlockCursor block) {
    return visitSummary(
        block.recordCount(), block.timestampedRecordCount(), block.minMs(), block.maxMs());
  }
}
