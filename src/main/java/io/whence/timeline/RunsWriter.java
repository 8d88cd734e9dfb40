package io.whence.timeline;

import io.whence.timeline.Staircases.Columns;

/**
 * Builds a time index for records whose timestamps never decrease. The index has one row per run,
 * which is a sequence of records that share a timestamp. Unused offsets inside a run, such as those
 * removed by compaction, are called holes and are stored separately. Not thread-safe.
 */
final class RunsWriter {
  private final PackedTableWriter runTable = new PackedTableWriter(Columns.RUNS);
  private final Holes.Writer holes = new Holes.Writer();
  private boolean holesKnown = true;
  private long runTimestampMs = -1;
  private long firstOffset;
  private long lastOffset;

  /**
   * Adds the records at offsets {@code first} to {@code last}, which all have the given timestamp.
   * The timestamp must not be smaller than that of the records added before.
   */
  void add(long timestampMs, long first, long last) {
    if (timestampMs != runTimestampMs) {
      if (runTimestampMs >= 0) {
        runTable.add(runTimestampMs, firstOffset, first - 1 - lastOffset);
      }
      runTimestampMs = timestampMs;
      firstOffset = first;
    } else if (first > lastOffset + 1) {
      holes.add(lastOffset + 1, first);
    }
    lastOffset = last;
  }

  /** Adds all records of an existing index part, whose timestamps must be in order. */
  void add(Staircases part) {
    for (int row = 0; row < part.ascendingCount(); row++) {
      add(part.ascendingMs(row), part.ascendingOffset(row), part.descendingOffset(row));
    }
    Holes partHoles = part.holes();
    if (partHoles == null) {
      holesKnown = false;
    } else {
      holes.addFrom(partHoles, 0);
    }
  }

  Staircases toTimeline(Staircases.PartSummary summary, RecordAttributes attributes) {
    if (runTimestampMs >= 0) {
      runTable.add(runTimestampMs, firstOffset, 0);
    }
    return new Staircases(
        summary, runTable.build(), null, holesKnown ? holes.build() : null, attributes);
  }
}
