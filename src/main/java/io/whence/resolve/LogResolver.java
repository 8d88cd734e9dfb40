package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetRange;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.RecordTimes;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.TimestampSurvey;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;

/**
 * Resolves lookups against one log snapshot. Every result equals that of a brute-force scan of the
 * visible records (I5), or fails with {@code DAMAGED_LOG}, {@code STORAGE_ERROR} or, on
 * cancellation, {@code DEADLINE_EXCEEDED}. All methods except {@link #resolveFromMemory} may read
 * files and must not run on an event loop. Thread safety: thread-safe.
 */
public final class LogResolver implements PartitionResolver {
  /** Resolves from memory if possible, and otherwise from the log. */
  public Resolution resolve(
      LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation) {
    PositionAnswer answer = new PositionAnswer();
    return resolveFromMemory(log, position, isolation, answer)
        ? answer.toResolution()
        : resolveFromLog(log, position, isolation, cancellation);
  }

  @Override
  public Resolution resolveFromLog(
      LogSnapshot log, Position position, IsolationLevel isolation, Cancellation cancellation) {
    return new PositionResolver(new IndexSearch(log, isolation, cancellation)).resolve(position);
  }

  @Override
  public boolean resolveFromMemory(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionAnswer answer) {
    return answer.resolver().resolve(log, position, isolation, answer);
  }

  @Override
  public WindowResolution resolveWindow(
      LogSnapshot log, TimeWindow window, IsolationLevel isolation, Cancellation cancellation) {
    return new WindowResolver(new IndexSearch(log, isolation, cancellation), window).resolve();
  }

  @Override
  public OffsetResolution resolveOffset(
      LogSnapshot log, long offset, IsolationLevel isolation, Cancellation cancellation) {
    return new OffsetResolver(new IndexSearch(log, isolation, cancellation)).resolve(offset);
  }

  /** Counts records in the visible part of a range, from block statistics where possible. */
  public long countRecords(
      LogSnapshot log, OffsetRange range, IsolationLevel isolation, Cancellation cancellation) {
    IndexSearch search = new IndexSearch(log, isolation, cancellation);
    RecordCounter counter = new RecordCounter();
    visit(search, range.startOffset(), range.endOffset(), counter);
    return counter.recordCount();
  }

  /**
   * Summarizes visible records from a non-negative offset, clamped to the log start. Reads the
   * first record's block and any block whose statistics are insufficient.
   */
  public UnreadRecords unread(
      LogSnapshot log, long fromOffset, IsolationLevel isolation, Cancellation cancellation) {
    IndexSearch search = new IndexSearch(log, isolation, cancellation);
    UnreadCounter counter = new UnreadCounter();
    visit(search, fromOffset, search.bounds().endOffset(), counter);
    return counter.sum();
  }

  /** Summarizes timestamps in the visible part of a range, from block statistics if possible. */
  public RecordTimes times(
      LogSnapshot log, OffsetRange range, IsolationLevel isolation, Cancellation cancellation) {
    IndexSearch search = new IndexSearch(log, isolation, cancellation);
    TimesCounter counter = new TimesCounter();
    visit(search, range.startOffset(), range.endOffset(), counter);
    return counter.sum();
  }

  /**
   * Finds unusual timestamps in local records at READ_UNCOMMITTED, reading only the blocks that
   * have some. Timestamps after {@code nowMs} count as future.
   */
  public TimestampSurvey surveyTimestamps(LogSnapshot log, long nowMs, Cancellation cancellation) {
    IndexSearch search = new IndexSearch(log, IsolationLevel.READ_UNCOMMITTED, cancellation);
    TimestampSurveyor surveyor = new TimestampSurveyor(nowMs);
    visit(search, log.firstOffset(), search.bounds().endOffset(), surveyor);
    return surveyor.survey();
  }

  private static void visit(
      IndexSearch search, long startOffset, long endOffset, RangeVisitor visitor) {
    long start = Math.max(startOffset, search.bounds().logStartOffset());
    long end = Math.min(endOffset, search.bounds().endOffset());
    // An empty range succeeds even if adjacent records are unreadable.
    if (start < end) {
      search.requireReadable(start, end);
      search.visit(new OffsetRange(start, end), visitor);
    }
  }
}
