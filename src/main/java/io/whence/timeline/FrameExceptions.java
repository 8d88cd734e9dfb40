package io.whence.timeline;

/**
 * Decodes the <em>exceptions</em> of a {@link Frame}: the timestamps that are stored apart from
 * their column, because they would widen all of it. They are in row order. Stateless.
 *
 * <pre>
 * word 0  int32 count (low half), int32 width of a distance
 * word 1  the smallest timestamp
 * then    the rows, in 9 bits each, and the distances above the smallest timestamp
 * </pre>
 */
final class FrameExceptions {
  static final int HEADER_WORDS = 2;

  private FrameExceptions() {}

  static int count(long[] page, int frame) {
    return Frame.has(page, frame, Frame.EXCEPTIONS) ? (int) page[Frame.columnsEnd(page, frame)] : 0;
  }

  static int row(long[] page, int frame, int exception) {
    return rowAt(page, Frame.columnsEnd(page, frame), exception);
  }

  private static int rowAt(long[] page, int start, int exception) {
    return (int) Bits.read(page, start + HEADER_WORDS, exception * Frame.ROW_BITS, Frame.ROW_BITS);
  }

  static long timestampMs(long[] page, int frame, int exception) {
    int start = Frame.columnsEnd(page, frame);
    int width = (int) (page[start] >>> Integer.SIZE);
    int bit = (int) page[start] * Frame.ROW_BITS + exception * width;
    return page[start + 1] + Bits.read(page, start + HEADER_WORDS, bit, width);
  }

  /** Returns the index of a row's exception, or -1 if the row has none. */
  static int indexOf(long[] page, int frame, int row) {
    if (!Frame.has(page, frame, Frame.EXCEPTIONS)) {
      return -1;
    }
    int start = Frame.columnsEnd(page, frame);
    int low = 0;
    int high = (int) page[start] - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (rowAt(page, start, middle) < row) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return rowAt(page, start, low) == row ? low : -1;
  }
}
