package io.whence.timeline;

import io.whence.timeline.Staircases.Columns;
import io.whence.timeline.Staircases.PartSummary;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges consecutive {@link Part parts} of a segment's time index into a single part. Each part
 * indexes a range of records. Not thread-safe.
 */
final class TimelineMerger {
  private final List<Staircases> parts;

  private TimelineMerger(List<Part> parts) {
    this.parts = parts.stream().map(Part::toStaircases).toList();
  }

  /**
   * Merges the parts. The result is {@linkplain Part#isComplete complete} (describes every record)
   * if all parts are complete.
   */
  static Part merge(List<Part> inputParts) {
    List<Part> parts = inputParts.stream().filter(part -> !part.isEmpty()).toList();
    if (parts.size() < 2) {
      return parts.isEmpty() ? Staircases.EMPTY : parts.get(0);
    }
    RecordAttributes attributes =
        parts.stream().map(Part::attributes).reduce(RecordAttributes.NONE, RecordAttributes::plus);
    PartSummary first = parts.get(0).summary();
    long lastOffset = parts.get(parts.size() - 1).summary().lastOffset();
    PartSummary summary =
        new PartSummary(first.firstOffset(), first.firstMs(), lastOffset, isOrdered(parts));
    if (summary.ordered()) {
      RunsWriter runs = new RunsWriter();
      parts.forEach(part -> runs.add(part.toStaircases()));
      return runs.toTimeline(summary, attributes);
    }
    if (parts.stream().allMatch(Part::isComplete)) {
      FramesWriter frames = new FramesWriter(Frame.MAX_ROWS);
      parts.forEach(part -> part.copyTo(frames));
      return frames.toFrames(summary, attributes);
    }
    TimelineMerger merger = new TimelineMerger(parts);
    return new Staircases(summary, merger.ascending(), merger.descending(), null, attributes);
  }

  /** Merges neighbouring parts while their total size is at most {@code maxBytes}. */
  static List<Part> mergeUpTo(long maxBytes, List<Part> parts) {
    List<Part> merged = new ArrayList<>();
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < parts.size(); i++) {
      if (i > from && bytes + parts.get(i).sizeInBytes() > maxBytes) {
        merged.add(merge(parts.subList(from, i)));
        from = i;
        bytes = 0;
      }
      bytes += parts.get(i).sizeInBytes();
    }
    merged.add(merge(parts.subList(from, parts.size())));
    return merged;
  }

  private static boolean isOrdered(List<Part> parts) {
    long lastMs = 0;
    for (Part part : parts) {
      if (!part.summary().ordered() || part.minMs() < lastMs) {
        return false;
      }
      lastMs = part.maxMs();
    }
    return true;
  }

  /**
   * Merges the running maxima: keeps each row whose timestamp exceeds all timestamps of the
   * preceding parts.
   */
  private PackedTable ascending() {
    PackedTableWriter writer = new PackedTableWriter(Columns.ASCENDING);
    long maxMs = -1;
    for (Staircases part : parts) {
      int from = maxMs == Long.MAX_VALUE ? part.ascendingCount() : part.firstAtOrAfter(maxMs + 1);
      for (int row = from; row < part.ascendingCount(); row++) {
        writer.add(part.ascendingMs(row), part.ascendingOffset(row));
      }
      maxMs = Math.max(maxMs, part.maxMs());
    }
    return writer.build();
  }

  /**
   * Merges the running minima: keeps each row whose timestamp is below all timestamps of the
   * following parts.
   */
  private PackedTable descending() {
    int[] retainedRowCounts = new int[parts.size()];
    long minMs = Long.MAX_VALUE;
    boolean laterPartHasTimestamp = false;
    for (int i = parts.size() - 1; i >= 0; i--) {
      Staircases part = parts.get(i);
      retainedRowCounts[i] =
          laterPartHasTimestamp ? part.lastAtOrBefore(minMs - 1) + 1 : part.descendingCount();
      minMs = Math.min(minMs, part.minMs());
      laterPartHasTimestamp |= part.descendingCount() > 0;
    }
    PackedTableWriter writer = new PackedTableWriter(Columns.DESCENDING);
    for (int i = 0; i < parts.size(); i++) {
      for (int row = 0; row < retainedRowCounts[i]; row++) {
        addDescending(writer, i, row);
      }
    }
    return writer.build();
  }

  private void addDescending(PackedTableWriter writer, int partIndex, int row) {
    Staircases part = parts.get(partIndex);
    long ms = part.descendingMs(row);
    long offset = part.descendingOffset(row);
    if (part.hasNext(row)) {
      writer.add(ms, offset, part.nextOffset(row) - offset - 1, part.nextMs(row) - ms);
    } else if (partIndex + 1 < parts.size()) {
      PartSummary next = parts.get(partIndex + 1).summary();
      writer.add(ms, offset, next.firstOffset() - offset - 1, next.firstMs() - ms);
    } else {
      writer.add(ms, offset, 0, 0);
    }
  }
}
