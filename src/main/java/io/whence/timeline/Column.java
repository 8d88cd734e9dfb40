package io.whence.timeline;

/**
 * The values of one {@link Frame} column, as distances above a straight line.
 *
 * @param start the value of the line at row 0
 * @param distances unsigned, because the difference of two longs can overflow
 */
@SuppressWarnings("ArrayRecordComponent")
record Column(long start, int slope, long[] distances, int width) {
  static final Column EMPTY = new Column(0, 0, new long[0], 0);

  /** Fits a line that does not fall. */
  static Column fit(long[] values) {
    return above(values, slopeOf(values), Long.MAX_VALUE);
  }

  /** Uses a level line, at the smallest value or at {@code maxStart} if that is less. */
  static Column level(long[] values, long maxStart) {
    return above(values, 0, maxStart);
  }

  private static Column above(long[] values, int slope, long maxStart) {
    long[] distances = new long[values.length];
    long start = maxStart;
    for (int row = 0; row < values.length; row++) {
      distances[row] = values[row] - Frame.rise(slope, row);
      start = Math.min(start, distances[row]);
    }
    for (int row = 0; row < values.length; row++) {
      distances[row] -= start;
    }
    return new Column(start, slope, distances, Bits.widthOf(distances));
  }

  /** Compares the means of the two halves. The first and last rows alone would follow jitter. */
  private static int slopeOf(long[] values) {
    int half = values.length / 2;
    int distance = values.length - half;
    double rise = 0;
    for (int row = 0; row < half; row++) {
      rise += (double) (values[row + distance] - values[row]);
    }
    double slope = half == 0 ? 0 : rise / half / distance * (1 << Frame.SLOPE_BITS);
    return slope > 0 && slope < Integer.MAX_VALUE ? (int) Math.round(slope) : 0;
  }

  int bits() {
    return distances.length * width;
  }
}
