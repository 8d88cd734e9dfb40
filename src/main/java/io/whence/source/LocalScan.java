package io.whence.source;

import io.whence.log.LogSnapshot;
import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.ReadErrors;
import io.whence.model.WhenceException;
import java.util.List;

/**
 * Reads offset ranges of local logs, one range after another, and returns the records in chunks.
 * Each chunk is read from a new log snapshot, because the files of an old snapshot may be deleted
 * while a slow client is reading. Not thread-safe.
 */
final class LocalScan implements RecordScan {
  private static final int CHUNK_RECORDS = 10_000;
  private static final int CHUNK_BYTES = 1 << 20;

  private final LogSource source;
  private final List<Range> ranges;
  private final IsolationLevel isolation;
  private final Cancellation cancellation;
  private int rangeIndex;
  private long offsetsRead;

  LocalScan(
      LogSource source, List<Range> ranges, IsolationLevel isolation, Cancellation cancellation) {
    this.source = source;
    this.ranges = ranges;
    this.isolation = isolation;
    this.cancellation = cancellation;
  }

  @Override
  public boolean hasNext() {
    return rangeIndex < ranges.size();
  }

  @Override
  public Chunk next() {
    Range range = ranges.get(rangeIndex);
    try {
      return next(range);
    } catch (WhenceException e) {
      throw ReadErrors.in(range.partition(), e);
    }
  }

  private Chunk next(Range range) {
    long offset = range.startOffset() + offsetsRead;
    long end = range.endOffset();
    LogSnapshot log = source.snapshot(range.partition());
    if (offset < log.logStartOffset()) {
      throw ReadErrors.offsetOutOfRange(range.partition(), offset);
    }
    if (end > log.endOffset(isolation)) {
      throw ReadErrors.offsetOutOfRange(
          range.partition(), Math.max(offset, log.endOffset(isolation)));
    }
    int maxRecords = (int) Math.min(CHUNK_RECORDS, end - offset);
    List<StoredRecord> records = log.read(offset, maxRecords, CHUNK_BYTES, isolation, cancellation);
    long nextOffset =
        records.isEmpty()
            ? end
            : Math.min(end, records.get(records.size() - 1).stamp().offset() + 1);
    Chunk chunk =
        new Chunk(
            rangeIndex,
            records.stream().filter(record -> record.stamp().offset() < end).toList(),
            nextOffset,
            -1);
    offsetsRead = nextOffset - range.startOffset();
    if (nextOffset == end) {
      rangeIndex++;
      offsetsRead = 0;
    }
    return chunk;
  }
}
