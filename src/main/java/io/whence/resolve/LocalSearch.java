package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.TimelineSearch;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogStartSample;
import io.whence.model.OffsetRange;
import io.whence.timeline.UnreadablePageException;
import java.util.function.Function;

/** Searches the records that a log snapshot stores. Each instance serves one lookup. */
interface LocalSearch extends RecordSearch {
  /**
   * Runs a lookup on the log's timelines. If one of their pages is unreadable, the lookup starts
   * again on the log itself, so it must not change anything that outlasts a failed attempt.
   */
  static <T> T run(
      LogSnapshot log,
      IsolationLevel isolation,
      Cancellation cancellation,
      Function<LocalSearch, T> lookup) {
    TimelineSearch timelines = log.timelines(isolation);
    if (timelines != null) {
      try {
        return lookup.apply(new SegmentSearch(log, timelines, isolation, cancellation));
      } catch (UnreadablePageException e) {
        cancellation.check(); // A corrupt file has already been marked for a rebuild.
      }
    }
    return lookup.apply(new IndexSearch(log, isolation, cancellation));
  }

  /** Visits the visible records of an offset range. */
  void visit(OffsetRange range, RangeCounter counter);

  /** Adds the visible records below an offset to a sample. */
  void sample(long endOffset, LogStartSample sample);
}
