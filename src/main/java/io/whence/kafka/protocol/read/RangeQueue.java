package io.whence.kafka.protocol.read;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.ToLongFunction;

/**
 * Selects the ranges that are fetched together: the first unfinished ones, for as long as their
 * next fetches fit a fixed number of bytes. Many short ranges thus share a round trip. Not
 * thread-safe.
 */
final class RangeQueue {
  /** The limit in bytes, as a number of fetches of {@code max.partition.fetch.bytes}. */
  static final int FULL_FETCHES = 8;

  private final List<FetchRange> ranges;
  private final int maxPartitionBytes;
  private final List<RangeCursor> active = new ArrayList<>();

  /** The started ranges that are not active. */
  private final Queue<RangeCursor> waiting =
      new PriorityQueue<>(Comparator.comparingInt(cursor -> cursor.rangeIndex));

  private int startedRanges;

  RangeQueue(List<FetchRange> ranges, int maxPartitionBytes) {
    this.ranges = ranges;
    this.maxPartitionBytes = maxPartitionBytes;
  }

  /** Returns a view that is empty only if {@link #update} has found all ranges complete. */
  List<RangeCursor> active() {
    return Collections.unmodifiableList(active);
  }

  /** Drops the complete ranges, and fits the others to the limit, because their fetches grow. */
  void update(long maxRecords) {
    active.removeIf(cursor -> cursor.offset >= cursor.range.endOffset());
    ToLongFunction<RangeCursor> bytes = cursor -> cursor.fetchBytes(maxRecords, maxPartitionBytes);
    long spareBytes =
        (long) FULL_FETCHES * maxPartitionBytes - active.stream().mapToLong(bytes).sum();
    for (int i = active.size() - 1; i >= 0 && spareBytes < 0; i--) {
      if (!active.get(i).inFlight) {
        spareBytes += bytes.applyAsLong(active.get(i));
        waiting.add(active.remove(i));
      }
    }
    while (hasWaiting() && bytes.applyAsLong(waiting.element()) <= spareBytes) {
      spareBytes -= bytes.applyAsLong(waiting.element());
      active.add(waiting.remove());
    }
  }

  private boolean hasWaiting() {
    if (waiting.isEmpty() && startedRanges < ranges.size()) {
      waiting.add(new RangeCursor(startedRanges, ranges.get(startedRanges)));
      startedRanges++;
    }
    return !waiting.isEmpty();
  }
}
