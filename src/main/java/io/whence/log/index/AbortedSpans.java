package io.whence.log.index;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The offset ranges (<i>spans</i>) of aborted transactions. Each span extends from a transaction's
 * first record to its abort marker. Spans are only appended, in the order of their markers. Safe
 * for one writer and many concurrent readers. A reader of an older log snapshot may see
 * transactions that were aborted later. This is harmless, because the records of those transactions
 * are at or above that snapshot's last stable offset.
 */
public final class AbortedSpans {
  /** Has no spans, and must not be given any. */
  public static final AbortedSpans NONE = new AbortedSpans();

  private static final int INITIAL_CAPACITY = 4;

  /** The memory of a producer's map entry and array headers. */
  private static final int PRODUCER_BYTES = 128;

  private final ConcurrentHashMap<Long, ProducerSpans> byProducer = new ConcurrentHashMap<>();
  private final AtomicLong sizeInBytes = new AtomicLong();

  /**
   * The spans of one producer's aborted transactions, in offset order. Array elements at {@code
   * count} and above may belong to a newer instance that shares the arrays.
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record ProducerSpans(long[] startOffsets, long[] markerOffsets, int count) {
    static final ProducerSpans EMPTY = new ProducerSpans(new long[0], new long[0], 0);

    ProducerSpans withSpan(long startOffset, long markerOffset) {
      boolean full = count == startOffsets.length;
      int capacity = Math.max(INITIAL_CAPACITY, 2 * count);
      long[] newStartOffsets = full ? Arrays.copyOf(startOffsets, capacity) : startOffsets;
      long[] newMarkerOffsets = full ? Arrays.copyOf(markerOffsets, capacity) : markerOffsets;
      newStartOffsets[count] = startOffset;
      newMarkerOffsets[count] = markerOffset;
      return new ProducerSpans(newStartOffsets, newMarkerOffsets, count + 1);
    }

    long sizeInBytes() {
      return count == 0 ? 0 : PRODUCER_BYTES + 2L * Long.BYTES * startOffsets.length;
    }

    /**
     * Returns the index of the first transaction whose marker is after an offset, or {@code count}
     * if there is none.
     */
    int firstEndingAfter(long offset) {
      int low = 0;
      int high = count;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (markerOffsets[middle] <= offset) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    /**
     * Returns whether a transaction overlaps an offset range. Checking one candidate suffices,
     * because a producer's transactions never overlap each other.
     */
    boolean overlaps(long startOffset, long endOffset) {
      int first = firstEndingAfter(startOffset);
      return first < count && startOffsets[first] < endOffset;
    }
  }

  /**
   * Returns the aborted transactions whose marker is among a segment's events. A span starts at the
   * transaction's first record in that segment.
   */
  public static AbortedSpans of(List<TransactionEvent> events) {
    AbortedSpans spans = new AbortedSpans();
    Map<Long, Long> open = new HashMap<>();
    for (TransactionEvent event : events) {
      if (event.kind() == TransactionEvent.Kind.DATA) {
        open.putIfAbsent(event.producerId(), event.offset());
      } else {
        Long startOffset = open.remove(event.producerId());
        if (startOffset != null && event.kind() == TransactionEvent.Kind.ABORT) {
          spans.add(event.producerId(), startOffset, event.offset());
        }
      }
    }
    return spans.isEmpty() ? NONE : spans;
  }

  /** Adds an aborted transaction. Each producer's transactions must be added in offset order. */
  public void add(long producerId, long startOffset, long markerOffset) {
    ProducerSpans previous = byProducer.getOrDefault(producerId, ProducerSpans.EMPTY);
    ProducerSpans updated = previous.withSpan(startOffset, markerOffset);
    byProducer.put(producerId, updated);
    sizeInBytes.addAndGet(updated.sizeInBytes() - previous.sizeInBytes());
  }

  /** A condition on a span. */
  @FunctionalInterface
  public interface Filter {
    boolean test(long producerId, long startOffset, long markerOffset);
  }

  /** Returns a copy with only the spans that a filter accepts. */
  public AbortedSpans filter(Filter filter) {
    AbortedSpans copy = new AbortedSpans();
    byProducer.forEach(
        (producerId, spans) -> {
          for (int i = 0; i < spans.count; i++) {
            if (filter.test(producerId, spans.startOffsets[i], spans.markerOffsets[i])) {
              copy.add(producerId, spans.startOffsets[i], spans.markerOffsets[i]);
            }
          }
        });
    return copy;
  }

  public long sizeInBytes() {
    return sizeInBytes.get();
  }

  public boolean isEmpty() {
    return byProducer.isEmpty();
  }

  /** Returns whether an aborted transaction overlaps an offset range. */
  public boolean overlaps(long startOffset, long endOffset) {
    for (ProducerSpans spans : byProducer.values()) {
      if (spans.overlaps(startOffset, endOffset)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a hash of the spans within an offset range, which is the sum of their hashes. */
  public long hashOfRange(long startOffset, long endOffset) {
    long sum = 0;
    for (Map.Entry<Long, ProducerSpans> entry : byProducer.entrySet()) {
      ProducerSpans spans = entry.getValue();
      int i = spans.firstEndingAfter(startOffset);
      while (i < spans.count && spans.startOffsets[i] < endOffset) {
        long start = Math.max(startOffset, spans.startOffsets[i]);
        long end = Math.min(endOffset, spans.markerOffsets[i]);
        sum += mix(mix(mix(entry.getKey()) + start) + end);
        i++;
      }
    }
    return sum;
  }

  /** Mixes the bits of a value with MurmurHash3's finalization step. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return mixed ^ (mixed >>> 33);
  }

  /** Returns whether a producer's batch belongs to an aborted transaction. */
  public boolean contains(long producerId, long baseOffset) {
    ProducerSpans spans = byProducer.get(producerId);
    return spans != null && spans.overlaps(baseOffset, baseOffset + 1);
  }
}
