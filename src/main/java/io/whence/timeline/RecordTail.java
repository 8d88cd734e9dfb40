package io.whence.timeline;

/**
 * The newest {@linkplain Frame rows} of an active segment, which stay in plain arrays until they
 * fill a frame. Only the first {@code rowCount} elements belong to this instance; a newer instance
 * may share the arrays and use more. Time ranges are inclusive and must not be negative. Immutable.
 *
 * @param recordsBefore the number of records in all earlier rows
 * @param timestampsMs negative for a row without a timestamp
 * @param attributes may also cover earlier records
 */
@SuppressWarnings("ArrayRecordComponent")
record RecordTail(
    long[] offsets,
    long[] timestampsMs,
    int[] recordsBefore,
    int rowCount,
    int recordCount,
    Times times,
    RecordAttributes attributes) {
  static final RecordTail EMPTY =
      new RecordTail(
          new long[0],
          new long[0],
          new int[0],
          0,
          0,
          new Times(Long.MAX_VALUE, Long.MIN_VALUE, true),
          RecordAttributes.NONE);

  /**
   * The range of the timestamps.
   *
   * @param isOrdered whether every row has a timestamp, and the timestamps never decrease
   */
  record Times(long minMs, long maxMs, boolean isOrdered) {}

  int length(int row) {
    return countBefore(row + 1) - recordsBefore[row];
  }

  private int countBefore(int row) {
    return row < rowCount ? recordsBefore[row] : recordCount;
  }

  /** Counts the records of a row that are at or above an offset. */
  private long lengthFrom(int row, long offset) {
    return Math.max(0, length(row) - Math.max(0, offset - offsets[row]));
  }

  /** Returns the first row with a record at or above an offset, or else the row count. */
  private int rowFrom(long offset) {
    int row = countLessThan(offsets, offset);
    return row > 0 && lengthFrom(row - 1, offset) > 0 ? row - 1 : row;
  }

  private int countLessThan(long[] sorted, long value) {
    if (rowCount == 0 || sorted[0] >= value) {
      return 0;
    }
    int low = 1;
    int high = rowCount;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted[middle] < value) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private boolean overlaps(long fromMs, long lastMs) {
    return times.maxMs >= fromMs && times.minMs <= lastMs;
  }

  boolean firstFrom(long offset, TimelineHit hit) {
    int row = rowFrom(offset);
    return row < rowCount
        ? hit.set(Math.max(offset, offsets[row]), timestampsMs[row], attributes)
        : hit.clear();
  }

  boolean firstIn(long startOffset, long fromMs, long lastMs, TimelineHit hit) {
    if (overlaps(fromMs, lastMs)) {
      int first = times.isOrdered ? countLessThan(timestampsMs, fromMs) : 0;
      for (int row = Math.max(first, rowFrom(startOffset)); row < rowCount; row++) {
        if (timestampsMs[row] >= fromMs && timestampsMs[row] <= lastMs) {
          return hit.set(Math.max(startOffset, offsets[row]), timestampsMs[row], attributes);
        }
      }
    }
    return hit.clear();
  }

  boolean lastIn(long fromMs, long lastMs, TimelineHit hit) {
    if (overlaps(fromMs, lastMs)) {
      boolean canSkip = times.isOrdered && lastMs < times.maxMs;
      int end = canSkip ? countLessThan(timestampsMs, lastMs + 1) : rowCount;
      for (int row = end - 1; row >= 0; row--) {
        if (timestampsMs[row] >= fromMs && timestampsMs[row] <= lastMs) {
          return hit.set(offsets[row] + length(row) - 1, timestampsMs[row], attributes);
        }
      }
    }
    return hit.clear();
  }

  /** Returns the largest timestamp at or above an offset, or a negative value if there is none. */
  long maxMsFrom(long startOffset) {
    int first = rowFrom(startOffset);
    long maxMs = first == 0 ? times.maxMs : -1;
    for (int row = first; first > 0 && row < rowCount; row++) {
      maxMs = Math.max(maxMs, timestampsMs[row]);
    }
    return maxMs;
  }

  long countBelow(long offset) {
    int row = rowFrom(offset);
    return countBefore(row) + (row < rowCount ? Math.max(0, offset - offsets[row]) : 0);
  }

  /** Adds the records of a non-empty offset range to a tally without buckets. */
  void tally(long startOffset, long endOffset, RecordTally tally) {
    int from = rowFrom(startOffset);
    int to = countLessThan(offsets, endOffset);
    if (from < to && times.isOrdered) {
      long count = countBelow(endOffset) - countBelow(startOffset);
      tally.addSummary(count, count, timestampsMs[from], timestampsMs[to - 1]);
      return;
    }
    for (int row = from; row < to; row++) {
      tally.add(timestampsMs[row], lengthFrom(row, startOffset) - lengthFrom(row, endOffset));
    }
  }

  /** Adds to a tally's buckets the records at or above an offset that are in a time range. */
  void countByTime(long startOffset, long fromMs, long lastMs, RecordTally tally) {
    int row = overlaps(fromMs, lastMs) ? rowFrom(startOffset) : rowCount;
    while (row < rowCount) {
      long ms = timestampsMs[row];
      int end = row + 1;
      if (times.isOrdered) {
        end = ms > lastMs ? rowCount : countLessThan(timestampsMs, tally.boundaryAfter(ms));
      }
      tally.add(ms, lengthFrom(row, startOffset) + countBefore(end) - countBefore(row + 1));
      row = end;
    }
  }

  long sizeInBytes() {
    return (long) offsets.length * (2 * Long.BYTES + Integer.BYTES);
  }
}
