package io.whence.record;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * Rebuilds batches from a subset of their records, for compaction. Preserves the base offset, last
 * offset, leader epoch, producer fields and every byte of each retained record. Not thread-safe.
 */
public final class BatchFilter {
  private static final long NO_TIMESTAMP = -1;

  private final RecordCursor records;

  /** Creates a filter. {@code maxDecompressedBytes} limits the decompressed size of each batch. */
  public BatchFilter(int maxDecompressedBytes) {
    records = new RecordCursor(maxDecompressedBytes);
  }

  /**
   * Builds a new batch that contains the selected records of {@code batch} and uses the same codec.
   *
   * @param shouldKeep selects records by their zero-based index in the batch; must select at least
   *     one
   * @return a heap buffer that contains the new batch between position 0 and its limit
   * @throws InvalidBatchException if the batch is malformed
   */
  public ByteBuffer filter(RecordBatch batch, IntPredicate shouldKeep) {
    try {
      records.reset(batch);
      return filterRecords(batch, shouldKeep);
    } finally {
      // Only one thread at a time may decompress a large batch. Release that permit only after
      // the filtered copy has been built, because the copy may be large too.
      records.release();
    }
  }

  private ByteBuffer filterRecords(RecordBatch batch, IntPredicate shouldKeep) {
    byte[] keptRecords = new byte[BatchFormat.RECORDS + records.remainingBytes()];
    int size = BatchFormat.RECORDS;
    int count = 0;
    long maxMs = NO_TIMESTAMP;
    for (int i = 0; records.next(); i++) {
      if (shouldKeep.test(i)) {
        // The record's deltas stay valid because the base offset and timestamp do not change.
        records.copyTo(keptRecords, size);
        size += records.sizeInBytes();
        count++;
        maxMs = Math.max(maxMs, records.timestampMs());
      }
    }
    if (count == 0) {
      throw new IllegalArgumentException(
          "the filter selected no record of the batch at offset " + batch.baseOffset());
    }
    ByteBuffer result = RecordBatchBuilder.compress(keptRecords, size, batch.codec());
    copyHeader(batch, result);
    result.putLong(BatchFormat.MAX_TIMESTAMP, maxMs);
    return finishHeader(result, count);
  }

  /**
   * Builds an empty batch that covers the offsets of another batch. Unlike Kafka's log cleaner,
   * this method clears the max timestamp, because the old value would make timestamp searches look
   * for a record that no longer exists.
   *
   * @return a heap buffer that contains the new batch between position 0 and its limit
   */
  public static ByteBuffer emptyCopy(RecordBatch batch) {
    ByteBuffer result = ByteBuffer.allocate(BatchFormat.RECORDS);
    copyHeader(batch, result);
    int attributes = result.getShort(BatchFormat.ATTRIBUTES);
    int recordFlags = BatchFormat.CODEC_MASK | BatchFormat.DELETE_HORIZON_BIT;
    result.putShort(BatchFormat.ATTRIBUTES, (short) (attributes & ~recordFlags));
    result.putLong(BatchFormat.BASE_TIMESTAMP, NO_TIMESTAMP);
    result.putLong(BatchFormat.MAX_TIMESTAMP, NO_TIMESTAMP);
    return finishHeader(result, 0);
  }

  private static void copyHeader(RecordBatch batch, ByteBuffer result) {
    result.put(0, batch.bytes(), 0, BatchFormat.RECORDS);
  }

  private static ByteBuffer finishHeader(ByteBuffer result, int recordCount) {
    result.putInt(BatchFormat.LENGTH, result.limit() - BatchFormat.LOG_OVERHEAD);
    result.putInt(BatchFormat.RECORD_COUNT, recordCount);
    result.putInt(BatchFormat.CRC, new RecordBatch().wrap(result, 0).computeCrc());
    return result;
  }
}
