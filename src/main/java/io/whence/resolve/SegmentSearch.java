package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.TimelineSearch;
import io.whence.log.TimelineSearch.Result;
import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Searches a snapshot segment by segment. Summaries and complete timelines need no file and no
 * lock. Only the remaining segments go through an {@link IndexSearch}. Thread safety: one thread at
 * a time.
 */
final class SegmentSearch implements RangeSearch {
  private final LogSnapshot log;
  private final TimelineSearch timelines;
  private final IsolationLevel isolation;
  private final Cancellation cancellation;
  private final LogBounds bounds;
  private final TimelineHit hit = new TimelineHit();
  private final TimelineHit next = new TimelineHit();

  private @Nullable IndexSearch lastFallback;
  private Origin earlierOrigin = Origin.MEMORY;

  SegmentSearch(
      LogSnapshot log,
      TimelineSearch timelines,
      IsolationLevel isolation,
      Cancellation cancellation) {
    cancellation.check();
    this.log = log;
    this.timelines = timelines;
    this.isolation = isolation;
    this.cancellation = cancellation;
    this.bounds = log.bounds(isolation);
  }

  static RecordStamp stamp(TimelineHit hit) {
    return new RecordStamp(hit.offset(), hit.timestampMs(), hit.timestampType(), hit.leaderEpoch());
  }

  @Override
  public LogBounds bounds() {
    return bounds;
  }

  @Override
  public Origin origin() {
    return lastFallback == null || earlierOrigin == Origin.LOG_SCAN
        ? earlierOrigin
        : lastFallback.origin();
  }

  @Override
  public void requireReadable(long startOffset, long endOffset, long fromMs) {
    if (!log.isWhole(isolation)) {
      log.requireReadable(
          Math.max(startOffset, bounds.logStartOffset()),
          Math.min(endOffset, bounds.endOffset()),
          fromMs,
          isolation);
    }
  }

  @Override
  public Optional<RecordStamp> firstFrom(long startOffset) {
    long from = Math.max(startOffset, log.firstOffset());
    for (int at = timelines.segmentOf(from); at < timelines.segmentCount(); at++) {
      SegmentTimeline timeline = timelines.complete(at);
      Optional<RecordStamp> first =
          timeline == null ? fallback(at).firstFrom(from) : found(timeline.firstFrom(from, hit));
      if (first.isPresent()) {
        return first;
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<RecordStamp> firstIn(TimeWindow window) {
    int last = timelines.lastSegmentReaching(window.toMs() - 1);
    for (int at = timelines.firstSegmentReaching(window.fromMs()); at <= last; at++) {
      Optional<RecordStamp> first = overlaps(at, window) ? firstIn(at, window) : Optional.empty();
      if (first.isPresent()) {
        return first;
      }
    }
    return Optional.empty();
  }

  private Optional<RecordStamp> firstIn(int at, TimeWindow window) {
    SegmentTimeline timeline = timelines.complete(at);
    if (timeline == null) {
      return fallback(at).firstIn(window);
    }
    return found(timeline.firstIn(log.firstOffset(), window.fromMs(), window.toMs(), hit));
  }

  @Override
  public Optional<RecordStamp> lastIn(TimeWindow window) {
    for (int at = timelines.lastSegmentReaching(window.toMs() - 1); at >= 0; at--) {
      Optional<RecordStamp> last = overlaps(at, window) ? lastIn(at, window) : Optional.empty();
      if (last.isPresent()) {
        return last;
      }
    }
    return Optional.empty();
  }

  private Optional<RecordStamp> lastIn(int at, TimeWindow window) {
    SegmentTimeline timeline = timelines.complete(at);
    if (timeline == null) {
      return fallback(at).lastIn(window);
    }
    return found(
        timeline.lastIn(window.fromMs(), window.toMs(), hit) && hit.offset() >= log.firstOffset());
  }

  @Override
  public WindowCounter count(OffsetRange range, TimeWindow window) {
    WindowCounter counter = new WindowCounter(window);
    visit(range.startOffset(), range.endOffset(), counter);
    return counter;
  }

  /** Visits the visible records of a range within the bounds. */
  void visit(long startOffset, long endOffset, RangeCounter counter) {
    for (int at = timelines.segmentOf(startOffset); at < timelines.segmentCount(); at++) {
      if (timelines.baseOffset(at) >= endOffset) {
        return;
      }
      boolean covered =
          timelines.baseOffset(at) >= startOffset && timelines.nextOffset(at) <= endOffset;
      if (covered && visitSummary(timelines.timestamps(at), counter)) {
        continue;
      }
      SegmentTimeline timeline = timelines.complete(at);
      if (timeline == null) {
        fallback(at).visit(new OffsetRange(startOffset, endOffset), counter);
      } else {
        counter.visitTimeline(timeline, startOffset, endOffset);
      }
    }
  }

  /** Visits the local segments that may have records in a window, and any between them. */
  void visit(TimeWindow window, RangeCounter counter) {
    int first = timelines.firstSegmentReaching(window.fromMs());
    int last = timelines.lastSegmentReaching(window.toMs() - 1);
    if (first <= last) {
      visit(boundsOf(first).logStartOffset(), boundsOf(last).endOffset(), counter);
    }
  }

  private static boolean visitSummary(TimestampHealth times, RangeCounter counter) {
    return counter.visitSummary(
        times.recordCount(),
        times.recordCount() - times.withoutTimestampCount(),
        times.minMs(),
        times.maxMs());
  }

  @Override
  public boolean isFirst(long offset) {
    if (log.head() != null) {
      return false;
    }
    return timelines.first(hit) == Result.FOUND
        ? hit.offset() >= offset
        : fallback(bounds).isFirst(offset);
  }

  @Override
  public boolean hasRecords(boolean timedOnly) {
    Result result = timelines.anyRecord(timedOnly, hit);
    return result == Result.NOT_LOADED
        ? fallback(bounds).hasRecords(timedOnly)
        : result == Result.FOUND;
  }

  @Override
  public boolean hasRecordAtOrAfter(long timestampMs) {
    Result result = timelines.firstAtOrAfter(timestampMs, hit);
    return result == Result.NOT_LOADED
        ? fallback(bounds).hasRecordAtOrAfter(timestampMs)
        : result == Result.FOUND;
  }

  @Override
  public boolean hasRecordBefore(TimeWindow window) {
    Result result = timelines.lastAtOrBefore(window.toMs() - 1, hit, next);
    return result == Result.NOT_LOADED
        ? fallback(bounds).hasRecordBefore(window)
        : result == Result.FOUND;
  }

  private Optional<RecordStamp> found(boolean isHit) {
    return isHit ? Optional.of(stamp(hit)) : Optional.empty();
  }

  private boolean overlaps(int at, TimeWindow window) {
    TimestampHealth times = timelines.timestamps(at);
    return times.minMs() < window.toMs() && times.maxMs() >= window.fromMs();
  }

  private LogBounds boundsOf(int at) {
    long start = Math.max(timelines.baseOffset(at), log.firstOffset());
    return new LogBounds(
        start, Math.max(start, Math.min(timelines.nextOffset(at), bounds.endOffset())));
  }

  private IndexSearch fallback(int at) {
    return fallback(boundsOf(at));
  }

  private IndexSearch fallback(LogBounds part) {
    if (lastFallback == null || !lastFallback.bounds().equals(part)) {
      earlierOrigin = origin();
      lastFallback = new IndexSearch(log, part, isolation, cancellation);
    }
    return lastFallback;
  }
}
