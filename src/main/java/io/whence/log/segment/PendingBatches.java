package io.whence.log.segment;

/**
 * Batches that will be appended to a segment together. Immutable.
 *
 * @param bytes the total size of the batches
 * @param batches the number of batches
 */
public record PendingBatches(int bytes, int batches) {
  static final PendingBatches NONE = new PendingBatches(0, 0);

  /** Returns an upper bound on the number of index entries that the batches need. */
  long entries(int indexIntervalBytes) {
    return batches == 0 ? 0 : Math.min(batches, bytes / (indexIntervalBytes + 1L) + 1);
  }
}
