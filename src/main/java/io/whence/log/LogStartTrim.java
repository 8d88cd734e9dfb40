package io.whence.log;

import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.List;
import java.util.Optional;

/**
 * Trims the first segment's timeline to the log start offset. A timeline may omit a record because
 * an earlier record has a larger timestamp. If that earlier record was deleted, the omitted records
 * are reread from the log. Thread safety: stateless.
 */
public final class LogStartTrim {
  private LogStartTrim() {}

  /** Trims the timeline of the segment that contains the log start. */
  public static void apply(List<SegmentView> segments, long logStartOffset) {
    due(segments, logStartOffset)
        .ifPresent(
            head ->
                of(head, logStartOffset, Long.MAX_VALUE)
                    .map(SegmentTimeline::compacted)
                    .ifPresent(timeline -> head.slot().set(Optional.of(timeline))));
  }

  /**
   * Returns the first segment if its timeline is loaded and still contains records below the log
   * start offset.
   */
  public static Optional<SegmentView> due(LogSnapshot log) {
    return due(log.views(), log.logStartOffset());
  }

  private static Optional<SegmentView> due(List<SegmentView> segments, long logStartOffset) {
    for (SegmentView view : segments) {
      if (view.index().nextOffset() > logStartOffset) {
        boolean needsTrim =
            view.timeline().filter(timeline -> beginsBelow(timeline, logStartOffset)).isPresent()
                && !view.slot().isUntrimmable(logStartOffset);
        return needsTrim ? Optional.of(view) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static boolean beginsBelow(SegmentTimeline timeline, long offset) {
    TimelineHit first = new TimelineHit();
    return timeline.first(first) && first.offset() < offset;
  }

  /**
   * Returns the trimmed timeline, or empty if it is not loaded, the log is unreadable, or more than
   * {@code maxOffsets} offsets would have to be reread.
   */
  public static Optional<SegmentTimeline> of(
      SegmentView view, long logStartOffset, long maxOffsets) {
    return view.timeline().flatMap(timeline -> of(view, timeline, logStartOffset, maxOffsets));
  }

  private static Optional<SegmentTimeline> of(
      SegmentView view, SegmentTimeline timeline, long logStartOffset, long maxOffsets) {
    if (!beginsBelow(timeline, logStartOffset)) {
      return Optional.of(timeline);
    }
    long knownFrom = timeline.knownFrom(logStartOffset);
    if (knownFrom - logStartOffset > maxOffsets) {
      return Optional.empty();
    }
    return rereadRecords(view, logStartOffset, knownFrom)
        .map(head -> timeline.startingAt(logStartOffset, knownFrom, head));
  }

  /**
   * Scans the records from the log start to {@link SegmentTimeline#knownFrom}. Returns empty if
   * they are unreadable.
   */
  public static Optional<SegmentTimeline> rereadRecords(
      SegmentView view, long logStartOffset, long knownFrom) {
    try {
      return Optional.of(read(view, logStartOffset, knownFrom));
    } catch (WhenceException e) {
      if (!e.reason().isRetriable()) {
        view.slot().setUntrimmable(logStartOffset);
      }
      return Optional.empty(); // Lookups fall back to the log and report the failure.
    }
  }

  private static SegmentTimeline read(SegmentView view, long startOffset, long endOffset) {
    LogSnapshot segmentLog =
        new LogSnapshot(List.of(view), startOffset, endOffset, AbortedTransactions.NONE, List.of());
    return TimelineScan.of(segmentLog, IsolationLevel.READ_UNCOMMITTED, startOffset, endOffset)
        .timeline();
  }
}
