package io.whence.source.kafka.index;

import io.whence.source.IndexProgress;

/**
 * The range of older offsets to add to a partition's replica. The range is fetched in chunks,
 * starting with the newest chunk. The {@code meter} estimates the remaining time from the number of
 * offsets fetched so far. The chunks share the {@code fetchSizes}.
 */
record BackfillRange(
    long startOffset, long endOffset, DownloadMeter meter, FetchSizeEstimator fetchSizes) {
  private static final long MIN_CHUNK_OFFSETS = 1 << 12;
  private static final long MAX_CHUNK_OFFSETS = 1 << 22;

  BackfillRange(long startOffset, long endOffset) {
    this(startOffset, endOffset, new DownloadMeter(0, System.nanoTime()), new FetchSizeEstimator());
  }

  BackfillRange startingAt(long offset) {
    return new BackfillRange(offset, endOffset, meter, fetchSizes);
  }

  /**
   * Restarts the rate measurement, so that it excludes the {@code stagedOffsetCount} offsets that
   * an earlier run had already staged, that is, downloaded but not yet added to the replica.
   */
  BackfillRange resumed(long stagedOffsetCount) {
    return new BackfillRange(
        startOffset,
        endOffset,
        new DownloadMeter(stagedOffsetCount, System.nanoTime()),
        fetchSizes);
  }

  /**
   * Returns the number of offsets in the next chunk. Chunks get larger as the backfill proceeds,
   * because every chunk has a fixed cost: it adds a log segment, and the batches at its ends are
   * downloaded again by its neighbors.
   *
   * @param firstOffset the replica's current first offset, at which the next chunk ends
   */
  long nextChunkSize(long firstOffset) {
    return Math.max(MIN_CHUNK_OFFSETS, Math.min(MAX_CHUNK_OFFSETS, endOffset - firstOffset));
  }

  IndexProgress progress(long firstOffset, long stagedOffsetCount) {
    return meter.progress(
        IndexProgress.State.BACKFILLING,
        0,
        Math.max(0, endOffset - firstOffset) + stagedOffsetCount,
        endOffset - startOffset);
  }
}
