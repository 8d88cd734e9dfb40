package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.TimelineSearch;
import io.whence.log.UnreplicatedPrefix;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.Position;
import io.whence.model.RecordTimes;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.TimestampSurvey;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;
import io.whence.timeline.RecordTally;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * Resolves lookups against one log snapshot. Every result is exact: it equals the result of
 * scanning all <i>visible</i> records, which are the records that a consumer at the requested
 * isolation level can read. If an exact result cannot be produced, the lookup fails with {@code
 * DAMAGED_LOG}, {@code STORAGE_ERROR} or, on cancellation, {@code DEADLINE_EXCEEDED}.
 *
 * <p>All methods except {@link #resolveFromMemory} may read files and must not run on an event
 * loop. They search each segment's <i>timeline</i> (its exact time index), in memory or in its
 * file, and read the log only where there is no usable timeline. {@link #surveyTimestamps} always
 * reads the log. Thread-safe.
 */
public final class LogResolver implements PartitionResolver {
  /** Resolves from memory if possible, and otherwise from files. */
  public Resolution resolve(
      LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation) {
    PositionResult result = new PositionResult();
    return resolveFromMemory(log, position, isolation, result)
        ? result.toResolution()
        : resolveFromLog(log, position, isolation, cancellation);
  }

  @Override
  public Resolution resolveFromLog(
      LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation) {
    return LocalSearch.run(
        log, isolation, cancellation, search -> new PositionResolver(search).resolve(position));
  }

  @Override
  public boolean resolveFromMemory(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult result) {
    return result.resolver().resolve(log, position, isolation, result);
  }

  @Override
  public long resolveBatch(
      SearchBatch batch, int count, Position position, IsolationLevel isolation) {
    return batch.resolve(count, position, isolation);
  }

  @Override
  public WindowResolution resolveWindow(
      LogSnapshot log, TimeWindow window, IsolationLevel isolation, Cancellation cancellation) {
    return LocalSearch.run(
        log, isolation, cancellation, search -> new WindowResolver(search, window).resolve());
  }

  /** Returns whether a window can be resolved from memory, quickly enough for an event loop. */
  public static boolean isInMemory(LogSnapshot log, TimeWindow window, IsolationLevel isolation) {
    TimelineSearch timelines = log.timelines(isolation);
    return timelines != null
        && timelines.canSearchWindowQuickly(
            Math.max(window.fromMs(), 0), Math.max(window.toMs(), 0));
  }

  @Override
  public OffsetResolution resolveOffset(
      LogSnapshot log, long offset, IsolationLevel isolation, Cancellation cancellation) {
    return LocalSearch.run(
        log, isolation, cancellation, search -> new OffsetResolver(search).resolve(offset));
  }

  /** Counts records in the visible part of a range. */
  public long countRecords(
      LogSnapshot log, OffsetRange range, IsolationLevel isolation, Cancellation cancellation) {
    return summarizeTimestamps(log, range, isolation, cancellation).recordCount();
  }

  /**
   * Summarizes the visible records from a non-negative offset to the log end. An offset below the
   * log start is treated as the log start.
   */
  public UnreadRecords summarizeUnread(
      LogSnapshot log, long fromOffset, IsolationLevel isolation, Cancellation cancellation) {
    return visitRange(log, fromOffset, Long.MAX_VALUE, isolation, cancellation, UnreadCounter::new)
        .summary();
  }

  /** Summarizes timestamps in the visible part of a range. */
  public RecordTimes summarizeTimestamps(
      LogSnapshot log, OffsetRange range, IsolationLevel isolation, Cancellation cancellation) {
    RecordTally tally =
        visitRange(
                log,
                range.startOffset(),
                range.endOffset(),
                isolation,
                cancellation,
                () -> new TallyCounter(new RecordTally()))
            .tally();
    return new RecordTimes(
        tally.recordCount(),
        tally.timestampedCount(),
        tally.timestampedCount() == 0 ? -1 : tally.minMs());
  }

  /**
   * Finds future, missing and out-of-order timestamps in the locally stored part of the log, at
   * READ_UNCOMMITTED. Only the parts of the log that contain such timestamps are read. A timestamp
   * counts as a future timestamp if it is after {@code nowMs}.
   */
  public TimestampSurvey surveyTimestamps(LogSnapshot log, long nowMs, Cancellation cancellation) {
    IndexSearch search = new IndexSearch(log, IsolationLevel.READ_UNCOMMITTED, cancellation);
    TimestampSurveyor surveyor = new TimestampSurveyor(nowMs);
    if (log.firstOffset() < log.highWatermark()) {
      search.requireReadable(log.firstOffset(), log.highWatermark());
      search.visitBlocks(new OffsetRange(log.firstOffset(), log.highWatermark()), surveyor);
    }
    return surveyor.survey();
  }

  /**
   * Counts the locally stored records in each time bucket. If older offsets are not indexed, the
   * lookup still succeeds, and the buckets that may contain unindexed records are marked as
   * incomplete.
   */
  public Histogram histogram(
      LogSnapshot log, TimeBuckets buckets, IsolationLevel isolation, Cancellation cancellation) {
    long[] counts = new long[buckets.count()];
    Origin origin = countBuckets(log, buckets, isolation, cancellation, counts);
    LogBounds bounds = log.bounds(isolation);
    boolean affectedByDeletion =
        buckets.toMs() > 0 && log.mayHaveDeletedAtOrAfter(buckets.fromMs());
    UnreplicatedPrefix prefix = log.unreplicatedPrefix();
    if (prefix == null
        || prefix.startOffset() >= bounds.endOffset()
        || !prefix.mayContainAtOrAfter(Math.max(0, buckets.fromMs()))) {
      return new Histogram(counts, 0, null, bounds, affectedByDeletion, origin);
    }
    return new Histogram(
        counts,
        buckets.indexOf(Math.min(prefix.timestampBoundMs(), buckets.toMs()) - 1) + 1,
        new OffsetRange(prefix.startOffset(), Math.min(prefix.endOffset(), bounds.endOffset())),
        bounds,
        affectedByDeletion,
        origin);
  }

  private static Origin countBuckets(
      LogSnapshot log,
      TimeBuckets buckets,
      IsolationLevel isolation,
      Cancellation cancellation,
      long[] counts) {
    long endOffset = log.endOffset(isolation);
    if (log.firstOffset() >= endOffset) {
      return Origin.MEMORY;
    }
    log.requireReadable(log.firstOffset(), endOffset, isolation);
    return LocalSearch.run(
        log,
        isolation,
        cancellation,
        search -> {
          Arrays.fill(counts, 0); // An earlier attempt may have failed.
          RecordTally tally =
              new RecordTally(buckets.fromMs(), buckets.toMs(), buckets.widthMs(), counts);
          search.visit(offsetsOf(log, buckets, isolation), new TallyCounter(tally));
          return search.origin();
        });
  }

  /** Returns the offsets of the segments that may have records in the buckets. */
  private static OffsetRange offsetsOf(
      LogSnapshot log, TimeBuckets buckets, IsolationLevel isolation) {
    long start = log.firstOffset();
    long end = log.endOffset(isolation);
    TimelineSearch timelines = log.timelines(isolation);
    if (timelines == null) {
      return new OffsetRange(start, end);
    }
    int first = timelines.firstSegmentAtOrAfter(buckets.fromMs());
    int last = timelines.lastSegmentAtOrBefore(buckets.toMs() - 1);
    return first > last
        ? new OffsetRange(start, start)
        : new OffsetRange(
            Math.max(start, timelines.baseOffset(first)),
            Math.min(end, timelines.nextOffset(last)));
  }

  private static <T extends RangeCounter> T visitRange(
      LogSnapshot log,
      long startOffset,
      long endOffset,
      IsolationLevel isolation,
      Cancellation cancellation,
      Supplier<T> newCounter) {
    long start = Math.max(startOffset, log.logStartOffset());
    long end = Math.min(endOffset, log.endOffset(isolation));
    if (start >= end) {
      return newCounter.get(); // An empty range succeeds even if adjacent records are unreadable.
    }
    log.requireReadable(start, end, isolation);
    return LocalSearch.run(
        log,
        isolation,
        cancellation,
        search -> {
          T counter = newCounter.get();
          search.visit(new OffsetRange(start, end), counter);
          return counter;
        });
  }
}
