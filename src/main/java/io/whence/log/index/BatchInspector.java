package io.whence.log.index;

import io.whence.record.ControlMarker;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/**
 * Extracts the offsets, timestamps and transaction details of record batches for indexing. Not
 * thread-safe.
 */
public final class BatchInspector {
  private final RecordCursor records = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);

  /**
   * Decodes a batch's records and returns the statistics that the index stores for the batch.
   *
   * @throws io.whence.record.InvalidBatchException if the records do not match the batch header
   */
  public BatchStats statsOf(RecordBatch batch) {
    BatchStats.TimestampAccumulator timestamps =
        new BatchStats.TimestampAccumulator(batch.timestampType(), batch.partitionLeaderEpoch());
    TransactionEvent event = eventOf(batch);
    if (!batch.isControl()) {
      addTimestamps(batch, timestamps);
    }
    return timestamps.toStats(
        batch.baseOffset(),
        batch.lastOffset(),
        (int) batch.sizeInBytes(),
        batch.maxTimestampMs(),
        event);
  }

  private void addTimestamps(RecordBatch batch, BatchStats.TimestampAccumulator timestamps) {
    try {
      records.reset(batch);
      while (records.next()) {
        timestamps.add((int) (records.offset() - batch.baseOffset()), records.timestampMs());
      }
    } finally {
      records.release();
    }
  }

  /**
   * Returns whether a batch contains transactional data, a commit marker or an abort marker.
   * Records are decoded only if the batch is a control batch.
   */
  public TransactionEvent eventOf(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return TransactionEvent.NONE;
    }
    TransactionEvent.Kind kind =
        batch.isControl()
            ? switch (ControlMarker.of(batch, records)) {
              case COMMIT -> TransactionEvent.Kind.COMMIT;
              case ABORT -> TransactionEvent.Kind.ABORT;
              case OTHER -> TransactionEvent.Kind.NONE;
            }
            : TransactionEvent.Kind.DATA;
    return new TransactionEvent(kind, batch.producerId(), batch.baseOffset());
  }
}
