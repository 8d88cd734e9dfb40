package io.whence.timeline;

import io.whence.timeline.Staircases.PartSummary;
import java.nio.LongBuffer;
import java.util.Arrays;

/**
 * Packs records, in offset order, into {@link RecordFrames}. Not thread-safe.
 *
 * <p>A run is a sequence of records with consecutive offsets and one timestamp. A frame is a
 * bit-packed block of a few hundred rows, each of which stores one run. See {@link Frame} for the
 * encoding.
 */
final class FramesWriter {
  /**
   * The maximum number of runs per frame. It is half of the row limit, because {@link #expandRuns}
   * may replace the runs with one row per record, which can almost double the number of rows.
   */
  private static final int MAX_RUNS_PER_FRAME = (Frame.MAX_ROWS + 1) / 2;

  private static final int COLUMNS = 3;
  private static final int INITIAL_WORDS = 64;

  /**
   * The largest start value of a fitted timestamp line for which {@link #band} is safe from
   * overflow.
   */
  private static final long MAX_LINE_START_MS = 1L << 62;

  private final long[] timestampMs;
  private final long[] offsets;
  private final long[] lengths;
  private int rows;
  private int records;

  private long[] words = new long[INITIAL_WORDS];
  private int wordCount;

  /** Creates a writer whose buffers are sized for at most {@code maxRecords} records. */
  FramesWriter(long maxRecords) {
    int capacity = (int) Math.min(maxRecords, Frame.MAX_ROWS);
    timestampMs = new long[capacity];
    offsets = new long[capacity];
    lengths = new long[capacity];
  }

  /** Adds records with consecutive offsets and one timestamp. */
  void add(long recordMs, long firstOffset, long length) {
    int last = rows - 1;
    if (last >= 0
        && timestampMs[last] == recordMs
        && offsets[last] + lengths[last] == firstOffset) {
      lengths[last] += length;
    } else {
      if (rows == MAX_RUNS_PER_FRAME) {
        writeFrame();
      }
      timestampMs[rows] = recordMs;
      offsets[rows] = firstOffset;
      lengths[rows++] = length;
    }
    records += (int) length;
  }

  /** Adds the records of existing frames, starting at an offset. */
  void addFrom(RecordFrames frames, long startOffset) {
    long[] packed = frames.words();
    for (int frame = frames.frameOf(startOffset); frame < frames.frameCount(); frame++) {
      int frameStart = frames.startOfFrame(frame);
      if (Frame.rows(packed, frameStart) >= MAX_RUNS_PER_FRAME
          && Frame.firstOffset(packed, frameStart, 0) >= startOffset) {
        copyFrame(frames, frame);
        continue;
      }
      for (int row = Frame.rowFrom(packed, frameStart, startOffset);
          row < Frame.rows(packed, frameStart);
          row++) {
        long first = Frame.firstOffset(packed, frameStart, row);
        long skipped = Math.max(0, startOffset - first);
        long length = Frame.length(packed, frameStart, row) - skipped;
        add(Frame.timestampMs(packed, frameStart, row), first + skipped, length);
      }
    }
  }

  /** Copies a full frame without decoding it, because packing it again would save no space. */
  private void copyFrame(RecordFrames frames, int frame) {
    writeFrame();
    int frameStart = frames.startOfFrame(frame);
    int size = Frame.sizeInWords(frames.words()[frameStart]);
    int start = reserve(RecordFrames.SUMMARY_WORDS + size);
    for (int field = 0; field < RecordFrames.SUMMARY_WORDS; field++) {
      words[start + field] = frames.frameSummary(frame, field);
    }
    System.arraycopy(frames.words(), frameStart, words, start + RecordFrames.SUMMARY_WORDS, size);
  }

  /** Returns the packed frames. At least one record must have been added. */
  RecordFrames toFrames(PartSummary summary, RecordAttributes attributes) {
    writeFrame();
    PartSummary unorderedSummary =
        new PartSummary(summary.firstOffset(), summary.firstMs(), summary.lastOffset(), false);
    return new RecordFrames(unorderedSummary, attributes, LongBuffer.wrap(words, 0, wordCount))
        .withAuxiliaryIndexes();
  }

  private void writeFrame() {
    if (rows == 0) {
      return;
    }
    // If the runs are short, storing their lengths and irregular offsets takes more space than
    // storing one row per record.
    if (records > rows && records < 2 * rows) {
      expandRuns();
    }
    writeSummary();
    int msSlope = slopeOf(timestampMs);
    int offsetSlope = slopeOf(offsets);
    long startMs = PackedTableWriter.subtractLine(timestampMs, rows, msSlope);
    long startOffset = PackedTableWriter.subtractLine(offsets, rows, offsetSlope);
    long[][] columns = {timestampMs, offsets, lengths};
    long header = (long) rows << Frame.ROWS_SHIFT | band(startMs) << Frame.BAND_SHIFT;
    header |= (subtractBaseLength() - 1) << Frame.BASE_LENGTH_SHIFT;
    for (int column = 0; column < COLUMNS; column++) {
      header |= (long) PackedTableWriter.widthOf(columns[column], rows) << (column * Byte.SIZE);
    }
    int start = reserve(Frame.sizeInWords(header));
    words[start] = header;
    words[start + 1] = (long) offsetSlope << Integer.SIZE | msSlope;
    words[start + 2] = startMs;
    words[start + 3] = startOffset;
    PackedTableWriter.writeDistances(columns, rows, header, words, start + Frame.HEADER_WORDS);
    rows = 0;
    records = 0;
  }

  private long subtractBaseLength() {
    long base = Frame.MAX_BASE_LENGTH;
    for (int row = 0; row < rows; row++) {
      base = Math.min(base, lengths[row]);
    }
    for (int row = 0; row < rows; row++) {
      lengths[row] -= base;
    }
    return base;
  }

  private void expandRuns() {
    int target = records;
    for (int row = rows - 1; row >= 0; row--) {
      long ms = timestampMs[row];
      long first = offsets[row];
      for (long offset = first + lengths[row] - 1; offset >= first; offset--) {
        timestampMs[--target] = ms;
        offsets[target] = offset;
        lengths[target] = 1;
      }
    }
    rows = records;
  }

  private void writeSummary() {
    long minMs = Long.MAX_VALUE;
    long maxMs = Long.MIN_VALUE;
    long timestampedCount = 0;
    for (int row = 0; row < rows; row++) {
      if (timestampMs[row] >= 0) {
        minMs = Math.min(minMs, timestampMs[row]);
        maxMs = Math.max(maxMs, timestampMs[row]);
        timestampedCount += lengths[row];
      }
    }
    int start = reserve(RecordFrames.SUMMARY_WORDS);
    words[start + RecordFrames.MAX_MS] = maxMs;
    words[start + RecordFrames.MIN_MS] = minMs;
    words[start + RecordFrames.COUNTS] = (long) records << Integer.SIZE | timestampedCount;
  }

  /**
   * Estimates a column's slope from the means of its two halves. Using only the first and last rows
   * would be sensitive to jitter.
   */
  private int slopeOf(long[] column) {
    int half = rows / 2;
    int distance = rows - half;
    double rise = 0;
    for (int row = 0; row < half; row++) {
      rise += (double) (column[row + distance] - column[row]);
    }
    double slope = half == 0 ? 0 : rise / half / distance * (1 << PackedTable.SLOPE_BITS);
    return slope > 0 && slope < Integer.MAX_VALUE ? (int) Math.round(slope) : 0;
  }

  /**
   * Returns the height of the frame's timestamp band, that is, the largest distance of a timestamp
   * above the fitted line. Returns {@link Frame#NO_BAND} if a timestamp is missing, or if adding
   * the height to the line could overflow.
   */
  private long band(long startMs) {
    long height = 0;
    for (int row = 0; row < rows; row++) {
      height = Math.max(height, timestampMs[row] < 0 ? Frame.NO_BAND : timestampMs[row]);
    }
    return startMs < 0 || startMs > MAX_LINE_START_MS
        ? Frame.NO_BAND
        : Math.min(height, Frame.NO_BAND);
  }

  private int reserve(int extraWords) {
    int start = wordCount;
    wordCount += extraWords;
    if (wordCount > words.length) {
      words = Arrays.copyOf(words, Math.max(wordCount, words.length + (words.length >> 1)));
    }
    return start;
  }
}
