package io.whence.timeline;

/** Adds the records of a {@link Frame} to a {@link RecordTally}. Stateless. */
final class FrameCounts {
  private FrameCounts() {}

  /** Counts the records below an offset. The rows must be in offset order. */
  static long countBelow(long[] page, int frame, long offset) {
    int row = Frame.rowFrom(page, frame, offset);
    long partOfRow =
        row < Frame.rows(page, frame)
            ? Math.max(0, offset - Frame.firstOffset(page, frame, row))
            : 0;
    return Frame.recordCount(page, frame, 0, row) + partOfRow;
  }

  /** Adds the records of an offset range to a tally without buckets. */
  static void tally(long[] page, int frame, long startOffset, long endOffset, RecordTally tally) {
    int from = Frame.rowFrom(page, frame, startOffset);
    int to = Frame.rowFrom(page, frame, endOffset);
    if (to < Frame.rows(page, frame) && Frame.firstOffset(page, frame, to) < endOffset) {
      to++; // The range ends inside this row.
    }
    if (from < to && Frame.has(page, frame, Frame.ORDERED)) {
      long count = countBelow(page, frame, endOffset) - countBelow(page, frame, startOffset);
      tally.addSummary(
          count, count, Frame.columnMs(page, frame, from), Frame.columnMs(page, frame, to - 1));
      return;
    }
    for (int row = from; row < to; row++) {
      long count = Frame.lengthFrom(page, frame, row, startOffset);
      long beyondEnd = row + 1 == to ? Frame.lengthFrom(page, frame, row, endOffset) : 0;
      tally.add(Frame.timestampMs(page, frame, row), count - beyondEnd);
    }
  }

  /**
   * Adds to a tally's buckets the records at or above an offset that are in {@code [fromMs,
   * lastMs]}. That range must lie within the buckets. The rows may be in any order.
   */
  static void countByTime(
      long[] page, int frame, long startOffset, long fromMs, long lastMs, RecordTally tally) {
    int from = FrameSearch.rowsBefore(page, frame, fromMs);
    int to = FrameSearch.rowsUpTo(page, frame, lastMs);
    if (startOffset > Frame.offsetBound(page, frame)) {
      for (int row = from; row < to; row++) {
        long count = Frame.lengthFrom(page, frame, row, startOffset);
        addIfIn(Frame.columnMs(page, frame, row), count, fromMs, lastMs, tally);
      }
    } else {
      countAlongBand(page, frame, from, to, fromMs, lastMs, tally);
    }
    int exceptions = FrameExceptions.count(page, frame);
    for (int i = 0; i < exceptions; i++) {
      int row = FrameExceptions.row(page, frame, i);
      long count = Frame.lengthFrom(page, frame, row, startOffset);
      if (row >= from && row < to) {
        // The column pass has counted the row's filler.
        addIfIn(Frame.columnMs(page, frame, row), -count, fromMs, lastMs, tally);
      }
      addIfIn(FrameExceptions.timestampMs(page, frame, i), count, fromMs, lastMs, tally);
    }
  }

  /** Decodes a row only if its band contains a bucket boundary or an end of the time range. */
  private static void countAlongBand(
      long[] page, int frame, int from, int to, long fromMs, long lastMs, RecordTally tally) {
    boolean isOrdered = Frame.has(page, frame, Frame.ORDERED);
    boolean hasBand = isOrdered || Frame.band(page, frame) != Frame.NO_BAND;
    int row = from;
    while (row < to) {
      long earliestMs =
          isOrdered ? Frame.columnMs(page, frame, row) : Frame.lineMs(page, frame, row);
      long boundaryMs = fromMs;
      if (hasBand && earliestMs >= fromMs) {
        boundaryMs = Math.min(tally.boundaryAfter(earliestMs), lastMs + 1);
        int certainEnd =
            Math.max(row, Math.min(to, FrameSearch.rowsBefore(page, frame, boundaryMs)));
        tally.add(earliestMs, Frame.recordCount(page, frame, row, certainEnd));
        row = certainEnd;
      }
      int uncertainEnd =
          hasBand ? Math.min(to, FrameSearch.rowsUpTo(page, frame, boundaryMs - 1)) : to;
      for (; row < uncertainEnd; row++) {
        addIfIn(
            Frame.columnMs(page, frame, row),
            Frame.length(page, frame, row),
            fromMs,
            lastMs,
            tally);
      }
    }
  }

  private static void addIfIn(long ms, long count, long fromMs, long lastMs, RecordTally tally) {
    if (ms >= fromMs && ms <= lastMs) {
      tally.add(ms, count);
    }
  }
}
