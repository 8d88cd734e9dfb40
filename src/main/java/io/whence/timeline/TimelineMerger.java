package io.whence.timeline;

import io.whence.timeline.Timeline.Columns;
import io.whence.timeline.Timeline.Figures;
import java.util.List;

/** Merges consecutive parts into one. Thread safety: single-writer. */
final class TimelineMerger {
  private final List<Timeline> parts;

  private TimelineMerger(List<Part> parts) {
    this.parts = parts.stream().map(Part::toStaircases).toList();
  }

  /** The result is complete if all parts are. */
  static Part merge(List<Part> all) {
    List<Part> parts = all.stream().filter(part -> !part.isEmpty()).toList();
    if (parts.size() < 2) {
      return parts.isEmpty() ? Timeline.EMPTY : parts.get(0);
    }
    RecordMarks marks = parts.stream().map(Part::marks).reduce(RecordMarks.NONE, RecordMarks::plus);
    Figures first = parts.get(0).figures();
    long lastOffset = parts.get(parts.size() - 1).figures().lastOffset();
    Figures figures =
        new Figures(first.firstOffset(), first.firstMs(), lastOffset, isOrdered(parts));
    if (figures.ordered()) {
      RunsWriter runs = new RunsWriter();
      parts.forEach(part -> runs.add(part.toStaircases()));
      return runs.toTimeline(figures, marks);
    }
    if (parts.stream().allMatch(Part::isComplete)) {
      FramesWriter frames = new FramesWriter(Frame.MAX_ROWS);
      parts.forEach(part -> part.copyTo(frames));
      return frames.toFrames(figures, marks);
    }
    TimelineMerger merger = new TimelineMerger(parts);
    return new Timeline(figures, merger.ascending(), merger.descending(), null, marks);
  }

  private static boolean isOrdered(List<Part> parts) {
    long lastMs = 0;
    for (Part part : parts) {
      if (!part.figures().ordered() || part.minMs() < lastMs) {
        return false;
      }
      lastMs = part.maxMs();
    }
    return true;
  }

  /** Keeps each part's rows that are later than all preceding parts. */
  private Steps ascending() {
    StepsWriter steps = new StepsWriter(Columns.ASCENDING);
    long maxMs = -1;
    for (Timeline part : parts) {
      int from = maxMs == Long.MAX_VALUE ? part.ascendingCount() : part.firstAtOrAfter(maxMs + 1);
      for (int row = from; row < part.ascendingCount(); row++) {
        steps.add(part.ascendingMs(row), part.ascendingOffset(row));
      }
      maxMs = Math.max(maxMs, part.maxMs());
    }
    return steps.toSteps();
  }

  /** Keeps each part's rows that are earlier than all following parts. */
  private Steps descending() {
    int[] ends = new int[parts.size()];
    long minMs = Long.MAX_VALUE;
    boolean timedAfter = false;
    for (int i = parts.size() - 1; i >= 0; i--) {
      Timeline part = parts.get(i);
      ends[i] = timedAfter ? part.lastAtOrBefore(minMs - 1) + 1 : part.descendingCount();
      minMs = Math.min(minMs, part.minMs());
      timedAfter |= part.descendingCount() > 0;
    }
    StepsWriter steps = new StepsWriter(Columns.DESCENDING);
    for (int i = 0; i < parts.size(); i++) {
      for (int row = 0; row < ends[i]; row++) {
        addDescending(steps, i, row);
      }
    }
    return steps.toSteps();
  }

  private void addDescending(StepsWriter steps, int i, int row) {
    Timeline part = parts.get(i);
    long ms = part.descendingMs(row);
    long offset = part.descendingOffset(row);
    if (part.hasNext(row)) {
      steps.add(ms, offset, part.nextOffset(row) - offset - 1, part.nextMs(row) - ms);
    } else if (i + 1 < parts.size()) {
      Figures next = parts.get(i + 1).figures();
      steps.add(ms, offset, next.firstOffset() - offset - 1, next.firstMs() - ms);
    } else {
      steps.add(ms, offset, 0, 0);
    }
  }
}
