package io.whence.source.kafka.index;

import io.whence.source.IndexProgress;
import java.util.OptionalLong;

/**
 * Estimates a download's remaining time from its average rate since the measurement began. The
 * download was at {@code initialOffset} at the time {@code initialNanos}.
 */
record DownloadMeter(long initialOffset, long initialNanos) {
  IndexProgress progress(
      IndexProgress.State state, long startOffset, long nextOffset, long endOffset) {
    long remaining = Math.max(0, endOffset - nextOffset);
    double elapsedMs = (System.nanoTime() - initialNanos) / 1e6;
    return new IndexProgress(
        state,
        nextOffset - startOffset,
        remaining,
        nextOffset > initialOffset
            ? OptionalLong.of(Math.round(elapsedMs * remaining / (nextOffset - initialOffset)))
            : OptionalLong.empty());
  }
}
