package io.whence.testkit;

import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;
import io.whence.testkit.OracleRecord.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The reference implementation (test oracle) for lookups. It resolves each query by scanning every
 * record, following the definitions literally, and shares no code with the resolvers. Its results
 * have the origin {@link Origin#LOG_SCAN} and use 0 for unset offsets; {@link
 * #comparable(Resolution)} converts other results to that form.
 *
 * <p>Whether deleted records "could have" been at or after a time depends on what a server has
 * seen, so that flag has no single right value. Both forms clear it, and {@link
 * #hasDeletedRecordIn} determines where it is required. Immutable.
 */
public final class BruteForce {
  private final List<OracleRecord> records;
  private final Map<IsolationLevel, List<OracleRecord>> visible = new ConcurrentHashMap<>();
  private final long logStart;
  private final long highWatermark;
  private final long lastStableOffset;

  /**
   * Creates the oracle of one log.
   *
   * @param records all records in offset order, including invisible ones
   */
  public BruteForce(
      List<OracleRecord> records, long logStart, long highWatermark, long lastStableOffset) {
    this.records = List.copyOf(records);
    this.logStart = logStart;
    this.highWatermark = highWatermark;
    this.lastStableOffset = lastStableOffset;
    for (int i = 1; i < records.size(); i++) {
      if (records.get(i - 1).offset() >= records.get(i).offset()) {
        throw new IllegalArgumentException(
            "offset " + records.get(i).offset() + " follows " + records.get(i - 1).offset());
      }
    }
  }

  /** Normalizes the origin and unset offsets for comparison with the oracle. */
  public static Resolution comparable(Resolution result) {
    return new Resolution(
        result.outcome(),
        result.outcome() == Outcome.FOUND ? result.offset() : 0,
        result.record(),
        result.boundaryOffset(),
        result.bounds(),
        result.affectedByDeletion()
            && isFlagDefined(result.outcome(), result.boundaryOffset(), result.bounds()),
        Origin.LOG_SCAN);
  }

  /** Normalizes the origin for comparison with the oracle. */
  public static WindowResolution comparable(WindowResolution result) {
    return new WindowResolution(
        result.outcome(),
        result.range(),
        result.recordCount(),
        result.outsideCount(),
        result.firstRecord(),
        result.lastRecord(),
        result.bounds(),
        result.affectedByDeletion() && result.bounds().logStartOffset() == 0,
        Origin.LOG_SCAN);
  }

  /** Normalizes the origin for comparison with the oracle. */
  public static OffsetResolution comparable(OffsetResolution result) {
    return new OffsetResolution(
        result.outcome(),
        result.exact(),
        result.record(),
        result.bounds(),
        result.belowLogStart(),
        Origin.LOG_SCAN);
  }

  /** The flag has one right value without deletions, for all_after, and before the start. */
  private static boolean isFlagDefined(Outcome outcome, long boundary, LogBounds bounds) {
    return bounds.logStartOffset() == 0 || boundary > 0 || outcome == Outcome.BEFORE_START;
  }

  /** Returns whether a deleted, committed record at or above an offset was in a time window. */
  public boolean hasDeletedRecordIn(TimeWindow window, long fromOffset) {
    return records.stream()
        .anyMatch(
            r ->
                r.offset() >= fromOffset
                    && r.offset() < logStart
                    && r.kind() == Kind.DATA
                    && r.isTimed()
                    && window.contains(r.timestampMs()));
  }

  /** Counts the records without a timestamp at read_uncommitted. */
  public long untimedCount() {
    return all(IsolationLevel.READ_UNCOMMITTED).filter(r -> !r.isTimed()).count();
  }

  /** Returns all records in offset order, including invisible ones. */
  public List<OracleRecord> records() {
    return records;
  }

  /** Returns the records that are visible at this isolation level, in offset order. */
  public List<OracleRecord> visible(IsolationLevel isolation) {
    return visible.computeIfAbsent(isolation, level -> selectVisible(level).toList());
  }

  /** Returns the offset range that is visible at this isolation level. */
  public LogBounds bounds(IsolationLevel isolation) {
    return new LogBounds(
        logStart, isolation == IsolationLevel.READ_COMMITTED ? lastStableOffset : highWatermark);
  }

  /** Counts the visible records in each time bucket, starting at an offset. */
  public long[] histogram(TimeBuckets buckets, long fromOffset, IsolationLevel isolation) {
    LongStream.Builder counts = LongStream.builder();
    List<OracleRecord> timed =
        visible(isolation).stream().filter(r -> r.isTimed() && r.offset() >= fromOffset).toList();
    long nextMs = buckets.fromMs();
    while (nextMs < buckets.toMs()) {
      long startMs = nextMs;
      long endMs =
          buckets.toMs() - startMs > buckets.widthMs()
              ? startMs + buckets.widthMs()
              : buckets.toMs();
      counts.add(
          timed.stream()
              .filter(r -> r.timestampMs() >= startMs && r.timestampMs() < endMs)
              .count());
      nextMs = endMs;
    }
    return counts.build().toArray();
  }

  public Resolution resolve(Position position, IsolationLevel isolation) {
    if (position instanceof Position.Earliest) {
      return found(logStart, first(isolation, r -> true), 0, isolation, false);
    }
    if (position instanceof Position.Latest) {
      return found(bounds(isolation).endOffset(), Optional.empty(), 0, isolation, false);
    }
    if (timed(isolation).findAny().isEmpty()) {
      return resolveWithoutTimestamps(position, isolation);
    }
    if (position instanceof Position.AtOrAfter p) {
      return atOrAfter(p.targetTimestampMs(), isolation);
    }
    if (position instanceof Position.AtOrBefore p) {
      return atOrBefore(p.targetTimestampMs(), isolation);
    }
    if (position instanceof Position.AllAfter p) {
      return allAfter(p.targetTimestampMs(), isolation);
    }
    return maxTimestamp(isolation);
  }

  private Resolution resolveWithoutTimestamps(Position position, IsolationLevel isolation) {
    long boundary = position instanceof Position.AllAfter ? logStart : 0;
    boolean startCut = position instanceof Position.AllAfter;
    return notFound(emptyOrNoTimestamp(isolation), boundary, isolation, startCut);
  }

  private Resolution atOrAfter(long target, IsolationLevel isolation) {
    Optional<OracleRecord> match =
        timed(isolation).filter(r -> r.timestampMs() >= target).findFirst();
    return match.isEmpty()
        ? notFound(Outcome.AFTER_END, 0, isolation, false)
        : found(match.get().offset(), match, 0, isolation, false);
  }

  private Resolution atOrBefore(long target, IsolationLevel isolation) {
    Optional<OracleRecord> match = last(timed(isolation).filter(r -> r.timestampMs() <= target));
    return match.isEmpty()
        ? notFound(Outcome.BEFORE_START, 0, isolation, true)
        : found(match.get().offset(), match, 0, isolation, false);
  }

  private Resolution allAfter(long target, IsolationLevel isolation) {
    Optional<OracleRecord> lastBefore =
        last(timed(isolation).filter(r -> r.timestampMs() < target));
    long boundary = lastBefore.map(r -> r.offset() + 1).orElse(logStart);
    boolean startCut = boundary == logStart;
    if (timed(isolation).noneMatch(r -> r.offset() >= boundary)) {
      return notFound(Outcome.AFTER_END, boundary, isolation, startCut);
    }
    Optional<OracleRecord> next = first(isolation, r -> r.offset() >= boundary);
    return found(boundary, next, boundary, isolation, startCut);
  }

  private Resolution maxTimestamp(IsolationLevel isolation) {
    long largest = timed(isolation).mapToLong(OracleRecord::timestampMs).max().orElseThrow();
    Optional<OracleRecord> match = first(isolation, r -> r.timestampMs() == largest);
    return found(match.orElseThrow().offset(), match, 0, isolation, false);
  }

  public WindowResolution resolveWindow(TimeWindow window, IsolationLevel isolation) {
    List<OracleRecord> inside =
        all(isolation).filter(r -> r.isTimed() && window.contains(r.timestampMs())).toList();
    if (inside.isEmpty()) {
      return outsideWindow(window, isolation);
    }
    OracleRecord first = inside.get(0);
    OracleRecord last = inside.get(inside.size() - 1);
    OffsetRange range = new OffsetRange(first.offset(), last.offset() + 1);
    long count =
        all(isolation)
            .filter(r -> range.startOffset() <= r.offset() && r.offset() < range.endOffset())
            .count();
    return new WindowResolution(
        Outcome.FOUND,
        range,
        count,
        count - inside.size(),
        first.stamp(),
        last.stamp(),
        bounds(isolation),
        false,
        Origin.LOG_SCAN);
  }

  private WindowResolution outsideWindow(TimeWindow window, IsolationLevel isolation) {
    Outcome outcome;
    if (timed(isolation).findAny().isEmpty()) {
      outcome = emptyOrNoTimestamp(isolation);
    } else if (timed(isolation).allMatch(r -> r.timestampMs() < window.fromMs())) {
      outcome = Outcome.AFTER_END;
    } else if (timed(isolation).allMatch(r -> r.timestampMs() >= window.toMs())) {
      outcome = Outcome.BEFORE_START;
    } else {
      outcome = Outcome.NONE_IN_WINDOW;
    }

    return new WindowResolution(
        outcome, null, 0, 0, null, null, bounds(isolation), false, Origin.LOG_SCAN);
  }

  /** Returns the record at an offset, or the next visible one. */
  public OffsetResolution resolveOffset(long offset, IsolationLevel isolation) {
    Optional<OracleRecord> next = first(isolation, r -> r.offset() >= offset);
    Outcome outcome;
    if (next.isEmpty()) {
      outcome = all(isolation).findAny().isEmpty() ? Outcome.EMPTY : Outcome.AFTER_END;
    } else {
      outcome = next.get().isTimed() ? Outcome.FOUND : Outcome.NO_TIMESTAMP;
    }
    boolean exact = next.filter(r -> r.offset() == offset).isPresent();
    RecordStamp stamp = next.map(OracleRecord::stamp).orElse(null);
    boolean startCut = logStart > 0 && offset < logStart;
    return new OffsetResolution(
        outcome, exact, stamp, bounds(isolation), startCut, Origin.LOG_SCAN);
  }

  /** Summarizes the visible records at or after an offset. */
  public UnreadRecords unread(long fromOffset, IsolationLevel isolation) {
    List<OracleRecord> unread =
        all(isolation).filter(record -> record.offset() >= fromOffset).toList();
    return new UnreadRecords(
        unread.size(),
        unread.isEmpty() ? null : unread.get(0).stamp(),
        unread.stream()
            .filter(OracleRecord::isTimed)
            .mapToLong(OracleRecord::timestampMs)
            .max()
            .orElse(-1));
  }

  private Stream<OracleRecord> all(IsolationLevel isolation) {
    return visible(isolation).stream();
  }

  private Stream<OracleRecord> selectVisible(IsolationLevel isolation) {
    LogBounds bounds = bounds(isolation);
    return records.stream()
        .filter(r -> bounds.logStartOffset() <= r.offset() && r.offset() < bounds.endOffset())
        .filter(
            r ->
                isolation == IsolationLevel.READ_COMMITTED
                    ? r.kind() == Kind.DATA
                    : r.kind() != Kind.CONTROL);
  }

  private Stream<OracleRecord> timed(IsolationLevel isolation) {
    return all(isolation).filter(OracleRecord::isTimed);
  }

  private Optional<OracleRecord> first(
      IsolationLevel isolation, Predicate<OracleRecord> predicate) {
    for (OracleRecord record : visible(isolation)) {
      if (predicate.test(record)) {
        return Optional.of(record);
      }
    }
    return Optional.empty();
  }

  private static Optional<OracleRecord> last(Stream<OracleRecord> matches) {
    return matches.max(Comparator.comparingLong(OracleRecord::offset));
  }

  private Outcome emptyOrNoTimestamp(IsolationLevel isolation) {
    return all(isolation).findAny().isEmpty() ? Outcome.EMPTY : Outcome.NO_TIMESTAMP;
  }

  private Resolution found(
      long offset,
      Optional<OracleRecord> record,
      long boundary,
      IsolationLevel isolation,
      boolean startCut) {
    return new Resolution(
        Outcome.FOUND,
        offset,
        record.map(OracleRecord::stamp).orElse(null),
        boundary,
        bounds(isolation),
        logStart > 0 && startCut,
        Origin.LOG_SCAN);
  }

  private Resolution notFound(
      Outcome outcome, long boundary, IsolationLevel isolation, boolean startCut) {
    return new Resolution(
        outcome, 0, null, boundary, bounds(isolation), logStart > 0 && startCut, Origin.LOG_SCAN);
  }
}
