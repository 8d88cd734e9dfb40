package io.whence.remote;

import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Searches the visible records of a {@link RemoteLog}. ListOffsets is trusted only to determine
 * where a scan can start; every returned record was fetched. Methods throw {@link ResponsePending}.
 * Thread safety: one thread at a time.
 */
public final class RemoteSearch {
  /** The error metadata key that marks an incomplete scan. */
  private static final String UNSCANNED = "unscanned_offsets";

  private static final int PROBE_GROWTH = 8;

  private final RemoteLog log;
  private final ErrorReason unindexed;
  private final long maxTimestampMs;

  /**
   * Creates a search.
   *
   * @param unindexed the reason to fail with if a required scan stops early
   * @param maxTimestampMs a known upper bound of the timestamps in the log
   */
  public RemoteSearch(RemoteLog log, ErrorReason unindexed, long maxTimestampMs) {
    this.log = log;
    this.unindexed = unindexed;
    this.maxTimestampMs = maxTimestampMs;
  }

  public static boolean isIncomplete(WhenceException failure) {
    return failure.metadata().containsKey(UNSCANNED);
  }

  /** Returns whether a result may omit an optional part that failed this way. */
  public static boolean isUnavailable(WhenceException failure) {
    return isIncomplete(failure) || failure.reason() == ErrorReason.LEADER_UNAVAILABLE;
  }

  /** Returns whether a lookup failed for lack of the Read ACL, although the bounds are known. */
  public static boolean isReadDenied(WhenceException failure) {
    return failure.metadata().containsKey(RemoteLog.MISSING_ACL);
  }

  public boolean lacksReadAcl() {
    return log.lacksReadAcl();
  }

  RemoteLog log() {
    return log;
  }

  public LogBounds bounds() {
    return log.bounds();
  }

  /** Returns whether the request has a budget for optional results. */
  public boolean mayScan() {
    return log.limits().maxBytes().orElse(1) > 0;
  }

  private long end() {
    return bounds().endOffset();
  }

  public Resolution resolve(Position.Tiered boundary) {
    long offset = log.listOffset(boundary.sentinel()).offset();
    return new Resolution(
        offset < 0 ? Outcome.EMPTY : Outcome.FOUND,
        offset,
        null,
        0,
        bounds(),
        false,
        Origin.BROKER);
  }

  public Optional<RecordStamp> firstFrom(long offset) {
    return require(log.scan(Scan.Purpose.FIRST, offset, end(), TimeFilter.ANY)).firstMatch();
  }

  /** Finds the first record from an offset that is at or after a non-negative timestamp. */
  public Optional<RecordStamp> firstAtOrAfter(long offset, long timestampMs) {
    if (offset >= end()) {
      return Optional.empty();
    }
    long from = Math.max(offset, lowerBound(timestampMs));
    return require(
            log.scan(Scan.Purpose.FIRST, from, end(), new TimeFilter(timestampMs, Long.MAX_VALUE)))
        .firstMatch();
  }

  /**
   * Finds the last match below an offset. Fetch only reads forward, so this probes growing ranges.
   */
  public Optional<RecordStamp> lastBefore(long offset, TimeFilter filter) {
    return lastIn(bounds().logStartOffset(), Math.min(offset, end()), filter);
  }

  private Optional<RecordStamp> lastIn(long start, long end, TimeFilter filter) {
    long to = end;
    // Two offsets cover a record and its commit marker.
    for (long width = 2; to > start; width = Math.max(width, width * PROBE_GROWTH)) {
      long from = Math.max(start, to - width);
      Optional<RecordStamp> hit =
          require(log.scan(Scan.Purpose.PROBE, from, to, filter)).lastMatch();
      if (hit.isPresent()) {
        return hit;
      }
      to = from;
    }
    return Optional.empty();
  }

  /** Returns an offset below which no record is at or after a timestamp. */
  private long lowerBound(long timestampMs) {
    long start = bounds().logStartOffset();
    if (timestampMs <= 0 || start == end()) {
      return start;
    }
    if (timestampMs > maxTimestampMs) {
      return end();
    }
    long hit = log.listOffset(timestampMs).offset();
    return Math.min(end(), Math.max(start, hit >= 0 ? hit : boundWithoutHit(timestampMs)));
  }

  /** "Not found" proves nothing, because the broker searches only its first candidate segment. */
  private long boundWithoutHit(long timestampMs) {
    Brokers.Listed largest = log.listOffset(Brokers.MAX_TIMESTAMP);
    if (largest.offset() >= 0 && largest.timestampMs() < timestampMs) {
      return end();
    }
    // Old brokers report no maximum, and neither does a leader whose newest record is not yet
    // replicated. A hit for any earlier timestamp is a valid bound too.
    return lastBefore(end(), TimeFilter.TIMED)
        .map(
            last ->
                last.timestampMs() < timestampMs ? log.listOffset(last.timestampMs()).offset() : 0)
        .orElse(end());
  }

  /** Returns an offset below which no record is after a timestamp. */
  private long boundAfter(long timestampMs) {
    return timestampMs == Long.MAX_VALUE ? end() : lowerBound(timestampMs + 1);
  }

  /** Returns the largest timestamp, or {@code floorMs} if none is larger. */
  public long largestTimestampMs(long floorMs) {
    long knownMs =
        Math.max(
            floorMs, lastBefore(end(), TimeFilter.TIMED).map(RecordStamp::timestampMs).orElse(-1L));
    if (knownMs < 0) {
      return floorMs;
    }
    // The broker's maximum may be a marker or an aborted record, so it needs verification.
    Brokers.Listed hint = log.listOffset(Brokers.MAX_TIMESTAMP);
    long offset = hint.timestampMs() > knownMs ? log.listOffset(hint.timestampMs()).offset() : -1;
    if (offset >= 0) {
      knownMs = Math.max(knownMs, firstFrom(offset).map(RecordStamp::timestampMs).orElse(-1L));
    }
    return Math.max(knownMs, summarize(boundAfter(knownMs), end()).maxMs());
  }

  /** Summarizes {@code [from, to)}, or fails if the scan stops early. */
  public RecordSummary summarize(long from, long to) {
    return require(log.scan(Scan.Purpose.COUNT, from, to, TimeFilter.ANY));
  }

  public Bounded<Optional<RecordStamp>> lastAtOrBefore(long timestampMs) {
    if (timestampMs < 0) {
      return new Bounded<>(Optional.empty(), null);
    }
    TimeFilter filter = new TimeFilter(0, timestampMs);
    long split = timestampMs == Long.MAX_VALUE ? end() : offsetAtOrAfter(timestampMs + 1);
    Optional<RecordStamp> inOrder = lastBefore(split, filter);
    Scan late = searchLate(split, filter, Scan.Horizon.NONE);
    return new Bounded<>(
        late.summary().lastMatch().or(() -> inOrder), remainder(List.of(late), late, false));
  }

  /**
   * Scans for the records of a window with non-negative bounds.
   *
   * @param continues whether the window also has records after this log's end
   */
  public Bounded<RemoteWindow> window(TimeWindow window, boolean continues) {
    TimeFilter filter = new TimeFilter(window.fromMs(), window.toMs() - 1);
    boolean resumed = log.limits().resumed() != null;
    // ListOffsets goes first, because a round trip between two scans drops the batches they share.
    long expectedSplit = log.limits().allowBounded() ? lowerBound(window.toMs()) : 0;
    Scan.Horizon horizon = horizon(window);
    Optional<RecordStamp> first = firstAtOrAfter(0, window.fromMs());
    long start = first.map(RecordStamp::offset).orElse(end());
    if (!resumed && start < expectedSplit) {
      log.anticipateCount(start, expectedSplit, filter);
    }
    // A bounded result scans the in-order part separately, because only the counts need it.
    long split = log.limits().allowBounded() ? offsetAtOrAfter(window.toMs()) : start;
    Optional<RecordStamp> last = lastIn(start, split, filter);
    Scan inOrder =
        log.scan(resumed ? Scan.Purpose.SEARCH : Scan.Purpose.COUNT, start, split, filter);
    Scan late = searchLate(split, filter, horizon);
    RecordSummary before = inOrder.summary();
    RecordSummary after = late.summary();
    RemoteWindow found =
        new RemoteWindow(
            start < split ? first : after.firstMatch(),
            after.lastMatch().or(() -> last),
            before.count(true, !continues && after.matchCount() == 0)
                + after.count(start == split, !continues),
            before.matchCount() + after.matchCount(),
            start,
            after.times());
    boolean countsUnknown =
        !inOrder.isComplete() || (continues && found.first().isPresent() && !late.isComplete());
    return new Bounded<>(found, remainder(List.of(inOrder, late), late, countsUnknown));
  }

  /** A record of the window that follows the horizon would exceed the maximum lateness. */
  private Scan.Horizon horizon(TimeWindow window) {
    OptionalLong latenessMs = log.limits().maxLatenessMs();
    if (latenessMs.isEmpty() || latenessMs.getAsLong() > Long.MAX_VALUE - window.toMs()) {
      return Scan.Horizon.NONE;
    }
    long maxMs = window.toMs() - 1 + latenessMs.getAsLong();
    return new Scan.Horizon(maxMs, boundAfter(maxMs));
  }

  /** Uses a fetched record, because ListOffsets can match a much earlier transaction marker. */
  private long offsetAtOrAfter(long timestampMs) {
    return firstAtOrAfter(0, timestampMs).map(RecordStamp::offset).orElse(end());
  }

  private Scan searchLate(long from, TimeFilter filter, Scan.Horizon horizon) {
    if (log.limits().allowBounded()) {
      return log.scan(Scan.Purpose.SEARCH, from, end(), filter, horizon);
    }
    Scan scan = log.scan(Scan.Purpose.COUNT, from, end(), filter);
    require(scan);
    return scan;
  }

  private Bounded.@Nullable ScanRemainder remainder(
      List<Scan> scans, Scan late, boolean countsUnknown) {
    long remaining = scans.stream().mapToLong(Scan::remainingOffsets).sum();
    return remaining == 0
        ? null
        : new Bounded.ScanRemainder(
            late.isComplete() ? null : new OffsetRange(late.position(), end()),
            countsUnknown,
            remaining,
            (long) log.estimateBytes(remaining),
            log.limits().maxLatenessMs().isPresent()
                && (late.reachedHorizon() || late.isComplete()),
            ResumeTokens.encode(log.target(), scans));
  }

  RecordSummary require(Scan scan) {
    if (!scan.isComplete()) {
      throw log.error(
          unindexed,
          "needs a scan of offsets that are not indexed, but "
              + scan.stopReason()
              + ". Raise scan.max_bytes, set scan.allow_bounded for a window or at_or_before, or index this range with the source's start setting",
          "first_offset",
          end(),
          UNSCANNED,
          scan.remainingOffsets());
    }
    return scan.summary();
  }
}
