package io.whence.log;

import java.util.Arrays;

/**
 * Lists the stored segments that contain whole aborted transactions. The offset ranges of those
 * transactions are not in memory: a reader derives them from the segment's transaction events. Only
 * a hash of them remains here. Immutable.
 */
final class StoredAborts {
  static final StoredAborts NONE = new StoredAborts(new long[0]);

  private static final int START = 0;
  private static final int END = 1;
  private static final int HASH = 2;
  private static final int FIELDS = 3;

  /** The fields of each segment, in offset order. */
  private final long[] entries;

  private StoredAborts(long[] entries) {
    this.entries = entries;
  }

  /** Returns the index of the first entry that ends above an offset, or the array's length. */
  private int firstEndingAfter(long offset) {
    int low = 0;
    int high = entries.length / FIELDS;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries[middle * FIELDS + END] <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low * FIELDS;
  }

  private int firstStartingFrom(int fromIndex, long offset) {
    int index = fromIndex;
    while (index < entries.length && entries[index + START] < offset) {
      index += FIELDS;
    }
    return index;
  }

  /** Returns a copy in which a segment replaces those that it overlaps. */
  StoredAborts with(long startOffset, long endOffset, long hash) {
    return replace(startOffset, endOffset, new long[] {startOffset, endOffset, hash});
  }

  /** Returns a copy without the segments that overlap an offset range. */
  StoredAborts without(long startOffset, long endOffset) {
    return overlaps(startOffset, endOffset) ? replace(startOffset, endOffset, new long[0]) : this;
  }

  private StoredAborts replace(long startOffset, long endOffset, long[] entry) {
    int from = firstEndingAfter(startOffset);
    int to = firstStartingFrom(from, endOffset);
    long[] copy = Arrays.copyOf(entries, entries.length - (to - from) + entry.length);
    System.arraycopy(entry, 0, copy, from, entry.length);
    System.arraycopy(entries, to, copy, from + entry.length, entries.length - to);
    return new StoredAborts(copy);
  }

  /** Returns a copy with only the segments that end above an offset. */
  StoredAborts endingAfter(long offset) {
    return new StoredAborts(Arrays.copyOfRange(entries, firstEndingAfter(offset), entries.length));
  }

  boolean isEmpty() {
    return entries.length == 0;
  }

  boolean overlaps(long startOffset, long endOffset) {
    int index = firstEndingAfter(startOffset);
    return index < entries.length && entries[index + START] < endOffset;
  }

  /** Returns the sum of the hashes of the segments that overlap an offset range. */
  long hashOfRange(long startOffset, long endOffset) {
    int from = firstEndingAfter(startOffset);
    int to = firstStartingFrom(from, endOffset);
    long sum = 0;
    for (int index = from; index < to; index += FIELDS) {
      sum += entries[index + HASH];
    }
    return sum;
  }

  long sizeInBytes() {
    return (long) entries.length * Long.BYTES;
  }
}
