package io.whence.remote;

import io.whence.model.Cancellation;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.record.RecordCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The offsets and timestamps of all visible records in {@code [startOffset, endOffset)}, copied
 * from one fetch response. A record is <i>visible</i> if a consumer with the same isolation level
 * would receive it. Immutable.
 */
final class TimestampBlock {
  /**
   * The maximum number of offsets in a block. It limits the block's size and decoding time when a
   * batch contains many small records.
   */
  private static final int MAX_OFFSETS = 1024;

  private static final int FIXED_BYTES = 300;
  private static final int RECORD_BYTES = Short.BYTES + Long.BYTES + Integer.BYTES;

  private final long startOffset;
  private final long endOffset;
  private final short[] offsetDeltas;
  private final long[] timestampsMs;
  private final int[] batchEpochs;
  private final BitSet logAppendTime = new BitSet();
  private final long maxTimestampMs;

  private TimestampBlock(long startOffset, long endOffset, List<RecordStamp> records) {
    this.startOffset = startOffset;
    this.endOffset = endOffset;
    offsetDeltas = new short[records.size()];
    timestampsMs = new long[records.size()];
    batchEpochs = new int[records.size()];
    for (int i = 0; i < records.size(); i++) {
      RecordStamp record = records.get(i);
      offsetDeltas[i] = (short) (record.offset() - startOffset);
      timestampsMs[i] = record.timestampMs();
      batchEpochs[i] = record.partitionLeaderEpoch();
      logAppendTime.set(i, record.timestampType() == TimestampType.LOG_APPEND_TIME);
    }
    maxTimestampMs = maxTimestampFrom(0);
  }

  /**
   * Creates a block from the records near {@code offset}. Up to a quarter of the maximum block size
   * is used for records before that offset.
   *
   * @param chunk the batches of one fetch response, which must cover {@code offset}
   * @param logEnd the offset at which copying stops, to exclude records whose transaction may still
   *     be aborted
   */
  static TimestampBlock of(
      Chunk chunk, long offset, long logEnd, RecordCursor cursor, Cancellation cancellation) {
    long start = Math.max(chunk.startOffset(), offset - MAX_OFFSETS / 4);
    long end = start + Math.min(MAX_OFFSETS, Math.min(chunk.endOffset(), logEnd) - start);
    List<RecordStamp> records = new ArrayList<>();
    chunk.forEach(start, end, cursor, cancellation, records::add);
    return new TimestampBlock(start, end, records);
  }

  long startOffset() {
    return startOffset;
  }

  long endOffset() {
    return endOffset;
  }

  int sizeBytes() {
    return FIXED_BYTES + RECORD_BYTES * offsetDeltas.length;
  }

  /**
   * Extends a summary of a consumer group's unread records to the end of this block. The summary's
   * end offset must be within this block.
   */
  UnreadPrefix appendTo(UnreadPrefix prefix) {
    int searchResult =
        Arrays.binarySearch(offsetDeltas, (short) (prefix.endOffset() - startOffset));
    int from = searchResult < 0 ? -searchResult - 1 : searchResult;
    int count = offsetDeltas.length - from;
    return new UnreadPrefix(
        prefix.first() == null && count > 0 ? record(from) : prefix.first(),
        endOffset,
        prefix.recordCount() + count,
        Math.max(prefix.maxTimestampMs(), from == 0 ? maxTimestampMs : maxTimestampFrom(from)));
  }

  private long maxTimestampFrom(int index) {
    long maxMs = -1;
    for (int i = index; i < timestampsMs.length; i++) {
      maxMs = Math.max(maxMs, timestampsMs[i]);
    }
    return maxMs;
  }

  private RecordStamp record(int index) {
    return new RecordStamp(
        startOffset + offsetDeltas[index],
        timestampsMs[index],
        logAppendTime.get(index) ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
        batchEpochs[index]);
  }
}
