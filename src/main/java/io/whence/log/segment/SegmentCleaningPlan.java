package io.whence.log.segment;

import io.whence.model.Cancellation;
import io.whence.record.BatchFormat;
import io.whence.record.CompressionCodec;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.BitSet;

/**
 * Describes the records that compaction will remove from a segment. Not modified after {@link #of}
 * returns.
 *
 * @param removedRecords the records to remove, by zero-based index among the segment's data records
 * @param retainedBytes the estimated size after compaction
 */
public record SegmentCleaningPlan(LogSegment segment, BitSet removedRecords, long retainedBytes) {

  /**
   * Tests each data record of a segment with the filter, and marks the rejected records for
   * removal.
   *
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} if any batch of the segment is
   *     corrupt
   */
  static SegmentCleaningPlan of(
      LogSegment segment, RecordRetentionFilter filter, Cancellation cancellation) {
    SealedBatches batches = new SealedBatches(segment.view(), cancellation);
    RecordCursor records = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);
    BitSet removedRecords = new BitSet();
    int firstRecordIndex = 0;
    long retainedBytes = 0;
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      if (isTransactionMetadata(batch)) {
        retainedBytes += batch.sizeInBytes();
        continue;
      }
      try {
        records.reset(batch, cancellation);
        retainedBytes +=
            markRemovedRecords(batch, records, filter, firstRecordIndex, removedRecords);
      } catch (InvalidBatchException e) {
        throw batches.reportCorruption(
            "records matching the header", String.valueOf(e.getMessage()));
      } finally {
        records.release();
      }
      firstRecordIndex += batch.recordCount();
    }
    return new SegmentCleaningPlan(segment, removedRecords, retainedBytes);
  }

  /** Returns whether a batch carries only transaction state, which compaction never changes. */
  static boolean isTransactionMetadata(RecordBatch batch) {
    return batch.isControl() || (batch.isTransactional() && batch.recordCount() == 0);
  }

  /**
   * Marks the records to remove from a batch, and returns the batch's estimated size after
   * compaction.
   */
  private static long markRemovedRecords(
      RecordBatch batch,
      RecordCursor records,
      RecordRetentionFilter filter,
      int firstRecordIndex,
      BitSet removedRecords) {
    long retainedBytes = 0;
    for (int i = firstRecordIndex; records.next(); i++) {
      if (filter.shouldRetain(batch, records)) {
        retainedBytes += records.sizeInBytes();
      } else {
        removedRecords.set(i);
      }
    }
    if (retainedBytes == 0 || batch.codec() != CompressionCodec.NONE) {
      return retainedBytes == 0 ? 0 : batch.sizeInBytes();
    }
    return BatchFormat.RECORDS + retainedBytes;
  }

  boolean retainsAll(int firstRecordIndex, int count) {
    int next = removedRecords.nextSetBit(firstRecordIndex);
    return next < 0 || next >= firstRecordIndex + count;
  }

  boolean retainsNone(int firstRecordIndex, int count) {
    return removedRecords.nextClearBit(firstRecordIndex) >= firstRecordIndex + count;
  }
}
