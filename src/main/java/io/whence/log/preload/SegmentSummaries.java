package io.whence.log.preload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.LogSnapshot;
import io.whence.log.index.PreloadEvents;
import java.util.Arrays;
import java.util.List;

/**
 * Limits the memory that segments need even while their timelines are evicted: their offset and
 * time ranges, file names, and the aborted transactions that span several of them. Thread-safe.
 *
 * <ul>
 *   <li>Above a quarter of the limit, replicas merge their small segments.
 *   <li>At three quarters, backfills stop until the usage is below five eighths.
 *   <li>At the limit, the largest replicas lose their oldest segments until seven eighths are used,
 *       so no backfill downloads those again.
 * </ul>
 */
final class SegmentSummaries {
  /** A stored segment takes about 1 kB of heap, and 1.5 kB while its file is open. */
  static final int SEGMENT_BYTES = 1280;

  private final long limitBytes;
  private final List<PreloadSource> sources;
  private final PreloadEvents events;
  private volatile long usedBytes;
  private volatile boolean allowsBackfill = true;

  @GuardedBy("this")
  private boolean wasExceeded;

  SegmentSummaries(long limitBytes, List<PreloadSource> sources, PreloadEvents events) {
    this.limitBytes = limitBytes;
    this.sources = sources;
    this.events = events;
  }

  long usedBytes() {
    return usedBytes;
  }

  boolean allowsBackfill() {
    return allowsBackfill;
  }

  boolean needsMerging() {
    return usedBytes > limitBytes / 4;
  }

  /** Returns whether the summaries grow so fast that writers cannot wait for the next pass. */
  boolean isFarExceeded() {
    return usedBytes / 2 > limitBytes;
  }

  void measure() {
    usedBytes = logs().stream().mapToLong(log -> sizeOf(log.snapshot())).sum();
    allowsBackfill = usedBytes < limitBytes / 8 * (allowsBackfill ? 6 : 5);
  }

  private List<PreloadSource.Log> logs() {
    return sources.stream().flatMap(source -> source.preloadedLogs().stream()).toList();
  }

  /** Shrinks the logs if they exceed the limit. That can take an fsync for each. */
  synchronized void enforce() {
    List<PreloadSource.Log> logs = logs();
    long[] sizes = logs.stream().mapToLong(log -> sizeOf(log.snapshot())).toArray();
    if (Arrays.stream(sizes).sum() <= limitBytes) {
      wasExceeded = false;
      return;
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
    if (shrunk > 0 || !wasExceeded) {
      events.onTooManySegments(shrunk, limitBytes);
    }
    wasExceeded = true;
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
