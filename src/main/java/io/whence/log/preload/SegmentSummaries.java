package io.whence.log.preload;

import io.whence.log.LogSnapshot;
import java.util.Arrays;
import java.util.List;

/**
 * Limits the memory that segments need even while their timelines are evicted: their offset and
 * time ranges, file names and aborted transactions. Backfills stop at three quarters of the limit.
 * At the limit, the logs that use the most lose their oldest segments until seven eighths are used,
 * so a backfill never downloads them again. One thread at a time may call {@link #enforce}.
 */
final class SegmentSummaries {
  /** The heap of a stored segment, including an open file and a READ_COMMITTED view. */
  static final int SEGMENT_BYTES = 1280;

  private final long limitBytes;
  private volatile long usedBytes;

  SegmentSummaries(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  long usedBytes() {
    return usedBytes;
  }

  boolean allowsBackfill() {
    return usedBytes < limitBytes - limitBytes / 4;
  }

  /** Measures the logs, shrinks them if necessary, and returns how many it shrank. */
  int enforce(List<PreloadSource.Log> logs) {
    long[] sizes = logs.stream().mapToLong(log -> sizeOf(log.snapshot())).toArray();
    usedBytes = Arrays.stream(sizes).sum();
    if (usedBytes <= limitBytes) {
      return 0;
    }
    long maxBytes = maxBytesPerLog(sizes, limitBytes - limitBytes / 8);
    int shrunk = 0;
    for (int i = 0; i < sizes.length; i++) {
      int count = logs.get(i).snapshot().segmentCount();
      if (sizes[i] > maxBytes
          && logs.get(i).shrink().test(count - (int) (count * maxBytes / sizes[i]))) {
        shrunk++;
      }
    }
    return shrunk;
  }

  private static long sizeOf(LogSnapshot log) {
    return (long) SEGMENT_BYTES * log.segmentCount() + log.transactions().sizeInBytes();
  }

  /** Returns the largest cap for each log that keeps their sum within {@code totalBytes}. */
  private static long maxBytesPerLog(long[] sizes, long totalBytes) {
    long remaining = totalBytes;
    int uncapped = sizes.length;
    for (long size : Arrays.stream(sizes).sorted().toArray()) {
      if (size > remaining / uncapped) {
        return remaining / uncapped;
      }
      remaining -= size;
      uncapped--;
    }
    return totalBytes;
  }
}
