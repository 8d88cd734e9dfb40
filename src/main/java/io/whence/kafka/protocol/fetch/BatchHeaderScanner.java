package io.whence.kafka.protocol.fetch;

import io.whence.record.BatchFault;
import io.whence.record.BatchFormat;
import io.whence.record.BatchValidator;
import io.whence.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Scans the headers of fetched batches to find the next fetch position, without decoding records.
 * The position never moves backwards. Not thread-safe.
 */
final class BatchHeaderScanner {
  private static final int NO_OFFSET = -1;

  private final RecordBatch batch = new RecordBatch();
  private int end;
  private long nextOffset;
  private long recordCount;
  private int lastEpoch;
  private Optional<BatchFault> fault = Optional.empty();
  private boolean oldFormat;

  /**
   * Advances past the last complete batch, or up to the first corrupt header.
   *
   * @param buffer contains record batches from position 0 to its limit; the last batch may be
   *     incomplete
   * @param from the fetch position that was sent in the request
   */
  void scan(ByteBuffer buffer, FetchPosition from) {
    end = 0;
    nextOffset = from.nextOffset();
    lastEpoch = from.lastEpoch();
    recordCount = 0;
    fault = Optional.empty();
    oldFormat = false;
    long previousLastOffset = NO_OFFSET;
    while (isComplete(buffer)) {
      int remaining = buffer.limit() - end;
      fault = BatchValidator.headerFault(batch, remaining, previousLastOffset);
      if (fault.isPresent()) {
        oldFormat = remaining > BatchFormat.MAGIC && batch.magic() < BatchFormat.MAGIC_V2;
        return;
      }
      previousLastOffset = batch.lastOffset();
      recordCount += batch.recordCount();
      nextOffset = Math.max(nextOffset, previousLastOffset + 1);
      lastEpoch = Math.max(NO_OFFSET, batch.partitionLeaderEpoch());
      end += (int) batch.sizeInBytes();
    }
  }

  /**
   * Returns whether the next batch is complete. Brokers truncate a response at its size limit, even
   * in the middle of a batch.
   */
  private boolean isComplete(ByteBuffer buffer) {
    int remaining = buffer.limit() - end;
    if (remaining < BatchFormat.LOG_OVERHEAD) {
      return false;
    }
    batch.wrap(buffer, end);
    return batch.sizeInBytes() <= remaining;
  }

  /** Returns the buffer position after the last complete batch. */
  int end() {
    return end;
  }

  long recordCount() {
    return recordCount;
  }

  FetchPosition next() {
    return new FetchPosition(nextOffset, lastEpoch);
  }

  /** Returns the validation error of the batch at {@link #end}, if that batch is invalid. */
  Optional<BatchFault> fault() {
    return fault;
  }

  /** Returns whether the batch at {@link #end} predates message format v2. */
  boolean isOldFormat() {
    return oldFormat;
  }
}
