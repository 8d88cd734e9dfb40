package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.log.LogSnapshot;
import io.whence.log.RecordVisitor;
import io.whence.log.TimelineSearch;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.LogStartSample;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import java.util.Optional;

/**
 * Searches a log snapshot, or a segment of it, that has no usable timeline. The log is read in
 * <i>blocks</i> of about 4 KiB, and an index stores a summary of each block so that blocks without
 * a match can be skipped. A record is <i>visible</i> if a consumer at the requested isolation level
 * can read it. Not thread-safe.
 */
final class IndexSearch implements LocalSearch {
  private final LogSnapshot log;
  private final LogBounds bounds;
  private final IsolationLevel isolation;
  private final BlockCursor blocks;

  IndexSearch(LogSnapshot log, IsolationLevel isolation, Cancellation cancellation) {
    this(log, log.bounds(isolation), isolation, cancellation);
  }

  /** Creates a search that is limited to the given part of the log. */
  IndexSearch(
      LogSnapshot log, LogBounds bounds, IsolationLevel isolation, Cancellation cancellation) {
    this.log = log;
    this.isolation = isolation;
    this.bounds = bounds;
    // Until it is trimmed, the first segment may also store offsets that the brokers serve.
    long localStart =
        Math.min(Math.max(bounds.logStartOffset(), log.firstOffset()), bounds.endOffset());
    this.blocks =
        log.blocks(new LogBounds(localStart, bounds.endOffset()), isolation, cancellation);
  }

  @Override
  public LogBounds bounds() {
    return bounds;
  }

  @Override
  public Origin origin() {
    return blocks.hasReadFiles() ? Origin.LOG_SCAN : Origin.MEMORY;
  }

  @Override
  public void requireReadable(long startOffset, long endOffset, long fromMs) {
    log.requireReadable(
        Math.max(startOffset, bounds.logStartOffset()),
        Math.min(endOffset, bounds.endOffset()),
        fromMs,
        isolation);
  }

  @Override
  public boolean isReadable(long startOffset, long endOffset) {
    return log.isReadable(startOffset, endOffset, isolation);
  }

  @Override
  public Optional<RecordStamp> firstFrom(long startOffset) {
    for (boolean hasBlock = blocks.moveToOffset(startOffset);
        hasBlock;
        hasBlock = blocks.moveToNext()) {
      Optional<RecordStamp> hit =
          RecordFinder.first(blocks, (offset, timestampMs) -> offset >= startOffset);
      if (hit.isPresent()) {
        return hit;
      }
    }
    return Optional.empty();
  }

  @Override
  public boolean mayHaveDeletedAtOrAfter(long timestampMs) {
    return log.mayHaveDeletedAtOrAfter(timestampMs);
  }

  @Override
  public Optional<RecordStamp> firstAtOrAfter(long startOffset, long timestampMs) {
    boolean hasBlock = blocks.moveToOffset(startOffset, timestampMs);
    while (hasBlock && blocks.seekForward(timestampMs)) {
      Optional<RecordStamp> hit =
          RecordFinder.first(
              blocks, (offset, recordMs) -> offset >= startOffset && recordMs >= timestampMs);
      if (hit.isPresent()) {
        return hit;
      }
      hasBlock = blocks.moveToNext();
    }
    return Optional.empty();
  }

  @Override
  public Optional<RecordStamp> lastAtOrBefore(long timestampMs) {
    boolean hasBlock = blocks.moveToEnd(timestampMs);
    while (hasBlock && blocks.seekBackward(timestampMs)) {
      Optional<RecordStamp> hit =
          RecordFinder.last(blocks, (offset, recordMs) -> recordMs >= 0 && recordMs <= timestampMs);
      if (hit.isPresent()) {
        return hit;
      }
      hasBlock = blocks.moveToPrevious();
    }
    return Optional.empty();
  }

  /**
   * Visits the visible records of a range. A block is read only if its summary is not sufficient
   * for the visitor.
   */
  void visitBlocks(OffsetRange range, RangeVisitor visitor) {
    RecordVisitor inRange =
        (batch, record) -> {
          if (range.intersects(record.offset(), record.offset() + 1)) {
            visitor.visitRecord(batch, record);
          }
          return true;
        };
    boolean hasBlock = blocks.moveToOffset(range.startOffset());
    while (hasBlock && blocks.startOffset() < range.endOffset()) {
      if (!isBlockWithin(range) || !visitor.visitBlock(blocks)) {
        blocks.readRecords(inRange);
      }
      hasBlock = blocks.moveToNext();
    }
  }

  @Override
  public void visit(OffsetRange range, RangeCounter counter) {
    visitBlocks(range, counter);
  }

  @Override
  public void sample(long endOffset, LogStartSample sample) {
    boolean hasBlock = blocks.moveToStart();
    while (hasBlock && blocks.startOffset() < endOffset) {
      blocks.readRecords(
          (batch, record) -> {
            if (record.offset() < endOffset) {
              sample.add(record.timestampMs());
            }
            return true;
          });
      hasBlock = blocks.moveToNext();
    }
  }

  @Override
  public Optional<RecordStamp> firstIn(TimeWindow window) {
    boolean hasBlock = blocks.moveToOffset(0, window.fromMs());
    while (hasBlock && blocks.seekForward(window)) {
      Optional<RecordStamp> hit =
          RecordFinder.first(blocks, (offset, recordMs) -> window.contains(recordMs));
      if (hit.isPresent()) {
        return hit;
      }
      hasBlock = blocks.moveToNext();
    }
    return Optional.empty();
  }

  @Override
  public Optional<RecordStamp> lastIn(TimeWindow window) {
    boolean hasBlock = blocks.moveToEnd(window.toMs());
    while (hasBlock && blocks.seekBackward(window)) {
      Optional<RecordStamp> hit =
          RecordFinder.last(blocks, (offset, recordMs) -> window.contains(recordMs));
      if (hit.isPresent()) {
        return hit;
      }
      hasBlock = blocks.moveToPrevious();
    }
    return Optional.empty();
  }

  @Override
  public Optional<RecordStamp> firstWithMaxTimestamp() {
    long thresholdMs = Math.max(maxTimestampOfVisibleBlocks(), 0) - 1;
    Optional<RecordStamp> best = Optional.empty();
    boolean hasBlock = blocks.moveToOffset(0, thresholdMs);
    while (hasBlock && blocks.seekForward(thresholdMs)) {
      if (blocks.maxMs() > thresholdMs) {
        MaxTimestampFinder finder = new MaxTimestampFinder(thresholdMs);
        blocks.readRecords(finder);
        best = finder.maxRecord().isPresent() ? finder.maxRecord() : best;
        thresholdMs = finder.maxTimestampMs();
      }
      hasBlock = blocks.moveToNext();
    }
    return best;
  }

  @Override
  public boolean hasRecords(boolean timestampedOnly) {
    for (boolean hasBlock = blocks.moveToStart(); hasBlock; hasBlock = blocks.moveToNext()) {
      int count = timestampedOnly ? blocks.timestampedRecordCount() : blocks.recordCount();
      if (count > 0 && blocks.isWhollyVisible()) {
        return true;
      }
    }
    return timestampedOnly
        ? firstAtOrAfter(bounds.logStartOffset(), 0).isPresent()
        : firstFrom(bounds.logStartOffset()).isPresent();
  }

  @Override
  public WindowCounter count(OffsetRange range, TimeWindow window) {
    WindowCounter counter = new WindowCounter(window, bounds().logStartOffset());
    visit(range, counter);
    return counter;
  }

  @Override
  public boolean hasRecordBefore(TimeWindow window) {
    return window.toMs() > 0 && lastAtOrBefore(window.toMs() - 1).isPresent();
  }

  private boolean isBlockWithin(OffsetRange range) {
    return blocks.isWhollyVisible()
        && blocks.startOffset() >= range.startOffset()
        && blocks.endOffset() <= range.endOffset();
  }

  /**
   * Returns the largest timestamp among the fully visible segments and blocks, or a negative value
   * if there is none.
   */
  private long maxTimestampOfVisibleBlocks() {
    long maxTimestampMs = maxTimestampOfVisibleSegments();
    boolean hasBlock = blocks.moveToOffset(0, maxTimestampMs);
    while (hasBlock && maxTimestampMs < Long.MAX_VALUE && blocks.seekForward(maxTimestampMs + 1)) {
      if (blocks.isWhollyVisible()) {
        maxTimestampMs = blocks.maxMs();
      }
      hasBlock = blocks.moveToNext();
    }
    return maxTimestampMs;
  }

  private long maxTimestampOfVisibleSegments() {
    TimelineSearch summaries = log.timelines(isolation);
    long startOffset = Math.max(bounds.logStartOffset(), log.firstOffset());
    long maxTimestampMs = -1;
    for (int i = 0; summaries != null && i < summaries.segmentCount(); i++) {
      if (summaries.baseOffset(i) >= startOffset && summaries.nextOffset(i) <= bounds.endOffset()) {
        maxTimestampMs = Math.max(maxTimestampMs, summaries.timestamps(i).maxMs());
      }
    }
    return maxTimestampMs;
  }
}
