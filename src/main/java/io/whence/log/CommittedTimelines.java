package io.whence.log;

import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimelineBudget;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the timelines (in-memory timestamp indexes, one per segment) that serve read_committed
 * lookups in an immutable log. Segments with aborted or unstable records are rescanned. The other
 * segments reuse their read_uncommitted timeline. Stateless.
 */
final class CommittedTimelines {
  private CommittedTimelines() {}

  /**
   * Returns a search over the read_committed timelines, or empty if a segment is unreadable. A
   * segment whose timeline exceeds the memory budget is served from its log file instead.
   */
  static Optional<TimelineSearch> of(LogSnapshot log, TimelineBudget budget) {
    long logStartOffset = log.logStartOffset();
    long endOffset = log.lastStableOffset();
    List<SegmentView> views = new ArrayList<>();
    try {
      for (SegmentView view : log.views()) {
        SegmentIndex index = view.index();
        if (index.nextOffset() > logStartOffset && index.baseOffset() < endOffset) {
          views.add(log.mayHaveUncommittedRecords(index) ? committed(log, view, budget) : view);
        }
      }
    } catch (WhenceException e) {
      return Optional.empty(); // Lookups fall back to the log and report the failure.
    }
    return Optional.of(TimelineSearch.of(views, logStartOffset));
  }

  private static SegmentView committed(LogSnapshot log, SegmentView view, TimelineBudget budget) {
    SegmentIndex index = view.index();
    TimelineScan scan =
        TimelineScan.of(log, IsolationLevel.READ_COMMITTED, index.baseOffset(), index.nextOffset());
    SegmentTimeline timeline = scan.timeline().compacted();
    return new SegmentView(
        view.file(), index.withTimestamps(scan.timestampHealth()), budget.reserve(timeline));
  }
}
