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
 * Resolves positions from timelines without allocating, with the same results as {@link
 * PositionResolver}. Thread safety: single-writer.
 */
final class MemoryResolver {
  private final TimelineHit hit = new TimelineHit();
  private final TimelineHit next = new TimelineHit();
  private final TimelineHit scratch = new TimelineHit();

  /** Returns false if the lookup needs a timeline that is not loaded. */
  boolean resolve(
      LogSnapshot log, Position position, IsolationLevel isolation, PositionResult answer) {
    answer.begin(log, isolation);
    if (position instanceof Position.Latest) {
      answer.found(answer.endOffset());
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
      return atOrAfter(log, search, Math.max(p.targetTimestampMs(), 0), isolation, answer);
    } else if (position instanceof Position.AtOrBefore p) {
      return atOrBefore(log, search, p.targetTimestampMs(), isolation, answer);
    } else if (position instanceof Position.AllAfter p) {
      return allAfter(log, search, p.targetTimestampMs(), isolation, answer);
    } else if (position instanceof Position.Earliest) {
      return earliest(log, search, isolation, answer);
    }
    return maxTimestamp(log, search, isolation, answer);
  }

  private boolean atOrAfter(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult answer) {
    Result result = search.firstAtOrAfter(targetMs, hit);
    if (result == Result.NOT_LOADED) {
      return false;
    }
    boolean found = result == Result.FOUND;
    long end = found ? hit.offset() : answer.endOffset();
    requireReadable(log, answer.logStartOffset(), end, targetMs, isolation);
    if (!found) {
      return nothingAfter(log, search, isolation, answer);
    }
    answer.found(hit.offset());
    setRecord(hit, answer);
    return !isCut(answer) || log.head() != null || setStartCutIfFirst(search, answer);
  }

  /** If the result is the first remaining record, a deleted one might have matched too. */
  private boolean setStartCutIfFirst(TimelineSearch search, PositionResult answer) {
    Result first = search.first(scratch);
    answer.setStartCut(first == Result.FOUND && scratch.offset() == answer.offset());
    return first != Result.NOT_LOADED;
  }

  private boolean atOrBefore(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult answer) {
    Result result = search.lastAtOrBefore(targetMs, hit, next);
    if (result == Result.NOT_LOADED) {
      return false;
    }
    boolean found = result == Result.FOUND;
    requireReadable(
        log, found ? hit.offset() + 1 : answer.logStartOffset(), answer.endOffset(), isolation);
    if (!found) {
      return nothing(search, Outcome.BEFORE_START, isCut(answer), answer);
    }
    answer.found(hit.offset());
    setRecord(hit, answer);
    return true;
  }

  private boolean allAfter(
      LogSnapshot log,
      TimelineSearch search,
      long targetMs,
      IsolationLevel isolation,
      PositionResult answer) {
    // Nothing precedes the smallest long, and subtracting one would overflow.
    Result before =
        targetMs == Long.MIN_VALUE ? Result.NONE : search.lastAtOrBefore(targetMs - 1, hit, next);
    if (before == Result.NOT_LOADED) {
      return false;
    }
    boolean someBefore = before == Result.FOUND;
    long boundary = someBefore ? hit.offset() + 1 : answer.logStartOffset();
    requireReadable(log, boundary, answer.endOffset(), isolation);
    answer.setBoundaryOffset(boundary);
    answer.setStartCut(isCut(answer) && boundary == answer.logStartOffset());
    Result following = someBefore ? search.next(hit, next) : search.first(next);
    if (following == Result.NOT_LOADED) {
      return false;
    }
    // A timestamped record follows the boundary exactly if the last such record does.
    Result lastTimed = search.lastAtOrBefore(Long.MAX_VALUE, hit, scratch);
    if (lastTimed == Result.NOT_LOADED) {
      return false;
    }
    if (lastTimed == Result.FOUND && hit.offset() >= boundary) {
      answer.found(boundary);
      setRecord(next, answer);
      return true;
    }
    if (someBefore) {
      answer.nothing(Outcome.AFTER_END);
      return true;
    }
    return emptyOrWithoutTimestamp(search, answer);
  }

  private boolean earliest(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult answer) {
    Result first = search.first(hit);
    answer.found(answer.logStartOffset());
    // Corruption cannot change the log start, but it may hide the first record.
    boolean known =
        first == Result.FOUND
            && (log.isWhole(isolation)
                || log.isReadable(answer.logStartOffset(), hit.offset(), isolation));
    if (known) {
      setRecord(hit, answer);
    }
    return first != Result.NOT_LOADED;
  }

  private boolean maxTimestamp(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult answer) {
    Result result = search.firstOfLargest(hit);
    if (result == Result.NOT_LOADED) {
      return false;
    }
    long fromMs = result == Result.FOUND ? hit.timestampMs() : Long.MIN_VALUE;
    requireReadable(log, answer.logStartOffset(), answer.endOffset(), fromMs, isolation);
    if (result == Result.NONE) {
      return emptyOrWithoutTimestamp(search, answer);
    }
    answer.found(hit.offset());
    setRecord(hit, answer);
    return true;
  }

  /** No record is late enough, so the earlier ones determine the outcome. */
  private boolean nothingAfter(
      LogSnapshot log, TimelineSearch search, IsolationLevel isolation, PositionResult answer) {
    if (log.head() != null && search.anyRecord(true, scratch) == Result.NONE) {
      requireReadable(log, answer.logStartOffset(), answer.endOffset(), isolation);
    }
    return nothing(search, Outcome.AFTER_END, false, answer);
  }

  private boolean nothing(
      TimelineSearch search, Outcome whenTimed, boolean startCutWhenTimed, PositionResult answer) {
    Result timed = search.anyRecord(true, scratch);
    if (timed == Result.NOT_LOADED) {
      return false;
    }
    if (timed == Result.FOUND) {
      answer.nothing(whenTimed);
      answer.setStartCut(startCutWhenTimed);
      return true;
    }
    answer.setStartCut(isCut(answer));
    return emptyOrWithoutTimestamp(search, answer);
  }

  private boolean emptyOrWithoutTimestamp(TimelineSearch search, PositionResult answer) {
    Result any = search.anyRecord(false, scratch);
    answer.nothing(any == Result.FOUND ? Outcome.NO_TIMESTAMP : Outcome.EMPTY);
    return any != Result.NOT_LOADED;
  }

  private static void requireReadable(
      LogSnapshot log, long startOffset, long endOffset, IsolationLevel isolation) {
    requireReadable(log, startOffset, endOffset, Long.MIN_VALUE, isolation);
  }

  private static void requireReadable(
      LogSnapshot log, long startOffset, long endOffset, long fromMs, IsolationLevel isolation) {
    if (!log.isWhole(isolation)) {
      log.requireReadable(startOffset, endOffset, fromMs, isolation);
    }
  }

  private static void setRecord(TimelineHit record, PositionResult answer) {
    answer.setRecord(
        record.offset(), record.timestampMs(), record.timestampType(), record.leaderEpoch());
  }

  private static boolean isCut(PositionResult answer) {
    return answer.logStartOffset() > 0;
  }
}
