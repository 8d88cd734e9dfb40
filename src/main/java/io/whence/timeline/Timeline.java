package io.whence.timeline;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Indexes consecutive data records by the only ones that a timestamp lookup can return. Thread
 * safety: immutable.
 *
 * <p>The first record at or after a time is later than all records before it. These running maxima
 * form the ascending staircase. The last record at or before a time is earlier than all records
 * after it. These form the descending staircase, which is also stored in offset order.
 *
 * <p>If no timestamp decreases or is missing, one staircase suffices, and its rows are the runs of
 * equal timestamps. Together with the {@link Holes}, the runs describe every record, so the part is
 * complete.
 */
final class Timeline implements Part, OrderedRecords {
  /** A timeline of no records. */
  static final Timeline EMPTY =
      new Timeline(
          new Figures(0, 0, -1, true),
          new StepsWriter(Columns.RUNS).toSteps(),
          null,
          Holes.NONE,
          RecordMarks.NONE);

  private static final int OVERHEAD_BYTES = 112;

  private final Figures figures;
  private final Steps ascending;
  private final @Nullable Steps descending;
  private final RecordMarks marks;

  /** Null if the records are not ordered, or come from a file that does not list the holes. */
  private final @Nullable Holes holes;

  /** The unused offsets between the runs before each frame; empty if there are none at all. */
  private final long[] gapsBeforeFrames;

  /** How many columns the staircases have. */
  static final class Columns {
    /** A run's timestamp and first offset, and the unused offsets before the next run. */
    static final int RUNS = 3;

    /** Time and offset of a record. */
    static final int ASCENDING = 2;

    /**
     * A record's timestamp and offset, the unused offsets after it, and the next record's timestamp
     * difference.
     */
    static final int DESCENDING = 4;

    static final int GAP = 2;
    static final int NEXT_MS = 3;

    private Columns() {}
  }

  /**
   * Describes all records of a part.
   *
   * @param firstMs the first record's timestamp; negative for none
   * @param lastOffset inclusive; below {@code firstOffset} if the part is empty
   * @param ordered whether the part is stored as runs of non-decreasing timestamps
   */
  record Figures(long firstOffset, long firstMs, long lastOffset, boolean ordered) {
    /** Three int64 and an int8 kind: 0 for two staircases, 1 for runs and 2 for frames. */
    static final int BYTES = 3 * Long.BYTES + 1;

    void writeTo(ByteBuffer out, byte kind) {
      out.putLong(firstOffset).putLong(firstMs).putLong(lastOffset).put(kind);
    }

    static Figures readFrom(ByteBuffer in) {
      return new Figures(in.getLong(), in.getLong(), in.getLong(), in.get() == 1);
    }
  }

  /** {@code descending} is null if the records are ordered. */
  Timeline(
      Figures figures,
      Steps ascending,
      @Nullable Steps descending,
      @Nullable Holes holes,
      RecordMarks marks) {
    if (figures.ordered() != (descending == null)) {
      throw new IllegalArgumentException("ordered records have one staircase, others have two");
    }
    this.figures = figures;
    this.ascending = ascending;
    this.descending = descending;
    this.marks = marks;
    this.holes = holes;
    this.gapsBeforeFrames = holes == null ? Steps.NO_SUMS : ascending.sumsBeforeFrames(Columns.GAP);
  }

  @Nullable Holes holes() {
    return holes;
  }

  Timeline withHoles(Holes known) {
    return new Timeline(figures, ascending, descending, known, marks);
  }

  @Override
  public boolean isComplete() {
    return holes != null;
  }

  @Override
  public Timeline staircases() {
    return this;
  }

  @Override
  public Timeline toStaircases() {
    return this;
  }

  @Override
  public long recordCount() {
    return countBelow(Long.MAX_VALUE);
  }

  @Override
  public long timedCount() {
    return recordCount();
  }

  @Override
  public long countBefore(long timestampMs) {
    int row = firstAtOrAfter(timestampMs);
    return row == ascendingCount() ? recordCount() : countBelow(ascendingOffset(row), row);
  }

  @Override
  public long countBelow(long offset) {
    if (offset <= figures.firstOffset()) {
      return 0;
    }
    long end = Math.min(offset, figures.lastOffset() + 1);
    if (gapsBeforeFrames.length == 0) {
      return countBelow(end, 0);
    }
    int row = firstAscendingFrom(end) - 1;
    return countBelow(Math.min(end, descendingOffset(row) + 1), row);
  }

  private long countBelow(long offset, int row) {
    long unused = Objects.requireNonNull(holes).countBelow(offset);
    if (gapsBeforeFrames.length > 0) {
      int frame = row / Steps.FRAME_ROWS;
      unused += gapsBeforeFrames[frame] + ascending.sum(frame, row % Steps.FRAME_ROWS, Columns.GAP);
    }
    return offset - figures.firstOffset() - unused;
  }

  @Override
  public boolean firstFrom(long offset, TimelineHit hit) {
    int row = firstAscendingFrom(offset);
    return (row > 0 && offset <= descendingOffset(row - 1))
        ? hit.set(Objects.requireNonNull(holes).skip(offset), ascendingMs(row - 1), marks)
        : hit.set(ascendingOffset(row), ascendingMs(row), marks);
  }

  @Override
  public long firstMsFrom(long offset) {
    int row = firstAscendingFrom(offset);
    return ascendingMs(row > 0 && offset <= descendingOffset(row - 1) ? row - 1 : row);
  }

  @Override
  public boolean firstIn(long startOffset, long fromMs, long lastMs, TimelineHit hit) {
    int row = firstAtOrAfter(fromMs);
    if (row == ascendingCount()) {
      return hit.clear();
    }
    ascending.read(row, hit);
    boolean found = hit.offset() < startOffset ? firstFrom(startOffset, hit) : hit.setMarks(marks);
    return (found && hit.timestampMs() <= lastMs) || hit.clear();
  }

  @Override
  public boolean lastIn(long fromMs, long lastMs, TimelineHit hit) {
    int row = lastAtOrBefore(lastMs);
    return (row >= 0 && descendingMs(row) >= fromMs)
        ? hit.set(descendingOffset(row), descendingMs(row), marks)
        : hit.clear();
  }

  @Override
  public void tally(long startOffset, long endOffset, RecordTally tally) {
    tally.addOrdered(this, startOffset, endOffset);
  }

  @Override
  public void copyTo(FramesWriter writer) {
    Holes unused = Objects.requireNonNull(holes);
    for (int row = 0; row < ascendingCount(); row++) {
      long runEnd = descendingOffset(row) + 1;
      long offset = ascendingOffset(row);
      while (offset < runEnd) {
        long end = Math.min(runEnd, unused.nextStart(offset));
        writer.add(ascendingMs(row), offset, end - offset);
        offset = unused.skip(end);
      }
    }
  }

  @Override
  public long knownFrom(long startOffset) {
    int row = firstAscendingFrom(startOffset);
    return row < ascendingCount() ? ascendingOffset(row) : figures.lastOffset() + 1;
  }

  @Override
  public Timeline from(long offset) {
    int row = firstAscendingFrom(offset);
    if (row == ascendingCount()) {
      return EMPTY;
    }
    Figures rest = new Figures(offset, ascendingMs(row), figures.lastOffset(), figures.ordered());
    return new Timeline(
        rest,
        ascending.from(row),
        descendingFrom(offset),
        holes == null ? null : holes.after(offset),
        marks);
  }

  private @Nullable Steps descendingFrom(long offset) {
    if (descending == null) {
      return null;
    }
    int row = 0;
    while (descending.value(row, Steps.OFFSET) < offset) {
      row++; // It ends: the last record with a time is at the offset or behind it.
    }
    return descending.from(row);
  }

  Steps ascending() {
    return ascending;
  }

  /** Returns the staircase that {@link #lastAtOrBefore} searches. */
  Steps descending() {
    return descending == null ? ascending : descending;
  }

  @Override
  public Figures figures() {
    return figures;
  }

  @Override
  public RecordMarks marks() {
    return marks;
  }

  @Override
  public int rowCount() {
    return Math.max(ascendingCount(), descendingCount());
  }

  @Override
  public long maxMs() {
    int rows = ascending.rowCount();
    return rows == 0 ? Long.MIN_VALUE : ascending.value(rows - 1, Steps.TIMESTAMP);
  }

  @Override
  public long minMs() {
    return descendingCount() == 0 ? Long.MAX_VALUE : descendingMs(0);
  }

  /** Returns how many rows the ascending staircase has: records that are later than all before. */
  int ascendingCount() {
    return ascending.rowCount();
  }

  /** Returns the first row of the ascending staircase at or after a time; the count for none. */
  int firstAtOrAfter(long timestampMs) {
    return ascending.firstAtOrAfter(timestampMs);
  }

  /** Returns the first row of the ascending staircase from an offset on; the count for none. */
  int firstAscendingFrom(long offset) {
    int low = 0;
    int high = ascendingCount();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (ascendingOffset(middle) < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  long ascendingMs(int row) {
    return ascending.value(row, Steps.TIMESTAMP);
  }

  long ascendingOffset(int row) {
    return ascending.value(row, Steps.OFFSET);
  }

  /**
   * Returns how many rows the descending staircase has: records that are earlier than all after.
   */
  int descendingCount() {
    return descending().rowCount();
  }

  /** Returns the last row of the descending staircase at or before a time; -1 for none. */
  int lastAtOrBefore(long timestampMs) {
    Steps steps = descending();
    // One more than the largest long would be the smallest.
    int after =
        timestampMs == Long.MAX_VALUE ? steps.rowCount() : steps.firstAtOrAfter(timestampMs + 1);
    return after - 1;
  }

  long descendingMs(int row) {
    return descending().value(row, Steps.TIMESTAMP);
  }

  long descendingOffset(int row) {
    if (descending != null) {
      return descending.value(row, Steps.OFFSET);
    }
    return row == ascending.rowCount() - 1 ? figures.lastOffset() : lastOffsetOfRun(ascending, row);
  }

  /** Applies to every run of an ordered timeline but the last. */
  static long lastOffsetOfRun(Steps runs, int row) {
    return runs.value(row + 1, Steps.OFFSET) - 1 - runs.value(row, Columns.GAP);
  }

  /** Returns whether a record of this timeline follows the one of a row of the descending one. */
  boolean hasNext(int descendingRow) {
    return descendingOffset(descendingRow) < figures.lastOffset();
  }

  /** Returns the offset of the record that follows, if one does. */
  long nextOffset(int descendingRow) {
    return descending == null
        ? ascending.value(descendingRow + 1, Steps.OFFSET)
        : descending.value(descendingRow, Steps.OFFSET)
            + 1
            + descending.value(descendingRow, Columns.GAP);
  }

  /** Returns the timestamp of the record that follows, if one does; negative when it has none. */
  long nextMs(int descendingRow) {
    return descending == null
        ? ascending.value(descendingRow + 1, Steps.TIMESTAMP)
        : descending.value(descendingRow, Steps.TIMESTAMP)
            + descending.value(descendingRow, Columns.NEXT_MS);
  }

  @Override
  public int lookupSizeInBytes() {
    return sizeInBytes();
  }

  @Override
  public int sizeInBytes() {
    return OVERHEAD_BYTES
        + ascending.sizeInBytes()
        + (descending == null ? 0 : descending.sizeInBytes())
        + (holes == null ? 0 : holes.sizeInBytes())
        + gapsBeforeFrames.length * Long.BYTES
        + marks.sizeInBytes();
  }

  @Override
  public int writtenBytes() {
    return Figures.BYTES
        + ascending.writtenBytes()
        + (descending == null ? 0 : descending.writtenBytes())
        + marks.writtenBytes();
  }

  /** Writes the figures, the staircases and the marks. */
  @Override
  public void writeTo(ByteBuffer out) {
    figures.writeTo(out, (byte) (figures.ordered() ? 1 : 0));
    ascending.writeTo(out);
    if (descending != null) {
      descending.writeTo(out);
    }
    marks.writeTo(out);
  }

  /** Reads what {@link #writeTo} wrote. */
  static Timeline readFrom(ByteBuffer in) {
    Figures figures = Figures.readFrom(in);
    Steps ascending = Steps.readFrom(in);
    Steps descending = figures.ordered() ? null : Steps.readFrom(in);
    return new Timeline(figures, ascending, descending, null, RecordMarks.readFrom(in));
  }
}
