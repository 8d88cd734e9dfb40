package io.whence.timeline;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of unused offsets (holes) inside runs of records with equal timestamps. The time index
 * of a log with ordered timestamps stores only the first and last offset of each run, so it needs
 * this list to count records exactly. Holes result from compaction, transaction markers and aborted
 * records. The holes are stored in a packed table ({@link PackedTable}) with one row per hole. Each
 * row holds the hole's exclusive end offset and the cumulative size of all holes up to that offset.
 * Immutable.
 */
final class Holes {
  private static final int END = 0;
  private static final int TOTAL = 1;
  private static final int COLUMNS = 2;

  static final Holes NONE = new Holes(new PackedTableWriter(COLUMNS).build());

  private final PackedTable rows;

  private Holes(PackedTable rows) {
    this.rows = rows;
  }

  /** Counts the unused offsets below an offset. */
  long countBelow(long offset) {
    int row = rows.firstAtOrAfter(offset);
    long earlierHolesSize = totalBefore(row);
    return row == rows.rowCount()
        ? earlierHolesSize
        : earlierHolesSize + Math.max(0, offset - start(row));
  }

  /** Returns the end of the hole that contains an offset, or else the offset itself. */
  long skip(long offset) {
    int row = rows.firstAtOrAfter(offset);
    return row < rows.rowCount() && start(row) <= offset ? end(row) : offset;
  }

  /**
   * Returns the start of the first hole after a record's offset, or {@link Long#MAX_VALUE} if there
   * is none.
   */
  long nextStart(long offset) {
    int row = rows.firstAtOrAfter(offset + 1);
    return row < rows.rowCount() ? start(row) : Long.MAX_VALUE;
  }

  private long start(int row) {
    return end(row) - (totalBefore(row + 1) - totalBefore(row));
  }

  private long end(int row) {
    return rows.value(row, END);
  }

  private long totalBefore(int row) {
    return row == 0 ? 0 : rows.value(row - 1, TOTAL);
  }

  /** Returns only the holes that come after the record at the given offset. */
  Holes after(long offset) {
    Writer remainingHoles = new Writer();
    remainingHoles.addFrom(this, rows.firstAtOrAfter(offset + 1));
    return remainingHoles.build();
  }

  int sizeInBytes() {
    return rows.rowCount() == 0 ? 0 : rows.sizeInBytes();
  }

  int writtenBytes() {
    return rows.writtenBytes();
  }

  void writeTo(ByteBuffer out) {
    rows.writeTo(out);
  }

  static Holes readFrom(ByteBuffer in) {
    PackedTable rows = PackedTable.readFrom(in);
    return rows.rowCount() == 0 ? NONE : new Holes(rows);
  }

  /** Collects holes in offset order. Not thread-safe. */
  static final class Writer {
    private @Nullable PackedTableWriter rows;
    private long total;

    void add(long startOffset, long endOffset) {
      if (rows == null) {
        rows = new PackedTableWriter(COLUMNS);
      }
      total += endOffset - startOffset;
      rows.add(endOffset, total);
    }

    void addFrom(Holes holes, int firstRow) {
      for (int row = firstRow; row < holes.rows.rowCount(); row++) {
        add(holes.start(row), holes.end(row));
      }
    }

    Holes build() {
      return rows == null ? NONE : new Holes(rows.build());
    }
  }
}
