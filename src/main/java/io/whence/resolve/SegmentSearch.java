package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.TimelineSearch;
import io.whence.log.TimelineSearch.Result;
import io.whence.log.index.PageFile;
import io.whence.log.index.StoredTimeline;
import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.LogStartSample;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches a snapshot segment by segment. It uses a segment's summary (record counts and timestamp
 * range) where that suffices, and otherwise its <i>timeline</i> (its exact time index), from memory
 * or from the timeline's file. A segment that has neither is searched with an {@link IndexSearch}.
 * Not thread-safe.
 */
final class SegmentSearch implements LocalSearch {
  private final LogSnapshot log;
  private final TimelineSearch timelines;
  private final IsolationLevel isolation;
  private final Cancellation cancellation;
  private final LogBounds bounds;
  private final long firstOffset;
  private final TimelineHit hit = new TimelineHit();
  private Origin origin = Origin.MEMORY;

  /** The last two timelines from files, whose directories may have been read for this lookup. */
  private @Nullable PagedSegment newerPaged;

  private @Nullable PagedSegment olderPaged;

  /** Keeps the block index of the segment that was last searched in the log. */
  private @Nullable IndexSearch lastIndexSearch;

  private record PagedSegment(int segment, SegmentTimeline timeline) {}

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
    this.firstOffset = log.firstOffset();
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
    return origin;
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
  public boolean isReadable(long startOffset, long endOffset) {
    return log.isReadable(startOffset, endOffset, isolation);
  }

  @Override
  public boolean mayHaveDeletedAtOrAfter(long timestampMs) {
    return log.mayHaveDeletedAtOrAfter(timestampMs);
  }

  @Override
  public Optional<RecordStamp> firstFrom(long startOffset) {
    long from = Math.max(startOffset, firstOffset);
    return searchForward(
        timelines.segmentOf(from),
        timelines.segmentCount() - 1,
        records -> records.recordCount() > 0,
        timeline -> timeline.firstFrom(from, hit),
        blocks -> blocks.firstFrom(from));
  }

  @Override
  public Optional<RecordStamp> firstAtOrAfter(long startOffset, long timestampMs) {
    long from = Math.max(startOffset, firstOffset);
    int first = timelines.firstSegmentAtOrAfter(timestampMs);
    return searchForward(
        from == firstOffset ? first : Math.max(first, timelines.segmentOf(from)),
        timelines.segmentCount() - 1,
        records -> records.maxMs() >= timestampMs,
        timeline -> timeline.firstAtOrAfter(from, timestampMs, hit),
        blocks -> blocks.firstAtOrAfter(from, timestampMs));
  }

  @Override
  public Optional<RecordStamp> lastAtOrBefore(long timestampMs) {
    return searchBackward(
        timestampMs < 0 ? -1 : timelines.lastSegmentAtOrBefore(timestampMs),
        0,
        records -> records.minMs() <= timestampMs && records.maxMs() >= 0,
        timeline -> timeline.lastAtOrBefore(timestampMs, hit),
        blocks -> blocks.lastAtOrBefore(timestampMs));
  }

  @Override
  public Optional<RecordStamp> firstIn(TimeWindow window) {
    long fromMs = Math.max(0, window.fromMs());
    return searchForward(
        timelines.firstSegmentAtOrAfter(fromMs),
        lastSegmentBefore(window.toMs()),
        records -> overlaps(records, window),
        timeline -> timeline.firstIn(firstOffset, fromMs, window.toMs(), hit),
        blocks -> blocks.firstIn(window));
  }

  @Override
  public Optional<RecordStamp> lastIn(TimeWindow window) {
    long fromMs = Math.max(0, window.fromMs());
    return searchBackward(
        lastSegmentBefore(window.toMs()),
        timelines.firstSegmentAtOrAfter(fromMs),
        records -> overlaps(records, window),
        timeline -> timeline.lastIn(fromMs, window.toMs(), hit),
        blocks -> blocks.lastIn(window));
  }

  private int lastSegmentBefore(long timestampMs) {
    return timestampMs <= 0 ? -1 : timelines.lastSegmentAtOrBefore(timestampMs - 1);
  }

  private static boolean overlaps(TimestampHealth records, TimeWindow window) {
    return records.minMs() < window.toMs() && records.maxMs() >= window.fromMs();
  }

  @Override
  public Optional<RecordStamp> firstWithMaxTimestamp() {
    long laterMs = -1;
    for (int segment = 1; segment < timelines.segmentCount(); segment++) {
      laterMs = Math.max(laterMs, timelines.timestamps(segment).maxMs());
    }
    long minMs = Math.max(laterMs, 0);
    // The first segment's largest timestamp may belong to a deleted record.
    Optional<RecordStamp> inFirst =
        searchForward(
                0,
                Math.min(0, timelines.segmentCount() - 1),
                records -> records.maxMs() >= minMs,
                timeline -> timeline.firstWithMaxTimestamp(firstOffset, hit),
                IndexSearch::firstWithMaxTimestamp)
            .filter(record -> record.timestampMs() >= minMs);
    return inFirst.isPresent() || laterMs < 0
        ? inFirst
        : firstAtOrAfter(timelines.baseOffset(1), laterMs);
  }

  @Override
  public boolean hasRecords(boolean timestampedOnly) {
    Result result = timelines.anyRecord(timestampedOnly, hit);
    if (result != Result.NOT_LOADED) {
      return result == Result.FOUND;
    }
    return (timestampedOnly ? firstAtOrAfter(0, 0) : firstFrom(0)).isPresent();
  }

  @Override
  public boolean hasRecordAtOrAfter(long timestampMs) {
    int segment = timelines.firstSegmentAtOrAfter(timestampMs);
    return (isWhole(segment) && timelines.timestamps(segment).maxMs() >= timestampMs)
        || firstAtOrAfter(0, timestampMs).isPresent();
  }

  @Override
  public boolean hasRecordBefore(TimeWindow window) {
    int segment = lastSegmentBefore(window.toMs());
    return segment >= 0 && (isWhole(segment) || lastAtOrBefore(window.toMs() - 1).isPresent());
  }

  /** Returns whether a segment exists, and its summary includes no deleted record. */
  private boolean isWhole(int segment) {
    return segment < timelines.segmentCount() && timelines.baseOffset(segment) >= firstOffset;
  }

  @Override
  public void sample(long endOffset, LogStartSample sample) {
    Optional<RecordStamp> record = firstFrom(0);
    while (record.isPresent() && record.get().offset() < endOffset) {
      sample.add(record.get().timestampMs());
      record = firstFrom(record.get().offset() + 1);
    }
  }

  @Override
  public WindowCounter count(OffsetRange range, TimeWindow window) {
    WindowCounter counter = new WindowCounter(window, firstOffset);
    visit(range, counter);
    return counter;
  }

  @Override
  public void visit(OffsetRange range, RangeCounter counter) {
    long start = Math.max(range.startOffset(), firstOffset);
    long end = range.endOffset();
    for (int segment = timelines.segmentOf(start);
        start < end && segment < timelines.segmentCount() && timelines.baseOffset(segment) < end;
        segment++) {
      boolean isInRange =
          timelines.baseOffset(segment) >= start && timelines.nextOffset(segment) <= end;
      if (isInRange && visitSummary(timelines.timestamps(segment), counter)) {
        continue;
      }
      SegmentTimeline timeline = timeline(segment);
      if (timeline == null) {
        IndexSearch blocks = indexSearch(segment);
        blocks.visit(new OffsetRange(start, end), counter);
        updateOrigin(blocks);
      } else {
        counter.visitTimeline(timeline, start, end);
      }
    }
  }

  private static boolean visitSummary(TimestampHealth timestamps, RangeCounter counter) {
    return counter.visitSummary(
        timestamps.recordCount(),
        timestamps.recordCount() - timestamps.withoutTimestampCount(),
        timestamps.minMs(),
        timestamps.maxMs());
  }

  /** Returns the first result from the segments {@code first} to {@code last} that may match. */
  private Optional<RecordStamp> searchForward(
      int first,
      int last,
      Predicate<TimestampHealth> mayMatch,
      Predicate<SegmentTimeline> inTimeline,
      Function<IndexSearch, Optional<RecordStamp>> inLog) {
    Optional<RecordStamp> found = Optional.empty();
    for (int segment = first; segment <= last && found.isEmpty(); segment++) {
      found =
          mayMatch.test(timelines.timestamps(segment)) ? search(segment, inTimeline, inLog) : found;
    }
    return found;
  }

  private Optional<RecordStamp> searchBackward(
      int last,
      int first,
      Predicate<TimestampHealth> mayMatch,
      Predicate<SegmentTimeline> inTimeline,
      Function<IndexSearch, Optional<RecordStamp>> inLog) {
    Optional<RecordStamp> found = Optional.empty();
    for (int segment = last; segment >= first && found.isEmpty(); segment--) {
      found =
          mayMatch.test(timelines.timestamps(segment)) ? search(segment, inTimeline, inLog) : found;
    }
    return found;
  }

  private Optional<RecordStamp> search(
      int segment,
      Predicate<SegmentTimeline> inTimeline,
      Function<IndexSearch, Optional<RecordStamp>> inLog) {
    SegmentTimeline timeline = timeline(segment);
    if (timeline != null) {
      return inTimeline.test(timeline) && hit.offset() >= firstOffset
          ? Optional.of(toRecordStamp(hit))
          : Optional.empty();
    }
    IndexSearch blocks = indexSearch(segment);
    Optional<RecordStamp> found = inLog.apply(blocks);
    updateOrigin(blocks);
    return found;
  }

  /** Returns a segment's timeline, or null if it is neither in memory nor in a readable file. */
  private @Nullable SegmentTimeline timeline(int segment) {
    SegmentTimeline loaded = timelines.loadedTimeline(segment);
    if (loaded != null) {
      return loaded;
    }
    if (newerPaged != null && newerPaged.segment == segment) {
      return newerPaged.timeline;
    }
    if (olderPaged != null && olderPaged.segment == segment) {
      return olderPaged.timeline;
    }
    StoredTimeline stored = timelines.segment(segment).slot().stored();
    PageFile pages = stored == null ? null : stored.pages();
    if (pages == null) {
      return null;
    }
    if (newerPaged != null) {
      cancellation.check();
    }
    origin = Origin.LOG_SCAN;
    olderPaged = newerPaged;
    newerPaged = new PagedSegment(segment, pages.timeline());
    return newerPaged.timeline;
  }

  private IndexSearch indexSearch(int segment) {
    long start = Math.max(timelines.baseOffset(segment), firstOffset);
    long end = Math.max(start, Math.min(timelines.nextOffset(segment), bounds.endOffset()));
    LogBounds searchBounds = new LogBounds(start, end);
    if (lastIndexSearch == null || !lastIndexSearch.bounds().equals(searchBounds)) {
      lastIndexSearch = new IndexSearch(log, searchBounds, isolation, cancellation);
    }
    return lastIndexSearch;
  }

  private void updateOrigin(IndexSearch blocks) {
    origin = blocks.origin() == Origin.LOG_SCAN ? Origin.LOG_SCAN : origin;
  }
}
