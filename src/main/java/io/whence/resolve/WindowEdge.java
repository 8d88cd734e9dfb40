package io.whence.resolve;

import io.whence.log.BlockCursor;
import io.whence.log.LogSnapshot;
import io.whence.log.RecordVisitor;
import io.whence.model.OffsetRange;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.model.TimestampType;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes a block at the start or end of a time window: the block's first and last matching
 * record, and its record counts. It saves the count a second read. Not thread-safe.
 */
final class WindowEdge implements RecordVisitor {
  private final TimeWindow window;
  private final long blockStart;
  private int recordCount;
  private int matchCount;
  private int countBeforeFirst;
  private int countUpToLast;
  private @Nullable RecordStamp first;
  private long lastOffset;
  private long lastMs;
  private TimestampType lastType = TimestampType.CREATE_TIME;
  private int lastEpoch;

  private WindowEdge(TimeWindow window, long blockStart) {
    this.window = window;
    this.blockStart = blockStart;
  }

  static WindowEdge read(BlockCursor block, TimeWindow window) {
    WindowEdge edge = new WindowEdge(window, block.startOffset());
    block.readRecords(edge);
    return edge;
  }

  @Override
  public boolean visit(RecordBatch batch, RecordCursor record) {
    recordCount++;
    if (window.contains(record.timestampMs())) {
      if (matchCount++ == 0) {
        first = LogSnapshot.stampOf(batch, record);
        countBeforeFirst = recordCount - 1;
      }
      if (matchCount == 1 || batch.baseOffset() > lastOffset) {
        lastType = batch.timestampType();
        lastEpoch = batch.partitionLeaderEpoch();
      }
      countUpToLast = recordCount;
      lastOffset = record.offset();
      lastMs = record.timestampMs();
    }
    return true;
  }

  Optional<RecordStamp> first() {
    return Optional.ofNullable(first);
  }

  Optional<RecordStamp> last() {
    return first().map(unused -> new RecordStamp(lastOffset, lastMs, lastType, lastEpoch));
  }

  /** Returns whether this is a block with a match, read for the given window. */
  boolean isFor(BlockCursor block, TimeWindow otherWindow) {
    return matchCount > 0
        && blockStart == block.startOffset()
        && block.recordCount() > 0
        && window.equals(otherWindow);
  }

  /** Counts the block's records in a range. Returns false if the block must be read for that. */
  boolean count(BlockCursor block, OffsetRange range, WindowCounter counter) {
    boolean startsHere = first != null && range.startOffset() == first.offset();
    boolean endsHere = range.endOffset() == lastOffset + 1;
    if (!isFor(block, counter.window())
        || (!startsHere && range.startOffset() > blockStart)
        || (!endsHere && range.endOffset() < block.endOffset())) {
      return false;
    }
    int inRange = (endsHere ? countUpToLast : recordCount) - (startsHere ? countBeforeFirst : 0);
    counter.add(inRange, inRange - matchCount);
    return true;
  }
}
