package io.whence.log;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The aborted transactions of a log, append-only and in marker order. Thread safety: one writer,
 * many readers. A reader of an older snapshot may see later aborts, but none of their records is
 * stable in that snapshot.
 */
final class AbortedSpans {
  private static final int INITIAL_CAPACITY = 4;

  private final ConcurrentHashMap<Long, OfProducer> byProducer = new ConcurrentHashMap<>();

  /**
   * One producer's transactions in offset order, from the first record to the marker. Elements from
   * {@code count} on may belong to a newer instance.
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record OfProducer(long[] starts, long[] markers, int count) {
    OfProducer plus(long startOffset, long markerOffset) {
      boolean full = count == starts.length;
      int capacity = Math.max(INITIAL_CAPACITY, 2 * count);
      long[] newStarts = full ? Arrays.copyOf(starts, capacity) : starts;
      long[] newMarkers = full ? Arrays.copyOf(markers, capacity) : markers;
      newStarts[count] = startOffset;
      newMarkers[count] = markerOffset;
      return new OfProducer(newStarts, newMarkers, count + 1);
    }

    /** Returns the first transaction whose marker is after an offset, or else the count. */
    int firstEndingAfter(long offset) {
      int low = 0;
      int high = count;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (markers[middle] <= offset) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /** Relies on a producer's transactions never overlapping. */
    boolean intersects(long startOffset, long endOffset) {
      int first = firstEndingAfter(startOffset);
      return first < count && starts[first] < endOffset;
    }
  }

  /** Adds a transaction, whose marker must follow the producer's earlier ones. */
  void add(long producerId, long startOffset, long markerOffset) {
    OfProducer before =
        byProducer.getOrDefault(producerId, new OfProducer(new long[0], new long[0], 0));
    byProducer.put(producerId, before.plus(startOffset, markerOffset));
  }

  boolean isEmpty() {
    return byProducer.isEmpty();
  }

  /** Returns whether an aborted transaction overlaps an offset range. */
  boolean intersect(long startOffset, long endOffset) {
    for (OfProducer spans : byProducer.values()) {
      if (spans.intersects(startOffset, endOffset)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a hash of the aborted transactions within an offset range. */
  long fingerprint(long startOffset, long endOffset) {
    long sum = 0;
    for (Map.Entry<Long, OfProducer> each : byProducer.entrySet()) {
      OfProducer spans = each.getValue();
      int i = spans.firstEndingAfter(startOffset);
      while (i < spans.count && spans.starts[i] < endOffset) {
        long start = Math.max(startOffset, spans.starts[i]);
        long end = Math.min(endOffset, spans.markers[i]);
        sum += mixed(mixed(mixed(each.getKey()) + start) + end);
        i++;
      }
    }
    return sum;
  }

  /** The finalizer of MurmurHash3. */
  private static long mixed(long value) {
    long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return mixed ^ (mixed >>> 33);
  }

  /** Returns whether a producer's batch belongs to an aborted transaction. */
  boolean contains(long producerId, long baseOffset) {
    OfProducer spans = byProducer.get(producerId);
    return spans != null && spans.intersects(baseOffset, baseOffset + 1);
  }
}
