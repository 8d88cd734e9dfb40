package io.whence.remote;

import io.whence.model.Cancellation;
import io.whence.model.RecordStamp;
import io.whence.record.RecordCursor;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * Looks up records by offset in the result of one fetch. Offsets must be requested in ascending
 * order, because the batches are decoded one at a time. Not thread-safe.
 */
public final class FetchedRecords {
  private final Chunk chunk;
  private final Queue<RecordStamp> decoded = new ArrayDeque<>();
  private int nextBatch;

  /** Fails with {@code DAMAGED_LOG} or {@code UNSUPPORTED_FORMAT} if no batch is readable. */
  public FetchedRecords(FetchedBatches fetched) {
    chunk = new Chunk(fetched);
  }

  /** Returns whether an offset is within the fetched batches. */
  public boolean covers(long offset) {
    return chunk.covers(offset);
  }

  /**
   * Returns the offset and timestamp of the record at {@code offset}, or empty if there is none.
   * Control records and records of aborted transactions are not visible. The offset must be within
   * the fetched batches, and must not be less than the offset passed to the previous call.
   */
  public Optional<RecordStamp> recordAt(
      long offset, RecordCursor cursor, Cancellation cancellation) {
    while (true) {
      RecordStamp next = decoded.peek();
      if (next == null && nextBatch < chunk.visibleBatchCount()) {
        chunk.decode(nextBatch++, cursor, cancellation, decoded::add);
      } else if (next != null && next.offset() < offset) {
        decoded.remove();
      } else {
        return Optional.ofNullable(next).filter(record -> record.offset() == offset);
      }
    }
  }
}
