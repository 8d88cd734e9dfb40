package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.timeline.SegmentTimeline;

/** A visitor that can also take whole segments and complete timelines, without any block index. */
interface RangeCounter extends RangeVisitor {
  /**
   * Takes the summary of a block or segment whose records are all visible and in the range. The
   * timestamps have no meaning if {@code timed} is 0.
   *
   * @return whether the summary suffices; otherwise the records follow in more detail
   */
  boolean visitSummary(long records, long timed, long minMs, long maxMs);

  /** Takes the records in {@code [startOffset, endOffset)} of a complete timeline. */
  void visitTimeline(SegmentTimeline timeline, long startOffset, long endOffset);

  @Override
  default boolean visitBlock(BlockCursor block) {
    return visitSummary(block.recordCount(), block.timedCount(), block.minMs(), block.maxMs());
  }
}
