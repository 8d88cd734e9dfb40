package io.whence.log.segment;

/**
 * Batches that will be appended to a segment together. Immutable.
 *
 * @param sizeInBytes the total size of the batches
 * @param batchCount the number of batches
 */
public record PendingBatches(int sizeInBytes, int batchCount) {
  static final PendingBatches NONE = new PendingBatches(0, 0);

  /** Returns an upper bound on the number of index entries that the batches need. */
  long maxIndexEntries(int indexIntervalBytes) {
    return batchCount == 0 ? 0 : Math.min(batchCount, sizeInBytes / (indexIntervalBytes + 1L) + 1);
  }
}
