package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.log.TimelineSearch;
import io.whence.log.TimelineSearch.Result;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.WhenceException;
import io.whence.timeline.TimelineHit;

/**
 * Resolves a {@link Position} to an offset using only <i>timelines</i>, the in-memory time indexes
 * of segments. It allocates nothing and returns the same results as {@link PositionResolver}. Not
 * thread-safe.
 */
final class MemoryResolver {
  private final TimelineHit hit = new TimelineHit();
  private final TimelineHit next = new TimelineHit();
  private final TimelineHit scratch = new TimelineHit();

  /** Returns false if the lookup needs a timeline that is not loaded. */
  boolean resolve(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult result) {
    result.begin(log, isolation);
    if (position instanceof Position.Latest) {
      result.found(result.endOffset());
      return true;
    }
    if (position instanceof Position.Tiered) {
      throw WhenceException.of(
          ErrorReason.NOT_FOLLOWED,
          "only brokers know tiered storage boundaries; query a Kafka source without local_only");
    }
    TimelineSearch search = log.timelines(isolation);
    if (search == null) {
      return false;
    }

    if (position instanceof Position.AtOrAfter p) {
      return atOrAfter(log, search, Math.max(p.targetTimestampMs(), 0), isolation, result);
    } else if (position instanceof Position.AtOrBefore p) {
      return atOrBefore(log, search, p.targetTimestampMs(), isolation, result);
    } else if (position instanceof Position.AllAfter p) {
      return allAfter(log, search, p.targetTimestampMs(), isolation, result);
    } else if (position instanceof Position.Earliest) {
      return earliest(log, search, isolation, result);
    }
    return maxTimestamp(log, search, isolation, result);
  }

  private boolean atOrAfter(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult result) {
    Result searchResult = search.firstAtOrAfter(targetMs, hit);
    if (searchResult == Result.NOT_LOADED) {
      return false;
    }
    boolean found = searchResult == Result.FOUND;
    long end = found ? hit.offset() : result.endOffset();
    requireReadable(log, result.logStartOffset(), end, targetMs, isolation);
    if (!found) {
      return noMatchAfter(log, search, isolation, result);
    }
    result.found(hit.offset());
    setRecord(hit, result);
    return !hasDeletedRecords(result)
        || log.unreplicatedPrefix() != null
        || setStartCutIfFirst(search, result);
  }

  /**
   * Sets the {@code startCut} flag if the match is the first remaining record. The flag tells the
   * client that a deleted record might have matched too. Returns false if a required timeline is
   * not loaded.
   */
  private boolean setStartCutIfFirst(TimelineSearch search, PositionResult result) {
    Result first = search.first(scratch);
    result.setStartCut(first == Result.FOUND && scratch.offset() == result.offset());
    return first != Result.NOT_LOADED;
  }

  private boolean atOrBefore(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult result) {
    Result searchResult = search.lastAtOrBefore(targetMs, hit, next);
    if (searchResult == Result.NOT_LOADED) {
      return false;
    }
    boolean found = searchResult == Result.FOUND;
    requireReadable(
        log, found ? hit.offset() + 1 : result.logStartOffset(), result.endOffset(), isolation);
    if (!found) {
      return noMatch(search, Outcome.BEFORE_START, hasDeletedRecords(result), result);
    }
    result.found(hit.offset());
    setRecord(hit, result);
    return true;
  }

  /** Finds the <i>boundary</i>: the lowest offset from which no record is older than the target. */
  private boolean allAfter(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult result) {
    // No timestamp is below Long.MIN_VALUE, and subtracting one would overflow.
    Result before =
        targetMs == Long.MIN_VALUE ? Result.NONE : search.lastAtOrBefore(targetMs - 1, hit, next);
    if (before == Result.NOT_LOADED) {
      return false;
    }
    boolean hasEarlierRecord = before == Result.FOUND;
    long boundary = hasEarlierRecord ? hit.offset() + 1 : result.logStartOffset();
    requireReadable(log, boundary, result.endOffset(), isolation);
    result.setBoundaryOffset(boundary);
    result.setStartCut(hasDeletedRecords(result) && boundary == result.logStartOffset());
    Result following = hasEarlierRecord ? search.next(hit, next) : search.first(next);
    if (following == Result.NOT_LOADED) {
      return false;
    }
    // Check whether any record at or after the boundary has a timestamp, by finding the last record
    // that has one.
    Result lastTimed = search.lastAtOrBefore(Long.MAX_VALUE, hit, scratch);
    if (lastTimed == Result.NOT_LOADED) {
      return false;
    }
    if (lastTimed == Result.FOUND && hit.offset() >= boundary) {
      result.found(boundary);
      setRecord(next, result);
      return true;
    }
    if (hasEarlierRecord) {
      result.notFound(Outcome.AFTER_END);
      return true;
    }
    return emptyOrWithoutTimestamp(search, result);
  }

  private boolean earliest(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult result) {
    Result first = search.first(hit);
    result.found(result.logStartOffset());
    // Corruption cannot change the log start, but it may hide the first record.
    boolean firstRecordKnown =
        first == Result.FOUND
            && (log.isCompleteAndIntact(isolation)
                || log.isReadable(result.logStartOffset(), hit.offset(), isolation));
    if (firstRecordKnown) {
      setRecord(hit, result);
    }
    return first != Result.NOT_LOADED;
  }

  private boolean maxTimestamp(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult result) {
    Result searchResult = search.firstWithMaxTimestamp(hit);
    if (searchResult == Result.NOT_LOADED) {
      return false;
    }
    long fromMs = searchResult == Result.FOUND ? hit.timestampMs() : Long.MIN_VALUE;
    requireReadable(log, result.logStartOffset(), result.endOffset(), fromMs, isolation);
    if (searchResult == Result.NONE) {
      return emptyOrWithoutTimestamp(search, result);
    }
    result.found(hit.offset());
    setRecord(hit, result);
    return true;
  }

  /**
   * Sets the outcome when no record is at or after the target. The outcome then depends on the
   * earlier records.
   */
  private boolean noMatchAfter(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult result) {
    if (log.unreplicatedPrefix() != null && search.anyRecord(true, scratch) == Result.NONE) {
      requireReadable(log, result.logStartOffset(), result.endOffset(), isolation);
    }
    return noMatch(search, Outcome.AFTER_END, false, result);
  }

  private boolean noMatch(
      TimelineSearch search,
      Outcome outcomeIfTimestamped,
      boolean startCutIfTimestamped,
      PositionResult result) {
    Result timed = search.anyRecord(true, scratch);
    if (timed == Result.NOT_LOADED) {
      return false;
    }
    if (timed == Result.FOUND) {
      result.notFound(outcomeIfTimestamped);
      result.setStartCut(startCutIfTimestamped);
      return true;
    }
    result.setStartCut(hasDeletedRecords(result));
    return emptyOrWithoutTimestamp(search, result);
  }

  private boolean emptyOrWithoutTimestamp(TimelineSearch search, PositionResult result) {
    Result anyRecord = search.anyRecord(false, scratch);
    result.notFound(anyRecord == Result.FOUND ? Outcome.NO_TIMESTAMP : Outcome.EMPTY);
    return anyRecord != Result.NOT_LOADED;
  }

  private static void requireReadable(
      LogSnapshot log, long startOffset, long endOffset, IsolationLevel isolation) {
    requireReadable(log, startOffset, endOffset, Long.MIN_VALUE, isolation);
  }

  private static void requireReadable(
      LogSnapshot log, long startOffset, long endOffset, long fromMs, IsolationLevel isolation) {
    if (!log.isCompleteAndIntact(isolation)) {
      log.requireReadable(startOffset, endOffset, fromMs, isolation);
    }
  }

  private static void setRecord(TimelineHit record, PositionResult result) {
    result.setRecord(
        record.offset(), record.timestampMs(), record.timestampType(), record.leaderEpoch());
  }

  private static boolean hasDeletedRecords(PositionResult result) {
    return result.logStartOffset() > 0;
  }
}
