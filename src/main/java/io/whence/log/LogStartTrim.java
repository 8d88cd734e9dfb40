package io.whence.log;

import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.List;
import java.util.Optional;

/**
 * Removes the records below the log start offset from the first segment's <i>timeline</i>, its
 * in-memory timestamp index. A timeline may omit a record when an earlier record has a larger
 * timestamp. If that earlier record has been deleted, lookups may need the omitted records, so they
 * are reread from the log. Stateless.
 */
public final class LogStartTrim {
  private LogStartTrim() {}

  /** Trims the timeline of the segment that contains the log start. */
  public static void apply(List<SegmentView> segments, long logStartOffset) {
    segmentNeedingTrim(segments, logStartOffset)
        .ifPresent(
            firstSegment ->
                of(firstSegment, logStartOffset, Long.MAX_VALUE)
                    .map(SegmentTimeline::compacted)
                    .ifPresent(timeline -> firstSegment.slot().set(Optional.of(timeline))));
  }

  /**
   * Returns the first segment if its timeline is loaded and still contains records below the log
   * start offset.
   */
  public static Optional<SegmentView> segmentNeedingTrim(LogSnapshot log) {
    return segmentNeedingTrim(log.views(), log.logStartOffset());
  }

  private static Optional<SegmentView> segmentNeedingTrim(
      List<SegmentView> segments, long logStartOffset) {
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
    long knownFrom = timeline.firstExactOffset(logStartOffset);
    if (knownFrom - logStartOffset > maxOffsets) {
      return Optional.empty();
    }
    return rereadRecords(view, logStartOffset, knownFrom)
        .map(reread -> timeline.startingAt(logStartOffset, knownFrom, reread));
  }

  /**
   * Builds a timeline of the records from the log start offset up to {@code knownFrom}, the offset
   * from which the existing timeline is still valid. Returns empty if the records are unreadable.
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
