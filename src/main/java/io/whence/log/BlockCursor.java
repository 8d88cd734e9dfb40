package io.whence.log;

import io.whence.log.index.AbortedSpans;
import io.whence.log.index.BlockIndex;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.TimeWindow;
import io.whence.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the {@linkplain BlockIndex blocks} of a log snapshot, which can skip blocks by
 * timestamp. A record is <i>visible</i> if it is within the cursor's offset bounds and readable at
 * its isolation level. Each move or seek method returns whether the cursor is now on a block. After
 * such a method returns {@code false}, reposition the cursor with {@link #moveToStart}, {@link
 * #moveToOffset} or {@link #moveToEnd}. Not thread-safe.
 */
public final class BlockCursor {
  private final LogSnapshot log;
  private final LogBounds bounds;
  private final boolean committedOnly;
  private final Cancellation cancellation;

  private int segment;
  private int block = BlockIndex.NO_BLOCK;
  private boolean hasReadFiles;

  /** The block index of segment {@link #loadedSegment}, cached so that it is loaded only once. */
  private BlockIndex blocks = BlockIndex.NONE;

  private int loadedSegment = -1;

  /** The aborted transactions that only that segment's index knows; null until they are needed. */
  private @Nullable AbortedSpans segmentAborts;

  BlockCursor(
      LogSnapshot log, LogBounds bounds, IsolationLevel isolation, Cancellation cancellation) {
    this.log = log;
    this.bounds = bounds;
    this.committedOnly = isolation == IsolationLevel.READ_COMMITTED;
    this.cancellation = cancellation;
  }

  /** Returns whether any records were read from files. */
  public boolean hasReadFiles() {
    return hasReadFiles;
  }

  /** Moves to the first block that may contain visible records. */
  public boolean moveToStart() {
    return moveToOffset(bounds.logStartOffset());
  }

  /**
   * Moves to the block that may contain the given offset, or otherwise to the first block after
   * that offset.
   */
  public boolean moveToOffset(long offset) {
    long from = Math.max(offset, bounds.logStartOffset());
    segment = firstSegmentEndingAfter(from);
    block =
        segment < log.segmentCount()
            ? blocks().floorBlock(from - index().baseOffset())
            : BlockIndex.NO_BLOCK;
    return isVisible() || moveToNext();
  }

  /**
   * Like {@link #moveToOffset}, but skips the segments whose records are all older than a
   * timestamp, without loading their block indexes.
   */
  public boolean moveToOffset(long offset, long minTimestampMs) {
    TimelineSearch summaries = log.timelines(IsolationLevel.READ_UNCOMMITTED);
    if (summaries == null) {
      return moveToOffset(offset);
    }
    int first = summaries.firstSegmentAtOrAfter(minTimestampMs);
    return first < summaries.segmentCount()
        && moveToOffset(Math.max(offset, summaries.baseOffset(first)));
  }

  /**
   * Moves to the last block that may contain visible records. Skips the segments whose records are
   * all newer than a timestamp, without loading their block indexes.
   */
  public boolean moveToEnd(long maxTimestampMs) {
    TimelineSearch summaries = log.timelines(IsolationLevel.READ_UNCOMMITTED);
    long lastOffset = bounds.endOffset() - 1;
    if (summaries != null) {
      int last = summaries.lastSegmentAtOrBefore(maxTimestampMs);
      if (last < 0) {
        return false;
      }
      lastOffset = Math.min(lastOffset, summaries.nextOffset(last) - 1);
    }
    segment = Math.min(firstSegmentEndingAfter(lastOffset), log.segmentCount() - 1);
    block =
        segment < 0 ? BlockIndex.NO_BLOCK : blocks().floorBlock(lastOffset - index().baseOffset());
    return isVisible() || moveToPrevious();
  }

  public boolean moveToNext() {
    stepForward();
    return isVisible();
  }

  private void stepForward() {
    block++;
    while (segment < log.segmentCount() && block >= index().blocks().blockCount()) {
      segment++;
      block = 0;
    }
  }

  public boolean moveToPrevious() {
    stepBack();
    return isVisible();
  }

  private void stepBack() {
    block--;
    while (segment > 0 && block < 0) {
      segment--;
      block = index().blocks().blockCount() - 1;
    }
  }

  /** The timestamp condition of a seek. */
  private interface SeekCondition {
    /** Returns whether a segment with these timestamps may match. */
    boolean mayMatch(TimestampHealth timestampStats);

    /** Returns the nearest matching block in the seek direction, starting at block {@code from}. */
    int nearest(BlockIndex blocks, int from);
  }

  /**
   * Moves forward to the nearest block that has a record at or after the given timestamp. The
   * search includes the current block.
   */
  public boolean seekForward(long timestampMs) {
    return seekForward(
        new SeekCondition() {
          @Override
          public boolean mayMatch(TimestampHealth timestampStats) {
            return timestampStats.maxMs() >= timestampMs;
          }

          @Override
          public int nearest(BlockIndex blocks, int from) {
            return blocks.firstAtOrAfter(from, timestampMs);
          }
        });
  }

  /**
   * Moves backward to the nearest block that has a record at or before the given timestamp. The
   * search includes the current block.
   */
  public boolean seekBackward(long timestampMs) {
    return seekBackward(
        new SeekCondition() {
          @Override
          public boolean mayMatch(TimestampHealth timestampStats) {
            return timestampStats.minMs() <= timestampMs;
          }

          @Override
          public int nearest(BlockIndex blocks, int from) {
            return blocks.lastAtOrBefore(from, timestampMs);
          }
        });
  }

  /**
   * Moves forward to the nearest block whose timestamp range overlaps the given window. The search
   * includes the current block.
   */
  public boolean seekForward(TimeWindow window) {
    return seekForward(
        new SeekCondition() {
          @Override
          public boolean mayMatch(TimestampHealth timestampStats) {
            return overlaps(timestampStats, window);
          }

          @Override
          public int nearest(BlockIndex blocks, int from) {
            return blocks.firstOverlapping(from, window);
          }
        });
  }

  /**
   * Moves backward to the nearest block whose timestamp range overlaps the given window. The search
   * includes the current block.
   */
  public boolean seekBackward(TimeWindow window) {
    return seekBackward(
        new SeekCondition() {
          @Override
          public boolean mayMatch(TimestampHealth timestampStats) {
            return overlaps(timestampStats, window);
          }

          @Override
          public int nearest(BlockIndex blocks, int from) {
            return blocks.lastOverlapping(from, window);
          }
        });
  }

  /**
   * Moves forward to the nearest matching block. Loads the block index only for segments that may
   * match.
   */
  private boolean seekForward(SeekCondition condition) {
    while (isInSegment() && index().baseOffset() < bounds.endOffset()) {
      if (moveTo(condition)) {
        return isVisible();
      }
      block = index().blocks().blockCount() - 1;
      stepForward();
    }
    return false;
  }

  private boolean seekBackward(SeekCondition condition) {
    while (isInSegment() && index().nextOffset() > bounds.logStartOffset()) {
      if (moveTo(condition)) {
        return isVisible();
      }
      block = 0;
      stepBack();
    }
    return false;
  }

  /** Moves to the nearest matching block of this segment, if any. */
  private boolean moveTo(SeekCondition condition) {
    int matchingBlock =
        condition.mayMatch(index().timestamps())
            ? condition.nearest(blocks(), block)
            : BlockIndex.NO_BLOCK;
    block = matchingBlock == BlockIndex.NO_BLOCK ? block : matchingBlock;
    return matchingBlock != BlockIndex.NO_BLOCK;
  }

  /** Returns the smallest offset that the block may contain. */
  public long startOffset() {
    return index().startOffset(blocks(), block);
  }

  /** Returns the exclusive end of the block's offset range. */
  public long endOffset() {
    return index().endOffset(blocks(), block);
  }

  /**
   * Returns whether all records of the block are visible, so that its indexed record count and
   * timestamp range can be used without reading it.
   */
  public boolean isWhollyVisible() {
    return startOffset() >= bounds.logStartOffset()
        && endOffset() <= bounds.endOffset()
        && !(committedOnly && blocks().isTransactional(block));
  }

  /** Returns how many data records the block contains, visible or not. */
  public int recordCount() {
    return blocks().recordCount(block);
  }

  /** Returns the number of the block's data records that have a timestamp. */
  public int timestampedRecordCount() {
    return blocks().timestampedCount(block);
  }

  /**
   * Returns the smallest timestamp in the block. It exceeds {@link #maxMs} if no record has a
   * timestamp.
   */
  public long minMs() {
    return blocks().minMs(block);
  }

  public long maxMs() {
    return blocks().maxMs(block);
  }

  /** Returns whether the timestamps of the current segment never decrease. */
  public boolean isInOrder() {
    return index().timestamps().maxDisorderMs() == 0;
  }

  /** Reads the visible records of the block in offset order. */
  public void readRecords(RecordVisitor visitor) {
    cancellation.check();
    if (recordCount() == 0) {
      return;
    }
    hasReadFiles = true;
    BlockReader.current().read(this, visitor);
  }

  Cancellation cancellation() {
    return cancellation;
  }

  LogSnapshot log() {
    return log;
  }

  SegmentView segmentView() {
    return log.segment(segment);
  }

  int block() {
    return block;
  }

  BlockIndex blocks() {
    if (loadedSegment != segment) {
      blocks = index().blocks().load();
      loadedSegment = segment;
      segmentAborts = null;
    }
    return blocks;
  }

  boolean isVisible(long offset) {
    return offset >= bounds.logStartOffset() && offset < bounds.endOffset();
  }

  boolean isHidden(RecordBatch batch) {
    return batch.isControl() || (committedOnly && batch.isTransactional() && isAborted(batch));
  }

  /**
   * Returns the outcome of a data batch of the current block.
   *
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} if corruption hides the outcome
   */
  public TransactionOutcome outcomeOf(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return TransactionOutcome.NONE;
    }
    log.transactions().requireKnownOutcome(batch.baseOffset(), batch.nextOffset());
    if (log.transactions().isOpen(batch.producerId(), batch.baseOffset())) {
      return TransactionOutcome.OPEN;
    }
    return isAborted(batch) ? TransactionOutcome.ABORTED : TransactionOutcome.COMMITTED;
  }

  private boolean isAborted(RecordBatch batch) {
    BlockIndex current = blocks();
    if (segmentAborts == null) {
      segmentAborts =
          log.transactions().hasStoredAborts(index()) ? index().aborts(current) : AbortedSpans.NONE;
    }
    return segmentAborts.contains(batch.producerId(), batch.baseOffset())
        || log.transactions().isAborted(batch.producerId(), batch.baseOffset());
  }

  private SegmentIndex index() {
    return log.segment(segment).index();
  }

  private boolean isVisible() {
    // Checking the segment first avoids loading a block index outside the bounds.
    return isInSegment()
        && index().baseOffset() < bounds.endOffset()
        && index().nextOffset() > bounds.logStartOffset()
        && startOffset() < bounds.endOffset()
        && endOffset() > bounds.logStartOffset();
  }

  private boolean isInSegment() {
    return segment >= 0
        && segment < log.segmentCount()
        && block >= 0
        && block < index().blocks().blockCount();
  }

  private int firstSegmentEndingAfter(long offset) {
    int low = 0;
    int high = log.segmentCount();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (log.segment(middle).index().nextOffset() <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static boolean overlaps(TimestampHealth timestampStats, TimeWindow window) {
    return timestampStats.minMs() < window.toMs() && timestampStats.maxMs() >= window.fromMs();
  }
}
