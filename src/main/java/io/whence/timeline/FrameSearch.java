package io.whence.timeline;

/**
 * Finds the rows of a {@link Frame} by time. Time ranges are inclusive and must not be negative.
 * Stateless.
 */
final class FrameSearch {
  /** No line rises further within a frame, and a rise this large fits the slope's format. */
  private static final long MAX_RISE = 1L << 40;

  private static final int PREFETCH_WORDS = 3;

  private FrameSearch() {}

  /**
   * Loads the cache lines in which a search for a time is likely to end. The return value only
   * keeps the JIT compiler from removing the reads.
   */
  static long prefetch(long[] page, int frame, long timestampMs, boolean forFirst) {
    if (Frame.has(page, frame, Frame.STEPS)) {
      long steps = page[forFirst ? frame - 2 : frame - 1];
      long sum = 0;
      for (int step = 0; step < Frame.STEP_COUNT; step++) {
        sum += page[Math.min(wordOf(page, frame, stepRow(steps, step)), page.length - 1)];
      }
      return sum;
    }
    int word =
        wordOf(page, frame, bandsBefore(page, frame, timestampMs - (Frame.band(page, frame) >> 1)));
    return page[word - PREFETCH_WORDS] + page[Math.min(word + PREFETCH_WORDS, page.length - 1)];
  }

  private static int wordOf(long[] page, int frame, int row) {
    return frame + Frame.HEADER_WORDS + row * Frame.timestampWidth(page, frame) / Long.SIZE;
  }

  private static int stepRow(long steps, int step) {
    return (int) (steps >>> (step * Frame.ROW_BITS)) & Frame.MAX_ROWS;
  }

  /** Returns the first row at or after a time. Such a row must exist. */
  static int firstAtOrAfter(long[] page, int frame, long timestampMs) {
    if (Frame.has(page, frame, Frame.ORDERED)) {
      return rowsBefore(page, frame, timestampMs);
    }
    int row =
        Frame.has(page, frame, Frame.STEPS)
            ? searchSteps(page, frame, page[frame - 2], timestampMs, Long.MAX_VALUE)
            : -1;
    if (row >= 0) {
      return row;
    }
    return Frame.has(page, frame, Frame.EXCEPTIONS) || Frame.band(page, frame) == Frame.NO_BAND
        ? firstIn(page, frame, 0, timestampMs, Long.MAX_VALUE)
        : scanColumn(page, frame, rowsBefore(page, frame, timestampMs), timestampMs);
  }

  /** Returns the last row at or before a time. Such a row must exist. */
  static int lastAtOrBefore(long[] page, int frame, long timestampMs) {
    if (Frame.has(page, frame, Frame.ORDERED)) {
      return rowsUpTo(page, frame, timestampMs) - 1;
    }
    int row =
        Frame.has(page, frame, Frame.STEPS)
            ? searchSteps(page, frame, page[frame - 1], 0, timestampMs)
            : -1;
    return row >= 0 ? row : lastIn(page, frame, 0, timestampMs);
  }

  /** Returns the last listed row in a time range, or -1 if an unlisted one may follow it. */
  private static int searchSteps(long[] page, int frame, long steps, long fromMs, long lastMs) {
    int best = stepRow(steps, 0);
    for (int step = 1; step < Frame.STEP_COUNT; step++) {
      int row = stepRow(steps, step);
      long ms = Frame.timestampMs(page, frame, row);
      if (row == best || ms < fromMs || ms > lastMs) {
        return best; // A short list repeats its last row.
      }
      best = row;
    }
    return -1;
  }

  /** For speed, compares in the slope's fixed-point format and loads 64 bits at a time. */
  private static int scanColumn(long[] page, int frame, int fromRow, long timestampMs) {
    int width = Frame.timestampWidth(page, frame);
    int slope = Frame.timestampSlope(page, frame);
    long rise = Math.max(0, timestampMs - Frame.lineMs(page, frame, 0));
    long requiredDistance = (rise << Frame.SLOPE_BITS) - (long) slope * fromRow;
    long mask = (1L << width) - 1;
    long distances = 0;
    int loadedBits = 0;
    for (int row = fromRow; ; row++) {
      if (loadedBits < width) {
        distances = Bits.read(page, frame + Frame.HEADER_WORDS, row * width, Long.SIZE);
        loadedBits = Long.SIZE;
      }
      if ((distances & mask) << Frame.SLOPE_BITS >= requiredDistance) {
        return row;
      }
      distances >>>= width;
      loadedBits -= width;
      requiredDistance -= slope;
    }
  }

  /** Returns the first row from {@code fromRow} on that is in a time range, or -1. */
  static int firstIn(long[] page, int frame, int fromRow, long fromMs, long lastMs) {
    int found = -1;
    int end = rowsUpTo(page, frame, lastMs);
    for (int row = Math.max(fromRow, rowsBefore(page, frame, fromMs)); row < end; row++) {
      if (isColumnMatch(page, frame, row, fromMs, lastMs)) {
        found = row;
        break;
      }
    }
    int exceptions = FrameExceptions.count(page, frame);
    for (int i = 0; i < exceptions; i++) {
      long ms = FrameExceptions.timestampMs(page, frame, i);
      if (ms >= fromMs && ms <= lastMs && FrameExceptions.row(page, frame, i) >= fromRow) {
        int row = FrameExceptions.row(page, frame, i);
        return found < 0 ? row : Math.min(found, row);
      }
    }
    return found;
  }

  /** Returns the last row in a time range, or -1. */
  static int lastIn(long[] page, int frame, long fromMs, long lastMs) {
    int found = -1;
    int start = rowsBefore(page, frame, fromMs);
    for (int row = rowsUpTo(page, frame, lastMs) - 1; row >= start; row--) {
      if (isColumnMatch(page, frame, row, fromMs, lastMs)) {
        found = row;
        break;
      }
    }
    for (int i = FrameExceptions.count(page, frame) - 1; i >= 0; i--) {
      long ms = FrameExceptions.timestampMs(page, frame, i);
      if (ms >= fromMs && ms <= lastMs) {
        return Math.max(found, FrameExceptions.row(page, frame, i));
      }
    }
    return found;
  }

  private static boolean isColumnMatch(long[] page, int frame, int row, long fromMs, long lastMs) {
    long ms = Frame.columnMs(page, frame, row);
    return ms >= fromMs && ms <= lastMs && FrameExceptions.indexOf(page, frame, row) < 0;
  }

  /**
   * Counts the leading rows whose column value is certainly below a time. In an ordered frame,
   * those are all rows below that time.
   */
  static int rowsBefore(long[] page, int frame, long timestampMs) {
    int band = Frame.band(page, frame);
    int low = bandsBefore(page, frame, timestampMs - band);
    if (!Frame.has(page, frame, Frame.ORDERED) || band == 0) {
      return low;
    }
    int high =
        band == Frame.NO_BAND ? Frame.rows(page, frame) : bandsBefore(page, frame, timestampMs);
    for (int length = high - low; length > 0; ) {
      int half = (length + 1) >>> 1;
      // Branch-free: the difference of two timestamps cannot overflow.
      low += half & (int) ((Frame.columnMs(page, frame, low + half - 1) - timestampMs) >> 63);
      length -= half;
    }
    return low;
  }

  /**
   * Returns the first row from which every column value is certainly above a time. In an ordered
   * frame, all earlier rows are at or below that time.
   */
  static int rowsUpTo(long[] page, int frame, long lastMs) {
    if (lastMs == Long.MAX_VALUE) {
      return Frame.rows(page, frame);
    }
    if (Frame.has(page, frame, Frame.ORDERED)) {
      return rowsBefore(page, frame, lastMs + 1);
    }
    return Frame.band(page, frame) == Frame.NO_BAND
        ? Frame.rows(page, frame)
        : bandsBefore(page, frame, lastMs + 1);
  }

  /** Counts the rows whose band starts below a time, or returns 0 if the frame has no band. */
  private static int bandsBefore(long[] page, int frame, long timestampMs) {
    long rise = timestampMs - Frame.lineMs(page, frame, 0);
    if (rise <= 0 || Frame.band(page, frame) == Frame.NO_BAND) {
      return 0;
    }
    int slope = Frame.timestampSlope(page, frame);
    int rows = Frame.rows(page, frame);
    return rise > MAX_RISE || rise << Frame.SLOPE_BITS > (long) slope * rows
        ? rows
        : (int) (((rise << Frame.SLOPE_BITS) + slope - 1) / slope);
  }
}
