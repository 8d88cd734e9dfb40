package io.whence.timeline;

import io.whence.timeline.Staircases.Columns;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts an index of all records, which is stored in bit-packed blocks called frames, into the
 * two <em>staircases</em> of {@link Staircases}. The ascending staircase lists the records whose
 * timestamp is larger than all earlier timestamps. The descending staircase lists the records whose
 * timestamp is smaller than all later timestamps. Stateless.
 */
final class StaircaseExtractor {
  private StaircaseExtractor() {}

  static Staircases extract(RecordFrames frames) {
    return Objects.requireNonNull(extract(frames, Integer.MAX_VALUE));
  }

  /**
   * Extracts the staircases, or returns null if together they have more than {@code maxRows} rows.
   */
  static @Nullable Staircases extract(RecordFrames frames, int maxRows) {
    BitSet minima = runningMinima(frames, maxRows);
    PackedTable ascending =
        minima == null ? null : ascending(frames, maxRows - minima.cardinality());
    return (minima == null || ascending == null)
        ? null
        : new Staircases(
            frames.summary(), ascending, descending(frames, minima), null, frames.attributes());
  }

  private static @Nullable PackedTable ascending(RecordFrames frames, int maxRows) {
    long[] words = frames.words();
    PackedTableWriter writer = new PackedTableWriter(Columns.ASCENDING);
    long maxMs = -1;
    int count = 0;
    for (int frame = 0; frame < frames.frameCount() && count <= maxRows; frame++) {
      int frameStart = frames.startOfFrame(frame);
      for (int row = 0; row < Frame.rows(words, frameStart); row++) {
        long ms = Frame.timestampMs(words, frameStart, row);
        if (ms > maxMs) {
          maxMs = ms;
          writer.add(ms, Frame.firstOffset(words, frameStart, row));
          count++;
        }
      }
    }
    return count > maxRows ? null : writer.build();
  }

  /**
   * Returns the rows whose timestamp is smaller than that of every later row, or null if there are
   * more than {@code maxRows}.
   */
  private static @Nullable BitSet runningMinima(RecordFrames frames, int maxRows) {
    long[] words = frames.words();
    BitSet minima = new BitSet();
    long minMs = Long.MAX_VALUE;
    int count = 0;
    int index = frames.rowCount();
    for (int frame = frames.frameCount() - 1; frame >= 0 && count <= maxRows; frame--) {
      int frameStart = frames.startOfFrame(frame);
      for (int row = Frame.rows(words, frameStart) - 1; row >= 0; row--) {
        long ms = Frame.timestampMs(words, frameStart, row);
        index--;
        if (ms >= 0 && (ms < minMs || count == 0)) {
          minMs = ms;
          minima.set(index);
          count++;
        }
      }
    }
    return count > maxRows ? null : minima;
  }

  private static PackedTable descending(RecordFrames frames, BitSet minima) {
    long[] words = frames.words();
    PackedTableWriter writer = new PackedTableWriter(Columns.DESCENDING);
    int frame = 0;
    int rowsBefore = 0;
    for (int index = minima.nextSetBit(0); index >= 0; index = minima.nextSetBit(index + 1)) {
      while (index - rowsBefore >= Frame.rows(words, frames.startOfFrame(frame))) {
        rowsBefore += Frame.rows(words, frames.startOfFrame(frame++));
      }
      int frameStart = frames.startOfFrame(frame);
      int row = index - rowsBefore;
      long ms = Frame.timestampMs(words, frameStart, row);
      long offset = Frame.lastOffset(words, frameStart, row);
      if (index + 1 == frames.rowCount()) {
        writer.add(ms, offset, 0, 0);
      } else {
        boolean endsFrame = row + 1 == Frame.rows(words, frameStart);
        int nextFrameStart = endsFrame ? frames.startOfFrame(frame + 1) : frameStart;
        int nextRow = endsFrame ? 0 : row + 1;
        long gap = Frame.firstOffset(words, nextFrameStart, nextRow) - offset - 1;
        writer.add(ms, offset, gap, Frame.timestampMs(words, nextFrameStart, nextRow) - ms);
      }
    }
    return writer.build();
  }
}
