package io.whence.timeline;

import java.util.Arrays;

/**
 * The encoding of a {@link Frame}'s timestamps: a column, and the {@linkplain FrameExceptions
 * exceptions} that make it smaller.
 */
@SuppressWarnings("ArrayRecordComponent")
record TimestampColumn(Column column, long[] exceptionRows, Column exceptions) {
  private static final long[] NO_ROWS = {};
  private static final int SAMPLES = 16;

  /** Adding the height of a band to a line that starts here cannot overflow. */
  private static final long MAX_LINE_START_MS = 1L << 62;

  /** Returns the smaller encoding: with or without exceptions. */
  static TimestampColumn of(long[] timestampsMs, boolean isOrdered) {
    TimestampColumn plain = new TimestampColumn(Column.fit(timestampsMs), NO_ROWS, Column.EMPTY);
    if (isOrdered || timestampsMs.length < SAMPLES) {
      return plain;
    }
    long[] rows = distantRows(timestampsMs);
    if (rows.length == 0) {
      return plain;
    }
    long[] values = new long[rows.length];
    Arrays.setAll(values, i -> timestampsMs[(int) rows[i]]);
    TimestampColumn patched =
        new TimestampColumn(
            Column.fit(withFillers(timestampsMs, rows)),
            rows,
            Column.level(values, Long.MAX_VALUE));
    return patched.bits() < plain.bits() ? patched : plain;
  }

  /**
   * Finds the narrowest time range that holds most of a sample, and returns the rows that are more
   * than twice its width away from it.
   */
  private static long[] distantRows(long[] timestampsMs) {
    double[] sample = new double[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      sample[i] = (double) timestampsMs[(2 * i + 1) * timestampsMs.length / (2 * SAMPLES)];
    }
    Arrays.sort(sample);
    int half = SAMPLES / 2;
    int best = 0;
    for (int i = 1; i < half; i++) {
      best = sample[i + half] - sample[i] < sample[best + half] - sample[best] ? i : best;
    }
    double margin = 2 * (sample[best + half] - sample[best]);
    double low = sample[best] - margin;
    double high = sample[best + half] + margin;
    long[] rows = NO_ROWS;
    int count = 0;
    for (int row = 0; row < timestampsMs.length; row++) {
      if ((double) timestampsMs[row] < low || (double) timestampsMs[row] > high) {
        rows = count == 0 ? new long[timestampsMs.length - row] : rows;
        rows[count++] = row;
      }
    }
    return Arrays.copyOf(rows, count);
  }

  /** Replaces some rows, but not all, with values that lie between their neighbours. */
  private static long[] withFillers(long[] timestampsMs, long[] rows) {
    long[] filled = timestampsMs.clone();
    int first = 0;
    while (first < rows.length) {
      int last = first;
      while (last + 1 < rows.length && rows[last + 1] == rows[last] + 1) {
        last++;
      }
      int before = (int) rows[first] - 1;
      int after = (int) rows[last] + 1;
      long beforeMs = filled[before < 0 ? after : before];
      long afterMs = filled[after == filled.length ? before : after];
      for (int row = before + 1; row < after; row++) {
        filled[row] = beforeMs + (afterMs - beforeMs) * (row - before) / (after - before);
      }
      first = last + 1;
    }
    return filled;
  }

  /** Returns the height of the band, or {@link Frame#NO_BAND}. */
  int band() {
    if (column.start() < 0
        || column.start() > MAX_LINE_START_MS
        || column.width() >= Integer.SIZE) {
      return Frame.NO_BAND;
    }
    long height = 0;
    for (long distance : column.distances()) {
      height = Math.max(height, distance);
    }
    return (int) Math.min(height, Frame.NO_BAND);
  }

  private int bits() {
    return column.bits() + exceptionWords() * Long.SIZE;
  }

  int exceptionWords() {
    return exceptionRows.length == 0
        ? 0
        : FrameExceptions.HEADER_WORDS
            + Bits.toWords(exceptionRows.length * Frame.ROW_BITS + exceptions.bits());
  }

  void writeExceptions(long[] words, int start) {
    if (exceptionRows.length > 0) {
      words[start] = (long) exceptions.width() << Integer.SIZE | exceptionRows.length;
      words[start + 1] = exceptions.start();
      int first = start + FrameExceptions.HEADER_WORDS;
      int bit = Bits.write(words, first, 0, exceptionRows, Frame.ROW_BITS);
      Bits.write(words, first, bit, exceptions.distances(), exceptions.width());
    }
  }
}
