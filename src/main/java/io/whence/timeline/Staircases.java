package io.whence.timeline;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Indexes a range of consecutive data records by storing only the records that a timestamp lookup
 * can return. It is one {@link Part} of a segment's time index. Immutable.
 *
 * <p>The first record at or after any time has a larger timestamp than all records before it. These
 * running maxima form a sorted sequence, called the <em>ascending staircase</em>. Likewise, the
 * last record at or before any time has a smaller timestamp than all records after it. These
 * running minima form the <em>descending staircase</em>, which is also stored in offset order.
 *
 * <p>The records are <em>ordered</em> if no timestamp decreases or is missing. In that case one
 * staircase suffices, and each of its rows describes a <em>run</em>: a sequence of records with
 * equal timestamps. Together with the {@link Holes} (the unused offsets inside runs), the runs
 * describe every record, so this class can also count records and look up offsets.
 */
final class Staircases implements Part, OrderedRecords {
  /** The staircases of no records. */
  static final Staircases EMPTY =
      new Staircases(
          new PartSummary(0, 0, -1, true),
          new PackedTableWriter(Columns.RUNS).build(),
          null,
          Holes.NONE,
          RecordAttributes.NONE);

  private static final int OVERHEAD_BYTES = 112;

  private final PartSummary summary;
  private final PackedTable ascending;
  private final @Nullable PackedTable descending;
  private final RecordAttributes attributes;

  /** Null if the records are not ordered, or come from a file that does not list the holes. */
  private final @Nullable Holes holes;

  /**
   * For each frame (block of rows) of the ascending staircase, the total size of the gaps in all
   * earlier frames. A gap consists of the unused offsets between two runs. Empty if there are no
   * gaps.
   */
  private final long[] gapsBeforeFrames;

  /** The column counts and column indexes of the staircases. */
  static final class Columns {
    /**
     * The column count for runs. A row holds a run's timestamp, its first offset and the number of
     * unused offsets before the next run.
     */
    static final int RUNS = 3;

    /** The column count of an ascending staircase. A row holds a record's timestamp and offset. */
    static final int ASCENDING = 2;

    /**
     * The column count of a descending staircase. A row holds a record's timestamp and offset, the
     * number of unused offsets after the record, and the timestamp delta to the next record.
     */
    static final int DESCENDING = 4;

    /** The index of the column that holds the number of unused offsets. */
    static final int GAP = 2;

    /** The index of the column that holds the timestamp delta to the next record. */
    static final int NEXT_TIMESTAMP_DELTA = 3;

    private Columns() {}
  }

  /**
   * The offset range, first timestamp and ordering of a part.
   *
   * @param firstMs the first record's timestamp; negative if it has none
   * @param lastOffset inclusive; below {@code firstOffset} if the part is empty
   * @param ordered whether the part is stored as runs of non-decreasing timestamps
   */
  record PartSummary(long firstOffset, long firstMs, long lastOffset, boolean ordered) {
    /**
     * The serialized size: three int64 values and an int8 for the kind of part. The kind is 0 for
     * two staircases, 1 for runs and 2 for {@link RecordFrames}.
     */
    static final int BYTES = 3 * Long.BYTES + 1;

    void writeTo(ByteBuffer out, byte kind) {
      out.putLong(firstOffset).putLong(firstMs).putLong(lastOffset).put(kind);
    }

    static PartSummary readFrom(ByteBuffer in) {
      return new PartSummary(in.getLong(), in.getLong(), in.getLong(), in.get() == 1);
    }
  }

  /** {@code descending} must be null if and only if the records are ordered. */
  Staircases(
      PartSummary summary,
      PackedTable ascending,
      @Nullable PackedTable descending,
      @Nullable Holes holes,
      RecordAttributes attributes) {
    if (summary.ordered() != (descending == null)) {
      throw new IllegalArgumentException("ordered records have one staircase, others have two");
    }
    this.summary = summary;
    this.ascending = ascending;
    this.descending = descending;
    this.attributes = attributes;
    this.holes = holes;
    this.gapsBeforeFrames =
        holes == null ? PackedTable.NO_SUMS : ascending.sumsBeforeFrames(Columns.GAP);
  }

  @Nullable Holes holes() {
    return holes;
  }

  Staircases withHoles(Holes knownHoles) {
    return new Staircases(summary, ascending, descending, knownHoles, attributes);
  }

  @Override
  public boolean isComplete() {
    return holes != null;
  }

  @Override
  public Staircases staircases() {
    return this;
  }

  @Override
  public Staircases toStaircases() {
    return this;
  }

  @Override
  public long recordCount() {
    return countBelow(Long.MAX_VALUE);
  }

  @Override
  public long timestampedCount() {
    return recordCount();
  }

  @Override
  public long countBefore(long timestampMs) {
    int row = firstAtOrAfter(timestampMs);
    return row == ascendingCount() ? recordCount() : countBelow(ascendingOffset(row), row);
  }

  @Override
  public long countBelow(long offset) {
    if (offset <= summary.firstOffset()) {
      return 0;
    }
    long end = Math.min(offset, summary.lastOffset() + 1);
    if (gapsBeforeFrames.length == 0) {
      return countBelow(end, 0);
    }
    int row = firstAscendingFrom(end) - 1;
    return countBelow(Math.min(end, descendingOffset(row) + 1), row);
  }

  private long countBelow(long offset, int row) {
    long unusedOffsets = Objects.requireNonNull(holes).countBelow(offset);
    if (gapsBeforeFrames.length > 0) {
      int frame = row / PackedTable.FRAME_ROWS;
      unusedOffsets +=
          gapsBeforeFrames[frame] + ascending.sum(frame, row % PackedTable.FRAME_ROWS, Columns.GAP);
    }
    return offset - summary.firstOffset() - unusedOffsets;
  }

  @Override
  public boolean firstFrom(long offset, TimelineHit hit) {
    int row = firstAscendingFrom(offset);
    return (row > 0 && offset <= descendingOffset(row - 1))
        ? hit.set(Objects.requireNonNull(holes).skip(offset), ascendingMs(row - 1), attributes)
        : hit.set(ascendingOffset(row), ascendingMs(row), attributes);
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
    boolean found =
        hit.offset() < startOffset ? firstFrom(startOffset, hit) : hit.setAttributes(attributes);
    return (found && hit.timestampMs() <= lastMs) || hit.clear();
  }

  @Override
  public boolean lastIn(long fromMs, long lastMs, TimelineHit hit) {
    int row = lastAtOrBefore(lastMs);
    return (row >= 0 && descendingMs(row) >= fromMs)
        ? hit.set(descendingOffset(row), descendingMs(row), attributes)
        : hit.clear();
  }

  @Override
  public void tally(long startOffset, long endOffset, RecordTally tally) {
    tally.addOrdered(this, startOffset, endOffset);
  }

  @Override
  public void copyTo(FramesWriter writer) {
    Holes knownHoles = Objects.requireNonNull(holes);
    for (int row = 0; row < ascendingCount(); row++) {
      long runEnd = descendingOffset(row) + 1;
      long offset = ascendingOffset(row);
      while (offset < runEnd) {
        long end = Math.min(runEnd, knownHoles.nextStart(offset));
        writer.add(ascendingMs(row), offset, end - offset);
        offset = knownHoles.skip(end);
      }
    }
  }

  @Override
  public long firstExactOffset(long startOffset) {
    int row = firstAscendingFrom(startOffset);
    return row < ascendingCount() ? ascendingOffset(row) : summary.lastOffset() + 1;
  }

  @Override
  public Staircases from(long offset) {
    int row = firstAscendingFrom(offset);
    if (row == ascendingCount()) {
      return EMPTY;
    }
    PartSummary trimmedSummary =
        new PartSummary(offset, ascendingMs(row), summary.lastOffset(), summary.ordered());
    return new Staircases(
        trimmedSummary,
        ascending.from(row),
        descendingFrom(offset),
        holes == null ? null : holes.after(offset),
        attributes);
  }

  private @Nullable PackedTable descendingFrom(long offset) {
    if (descending == null) {
      return null;
    }
    int row = 0;
    while (descending.value(row, PackedTable.OFFSET) < offset) {
      row++; // Terminates, because the last record with a timestamp is at or after the offset.
    }
    return descending.from(row);
  }

  PackedTable ascending() {
    return ascending;
  }

  /** Returns the staircase that {@link #lastAtOrBefore} searches. */
  PackedTable descending() {
    return descending == null ? ascending : descending;
  }

  @Override
  public PartSummary summary() {
    return summary;
  }

  @Override
  public RecordAttributes attributes() {
    return attributes;
  }

  @Override
  public int rowCount() {
    return Math.max(ascendingCount(), descendingCount());
  }

  @Override
  public long maxMs() {
    int rows = ascending.rowCount();
    return rows == 0 ? Long.MIN_VALUE : ascending.value(rows - 1, PackedTable.TIMESTAMP);
  }

  @Override
  public long minMs() {
    return descendingCount() == 0 ? Long.MAX_VALUE : descendingMs(0);
  }

  /** Returns the number of rows in the ascending staircase (the running maxima). */
  int ascendingCount() {
    return ascending.rowCount();
  }

  /**
   * Returns the first row of the ascending staircase at or after a time, or the row count if there
   * is none.
   */
  int firstAtOrAfter(long timestampMs) {
    return ascending.firstAtOrAfter(timestampMs);
  }

  /**
   * Returns the first row of the ascending staircase at or above an offset, or the row count if
   * there is none.
   */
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
    return ascending.value(row, PackedTable.TIMESTAMP);
  }

  long ascendingOffset(int row) {
    return ascending.value(row, PackedTable.OFFSET);
  }

  /** Returns the number of rows in the descending staircase (the running minima). */
  int descendingCount() {
    return descending().rowCount();
  }

  /**
   * Returns the last row of the descending staircase at or before a time, or -1 if there is none.
   */
  int lastAtOrBefore(long timestampMs) {
    PackedTable staircase = descending();
    // Adding 1 to Long.MAX_VALUE would overflow.
    int firstRowAfter =
        timestampMs == Long.MAX_VALUE
            ? staircase.rowCount()
            : staircase.firstAtOrAfter(timestampMs + 1);
    return firstRowAfter - 1;
  }

  long descendingMs(int row) {
    return descending().value(row, PackedTable.TIMESTAMP);
  }

  long descendingOffset(int row) {
    if (descending != null) {
      return descending.value(row, PackedTable.OFFSET);
    }
    return row == ascending.rowCount() - 1 ? summary.lastOffset() : lastOffsetOfRun(ascending, row);
  }

  /** Returns the last offset of a run of ordered records. Must not be called for the last run. */
  static long lastOffsetOfRun(PackedTable runs, int row) {
    return runs.value(row + 1, PackedTable.OFFSET) - 1 - runs.value(row, Columns.GAP);
  }

  /** Returns whether another record follows the record at a row of the descending staircase. */
  boolean hasNext(int descendingRow) {
    return descendingOffset(descendingRow) < summary.lastOffset();
  }

  /** Returns the offset of the next record. Requires {@link #hasNext}. */
  long nextOffset(int descendingRow) {
    return descending == null
        ? ascending.value(descendingRow + 1, PackedTable.OFFSET)
        : descending.value(descendingRow, PackedTable.OFFSET)
            + 1
            + descending.value(descendingRow, Columns.GAP);
  }

  /**
   * Returns the timestamp of the next record, or a negative value if that record has no timestamp.
   * Requires {@link #hasNext}.
   */
  long nextMs(int descendingRow) {
    return descending == null
        ? ascending.value(descendingRow + 1, PackedTable.TIMESTAMP)
        : descending.value(descendingRow, PackedTable.TIMESTAMP)
            + descending.value(descendingRow, Columns.NEXT_TIMESTAMP_DELTA);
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
        + attributes.sizeInBytes();
  }

  int writtenBytes() {
    return PartSummary.BYTES
        + ascending.writtenBytes()
        + (descending == null ? 0 : descending.writtenBytes())
        + attributes.writtenBytes();
  }

  /** Writes the summary, the staircases and the record attributes. */
  void writeTo(ByteBuffer out) {
    summary.writeTo(out, (byte) (summary.ordered() ? 1 : 0));
    ascending.writeTo(out);
    if (descending != null) {
      descending.writeTo(out);
    }
    attributes.writeTo(out);
  }

  /** Reads the output of {@link #writeTo}. */
  static Staircases readFrom(ByteBuffer in) {
    PartSummary summary = PartSummary.readFrom(in);
    PackedTable ascending = PackedTable.readFrom(in);
    PackedTable descending = summary.ordered() ? null : PackedTable.readFrom(in);
    return new Staircases(summary, ascending, descending, null, RecordAttributes.readFrom(in));
  }
}
