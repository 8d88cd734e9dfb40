package io.whence.timeline;

import java.util.Arrays;

/** Encodes rows as one {@link Frame}. An instance serves one frame. */
final class FrameEncoder {
  /** Half of the row limit, because short runs are expanded to one row per record. */
  static final int MAX_RUNS = (Frame.MAX_ROWS + 1) / 2;

  /** A frame gets steps if a search could have to decode more rows than this. */
  private static final int MAX_SCANNED_ROWS = 64;

  private final long[] timestampsMs;

  /** Has one more element, which is the end of the last row. */
  private final long[] offsets;

  private final long[] lengths;
  private final int rowCount;
  private final int recordCount;

  /**
   * An encoded frame.
   *
   * @param headerIndex the index of the frame's word 0
   * @param endOffset the offset after the highest one
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Encoded(
      long[] words,
      int headerIndex,
      long firstOffset,
      long endOffset,
      int recordCount,
      TimeRange times) {}

  /** Prepares the rows {@code [from, to)}, which are at most {@link #MAX_RUNS}. */
  FrameEncoder(Rows rows, int from, int to) {
    long records = 0;
    for (int row = from; row < to; row++) {
      records += rows.length(row);
    }
    recordCount = (int) records;
    // The lengths and irregular offsets of short runs take more space than a row per record.
    boolean expands = records < 2L * (to - from);
    rowCount = expands ? recordCount : to - from;
    timestampsMs = new long[rowCount];
    offsets = new long[rowCount + 1];
    lengths = new long[rowCount];
    int target = 0;
    for (int row = from; row < to; row++) {
      for (int i = 0; i < (expands ? rows.length(row) : 1); i++) {
        timestampsMs[target] = rows.timestampMs(row);
        offsets[target] = rows.offset(row) + i;
        lengths[target++] = expands ? 1 : rows.length(row);
      }
    }
    offsets[rowCount] = offsets[rowCount - 1] + lengths[rowCount - 1];
  }

  Encoded encode() {
    boolean isOrdered = isOrdered();
    boolean isDense = isDense();
    TimestampColumn times = TimestampColumn.of(timestampsMs, isOrdered);
    Column offsetColumn = Column.fit(isDense ? offsets : Arrays.copyOf(offsets, rowCount));
    Column lengthColumn = isDense ? Column.EMPTY : Column.level(lengths, Frame.MAX_BASE_LENGTH);
    TimeRange range = timeRange();
    int band = times.band();
    boolean hasSteps = !isOrdered && range.count() > 0 && isWide(band, times.column().slope());
    int header = hasSteps ? Frame.STEP_WORDS : 0;
    int columns = header + Frame.HEADER_WORDS;
    int columnsEnd =
        columns + Bits.toWords(times.column().bits() + offsetColumn.bits() + lengthColumn.bits());
    long[] words = new long[columnsEnd + times.exceptionWords()];
    if (hasSteps) {
      words[0] = steps(true);
      words[1] = steps(false);
    }
    words[header] =
        header(times, band, offsetColumn, lengthColumn)
            | (isOrdered ? Frame.ORDERED : 0)
            | (isDense ? Frame.DENSE : 0)
            | (hasSteps ? Frame.STEPS : 0);
    words[header + 1] = (long) offsetColumn.slope() << Integer.SIZE | times.column().slope();
    words[header + 2] = times.column().start();
    words[header + 3] = offsetColumn.start();
    int bit = 0;
    for (Column column : new Column[] {times.column(), offsetColumn, lengthColumn}) {
      bit = Bits.write(words, columns, bit, column.distances(), column.width());
    }
    times.writeExceptions(words, columnsEnd);
    return isDense
        ? new Encoded(words, header, offsets[0], offsets[rowCount], recordCount, range)
        : new Encoded(words, header, lowestOffset(), highestEnd(), recordCount, range);
  }

  private long header(TimestampColumn times, int band, Column offsetColumn, Column lengthColumn) {
    return times.column().width()
        | (long) offsetColumn.width() << Frame.OFFSET_WIDTH_SHIFT
        | (long) lengthColumn.width() << Frame.LENGTH_WIDTH_SHIFT
        | (long) rowCount << Frame.ROWS_SHIFT
        | Math.max(0, lengthColumn.start() - 1) << Frame.BASE_LENGTH_SHIFT
        | (long) band << Frame.BAND_SHIFT
        | (recordCount > rowCount ? Frame.RUNS : 0)
        | (times.exceptionWords() > 0 ? Frame.EXCEPTIONS : 0);
  }

  private boolean isOrdered() {
    long previousMs = 0;
    for (long ms : timestampsMs) {
      if (ms < previousMs) {
        return false;
      }
      previousMs = ms;
    }
    return true;
  }

  private boolean isDense() {
    for (int row = 0; row < rowCount; row++) {
      if (offsets[row] + lengths[row] != offsets[row + 1]) {
        return false;
      }
    }
    return true;
  }

  private boolean isWide(int band, int slope) {
    return rowCount > MAX_SCANNED_ROWS
        && (band == Frame.NO_BAND || band > Frame.rise(slope, MAX_SCANNED_ROWS));
  }

  private long lowestOffset() {
    long lowest = Long.MAX_VALUE;
    for (int row = 0; row < rowCount; row++) {
      lowest = Math.min(lowest, offsets[row]);
    }
    return lowest;
  }

  private long highestEnd() {
    long highest = 0;
    for (int row = 0; row < rowCount; row++) {
      highest = Math.max(highest, offsets[row] + lengths[row]);
    }
    return highest;
  }

  private TimeRange timeRange() {
    long minMs = Long.MAX_VALUE;
    long maxMs = Long.MIN_VALUE;
    long count = 0;
    for (int row = 0; row < rowCount; row++) {
      if (timestampsMs[row] >= 0) {
        minMs = Math.min(minMs, timestampsMs[row]);
        maxMs = Math.max(maxMs, timestampsMs[row]);
        count += lengths[row];
      }
    }
    return new TimeRange(minMs, maxMs, (int) count);
  }

  /** Lists the running maxima from the start, or the running minima from the end. */
  private long steps(boolean ofMaxima) {
    long steps = 0;
    long bestMs = -1;
    for (int i = 0; i < rowCount; i++) {
      int row = ofMaxima ? i : rowCount - 1 - i;
      long ms = timestampsMs[row];
      if (ms >= 0 && (bestMs < 0 || (ofMaxima ? ms > bestMs : ms < bestMs))) {
        for (int copies = bestMs < 0 ? Frame.STEP_COUNT : 1; copies > 0; copies--) {
          steps = steps << Frame.ROW_BITS | row;
        }
        bestMs = ms;
      }
    }
    return steps;
  }
}
