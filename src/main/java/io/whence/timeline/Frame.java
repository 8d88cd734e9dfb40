package io.whence.timeline;

/**
 * Decodes one frame of {@link RecordFrames}. A <em>frame</em> is a bit-packed block of a few
 * hundred rows that starts at index {@code frameStart} of the array {@code words}. A <em>row</em>
 * is a run of records with consecutive offsets and one timestamp, usually a single record.
 * Stateless.
 *
 * <p>A straight line is fitted to the timestamps, and another to the offsets. Each value is stored
 * as its distance above its line. A row's <em>band</em> is the range of timestamps that the row
 * could have: from the line's value at that row to that value plus the frame's largest distance. A
 * search decodes only the rows whose band contains the requested time.
 *
 * <pre>
 * word 0  header fields, from the lowest bit:
 *           3 x 8 bits  bit widths of the timestamp, offset and run length columns
 *           9 bits      row count
 *           9 bits      base run length, minus one
 *           22 bits     height of the band in milliseconds; all ones if there is no usable band
 * word 1  int32 slopes of the timestamp line (low half) and offset line, see {@link PackedTable#line}
 * word 2  value of the timestamp line at row 0
 * word 3  value of the offset line at row 0
 * rest    the timestamp distances, the offset distances, and the run lengths minus the base
 * </pre>
 */
final class Frame {
  static final int HEADER_WORDS = 4;
  static final int ROWS_SHIFT = 24;
  static final int BASE_LENGTH_SHIFT = 33;
  static final int BAND_SHIFT = 42;
  static final int NO_BAND = (1 << 22) - 1;
  static final int MAX_ROWS = (1 << 9) - 1;
  static final int MAX_BASE_LENGTH = 1 << 9;

  static final int TIMESTAMP = 0;
  static final int OFFSET = 1;
  static final int LENGTH = 2;

  /**
   * An upper bound on how much the value of a fitted line increases within one frame. An increase
   * up to this bound can be converted to the slope's fixed-point format without overflow.
   */
  private static final long MAX_RISE = 1L << 40;

  private static final int PREFETCH_WORDS = 3;

  private Frame() {}

  static int rows(long[] words, int frameStart) {
    return rows(words[frameStart]);
  }

  static int rows(long header) {
    return (int) (header >>> ROWS_SHIFT) & MAX_ROWS;
  }

  private static int baseLength(long header) {
    return 1 + ((int) (header >>> BASE_LENGTH_SHIFT) & (MAX_BASE_LENGTH - 1));
  }

  private static boolean hasRuns(long header) {
    return width(header, LENGTH) > 0 || baseLength(header) > 1;
  }

  static int width(long header, int column) {
    return (int) (header >>> (column * Byte.SIZE)) & 0xff;
  }

  static int sizeInWords(long header) {
    int rowBits = width(header, TIMESTAMP) + width(header, OFFSET) + width(header, LENGTH);
    return HEADER_WORDS + (rows(header) * rowBits + Long.SIZE - 1) / Long.SIZE;
  }

  /**
   * Loads the cache lines around a row's timestamp. The return value only keeps the JIT compiler
   * from removing the reads.
   */
  static long prefetch(long[] words, int frameStart, int row) {
    int word = frameStart + HEADER_WORDS + row * width(words[frameStart], TIMESTAMP) / Long.SIZE;
    return words[Math.max(word - PREFETCH_WORDS, frameStart)]
        + words[Math.min(word + PREFETCH_WORDS, words.length - 1)];
  }

  static long timestampMs(long[] words, int frameStart, int row) {
    int width = width(words[frameStart], TIMESTAMP);
    return lineMs(words, frameStart, row) + bits(words, frameStart, row * width, width);
  }

  private static long lineMs(long[] words, int frameStart, int row) {
    return words[frameStart + 2] + PackedTable.line((int) words[frameStart + 1], row);
  }

  static long firstOffset(long[] words, int frameStart, int row) {
    long header = words[frameStart];
    int width = width(header, OFFSET);
    return words[frameStart + 3]
        + PackedTable.line((int) (words[frameStart + 1] >>> Integer.SIZE), row)
        + bits(
            words,
            frameStart,
            rows(words, frameStart) * width(header, TIMESTAMP) + row * width,
            width);
  }

  static long length(long[] words, int frameStart, int row) {
    long header = words[frameStart];
    int width = width(header, LENGTH);
    int columnBit = rows(words, frameStart) * (width(header, TIMESTAMP) + width(header, OFFSET));
    return baseLength(header) + bits(words, frameStart, columnBit + row * width, width);
  }

  static long lastOffset(long[] words, int frameStart, int row) {
    return firstOffset(words, frameStart, row) + length(words, frameStart, row) - 1;
  }

  private static long bits(long[] words, int frameStart, int bit, int width) {
    return PackedTable.bits(words, (long) (frameStart + HEADER_WORDS) * Long.SIZE + bit, width);
  }

  /** Returns the first row with a record at or above an offset, or else the row count. */
  static int rowFrom(long[] words, int frameStart, long offset) {
    int low = 0;
    int high = rows(words, frameStart);
    if (offset <= firstOffset(words, frameStart, 0)) {
      return 0;
    }
    if (hasOneRowPerOffset(words, frameStart)) {
      return (int) Math.min(high, offset - words[frameStart + 3]);
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (lastOffset(words, frameStart, middle) < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static boolean hasOneRowPerOffset(long[] words, int frameStart) {
    return width(words[frameStart], OFFSET) == 0
        && !hasRuns(words[frameStart])
        && words[frameStart + 1] >>> Integer.SIZE == 1 << PackedTable.SLOPE_BITS;
  }

  /**
   * Returns the first row at or after a time. Such a row must exist, at {@code fromRow} or later.
   */
  static int firstAtOrAfter(long[] words, int frameStart, int fromRow, long timestampMs) {
    int width = width(words[frameStart], TIMESTAMP);
    if (band(words, frameStart) == NO_BAND || width == 0) {
      return firstIn(words, frameStart, fromRow, timestampMs, Long.MAX_VALUE);
    }
    // For speed, compare the values in the slope's fixed-point format, and load the packed
    // distances 64 bits at a time.
    int slope = (int) words[frameStart + 1];
    long rise = Math.max(0, timestampMs - words[frameStart + 2]);
    long requiredDistance = (rise << PackedTable.SLOPE_BITS) - (long) slope * fromRow;
    long mask = (1L << width) - 1;
    long distances = 0;
    int loadedBits = 0;
    for (int row = fromRow; ; row++) {
      if (loadedBits < width) {
        distances = bits(words, frameStart, row * width, Long.SIZE);
        loadedBits = Long.SIZE;
      }
      if ((distances & mask) << PackedTable.SLOPE_BITS >= requiredDistance) {
        return row;
      }
      distances >>>= width;
      loadedBits -= width;
      requiredDistance -= slope;
    }
  }

  /**
   * Returns the first row, starting at {@code fromRow}, whose timestamp is in {@code [fromMs,
   * lastMs]}, or -1 if there is none. The time bounds must not be negative.
   */
  static int firstIn(long[] words, int frameStart, int fromRow, long fromMs, long lastMs) {
    int rows = rows(words, frameStart);
    for (int row = Math.max(fromRow, rowsBefore(words, frameStart, fromMs)); row < rows; row++) {
      long ms = timestampMs(words, frameStart, row);
      if (ms >= fromMs && ms <= lastMs) {
        return row;
      }
    }
    return -1;
  }

  /**
   * Returns the last row before row {@code end} whose timestamp is in {@code [fromMs, lastMs]}, or
   * -1 if there is none. The time bounds must not be negative.
   */
  static int lastIn(long[] words, int frameStart, int end, long fromMs, long lastMs) {
    for (int row = end - 1; row >= 0; row--) {
      long ms = timestampMs(words, frameStart, row);
      if (ms >= fromMs && ms <= lastMs) {
        return row;
      }
    }
    return -1;
  }

  private static int band(long[] words, int frameStart) {
    return (int) (words[frameStart] >>> BAND_SHIFT);
  }

  /**
   * Returns the number of leading rows whose band lies entirely below {@code timestampMs}. A search
   * can skip these rows without decoding them. The timestamp must not be negative.
   */
  static int rowsBefore(long[] words, int frameStart, long timestampMs) {
    int band = band(words, frameStart);
    return band == NO_BAND ? 0 : firstRowWhereLineReaches(words, frameStart, timestampMs - band);
  }

  /**
   * Returns the first row whose band lies entirely above {@code lastMs}, or the row count if there
   * is none. A search can skip that row and all later rows. The timestamp must not be negative.
   */
  static int rowsUpTo(long[] words, int frameStart, long lastMs) {
    return (lastMs == Long.MAX_VALUE || band(words, frameStart) == NO_BAND)
        ? rows(words, frameStart)
        : firstRowWhereLineReaches(words, frameStart, lastMs + 1);
  }

  /**
   * Returns the first row at which the fitted line reaches a time, or the row count if it never
   * does.
   */
  private static int firstRowWhereLineReaches(long[] words, int frameStart, long timestampMs) {
    long rise = timestampMs - words[frameStart + 2];
    int slope = (int) words[frameStart + 1];
    if (rise <= 0) {
      return 0;
    }
    return slope == 0 || rise > MAX_RISE
        ? rows(words, frameStart)
        : (int)
            Math.min(
                rows(words, frameStart), ((rise << PackedTable.SLOPE_BITS) + slope - 1) / slope);
  }

  /**
   * Counts the records in {@code [startOffset, endOffset)} in a {@link RecordTally}, which may be a
   * histogram with time buckets.
   */
  static void tally(
      long[] words, int frameStart, long startOffset, long endOffset, RecordTally tally) {
    int from = rowFrom(words, frameStart, startOffset);
    int to = rowFrom(words, frameStart, endOffset);
    if (hasRuns(words[frameStart])) {
      // Only part of the run that contains the end offset is counted.
      for (int row = from; row < Math.min(to + 1, rows(words, frameStart)); row++) {
        long first = firstOffset(words, frameStart, row);
        long records =
            Math.min(first + length(words, frameStart, row), endOffset)
                - Math.max(first, startOffset);
        if (records > 0) {
          tally.add(timestampMs(words, frameStart, row), records);
        }
      }
    } else if (tally.hasBuckets() && band(words, frameStart) != NO_BAND) {
      tallyAlongBand(words, frameStart, from, to, tally);
    } else {
      tallyRows(words, frameStart, from, to, tally);
    }
  }

  /**
   * Counts a range of rows into the histogram's buckets. A row is decoded only if its band contains
   * a bucket boundary.
   */
  private static void tallyAlongBand(
      long[] words, int frameStart, int from, int to, RecordTally tally) {
    int row = from;
    while (row < to) {
      long earliestMs = lineMs(words, frameStart, row);
      long boundaryMs = tally.boundaryAfter(earliestMs);
      int firstUncertainRow =
          Math.min(to, Math.max(row, rowsBefore(words, frameStart, boundaryMs)));
      tally.add(earliestMs, firstUncertainRow - row);
      row = Math.min(to, firstRowWhereLineReaches(words, frameStart, boundaryMs));
      tallyRows(words, frameStart, firstUncertainRow, row, tally);
    }
  }

  private static void tallyRows(long[] words, int frameStart, int from, int to, RecordTally tally) {
    for (int row = from; row < to; row++) {
      tally.add(timestampMs(words, frameStart, row), 1);
    }
  }
}
