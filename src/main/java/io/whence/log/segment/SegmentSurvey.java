package io.whence.log.segment;

import io.whence.model.Cancellation;
import io.whence.record.BatchFormat;
import io.whence.record.CompressionCodec;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.BitSet;

/**
 * The records of a segment that compaction will remove. Not modified after {@link #of} returns.
 *
 * @param dropped the records to remove, by zero-based index among the segment's data records
 * @param keptBytes the estimated size after compaction
 */
public record SegmentSurvey(LogSegment segment, BitSet dropped, long keptBytes) {

  /**
   * Passes each data record of a segment to the keeper, and records which ones to remove.
   *
   * @throws io.whence.model.WhenceException {@code DAMAGED_LOG} if any part is unreadable
   */
  static SegmentSurvey of(LogSegment segment, RecordKeeper keeper, Cancellation cancellation) {
    SealedBatches batches = new SealedBatches(segment.view(), cancellation);
    RecordCursor records = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);
    BitSet dropped = new BitSet();
    int firstRecordIndex = 0;
    long keptBytes = 0;
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      if (isTransactionMetadata(batch)) {
        keptBytes += batch.sizeInBytes();
        continue;
      }
      try {
        records.reset(batch, cancellation);
        keptBytes += markDropped(batch, records, keeper, firstRecordIndex, dropped);
      } catch (InvalidBatchException e) {
        throw batches.reportCorruption(
            "records matching the header", String.valueOf(e.getMessage()));
      } finally {
        records.release();
      }
      firstRecordIndex += batch.recordCount();
    }
    return new SegmentSurvey(segment, dropped, keptBytes);
  }

  /** Returns whether a batch carries only transaction state, which compaction never changes. */
  static boolean isTransactionMetadata(RecordBatch batch) {
    return batch.isControl() || (batch.isTransactional() && batch.recordCount() == 0);
  }

  /** Marks the records of a batch to drop and returns its estimated size after compaction. */
  private static long markDropped(
      RecordBatch batch,
      RecordCursor records,
      RecordKeeper keeper,
      int firstRecordIndex,
      BitSet dropped) {
    long keptBytes = 0;
    for (int i = firstRecordIndex; records.next(); i++) {
      if (keeper.keeps(batch, records)) {
        keptBytes += records.sizeInBytes();
      } else {
        dropped.set(i);
      }
    }
    if (keptBytes == 0 || batch.codec() != CompressionCodec.NONE) {
      return keptBytes == 0 ? 0 : batch.sizeInBytes();
    }
    return BatchFormat.RECORDS + keptBytes;
  }

  boolean keepsAll(int firstRecordIndex, int count) {
    int next = dropped.nextSetBit(firstRecordIndex);
    return next < 0 || next >= firstRecordIndex + count;
  }

  boolean keepsNone(int firstRecordIndex, int count) {
    return dropped.nextClearBit(firstRecordIndex) >= firstRecordIndex + count;
  }
}
