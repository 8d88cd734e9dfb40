package io.whence.source.kafka.index;

import io.whence.source.IndexProgress;
import java.util.OptionalLong;

/** Estimates a download's remaining time from its average rate since the measurement began. The download was at {@code initialOffset} at the time {@code initialNanos}. */
record DownloadMeter(long sinceOffset, long sinceNanos) {
  IndexProgress progress(
      IndexProgress.State state, long startOffset, long nextOffset, long endOffset) {
    long remaining = Math.max(0, endOffset - nextOffset);
    double elapsedMs = (System.nanoTime() - sinceNanos) / 1e6;
    return new IndexProgress(
        state,
        nextOffset - startOffset,
        remaining,
        nextOffset > sinceOffset
            ? OptionalLong.of(Math.round(elapsedMs * remaining / (nextOffset - sinceOffset)))
            : OptionalLong.empty());
  }
}
