package io.whence.timeline;

import java.util.Arrays;

/** Uncompressed {@linkplain Frame rows} on their way into frames. Not thread-safe. */
final class Rows {
  private static final int RADIX_BITS = 11;
  private static final int RADIX = 1 << RADIX_BITS;

  private long[] timestampsMs;
  private long[] offsets;
  private long[] lengths;
  private int count;

  Rows(int capacity) {
    timestampsMs = new long[capacity];
    offsets = new long[capacity];
    lengths = new long[capacity];
  }

  void add(long timestampMs, long offset, long length) {
    if (count == offsets.length) {
      int capacity = Math.max(16, 2 * count);
      timestampsMs = Arrays.copyOf(timestampsMs, capacity);
      offsets = Arrays.copyOf(offsets, capacity);
      lengths = Arrays.copyOf(lengths, capacity);
    }
    timestampsMs[count] = timestampMs;
    offsets[count] = offset;
    lengths[count++] = length;
  }

  int count() {
    return count;
  }

  long timestampMs(int row) {
    return timestampsMs[row];
  }

  long offset(int row) {
    return offsets[row];
  }

  long length(int row) {
    return lengths[row];
  }

  /** Sorts the rows by timestamp with a radix sort. No timestamp may be negative. */
  void sortByTime() {
    long minMs = Arrays.stream(timestampsMs, 0, count).min().orElse(0);
    long spanMs = Arrays.stream(timestampsMs, 0, count).max().orElse(0) - minMs;
    int[] order = new int[count];
    int[] next = new int[count];
    Arrays.setAll(order, row -> row);
    for (int shift = 0; shift < Long.SIZE && spanMs >>> shift != 0; shift += RADIX_BITS) {
      int[] starts = new int[RADIX + 1];
      for (int row = 0; row < count; row++) {
        starts[digit(row, minMs, shift) + 1]++;
      }
      for (int digit = 0; digit < RADIX; digit++) {
        starts[digit + 1] += starts[digit];
      }
      for (int row : order) {
        next[starts[digit(row, minMs, shift)]++] = row;
      }
      int[] sorted = next;
      next = order;
      order = sorted;
    }
    timestampsMs = reordered(timestampsMs, order);
    offsets = reordered(offsets, order);
    lengths = reordered(lengths, order);
  }

  private int digit(int row, long minMs, int shift) {
    return (int) ((timestampsMs[row] - minMs) >>> shift) & (RADIX - 1);
  }

  private static long[] reordered(long[] values, int[] order) {
    long[] result = new long[order.length];
    for (int i = 0; i < order.length; i++) {
      result[i] = values[order[i]];
    }
    return result;
  }
}
