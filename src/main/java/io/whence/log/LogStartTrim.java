package io.whence.log;

import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.List;
import java.util.Optional;

/**
 * Removes the records below the log start offset from the first segment's {@linkplain
 * SegmentTimeline timeline}. A timeline may omit a record when an earlier record has a larger
 * timestamp, because a lookup would find the earlier record first. After the earlier record is
 * deleted, an omitted record can become a lookup result. Trimming therefore rereads the affected
 * records from the log. Stateless.
 */
public final class LogStartTrim {
  private LogStartTrim() {}

  /**
   * Trims the timeline of the segment that contains the log start offset, and replaces the
   * segment's in-memory timeline with the result.
   */
  public static void apply(List<SegmentView> segments, long logStartOffset) {
    segmentNeedingTrim(segments, logStartOffset)
        .ifPresent(
            firstSegment ->
                of(firstSegment, logStartOffset, Long.MAX_VALUE)
                    .map(SegmentTimeline::packed)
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
   * Returns a segment's timeline without the records below the log start offset. Returns empty if
   * the timeline is not loaded, if the log is unreadable, or if more than {@code maxOffsets}
   * offsets would have to be reread.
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
    long validFromOffset = timeline.firstExactOffset(logStartOffset);
    if (validFromOffset - logStartOffset > maxOffsets) {
      return Optional.empty();
    }
    return rereadRecords(view, logStartOffset, validFromOffset)
        .map(rebuiltPrefix -> timeline.startingAt(logStartOffset, validFromOffset, rebuiltPrefix));
  }

  /**
   * Builds a timeline of the records from the log start offset up to {@code validFromOffset}, the
   * offset from which the existing timeline is still valid. Returns empty if the records are
   * unreadable.
   */
  public static Optional<SegmentTimeline> rereadRecords(
      SegmentView view, long logStartOffset, long validFromOffset) {
    try {
      return Optional.of(read(view, logStartOffset, validFromOffset));
    } catch (WhenceException e) {
      if (!e.reason().isRetriable()) {
        view.slot().setUntrimmable(logStartOffset);
      }
      // Lookups will read the log file instead, and will report this failure to their callers.
      return Optional.empty();
    }
  }

  private static SegmentTimeline read(SegmentView view, long startOffset, long endOffset) {
    LogSnapshot segmentLog =
        new LogSnapshot(List.of(view), startOffset, endOffset, AbortedTransactions.NONE, List.of());
    return TimelineScan.of(segmentLog, IsolationLevel.READ_UNCOMMITTED, startOffset, endOffset)
        .timeline();
  }
}
