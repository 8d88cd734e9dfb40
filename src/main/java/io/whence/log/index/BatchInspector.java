package io.whence.log.index;

import io.whence.record.ControlMarker;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** Extracts the indexed properties of batches. Not thread-safe. */
public final class BatchInspector {
  private final RecordCursor records = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);

  /**
   * Decodes a batch's records.
   *
   * @throws io.whence.record.InvalidBatchException if they do not match the header
   */
  public BatchStats statsOf(RecordBatch batch) {
    BatchStats.Timestamps timestamps =
        new BatchStats.Timestamps(batch.timestampType(), batch.partitionLeaderEpoch());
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

  private void addTimestamps(RecordBatch batch, BatchStats.Timestamps timestamps) {
    try {
      records.reset(batch);
      while (records.next()) {
        timestamps.add((int) (records.offset() - batch.baseOffset()), records.timestampMs());
      }
    } finally {
      records.release();
    }
  }

  /** Returns a batch's transaction event. Decodes only control records. */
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
