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
 * Builds the {@linkplain SegmentTimeline timelines} that serve read_committed lookups in an
 * immutable log. A segment needs its own if it may contain aborted records or records at or above
 * the last stable offset. It is scanned unless a file has that timeline. The other segments reuse
 * their read_uncommitted timeline. Stateless.
 */
final class CommittedTimelines {
  private CommittedTimelines() {}

  /**
   * Returns a {@link TimelineSearch} that uses the read_committed timelines, or empty if a segment
   * is unreadable. If a segment's timeline has no file and does not fit into the memory budget,
   * lookups read that segment's log file instead.
   */
  static Optional<TimelineSearch> of(LogSnapshot log, TimelineBudget budget) {
    long logStartOffset = log.logStartOffset();
    long endOffset = log.lastStableOffset();
    List<SegmentView> views = new ArrayList<>();
    try {
      for (SegmentView view : log.views()) {
        SegmentIndex index = view.index();
        if (index.nextOffset() > logStartOffset && index.baseOffset() < endOffset) {
          views.add(
              log.mayHaveUncommittedRecords(index)
                  ? withCommittedTimeline(log, view, budget)
                  : view);
        }
      }
    } catch (WhenceException e) {
      // Lookups will read the log file instead, and will report this failure to their callers.
      return Optional.empty();
    }
    return Optional.of(TimelineSearch.of(views, logStartOffset));
  }

  private static SegmentView withCommittedTimeline(
      LogSnapshot log, SegmentView view, TimelineBudget budget) {
    if (!view.isStored() || view.index().nextOffset() > log.lastStableOffset()) {
      SegmentView scanned = scan(log, view);
      return new SegmentView(
          view.file(), scanned.index(), scanned.timeline().flatMap(budget::reserve));
    }
    CommittedViews files = CommittedViews.of(log);
    return files.open(view).orElseGet(() -> fitted(files.store(view, scan(log, view)), budget));
  }

  private static SegmentView scan(LogSnapshot log, SegmentView view) {
    SegmentIndex index = view.index();
    TimelineScan scan =
        TimelineScan.of(log, IsolationLevel.READ_COMMITTED, index.baseOffset(), index.nextOffset());
    return new SegmentView(
        view.file(),
        index.withTimestamps(scan.timestampHealth()),
        Optional.of(scan.timeline().packed()));
  }

  private static SegmentView fitted(SegmentView stored, TimelineBudget budget) {
    if (!budget.tryReserveAtOpen(stored.slot().sizeInBytes())) {
      stored.slot().evict();
    }
    return stored;
  }
}
