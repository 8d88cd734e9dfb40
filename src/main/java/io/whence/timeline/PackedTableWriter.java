package io.whence.timeline;

import java.nio.LongBuffer;
import java.util.Arrays;

/**
 * Builds a bit-packed table of timestamps and offsets ({@link PackedTable}) from rows, in the order
 * in which they are added. Not thread-safe.
 *
 * <p>The rows are grouped into fixed-size blocks called frames. Within a frame, the writer fits a
 * straight line to each column, and stores each value as its distance above that line.
 */
final class PackedTableWriter {
  private static final int INITIAL_WORDS = 64;

  private final int columnCount;
  private final long[][] rows;
  private int pendingRows;
  private int rowCount;
  private long[] words = new long[INITIAL_WORDS];
  private int wordCount;

  PackedTableWriter(int columnCount) {
    this.columnCount = columnCount;
    this.rows = new long[columnCount][PackedTable.FRAME_ROWS];
  }

  void add(long timestampMs, long offset) {
    rows[PackedTable.TIMESTAMP][pendingRows] = timestampMs;
    rows[PackedTable.OFFSET][pendingRows] = offset;
    pendingRows++;
    rowCount++;
    if (pendingRows == PackedTable.FRAME_ROWS) {
      writeFrame();
    }
  }

  void add(long timestampMs, long offset, long thirdColumn) {
    rows[2][pendingRows] = thirdColumn;
    add(timestampMs, offset);
  }

  void add(long timestampMs, long offset, long thirdColumn, long fourthColumn) {
    rows[3][pendingRows] = fourthColumn;
    add(timestampMs, offset, thirdColumn);
  }

  /** Copies a row from another table that has the same number of columns. */
  void addRow(PackedTable source, int row) {
    for (int column = PackedTable.OFFSET + 1; column < columnCount; column++) {
      rows[column][pendingRows] = source.value(row, column);
    }
    add(source.value(row, PackedTable.TIMESTAMP), source.value(row, PackedTable.OFFSET));
  }

  PackedTable build() {
    if (pendingRows > 0) {
      writeFrame();
    }
    return new PackedTable(rowCount, columnCount, LongBuffer.wrap(words, 0, wordCount));
  }

  private void writeFrame() {
    long widths = 0;
    long slopes = 0;
    long[] lineStarts = new long[columnCount];
    for (int column = 0; column < columnCount; column++) {
      int slope = column > PackedTable.OFFSET ? 0 : slopeOf(rows[column]);
      lineStarts[column] = subtractLine(rows[column], pendingRows, slope);
      widths |= (long) widthOf(rows[column], pendingRows) << (column * Byte.SIZE);
      slopes |= column > PackedTable.OFFSET ? 0 : (slope & 0xffffffffL) << (column * Integer.SIZE);
    }
    int start = wordCount;
    reserve((int) PackedTable.frameWords(widths, columnCount, pendingRows));
    words[start] = widths;
    words[start + 1] = slopes;
    System.arraycopy(lineStarts, 0, words, start + 2, columnCount);
    writeDistances(rows, pendingRows, widths, words, start + PackedTable.headerWords(columnCount));
    pendingRows = 0;
  }

  /**
   * Returns the fixed-point slope of the line through the column's first and last values, or 0 if
   * that slope is negative or too large.
   */
  private int slopeOf(long[] column) {
    if (pendingRows < 2) {
      return 0;
    }
    long rise = column[pendingRows - 1] - column[0];
    long perRow = rise / (pendingRows - 1);
    boolean tooSteep = perRow > Integer.MAX_VALUE >> (PackedTable.SLOPE_BITS + 1);
    return tooSteep || rise < 0 ? 0 : (int) ((rise << PackedTable.SLOPE_BITS) / (pendingRows - 1));
  }

  /**
   * Replaces the values with their distances above the line, and returns the line's value at the
   * first row.
   */
  static long subtractLine(long[] column, int rowCount, int slope) {
    long lowest = Long.MAX_VALUE;
    for (int row = 0; row < rowCount; row++) {
      column[row] -= PackedTable.line(slope, row);
      lowest = Math.min(lowest, column[row]);
    }
    for (int row = 0; row < rowCount; row++) {
      column[row] -= lowest;
    }
    return lowest;
  }

  /**
   * Returns the number of bits that the largest distance needs. Distances are treated as unsigned,
   * because the difference of two longs can overflow.
   */
  static int widthOf(long[] distances, int rowCount) {
    long combinedBits = 0;
    for (int row = 0; row < rowCount; row++) {
      combinedBits |= distances[row];
    }
    return Long.SIZE - Long.numberOfLeadingZeros(combinedBits);
  }

  private void reserve(int extraWords) {
    int needed = wordCount + extraWords;
    if (needed > words.length) {
      words = Arrays.copyOf(words, Math.max(needed, words.length + (words.length >> 1)));
    }
    Arrays.fill(words, wordCount, needed, 0);
    wordCount = needed;
  }

  /**
   * Packs the columns into {@code words}, which must be zero-filled from {@code start}. Each byte
   * of {@code widths} holds the bit width of one column.
   */
  static void writeDistances(long[][] rows, int rowCount, long widths, long[] words, int start) {
    long bit = (long) start * Long.SIZE;
    for (int column = 0; column < rows.length; column++) {
      int width = (int) (widths >>> (column * Byte.SIZE)) & 0xff;
      for (int row = 0; row < rowCount && width > 0; row++) {
        int word = (int) (bit >>> 6);
        int shift = (int) bit & (Long.SIZE - 1);
        words[word] |= rows[column][row] << shift;
        if (shift + width > Long.SIZE) {
          words[word + 1] |= rows[column][row] >>> (Long.SIZE - shift);
        }
        bit += width;
      }
    }
  }
}
