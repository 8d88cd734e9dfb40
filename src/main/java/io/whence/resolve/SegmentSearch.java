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
 * Searches a snapshot segment by segment. Where possible, it uses a segment's summary (record
 * counts and timestamp range) or its <i>timeline</i> (its exact time index). Both are in memory, so
 * they need no file access and no lock. The other segments are searched with an {@link
 * IndexSearch}. Not thread-safe.
 */
final class SegmentSearch implements RangeSearch {
  private final LogSnapshot log;
  private final TimelineSearch timelines;
  private final IsolationLevel isolation;
  private final Cancellation cancellation;
  private final LogBounds bounds;
  private final TimelineHit hit = new TimelineHit();
  private final TimelineHit nextHit = new TimelineHit();

  private @Nullable IndexSearch lastIndexSearch;

  /** Whether the searches before {@code lastIndexSearch} used only memory or also read the log. */
  private Origin originOfPreviousSearches = Origin.MEMORY;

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

  static RecordStamp toRecordStamp(TimelineHit hit) {
    return new RecordStamp(hit.offset(), hit.timestampMs(), hit.timestampType(), hit.leaderEpoch());
  }

  @Override
  public LogBounds bounds() {
    return bounds;
  }

  @Override
  public Origin origin() {
    return lastIndexSearch == null || originOfPreviousSearches == Origin.LOG_SCAN
        ? originOfPreviousSearches
        : lastIndexSearch.origin();
  }

  @Override
  public void requireReadable(long startOffset, long endOffset, long fromMs) {
    if (!log.isCompleteAndIntact(isolation)) {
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
    for (int segment = timelines.segmentOf(from); segment < timelines.segmentCount(); segment++) {
      SegmentTimeline timeline = timelines.completeTimeline(segment);
      Optional<RecordStamp> first =
          timeline == null
              ? indexSearch(segment).firstFrom(from)
              : hitIfFound(timeline.firstFrom(from, hit));
      if (first.isPresent()) {
        return first;
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<RecordStamp> firstIn(TimeWindow window) {
    int last = timelines.lastSegmentAtOrBefore(window.toMs() - 1);
    for (int segment = timelines.firstSegmentAtOrAfter(window.fromMs());
        segment <= last;
        segment++) {
      Optional<RecordStamp> first =
          overlaps(segment, window) ? firstIn(segment, window) : Optional.empty();
      if (first.isPresent()) {
        return first;
      }
    }
    return Optional.empty();
  }

  private Optional<RecordStamp> firstIn(int segment, TimeWindow window) {
    SegmentTimeline timeline = timelines.completeTimeline(segment);
    if (timeline == null) {
      return indexSearch(segment).firstIn(window);
    }
    return hitIfFound(timeline.firstIn(log.firstOffset(), window.fromMs(), window.toMs(), hit));
  }

  @Override
  public Optional<RecordStamp> lastIn(TimeWindow window) {
    for (int segment = timelines.lastSegmentAtOrBefore(window.toMs() - 1);
        segment >= 0;
        segment--) {
      Optional<RecordStamp> last =
          overlaps(segment, window) ? lastIn(segment, window) : Optional.empty();
      if (last.isPresent()) {
        return last;
      }
    }
    return Optional.empty();
  }

  private Optional<RecordStamp> lastIn(int segment, TimeWindow window) {
    SegmentTimeline timeline = timelines.completeTimeline(segment);
    if (timeline == null) {
      return indexSearch(segment).lastIn(window);
    }
    return hitIfFound(
        timeline.lastIn(window.fromMs(), window.toMs(), hit) && hit.offset() >= log.firstOffset());
  }

  @Override
  public WindowCounter count(OffsetRange range, TimeWindow window) {
    WindowCounter counter = new WindowCounter(window, log.firstOffset());
    visit(range.startOffset(), range.endOffset(), counter);
    return counter;
  }

  /**
   * Visits the records of an offset range that a consumer can read. The range must be within the
   * log bounds.
   */
  void visit(long startOffset, long endOffset, RangeCounter counter) {
    for (int segment = timelines.segmentOf(startOffset);
        segment < timelines.segmentCount();
        segment++) {
      if (timelines.baseOffset(segment) >= endOffset) {
        return;
      }
      boolean segmentWithinRange =
          timelines.baseOffset(segment) >= startOffset
              && timelines.nextOffset(segment) <= endOffset;
      if (segmentWithinRange && visitSummary(timelines.timestamps(segment), counter)) {
        continue;
      }
      SegmentTimeline timeline = timelines.completeTimeline(segment);
      if (timeline == null) {
        indexSearch(segment).visit(new OffsetRange(startOffset, endOffset), counter);
      } else {
        counter.visitTimeline(timeline, startOffset, endOffset);
      }
    }
  }

  /**
   * Visits the local segments from the first to the last segment that may contain records in the
   * time window.
   */
  void visit(TimeWindow window, RangeCounter counter) {
    int first = timelines.firstSegmentAtOrAfter(window.fromMs());
    int last = timelines.lastSegmentAtOrBefore(window.toMs() - 1);
    if (first <= last) {
      visit(boundsOf(first).logStartOffset(), boundsOf(last).endOffset(), counter);
    }
  }

  private static boolean visitSummary(TimestampHealth timestamps, RangeCounter counter) {
    return counter.visitSummary(
        timestamps.recordCount(),
        timestamps.recordCount() - timestamps.withoutTimestampCount(),
        timestamps.minMs(),
        timestamps.maxMs());
  }

  @Override
  public boolean mayHaveDeletedAtOrAfter(long timestampMs) {
    return log.mayHaveDeletedAtOrAfter(timestampMs);
  }

  @Override
  public boolean hasRecords(boolean timestampedOnly) {
    Result result = timelines.anyRecord(timestampedOnly, hit);
    return result == Result.NOT_LOADED
        ? indexSearch(bounds).hasRecords(timestampedOnly)
        : result == Result.FOUND;
  }

  @Override
  public boolean hasRecordAtOrAfter(long timestampMs) {
    Result result = timelines.firstAtOrAfter(timestampMs, hit);
    return result == Result.NOT_LOADED
        ? indexSearch(bounds).hasRecordAtOrAfter(timestampMs)
        : result == Result.FOUND;
  }

  @Override
  public boolean hasRecordBefore(TimeWindow window) {
    Result result = timelines.lastAtOrBefore(window.toMs() - 1, hit, nextHit);
    return result == Result.NOT_LOADED
        ? indexSearch(bounds).hasRecordBefore(window)
        : result == Result.FOUND;
  }

  private Optional<RecordStamp> hitIfFound(boolean found) {
    return found ? Optional.of(toRecordStamp(hit)) : Optional.empty();
  }

  private boolean overlaps(int segment, TimeWindow window) {
    TimestampHealth timestamps = timelines.timestamps(segment);
    return timestamps.minMs() < window.toMs() && timestamps.maxMs() >= window.fromMs();
  }

  private LogBounds boundsOf(int segment) {
    long start = Math.max(timelines.baseOffset(segment), log.firstOffset());
    return new LogBounds(
        start, Math.max(start, Math.min(timelines.nextOffset(segment), bounds.endOffset())));
  }

  private IndexSearch indexSearch(int segment) {
    return indexSearch(boundsOf(segment));
  }

  private IndexSearch indexSearch(LogBounds searchBounds) {
    if (lastIndexSearch == null || !lastIndexSearch.bounds().equals(searchBounds)) {
      originOfPreviousSearches = origin();
      lastIndexSearch = new IndexSearch(log, searchBounds, isolation, cancellation);
    }
    return lastIndexSearch;
  }
}
