package io.whence.timeline;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;

/**
 * A bit-packed table whose first two columns, timestamps and offsets, are strictly increasing. The
 * rows are grouped into fixed-size blocks called frames. For each column, a frame stores a straight
 * line that is fitted to the values, and each value's distance above that line. The distances use
 * as many bits as the largest distance needs. The table is stored in 64-bit words. Immutable.
 *
 * <pre>
 * Frame layout:
 *   word 0               one int8 per column: the bit width of the column's distances
 *   word 1               int32 slopes of the timestamp and offset lines; other columns have slope 0
 *   one word per column  the value of the column's line at the frame's first row
 *   remaining words      the distances, column by column
 * </pre>
 */
final class PackedTable {
  /** The number of rows per frame. The last frame may have fewer. */
  static final int FRAME_ROWS = 128;

  /** Column indexes. */
  static final int TIMESTAMP = 0;

  static final int OFFSET = 1;

  /** Slopes are fixed-point numbers with this many fractional bits. */
  static final int SLOPE_BITS = 10;

  static final long[] NO_SUMS = {};

  private static final int FRAME_ROWS_LOG2 = Integer.numberOfTrailingZeros(FRAME_ROWS);
  private static final int MAX_COLUMNS = 4;

  /**
   * The limit on the rise up to which {@link #candidateRows} can use the fitted line without
   * overflow. The rise of a timestamp is its difference from the line's value at the frame's first
   * row.
   */
  private static final long MAX_ESTIMATED_RISE = 1L << 50;

  private static final int MAX_ESTIMATED_WIDTH = 50;
  private static final int OVERHEAD_BYTES = 96;
  private static final int WORD_BITS_LOG2 = 6;
  private static final int MAX_FRAMES_FOR_LINEAR_SEARCH = 4;
  private static final int CACHE_LINE_WORDS = 8;
  private static final int LENGTH_SHIFT = 8;
  private static final int ROW_MASK = (1 << LENGTH_SHIFT) - 1;

  private final int rowCount;
  private final int columnCount;

  /**
   * A directory with each frame's first timestamp and position, followed by the frames. Using a
   * single array avoids two cache misses per search.
   */
  private final long[] words;

  private final int frameCount;

  /** The average number of frames per millisecond, used for interpolation search. */
  private final double framesPerMs;

  /**
   * Creates a table from a copy of already packed frames.
   *
   * @throws IllegalArgumentException if the words are malformed
   */
  PackedTable(int rowCount, int columnCount, LongBuffer packed) {
    if (rowCount < 0 || columnCount < 2 || columnCount > MAX_COLUMNS) {
      throw new IllegalArgumentException(rowCount + " rows of " + columnCount + " columns");
    }
    this.rowCount = rowCount;
    this.columnCount = columnCount;
    frameCount = (int) (((long) rowCount + FRAME_ROWS - 1) / FRAME_ROWS);
    if (frameCount > packed.remaining()) {
      throw new IllegalArgumentException(rowCount + " rows in " + packed.remaining() + " words");
    }
    words = new long[directoryWords() + packed.remaining()];
    packed.get(words, directoryWords(), packed.remaining());
    long frameStart = directoryWords();
    for (int frame = 0; frame < frameCount; frame++) {
      if (frameStart + headerWords(columnCount) > words.length) {
        throw new IllegalArgumentException("frame " + frame + " of " + frameCount + " is missing");
      }
      words[2 * frame + 1] = frameStart;
      frameStart += frameWords(words[(int) frameStart], columnCount, frameRowCount(frame));
      if (frameStart > words.length) {
        throw new IllegalArgumentException(
            "frame " + frame + " of " + frameCount + " is truncated");
      }
      words[2 * frame] = value(frame * FRAME_ROWS, TIMESTAMP);
    }
    if (frameStart != words.length) {
      throw new IllegalArgumentException(
          words.length - frameStart + " unexpected words after the last frame");
    }
    framesPerMs =
        frameCount < 2
            ? 0
            : (frameCount - 1) / ((double) frameFirstMs(frameCount - 1) - frameFirstMs(0));
  }

  private long frameFirstMs(int frame) {
    return words[2 * frame];
  }

  private int directoryWords() {
    return 2 * frameCount;
  }

  private int frameStart(int frame) {
    return (int) words[2 * frame + 1];
  }

  static int headerWords(int columnCount) {
    return 2 + columnCount;
  }

  static long frameWords(long widths, int columnCount, int rows) {
    long bits = 0;
    for (int column = 0; column < columnCount; column++) {
      bits += (long) rows * width(widths, column);
    }
    return headerWords(columnCount) + ((bits + Long.SIZE - 1) >>> WORD_BITS_LOG2);
  }

  private static int width(long widths, int column) {
    return (int) (widths >>> (column * Byte.SIZE)) & 0xff;
  }

  int rowCount() {
    return rowCount;
  }

  int sizeInBytes() {
    return OVERHEAD_BYTES + words.length * Long.BYTES;
  }

  /** Returns the first row at or after a time, or the row count if there is none. */
  int firstAtOrAfter(long timestampMs) {
    int frame = lastFrameBefore(timestampMs);
    return frame < 0 ? 0 : search(frame, candidateRows(frame, timestampMs), timestampMs);
  }

  /**
   * Returns the range of rows that {@link #search} must examine in a frame that starts before the
   * given time. The range is packed as {@code length << LENGTH_SHIFT | firstRow}. The matching row
   * is in that range or directly after it.
   */
  int candidateRows(int frame, long timestampMs) {
    int frameStart = frameStart(frame);
    int width = (int) words[frameStart] & 0xff;
    int slope = (int) words[frameStart + 1];
    int low = 1; // Row 0 is known to be before the target timestamp.
    int high = frameRowCount(frame);
    long rise = timestampMs - words[frameStart + 2];
    if (slope > 0 && width < MAX_ESTIMATED_WIDTH && rise > 0 && rise < MAX_ESTIMATED_RISE) {
      // A row's timestamp is at least the line's value, and at most that value plus the largest
      // possible distance. These two bounds limit the rows that can be the first match.
      high = (int) Math.min(high, ((rise << SLOPE_BITS) + slope - 1) / slope);
      long riseMinusMaxDistance = Math.max(0, rise - (1L << width));
      low = (int) Math.min(high, (riseMinusMaxDistance << SLOPE_BITS) / slope + 1);
    }
    return (high - low) << LENGTH_SHIFT | low;
  }

  /**
   * Loads the first cache lines of a frame, which usually hold the whole frame. The return value
   * only keeps the JIT compiler from removing the reads.
   */
  long prefetch(int frame) {
    int frameStart = frameStart(frame);
    int last = words.length - 1;
    return words[frameStart]
        + words[Math.min(frameStart + CACHE_LINE_WORDS, last)]
        + words[Math.min(frameStart + 2 * CACHE_LINE_WORDS, last)]
        + words[Math.min(frameStart + 3 * CACHE_LINE_WORDS - 1, last)];
  }

  /**
   * Returns the first row at or after a time, by a binary search of the range that {@link
   * #candidateRows} returned. The timestamp comparisons are branch-free.
   */
  int search(int frame, int candidates, long timestampMs) {
    int frameStart = frameStart(frame);
    int width = (int) words[frameStart] & 0xff;
    int slope = (int) words[frameStart + 1];
    long rise = timestampMs - words[frameStart + 2];
    long firstBit = (long) (frameStart + headerWords(columnCount)) << WORD_BITS_LOG2;
    int low = candidates & ROW_MASK;
    int length = candidates >>> LENGTH_SHIFT;
    while (length * width >= Long.SIZE) {
      int half = (length + 1) >>> 1;
      int row = low + half - 1;
      low +=
          half & lessThanMask(line(slope, row) + bits(firstBit + (long) row * width, width), rise);
      length -= half;
    }
    // The remaining distances fit into one word.
    long distances = bits(firstBit + (long) low * width, length * width);
    long mask = (1L << width) - 1;
    int skipped = 0;
    while (length > 0) {
      int half = (length + 1) >>> 1;
      int index = skipped + half - 1;
      skipped +=
          half
              & lessThanMask(
                  line(slope, low + index) + ((distances >>> (index * width)) & mask), rise);
      length -= half;
    }
    return frame * FRAME_ROWS + low + skipped;
  }

  /**
   * Returns -1 (all bits set) if {@code rise < targetRise}, and otherwise 0. The subtraction cannot
   * overflow, because it equals the difference of two timestamps.
   */
  private static int lessThanMask(long rise, long targetRise) {
    return (int) ((rise - targetRise) >> (Long.SIZE - 1));
  }

  /** Estimates the frame that contains a time by linear interpolation. */
  private int interpolateFrame(long timestampMs) {
    return Math.min((int) ((timestampMs - frameFirstMs(0)) * framesPerMs), frameCount - 1);
  }

  /**
   * Returns the last frame that starts before a time, or -1. It runs an exponential search from the
   * interpolated frame, so a good estimate touches little memory.
   */
  int lastFrameBefore(long timestampMs) {
    if (frameCount <= MAX_FRAMES_FOR_LINEAR_SEARCH) {
      return countFramesBefore(timestampMs) - 1;
    }
    if (frameFirstMs(0) >= timestampMs) {
      return -1;
    }
    int low = interpolateFrame(timestampMs);
    int high;
    int step = 1;
    if (frameFirstMs(low) < timestampMs) {
      high = low + 1;
      while (high < frameCount && frameFirstMs(high) < timestampMs) {
        low = high;
        high += step;
        step <<= 1;
      }
      high = Math.min(high, frameCount);
    } else {
      high = low;
      low = high - 1;
      while (frameFirstMs(low) >= timestampMs) {
        high = low;
        low = Math.max(0, low - step); // Frame 0 starts before the target timestamp.
        step <<= 1;
      }
    }
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (frameFirstMs(middle) < timestampMs) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Counts the frames that start before a time, using branch-free comparisons. */
  private int countFramesBefore(long timestampMs) {
    int count = 0;
    for (int frame = 0; frame < frameCount; frame++) {
      count += (int) ((frameFirstMs(frame) - Math.max(timestampMs, 0)) >>> (Long.SIZE - 1));
    }
    return count;
  }

  long value(int row, int column) {
    int frame = row >>> FRAME_ROWS_LOG2;
    int rowInFrame = row & (FRAME_ROWS - 1);
    int frameStart = frameStart(frame);
    long widths = words[frameStart];
    int rows = frameRowCount(frame);
    long bit = (long) (frameStart + headerWords(columnCount)) << WORD_BITS_LOG2;
    for (int earlierColumn = 0; earlierColumn < column; earlierColumn++) {
      bit += (long) rows * width(widths, earlierColumn);
    }
    int width = width(widths, column);
    int slope = column > OFFSET ? 0 : (int) (words[frameStart + 1] >>> (column * Integer.SIZE));
    return words[frameStart + 2 + column]
        + line(slope, rowInFrame)
        + bits(bit + (long) rowInFrame * width, width);
  }

  /** Reads a row's timestamp and offset into the given result holder. */
  void read(int row, TimelineHit hit) {
    int frame = row >>> FRAME_ROWS_LOG2;
    int rowInFrame = row & (FRAME_ROWS - 1);
    int frameStart = frameStart(frame);
    int msWidth = width(words[frameStart], TIMESTAMP);
    int offsetWidth = width(words[frameStart], OFFSET);
    long slopes = words[frameStart + 1];
    long msBit = (long) (frameStart + headerWords(columnCount)) << WORD_BITS_LOG2;
    long offsetBit = msBit + (long) frameRowCount(frame) * msWidth;
    hit.set(
        words[frameStart + 2 + OFFSET]
            + line((int) (slopes >>> Integer.SIZE), rowInFrame)
            + bits(offsetBit + (long) rowInFrame * offsetWidth, offsetWidth),
        words[frameStart + 2]
            + line((int) slopes, rowInFrame)
            + bits(msBit + (long) rowInFrame * msWidth, msWidth));
  }

  /**
   * Returns the sum of a column over the first {@code leadingRows} rows of a frame. The column must
   * not be the timestamp or offset column.
   */
  long sum(int frame, int leadingRows, int column) {
    int frameStart = frameStart(frame);
    long widths = words[frameStart];
    long bit = (long) (frameStart + headerWords(columnCount)) << WORD_BITS_LOG2;
    for (int earlierColumn = 0; earlierColumn < column; earlierColumn++) {
      bit += (long) frameRowCount(frame) * width(widths, earlierColumn);
    }
    int width = width(widths, column);
    long sum = words[frameStart + 2 + column] * leadingRows;
    for (int row = 0; width > 0 && row < leadingRows; row++) {
      sum += bits(bit + (long) row * width, width);
    }
    return sum;
  }

  /**
   * Returns, for each frame, the sum of a column over all earlier frames. Returns an empty array if
   * the column's total is 0.
   */
  long[] sumsBeforeFrames(int column) {
    long[] sums = new long[frameCount];
    long total = 0;
    for (int frame = 0; frame < frameCount; frame++) {
      sums[frame] = total;
      total += sum(frame, frameRowCount(frame), column);
    }
    return total == 0 ? NO_SUMS : sums;
  }

  PackedTable from(int firstRow) {
    PackedTableWriter remainingRows = new PackedTableWriter(columnCount);
    for (int row = firstRow; row < rowCount; row++) {
      remainingRows.addRow(this, row);
    }
    return remainingRows.build();
  }

  /** Returns how far a line with the given fixed-point slope has risen at a row. */
  static long line(int slope, int row) {
    return ((long) slope * row) >> SLOPE_BITS;
  }

  private long bits(long firstBit, int width) {
    return bits(words, firstBit, width);
  }

  static long bits(long[] words, long firstBit, int width) {
    if (width == 0) {
      return 0;
    }
    int word = (int) (firstBit >>> WORD_BITS_LOG2);
    int shift = (int) firstBit & (Long.SIZE - 1);
    // Reading both words avoids an unpredictable branch on whether the value spans them.
    long low = words[word] >>> shift;
    long high = words[Math.min(word + 1, words.length - 1)] << 1 << (Long.SIZE - 1 - shift);
    return (low | high) & (-1L >>> (Long.SIZE - width));
  }

  private int frameRowCount(int frame) {
    return Math.min(FRAME_ROWS, rowCount - frame * FRAME_ROWS);
  }

  /** Returns how many bytes {@link #writeTo} writes. */
  int writtenBytes() {
    return 3 * Integer.BYTES + (words.length - directoryWords()) * Long.BYTES;
  }

  void writeTo(ByteBuffer out) {
    int wordCount = words.length - directoryWords();
    out.putInt(rowCount).putInt(columnCount).putInt(wordCount);
    out.asLongBuffer().put(words, directoryWords(), wordCount);
    out.position(out.position() + wordCount * Long.BYTES);
  }

  /** Reads the output of {@link #writeTo}. */
  static PackedTable readFrom(ByteBuffer in) {
    int rowCount = in.getInt();
    int columnCount = in.getInt();
    return new PackedTable(rowCount, columnCount, readWords(in));
  }

  /** Reads an int32 count and returns a view of that many words. */
  static LongBuffer readWords(ByteBuffer in) {
    int wordCount = in.getInt();
    if (wordCount < 0 || (long) wordCount * Long.BYTES > in.remaining()) {
      throw new IllegalArgumentException("invalid word count " + wordCount);
    }
    LongBuffer words = in.asLongBuffer().limit(wordCount);
    in.position(in.position() + wordCount * Long.BYTES);
    return words;
  }
}
