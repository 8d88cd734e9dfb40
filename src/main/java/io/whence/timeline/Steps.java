package io.whence.timeline;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;

/**
 * Packed rows whose first two columns, timestamps and offsets, strictly ascend. For each column, a
 * frame stores a straight line and each row's distance above it, using as many bits as the largest
 * distance needs. Thread safety: immutable.
 *
 * <pre>
 * frame = int8 x columns  bits of a distance        int32 x 2  slopes of the first two columns
 *         int64 x columns start of the line         then the distances, column by column
 * </pre>
 */
final class Steps {
  /** How many rows a frame has; the last one may have fewer. */
  static final int FRAME_ROWS = 128;

  /** Column indexes. */
  static final int TIMESTAMP = 0;

  static final int OFFSET = 1;

  /** Slopes are fixed-point numbers with this many fractional bits. */
  static final int SLOPE_BITS = 10;

  static final long[] NO_SUMS = {};

  private static final int FRAME_ROWS_LOG2 = Integer.numberOfTrailingZeros(FRAME_ROWS);
  private static final int MAX_COLUMNS = 4;

  /** Up to this rise, the line bounds the candidate rows without overflow. */
  private static final long MAX_GUESSED_RISE = 1L << 50;

  private static final int MAX_GUESSED_WIDTH = 50;
  private static final int OVERHEAD_BYTES = 96;
  private static final int WORD_BITS_LOG2 = 6;
  private static final int FEW_FRAMES = 4;
  private static final int LINE_WORDS = 8;
  private static final int LENGTH_SHIFT = 8;
  private static final int ROW_MASK = (1 << LENGTH_SHIFT) - 1;

  private final int rowCount;
  private final int columnCount;

  /**
   * A directory with each frame's first timestamp and position, then the frames. One array saves a
   * search two cache misses.
   */
  private final long[] words;

  private final int frameCount;

  /** The average density, for an interpolation search. */
  private final double framesPerMs;

  /**
   * Copies packed rows.
   *
   * @throws IllegalArgumentException if the words are malformed
   */
  Steps(int rowCount, int columnCount, LongBuffer packed) {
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
    long at = directoryWords();
    for (int frame = 0; frame < frameCount; frame++) {
      if (at + headerWords(columnCount) > words.length) {
        throw new IllegalArgumentException("frame " + frame + " of " + frameCount + " is missing");
      }
      words[2 * frame + 1] = at;
      at += frameWords(words[(int) at], columnCount, rowsOf(frame));
      if (at > words.length) {
        throw new IllegalArgumentException("frame " + frame + " of " + frameCount + " is cut off");
      }
      words[2 * frame] = value(frame * FRAME_ROWS, TIMESTAMP);
    }
    if (at != words.length) {
      throw new IllegalArgumentException(words.length - at + " words too many");
    }
    framesPerMs =
        frameCount < 2 ? 0 : (frameCount - 1) / ((double) frameMs(frameCount - 1) - frameMs(0));
  }

  private long frameMs(int frame) {
    return words[2 * frame];
  }

  private int directoryWords() {
    return 2 * frameCount;
  }

  private int frameAt(int frame) {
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

  /** Returns the first row at or after a time; the row count if there is none. */
  int firstAtOrAfter(long timestampMs) {
    int frame = lastFrameBefore(timestampMs);
    return frame < 0 ? 0 : search(frame, candidates(frame, timestampMs), timestampMs);
  }

  /**
   * Bounds the result of a search within a frame that begins before the time. The range is packed
   * as {@code length << LENGTH_SHIFT | firstRow}, and the result may also be the row after it.
   */
  int candidates(int frame, long timestampMs) {
    int at = frameAt(frame);
    int width = (int) words[at] & 0xff;
    int slope = (int) words[at + 1];
    int low = 1; // The first row of the frame is before the time.
    int high = rowsOf(frame);
    long rise = timestampMs - words[at + 2];
    if (slope > 0 && width < MAX_GUESSED_WIDTH && rise > 0 && rise < MAX_GUESSED_RISE) {
      // A row whose line has reached the time cannot precede it. A row whose line is a full
      // distance range below the time must precede it.
      high = (int) Math.min(high, ((rise << SLOPE_BITS) + slope - 1) / slope);
      long surelyBefore = Math.max(0, rise - (1L << width));
      low = (int) Math.min(high, (surelyBefore << SLOPE_BITS) / slope + 1);
    }
    return (high - low) << LENGTH_SHIFT | low;
  }

  /**
   * Reads the first cache lines of a frame, which usually are all of it. Returns no useful value.
   */
  long prefetch(int frame) {
    int at = frameAt(frame);
    int last = words.length - 1;
    return words[at]
        + words[Math.min(at + LINE_WORDS, last)]
        + words[Math.min(at + 2 * LINE_WORDS, last)]
        + words[Math.min(at + 3 * LINE_WORDS - 1, last)];
  }

  /** Completes a search among a frame's {@link #candidates}, without branching on a timestamp. */
  int search(int frame, int candidates, long timestampMs) {
    int at = frameAt(frame);
    int width = (int) words[at] & 0xff;
    int slope = (int) words[at + 1];
    long rise = timestampMs - words[at + 2];
    long firstBit = (long) (at + headerWords(columnCount)) << WORD_BITS_LOG2;
    int low = candidates & ROW_MASK;
    int length = candidates >>> LENGTH_SHIFT;
    while (length * width >= Long.SIZE) {
      int half = (length + 1) >>> 1;
      int row = low + half - 1;
      low += half & isBelow(line(slope, row) + bits(firstBit + (long) row * width, width), rise);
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
          half & isBelow(line(slope, low + index) + ((distances >>> (index * width)) & mask), rise);
      length -= half;
    }
    return frame * FRAME_ROWS + low + skipped;
  }

  /** Returns all ones or 0. The difference is that of two timestamps, so it cannot overflow. */
  private static int isBelow(long rise, long wantedRise) {
    return (int) ((rise - wantedRise) >> (Long.SIZE - 1));
  }

  /** Interpolates the frame of a time. */
  private int evenFrame(long timestampMs) {
    return Math.min((int) ((timestampMs - frameMs(0)) * framesPerMs), frameCount - 1);
  }

  /**
   * Returns the last frame that starts before a time, or -1. It gallops outward from the
   * interpolated frame, so a good estimate touches little memory.
   */
  int lastFrameBefore(long timestampMs) {
    if (frameCount <= FEW_FRAMES) {
      return countFramesBefore(timestampMs) - 1;
    }
    if (frameMs(0) >= timestampMs) {
      return -1;
    }
    int low = evenFrame(timestampMs);
    int high;
    int step = 1;
    if (frameMs(low) < timestampMs) {
      high = low + 1;
      while (high < frameCount && frameMs(high) < timestampMs) {
        low = high;
        high += step;
        step <<= 1;
      }
      high = Math.min(high, frameCount);
    } else {
      high = low;
      low = high - 1;
      while (frameMs(low) >= timestampMs) {
        high = low;
        low = Math.max(0, low - step); // The first one is before the time.
        step <<= 1;
      }
    }
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (frameMs(middle) < timestampMs) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Scans the directory without branching on a timestamp. */
  private int countFramesBefore(long timestampMs) {
    int count = 0;
    for (int frame = 0; frame < frameCount; frame++) {
      count += (int) ((frameMs(frame) - Math.max(timestampMs, 0)) >>> (Long.SIZE - 1));
    }
    return count;
  }

  long value(int row, int column) {
    int frame = row >>> FRAME_ROWS_LOG2;
    int inFrame = row & (FRAME_ROWS - 1);
    int at = frameAt(frame);
    long widths = words[at];
    int rows = rowsOf(frame);
    long bit = (long) (at + headerWords(columnCount)) << WORD_BITS_LOG2;
    for (int before = 0; before < column; before++) {
      bit += (long) rows * width(widths, before);
    }
    int width = width(widths, column);
    int slope = column > OFFSET ? 0 : (int) (words[at + 1] >>> (column * Integer.SIZE));
    return words[at + 2 + column]
        + line(slope, inFrame)
        + bits(bit + (long) inFrame * width, width);
  }

  /** Reads a row's timestamp and offset at once. */
  void read(int row, TimelineHit hit) {
    int frame = row >>> FRAME_ROWS_LOG2;
    int inFrame = row & (FRAME_ROWS - 1);
    int at = frameAt(frame);
    int msWidth = width(words[at], TIMESTAMP);
    int offsetWidth = width(words[at], OFFSET);
    long slopes = words[at + 1];
    long msBit = (long) (at + headerWords(columnCount)) << WORD_BITS_LOG2;
    long offsetBit = msBit + (long) rowsOf(frame) * msWidth;
    hit.set(
        words[at + 2 + OFFSET]
            + line((int) (slopes >>> Integer.SIZE), inFrame)
            + bits(offsetBit + (long) inFrame * offsetWidth, offsetWidth),
        words[at + 2]
            + line((int) slopes, inFrame)
            + bits(msBit + (long) inFrame * msWidth, msWidth));
  }

  /** Sums a column other than the first two over the leading rows of a frame. */
  long sum(int frame, int leadingRows, int column) {
    int at = frameAt(frame);
    long widths = words[at];
    long bit = (long) (at + headerWords(columnCount)) << WORD_BITS_LOG2;
    for (int before = 0; before < column; before++) {
      bit += (long) rowsOf(frame) * width(widths, before);
    }
    int width = width(widths, column);
    long sum = words[at + 2 + column] * leadingRows;
    for (int row = 0; width > 0 && row < leadingRows; row++) {
      sum += bits(bit + (long) row * width, width);
    }
    return sum;
  }

  /** Returns a column's sum over the rows before each frame, or an empty array if all are 0. */
  long[] sumsBeforeFrames(int column) {
    long[] sums = new long[frameCount];
    long total = 0;
    for (int frame = 0; frame < frameCount; frame++) {
      sums[frame] = total;
      total += sum(frame, rowsOf(frame), column);
    }
    return total == 0 ? NO_SUMS : sums;
  }

  Steps from(int firstRow) {
    StepsWriter rest = new StepsWriter(columnCount);
    for (int row = firstRow; row < rowCount; row++) {
      rest.addRow(this, row);
    }
    return rest.toSteps();
  }

  /** Returns the rise of a line at a row. */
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

  private int rowsOf(int frame) {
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

  /** Reads what {@link #writeTo} wrote. */
  static Steps readFrom(ByteBuffer in) {
    int rowCount = in.getInt();
    int columnCount = in.getInt();
    return new Steps(rowCount, columnCount, readWords(in));
  }

  /** Reads an int32 count and returns a view of that many words. */
  static LongBuffer readWords(ByteBuffer in) {
    int wordCount = in.getInt();
    if (wordCount < 0 || (long) wordCount * Long.BYTES > in.remaining()) {
      throw new IllegalArgumentException("word count " + wordCount);
    }
    LongBuffer words = in.asLongBuffer().limit(wordCount);
    in.position(in.position() + wordCount * Long.BYTES);
    return words;
  }
}
