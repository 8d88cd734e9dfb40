package io.whence.source.kafka.index;

import io.whence.record.RecordBatch;
import java.nio.ByteBuffer;

/**
 * Predicts the size of a range of a partition's offsets from the batches fetched so far. A Fetch
 * has no end offset, so only its size can keep it from going far past the end of a range. One
 * thread may write; any thread may read.
 */
final class FetchSizeEstimator {
  /** The batch size to assume until one is known. */
  static final int FIRST_FETCH_BYTES = 64 << 10;

  private long observedBytes;
  private long observedOffsets;
  private volatile double bytesPerOffset;
  private volatile long largestBatchBytes = FIRST_FETCH_BYTES;

  /** Measures a response of complete batches. An empty one changes nothing. */
  void observe(ByteBuffer batches) {
    if (!batches.hasRemaining()) {
      return;
    }
    RecordBatch batch = new RecordBatch();
    long firstOffset = batch.wrap(batches, 0).baseOffset();
    long largest = 0;
    for (int position = 0; position < batches.limit(); position += (int) batch.sizeInBytes()) {
      largest = Math.max(largest, batch.wrap(batches, position).sizeInBytes());
    }
    largestBatchBytes = largest;
    observedBytes += batches.limit();
    observedOffsets += batch.lastOffset() - firstOffset + 1;
    bytesPerOffset = (double) observedBytes / (double) observedOffsets;
  }

  /**
   * Returns the Fetch size for a number of offsets. It includes one more batch, because ranges do
   * not end at batch boundaries.
   */
  int fetchBytes(long offsetCount) {
    if (offsetCount <= 0) {
      return 1;
    }
    double bytes = Math.ceil(bytesPerOffset * (double) offsetCount) + (double) largestBatchBytes;
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }
}
