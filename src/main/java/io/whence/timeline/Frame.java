package io.whence.timeline;

/**
 * Decodes a <em>frame</em>: a bit-packed block of a few hundred rows, whose header is at index
 * {@code frame} of a {@linkplain Page page}. A <em>row</em> is a run of records with consecutive
 * offsets and one timestamp, usually a single record. Stateless.
 *
 * <p>A straight line is fitted to the timestamps, and another to the offsets. Each value is stored
 * as its distance above its line. A timestamp that is far from the others is an {@linkplain
 * FrameExceptions exception}, and the column holds a filler in its place. A row's <em>band</em> is
 * the range that its column value can have: from the line to the line plus the largest distance. A
 * search decodes only the rows whose band contains the requested time.
 *
 * <pre>
 * word -2  with STEPS: the rows of the last seven running maxima, last first, in 9 bits each
 * word -1  with STEPS: likewise for the running minima, counted from the end of the frame
 * word 0   from the lowest bit:
 *            7, 6, 6 bits  widths of the timestamp, offset and length columns
 *            9 bits        row count
 *            9 bits        base length, minus one
 *            22 bits       height of the band in milliseconds; all ones if there is no usable band
 *            5 bits        flags
 * word 1   int32 slopes of the timestamp line (low half) and the offset line
 * word 2   value of the timestamp line at row 0
 * word 3   value of the offset line at row 0
 * then     the timestamp distances, the offset distances, and the lengths minus the base
 * then     with EXCEPTIONS, from the next word: the exceptions
 * </pre>
 */
final class Frame {
  static final int HEADER_WORDS = 4;
  static final int STEP_WORDS = 2;
  static final int STEP_COUNT = 7;

  static final int ROW_BITS = 9;
  static final int MAX_ROWS = (1 << ROW_BITS) - 1;
  static final int MAX_BASE_LENGTH = 1 << 9;
  static final int NO_BAND = (1 << 22) - 1;

  /** Slopes are fixed-point numbers with this many fractional bits. */
  static final int SLOPE_BITS = 10;

  static final int OFFSET_WIDTH_SHIFT = 7;
  static final int LENGTH_WIDTH_SHIFT = 13;
  static final int ROWS_SHIFT = 19;
  static final int BASE_LENGTH_SHIFT = 28;
  static final int BAND_SHIFT = 37;

  /** Every row has a timestamp, and the timestamps never decrease. */
  static final long ORDERED = 1L << 59;

  /** Each row ends where the next begins. One more offset then replaces the length column. */
  static final long DENSE = 1L << 60;

  /** Some row has several records. */
  static final long RUNS = 1L << 61;

  /** The band is too high to narrow a search, so the likeliest results are listed. */
  static final long STEPS = 1L << 62;

  static final long EXCEPTIONS = 1L << 63;

  private Frame() {}

  static boolean has(long[] page, int frame, long flags) {
    return (page[frame] & flags) != 0;
  }

  /** The return value only keeps the JIT compiler from removing the reads. */
  static long prefetchHeader(long[] page, int frame) {
    return page[frame - STEP_WORDS] + page[frame + HEADER_WORDS - 1];
  }

  static int rows(long[] page, int frame) {
    return (int) (page[frame] >>> ROWS_SHIFT) & MAX_ROWS;
  }

  static int band(long[] page, int frame) {
    return (int) (page[frame] >>> BAND_SHIFT) & NO_BAND;
  }

  static int timestampWidth(long[] page, int frame) {
    return (int) page[frame] & 0x7f;
  }

  private static int offsetWidth(long[] page, int frame) {
    return (int) (page[frame] >>> OFFSET_WIDTH_SHIFT) & 0x3f;
  }

  private static int lengthWidth(long[] page, int frame) {
    return (int) (page[frame] >>> LENGTH_WIDTH_SHIFT) & 0x3f;
  }

  /** Returns the index of the first word after the columns. */
  static int columnsEnd(long[] page, int frame) {
    int offsetWidth = offsetWidth(page, frame);
    int rowBits = timestampWidth(page, frame) + offsetWidth + lengthWidth(page, frame);
    int bits = rows(page, frame) * rowBits + (has(page, frame, DENSE) ? offsetWidth : 0);
    return frame + HEADER_WORDS + Bits.toWords(bits);
  }

  /** Returns how far a line with a fixed-point slope has risen at a row. */
  static long rise(int slope, int row) {
    return ((long) slope * row) >> SLOPE_BITS;
  }

  static int timestampSlope(long[] page, int frame) {
    return (int) page[frame + 1];
  }

  static long lineMs(long[] page, int frame, int row) {
    return page[frame + 2] + rise(timestampSlope(page, frame), row);
  }

  /** Returns the value in the timestamp column, which is a filler if the row is an exception. */
  static long columnMs(long[] page, int frame, int row) {
    int width = timestampWidth(page, frame);
    return lineMs(page, frame, row) + Bits.read(page, frame + HEADER_WORDS, row * width, width);
  }

  static long timestampMs(long[] page, int frame, int row) {
    int exception = FrameExceptions.indexOf(page, frame, row);
    return exception < 0
        ? columnMs(page, frame, row)
        : FrameExceptions.timestampMs(page, frame, exception);
  }

  /** Returns a lower bound of the frame's offsets. */
  static long offsetBound(long[] page, int frame) {
    return page[frame + 3];
  }

  static long firstOffset(long[] page, int frame, int row) {
    int width = offsetWidth(page, frame);
    int bit = rows(page, frame) * timestampWidth(page, frame) + row * width;
    return page[frame + 3]
        + rise((int) (page[frame + 1] >>> Integer.SIZE), row)
        + Bits.read(page, frame + HEADER_WORDS, bit, width);
  }

  static long length(long[] page, int frame, int row) {
    if (!has(page, frame, RUNS)) {
      return 1;
    }
    if (has(page, frame, DENSE)) {
      return firstOffset(page, frame, row + 1) - firstOffset(page, frame, row);
    }
    int width = lengthWidth(page, frame);
    int bit = rows(page, frame) * (timestampWidth(page, frame) + offsetWidth(page, frame));
    int base = 1 + ((int) (page[frame] >>> BASE_LENGTH_SHIFT) & (MAX_BASE_LENGTH - 1));
    return base + Bits.read(page, frame + HEADER_WORDS, bit + row * width, width);
  }

  static long lastOffset(long[] page, int frame, int row) {
    return has(page, frame, DENSE)
        ? firstOffset(page, frame, row + 1) - 1
        : firstOffset(page, frame, row) + length(page, frame, row) - 1;
  }

  /** Counts the records of a row that are at or above an offset. */
  static long lengthFrom(long[] page, int frame, int row, long startOffset) {
    long length = length(page, frame, row);
    return startOffset <= offsetBound(page, frame)
        ? length
        : Math.max(0, length - Math.max(0, startOffset - firstOffset(page, frame, row)));
  }

  /** Counts the records of the rows {@code [from, to)}. */
  static long recordCount(long[] page, int frame, int from, int to) {
    if (!has(page, frame, RUNS)) {
      return (long) to - from;
    }
    if (has(page, frame, DENSE)) {
      return firstOffset(page, frame, to) - firstOffset(page, frame, from);
    }
    long count = 0;
    for (int row = from; row < to; row++) {
      count += length(page, frame, row);
    }
    return count;
  }

  /**
   * Returns the first row with a record at or above an offset, or else the row count. The rows must
   * be in offset order.
   */
  static int rowFrom(long[] page, int frame, long offset) {
    if (offset <= offsetBound(page, frame)) {
      return 0;
    }
    int low = 0;
    int high = rows(page, frame);
    if (has(page, frame, DENSE) && !has(page, frame, RUNS)) {
      return (int) Math.min(high, offset - offsetBound(page, frame));
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (lastOffset(page, frame, middle) < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
