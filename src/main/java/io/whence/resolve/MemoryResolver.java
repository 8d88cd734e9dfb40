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
 * of segments. It allocates nothing and returns the same results as {@link PositionResolver}. The
 * lookup methods store their outcome in a {@link PositionResult}, and return false if they need a
 * timeline that is not loaded. Not thread-safe.
 */
final class MemoryResolver {
  private final TimelineHit hit = new TimelineHit();
  private final TimelineHit nextHit = new TimelineHit();
  private final TimelineHit scratchHit = new TimelineHit();

  /** Returns false if the lookup needs a timeline that is not loaded. */
  boolean resolve(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult result) {
    result.reset(log, isolation);
    if (position instanceof Position.Latest) {
      result.setFound(result.endOffset());
      return true;
    }
    if (position instanceof Position.Tiered) {
      throw WhenceException.of(
          ErrorReason.NOT_FOLLOWED,
          "only brokers know tiered storage boundaries; query a Kafka source without local_only",
          "position",
          "tiered");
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
    result.setAffectedByDeletion(log.mayHaveDeletedAtOrAfter(targetMs));
    if (!found) {
      return setNoMatchAtOrAfterTarget(log, search, isolation, result);
    }
    result.setFound(hit.offset());
    setRecord(hit, result);
    return true;
  }

  private boolean atOrBefore(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult result) {
    Result searchResult = search.lastAtOrBefore(targetMs, hit);
    if (searchResult == Result.NOT_LOADED) {
      return false;
    }
    boolean found = searchResult == Result.FOUND;
    requireReadable(
        log, found ? hit.offset() + 1 : result.logStartOffset(), result.endOffset(), isolation);
    if (!found) {
      result.setAffectedByDeletion(hasDeletedRecords(result));
      return setNoMatchOutcome(search, Outcome.BEFORE_START, result);
    }
    result.setFound(hit.offset());
    setRecord(hit, result);
    return true;
  }

  /**
   * Finds the <i>boundary</i>: the lowest offset such that no record at or after it has a timestamp
   * before the target.
   */
  private boolean allAfter(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult result) {
    // No timestamp is below Long.MIN_VALUE, and subtracting one would overflow.
    Result earlierRecordSearch =
        targetMs == Long.MIN_VALUE ? Result.NONE : search.lastAtOrBefore(targetMs - 1, hit);
    if (earlierRecordSearch == Result.NOT_LOADED) {
      return false;
    }
    boolean hasEarlierRecord = earlierRecordSearch == Result.FOUND;
    long boundary = hasEarlierRecord ? hit.offset() + 1 : result.logStartOffset();
    requireReadable(log, boundary, result.endOffset(), isolation);
    result.setBoundaryOffset(boundary);
    result.setAffectedByDeletion(hasDeletedRecords(result) && boundary == result.logStartOffset());
    Result nextRecordSearch = search.firstFrom(boundary, nextHit);
    if (nextRecordSearch == Result.NOT_LOADED) {
      return false;
    }
    // Find the last timestamped record, to check whether any record at or after the boundary has a
    // timestamp.
    Result lastTimestampedSearch = search.lastAtOrBefore(Long.MAX_VALUE, hit);
    if (lastTimestampedSearch == Result.NOT_LOADED) {
      return false;
    }
    if (lastTimestampedSearch == Result.FOUND && hit.offset() >= boundary) {
      result.setFound(boundary);
      setRecord(nextHit, result);
      return true;
    }
    if (hasEarlierRecord) {
      result.setNotFound(Outcome.AFTER_END);
      return true;
    }
    return setEmptyOrNoTimestampOutcome(search, result);
  }

  private boolean earliest(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult result) {
    Result firstRecordSearch = search.firstFrom(0, hit);
    result.setFound(result.logStartOffset());
    // The log start offset is always known. Return the first record only if no corrupt or unindexed
    // range precedes it.
    boolean firstRecordKnown =
        firstRecordSearch == Result.FOUND
            && (log.isCompleteAndIntact(isolation)
                || log.isReadable(result.logStartOffset(), hit.offset(), isolation));
    if (firstRecordKnown) {
      setRecord(hit, result);
    }
    return firstRecordSearch != Result.NOT_LOADED;
  }

  private boolean maxTimestamp(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult result) {
    Result searchResult = search.firstWithMaxTimestamp(hit);
    if (searchResult == Result.NOT_LOADED) {
      return false;
    }
    long fromMs = searchResult == Result.FOUND ? hit.timestampMs() : Long.MIN_VALUE;
    requireReadable(log, result.logStartOffset(), result.endOffset(), fromMs, isolation);
    result.setAffectedByDeletion(
        log.mayHaveDeletedAtOrAfter(Math.min(fromMs, Long.MAX_VALUE - 1) + 1));
    if (searchResult == Result.NONE) {
      return setEmptyOrNoTimestampOutcome(search, result);
    }
    result.setFound(hit.offset());
    setRecord(hit, result);
    return true;
  }

  /**
   * Sets the outcome when no record is at or after the target. The outcome is AFTER_END if any
   * record has a timestamp, and NO_TIMESTAMP or EMPTY otherwise.
   */
  private boolean setNoMatchAtOrAfterTarget(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult result) {
    if (log.unreplicatedPrefix() != null && search.anyRecord(true, scratchHit) == Result.NONE) {
      requireReadable(log, result.logStartOffset(), result.endOffset(), isolation);
    }
    return setNoMatchOutcome(search, Outcome.AFTER_END, result);
  }

  private boolean setNoMatchOutcome(
      TimelineSearch search, Outcome outcomeIfTimestamped, PositionResult result) {

    Result timestampedSearch = search.anyRecord(true, scratchHit);
    if (timestampedSearch == Result.NOT_LOADED) {
      return false;
    }
    if (timestampedSearch == Result.FOUND) {
      result.setNotFound(outcomeIfTimestamped);

      return true;
    }
    return setEmptyOrNoTimestampOutcome(search, result);
  }

  private boolean setEmptyOrNoTimestampOutcome(TimelineSearch search, PositionResult result) {
    Result anyRecord = search.anyRecord(false, scratchHit);
    result.setNotFound(anyRecord == Result.FOUND ? Outcome.NO_TIMESTAMP : Outcome.EMPTY);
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
