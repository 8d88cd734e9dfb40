package io.whence.timeline;

/**
 * Decodes one frame of {@link RecordFrames}, which starts at index {@code at} of {@code words}. A
 * row is a run of records with consecutive offsets and one timestamp, usually a single record.
 * Timestamps and offsets are stored as distances above a straight line. The timestamps therefore
 * fall within a band along their line, and a search decodes only the rows where the band contains
 * the requested time. Thread safety: stateless.
 *
 * <pre>
 * word 0  from the lowest bit: 3 int8 bits per timestamp, offset and run length; int9 rows;
 *         int9 base of the run lengths, minus one;
 *         int22 height of the band in milliseconds, or all ones if the band is not usable
 * word 1  int32 slope of the timestamps (low half) and of the offsets, see {@link Steps#line}
 * word 2  start of the timestamp line          word 3  start of the offset line
 * then the timestamp distances, the offset distances, and the run lengths above their base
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

  /** No line rises this far within a frame, and shifting a smaller rise cannot overflow. */
  private static final long MAX_RISE = 1L << 40;

  private static final int PREFETCH_WORDS = 3;

  private Frame() {}

  static int rows(long[] words, int at) {
    return rows(words[at]);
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

  /** Reads the cache lines around a row's timestamp. Returns no useful value. */
  static long prefetch(long[] words, int at, int row) {
    int word = at + HEADER_WORDS + row * width(words[at], TIMESTAMP) / Long.SIZE;
    return words[Math.max(word - PREFETCH_WORDS, at)]
        + words[Math.min(word + PREFETCH_WORDS, words.length - 1)];
  }

  static long timestampMs(long[] words, int at, int row) {
    int width = width(words[at], TIMESTAMP);
    return lineMs(words, at, row) + bits(words, at, row * width, width);
  }

  private static long lineMs(long[] words, int at, int row) {
    return words[at + 2] + Steps.line((int) words[at + 1], row);
  }

  static long firstOffset(long[] words, int at, int row) {
    long header = words[at];
    int width = width(header, OFFSET);
    return words[at + 3]
        + Steps.line((int) (words[at + 1] >>> Integer.SIZE), row)
        + bits(words, at, rows(words, at) * width(header, TIMESTAMP) + row * width, width);
  }

  static long length(long[] words, int at, int row) {
    long header = words[at];
    int width = width(header, LENGTH);
    int columnBit = rows(words, at) * (width(header, TIMESTAMP) + width(header, OFFSET));
    return baseLength(header) + bits(words, at, columnBit + row * width, width);
  }

  static long lastOffset(long[] words, int at, int row) {
    return firstOffset(words, at, row) + length(words, at, row) - 1;
  }

  private static long bits(long[] words, int at, int bit, int width) {
    return Steps.bits(words, (long) (at + HEADER_WORDS) * Long.SIZE + bit, width);
  }

  /** Returns the first row with a record at or above an offset, or else the row count. */
  static int rowFrom(long[] words, int at, long offset) {
    int low = 0;
    int high = rows(words, at);
    if (offset <= firstOffset(words, at, 0)) {
      return 0;
    }
    if (hasOneRowPerOffset(words, at)) {
      return (int) Math.min(high, offset - words[at + 3]);
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (lastOffset(words, at, middle) < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static boolean hasOneRowPerOffset(long[] words, int at) {
    return width(words[at], OFFSET) == 0
        && !hasRuns(words[at])
        && words[at + 1] >>> Integer.SIZE == 1 << Steps.SLOPE_BITS;
  }

  /** Returns the first row at or after a time. It must exist, and not precede {@code fromRow}. */
  static int firstAtOrAfter(long[] words, int at, int fromRow, long timestampMs) {
    int width = width(words[at], TIMESTAMP);
    if (band(words, at) == NO_BAND || width == 0) {
      return firstIn(words, at, fromRow, timestampMs, Long.MAX_VALUE);
    }
    // Compares in the fixed-point scale of the slope, on distances that are loaded a word at a
    // time.
    int slope = (int) words[at + 1];
    long rise = Math.max(0, timestampMs - words[at + 2]);
    long needed = (rise << Steps.SLOPE_BITS) - (long) slope * fromRow;
    long mask = (1L << width) - 1;
    long distances = 0;
    int loadedBits = 0;
    for (int row = fromRow; ; row++) {
      if (loadedBits < width) {
        distances = bits(words, at, row * width, Long.SIZE);
        loadedBits = Long.SIZE;
      }
      if ((distances & mask) << Steps.SLOPE_BITS >= needed) {
        return row;
      }
      distances >>>= width;
      loadedBits -= width;
      needed -= slope;
    }
  }

  /** Returns the first row from {@code fromRow} in a non-negative, inclusive time range, or -1. */
  static int firstIn(long[] words, int at, int fromRow, long fromMs, long lastMs) {
    int rows = rows(words, at);
    for (int row = Math.max(fromRow, rowsBefore(words, at, fromMs)); row < rows; row++) {
      long ms = timestampMs(words, at, row);
      if (ms >= fromMs && ms <= lastMs) {
        return row;
      }
    }
    return -1;
  }

  /** Returns the last row below {@code end} in a non-negative, inclusive time range, or -1. */
  static int lastIn(long[] words, int at, int end, long fromMs, long lastMs) {
    for (int row = end - 1; row >= 0; row--) {
      long ms = timestampMs(words, at, row);
      if (ms >= fromMs && ms <= lastMs) {
        return row;
      }
    }
    return -1;
  }

  private static int band(long[] words, int at) {
    return (int) (words[at] >>> BAND_SHIFT);
  }

  /** Counts the leading rows whose whole band is before a non-negative time. */
  static int rowsBefore(long[] words, int at, long timestampMs) {
    int band = band(words, at);
    return band == NO_BAND ? 0 : rowOnLine(words, at, timestampMs - band);
  }

  /** Returns the row from which the whole band is after a non-negative time. */
  static int rowsUpTo(long[] words, int at, long lastMs) {
    return (lastMs == Long.MAX_VALUE || band(words, at) == NO_BAND)
        ? rows(words, at)
        : rowOnLine(words, at, lastMs + 1);
  }

  /** Returns the first row at which the line reaches a time, or else the row count. */
  private static int rowOnLine(long[] words, int at, long timestampMs) {
    long rise = timestampMs - words[at + 2];
    int slope = (int) words[at + 1];
    if (rise <= 0) {
      return 0;
    }
    return slope == 0 || rise > MAX_RISE
        ? rows(words, at)
        : (int) Math.min(rows(words, at), ((rise << Steps.SLOPE_BITS) + slope - 1) / slope);
  }

  /** Adds the records in {@code [startOffset, endOffset)}. */
  static void tally(long[] words, int at, long startOffset, long endOffset, RecordTally tally) {
    int from = rowFrom(words, at, startOffset);
    int to = rowFrom(words, at, endOffset);
    if (hasRuns(words[at])) {
      // The run that contains the end offset counts in part.
      for (int row = from; row < Math.min(to + 1, rows(words, at)); row++) {
        long first = firstOffset(words, at, row);
        long records =
            Math.min(first + length(words, at, row), endOffset) - Math.max(first, startOffset);
        if (records > 0) {
          tally.add(timestampMs(words, at, row), records);
        }
      }
    } else if (tally.hasBuckets() && band(words, at) != NO_BAND) {
      tallyAlongBand(words, at, from, to, tally);
    } else {
      tallyRows(words, at, from, to, tally);
    }
  }

  /** Decodes only the rows whose band contains a bucket boundary. */
  private static void tallyAlongBand(long[] words, int at, int from, int to, RecordTally tally) {
    int row = from;
    while (row < to) {
      long earliestMs = lineMs(words, at, row);
      long boundaryMs = tally.boundaryAfter(earliestMs);
      int uncertain = Math.min(to, Math.max(row, rowsBefore(words, at, boundaryMs)));
      tally.add(earliestMs, uncertain - row);
      row = Math.min(to, rowOnLine(words, at, boundaryMs));
      tallyRows(words, at, uncertain, row, tally);
    }
  }

  private static void tallyRows(long[] words, int at, int from, int to, RecordTally tally) {
    for (int row = from; row < to; row++) {
      tally.add(timestampMs(words, at, row), 1);
    }
  }
}
