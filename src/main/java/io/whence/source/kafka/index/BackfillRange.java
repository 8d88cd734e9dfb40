package io.whence.source.kafka.index;

import io.whence.source.IndexProgress;

/**
 * The range of older offsets to add to a partition's replica. It is fetched in chunks, newest
 * first. The meter counts fetched offsets.
 */
record BackfillRange(long startOffset, long endOffset, DownloadMeter meter) {
  private static final long MIN_CHUNK = 1 << 12;
  private static final long MAX_CHUNK = 1 << 22;

  BackfillRange(long startOffset, long endOffset) {
    this(startOffset, endOffset, new DownloadMeter(0, System.nanoTime()));
  }

  BackfillRange startingAt(long offset) {
    return new BackfillRange(offset, endOffset, meter);
  }

  /**
   * Restarts the rate measurement, so that it excludes the offsets that were downloaded (staged)
   * before a restart.
   */
  BackfillRange resumed(long staged) {
    return new BackfillRange(startOffset, endOffset, new DownloadMeter(staged, System.nanoTime()));
  }

  /**
   * Returns the size of the next chunk. Chunks grow, because each one adds a segment and fetches
   * some records beyond its end.
   */
  long chunkOffsets(long firstOffset) {
    return Math.max(MIN_CHUNK, Math.min(MAX_CHUNK, endOffset - firstOffset));
  }

  IndexProgress progress(long firstOffset, long staged) {
    return meter.progress(
        IndexProgress.State.BACKFILLING,
        0,
        Math.max(0, endOffset - firstOffset) + staged,
        endOffset - startOffset);
  }
}
