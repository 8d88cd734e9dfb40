package io.whence.remote;

import com.google.common.math.LongMath;
import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.LogStartSample;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WhenceException;
import io.whence.time.ClockSkew;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Searches a partition's log on its leader, through a {@link RemoteLog}. Only records that a
 * consumer would receive are considered. ListOffsets is used only to find where a scan can start,
 * and every returned record is verified by a fetch. A <i>late</i> record has an older timestamp
 * than a record before it. A {@link Bounded} result may be inexact, because a scan can stop early,
 * for example at its byte budget. Methods throw {@link ResponsePending} if they need a broker
 * response. Not thread-safe.
 */
public final class RemoteSearch {
  /** The error metadata key that is present if a scan stopped early. */
  private static final String UNSCANNED_OFFSETS_KEY = "unscanned_offsets";

  private static final int RANGE_GROWTH_FACTOR = 8;

  private final RemoteLog log;
  private final ErrorReason unindexedReason;
  private final long maxTimestampMs;

  /**
   * Creates a search.
   *
   * @param unindexedReason the error reason to report if a required scan stops early
   * @param maxTimestampMs a known upper bound of the timestamps in the log
   */
  public RemoteSearch(RemoteLog log, ErrorReason unindexedReason, long maxTimestampMs) {
    this.log = log;
    this.unindexedReason = unindexedReason;
    this.maxTimestampMs = maxTimestampMs;
  }

  public static boolean isIncomplete(WhenceException failure) {
    return failure.metadata().containsKey(UNSCANNED_OFFSETS_KEY);
  }

  /**
   * Returns whether the failure is an incomplete scan or an unavailable leader. After such a
   * failure, the caller may still return a result without optional values such as record counts.
   */
  public static boolean isUnavailable(WhenceException failure) {
    return isIncomplete(failure) || failure.reason() == ErrorReason.LEADER_UNAVAILABLE;
  }

  /**
   * Returns whether a lookup failed because Whence lacks the Read ACL on the topic. The log's start
   * and end offsets are still known in that case.
   */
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

  /**
   * Returns whether the request's byte budget allows scans for optional results, such as record
   * counts.
   */
  public boolean allowsOptionalScans() {
    return log.limits().maxBytes().orElse(1) > 0;
  }

  /** Announces a search for the first record at or after a time, which saves it a round. */
  public void expect(long timestampMs) {
    log.expect(timestampMs);
  }

  /** Announces a search for a window. */
  public void expect(TimeWindow window) {
    log.expect(window.fromMs());
    if (log.limits().allowBounded()) {
      log.expect(window.toMs());
    }
  }

  private long end() {
    return bounds().endOffset();
  }

  /** Looks up a tiered storage offset, such as the earliest local offset, with ListOffsets. */
  public Resolution resolve(Position.Tiered tieredPosition) {
    long offset = log.listOffset(tieredPosition.sentinel()).offset();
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
    return requireComplete(log.scan(Scan.Purpose.FIRST, offset, end(), TimeFilter.ANY))
        .firstMatch();
  }

  /**
   * Starting at {@code offset}, finds the first record whose timestamp is at least {@code
   * timestampMs}, which must not be negative.
   */
  public Optional<RecordStamp> firstAtOrAfter(long offset, long timestampMs) {
    if (offset >= end()) {
      return Optional.empty();
    }
    long from = Math.max(offset, lowerBound(timestampMs));
    return requireComplete(
            log.scan(Scan.Purpose.FIRST, from, end(), new TimeFilter(timestampMs, Long.MAX_VALUE)))
        .firstMatch();
  }

  /**
   * Finds the last match below an offset. Fetch only reads forward, so this method steps backward
   * through increasingly large ranges.
   */
  public Optional<RecordStamp> lastBefore(long offset, TimeFilter filter) {
    return lastMatchInRange(bounds().logStartOffset(), Math.min(offset, end()), filter);
  }

  private Optional<RecordStamp> lastMatchInRange(long start, long end, TimeFilter filter) {
    long to = end;
    // Start with two offsets, which is enough for a record and its commit marker.
    for (long width = 2; to > start; width = Math.max(width, width * RANGE_GROWTH_FACTOR)) {
      long from = Math.max(start, to - width);
      Optional<RecordStamp> match =
          requireComplete(log.scan(Scan.Purpose.PROBE, from, to, filter)).lastMatch();
      if (match.isPresent()) {
        return match;
      }
      to = from;
    }
    return Optional.empty();
  }

  /** Returns an offset below which no record has a timestamp of {@code timestampMs} or later. */
  private long lowerBound(long timestampMs) {
    long start = bounds().logStartOffset();
    if (timestampMs <= 0 || start == end()) {
      return start;
    }
    if (timestampMs > maxTimestampMs) {
      return end();
    }
    long listedOffset = log.listOffset(timestampMs).offset();
    return Math.min(
        end(), Math.max(start, listedOffset >= 0 ? listedOffset : fallbackLowerBound(timestampMs)));
  }

  /**
   * Returns a lower bound when ListOffsets finds no offset. A match can still exist in that case,
   * because the broker searches only the first segment that might contain one.
   */
  private long fallbackLowerBound(long timestampMs) {
    Brokers.ListedOffset largest = log.listOffset(Brokers.MAX_TIMESTAMP);
    if (largest.offset() >= 0 && largest.timestampMs() < timestampMs) {
      return end();
    }
    // Old brokers do not report the maximum timestamp, and neither does a leader whose newest
    // record is not yet replicated. Instead, call ListOffsets with the last record's timestamp if
    // that is earlier than the target, because the result is also a valid lower bound.
    return lastBefore(end(), TimeFilter.HAS_TIMESTAMP)
        .map(
            last ->
                last.timestampMs() < timestampMs ? log.listOffset(last.timestampMs()).offset() : 0)
        .orElse(end());
  }

  /** Returns an offset below which no record has a timestamp later than {@code timestampMs}. */
  private long lowerBoundAfter(long timestampMs) {
    return timestampMs == Long.MAX_VALUE ? end() : lowerBound(timestampMs + 1);
  }

  /** Returns the largest timestamp in the log, or {@code floorMs} if no timestamp exceeds it. */
  public long largestTimestampMs(long floorMs) {
    long largestSoFarMs =
        Math.max(
            floorMs,
            lastBefore(end(), TimeFilter.HAS_TIMESTAMP).map(RecordStamp::timestampMs).orElse(-1L));
    if (largestSoFarMs < 0) {
      return floorMs;
    }
    // The broker's maximum may belong to a transaction marker or an aborted record, so verify it
    // with a fetch.
    Brokers.ListedOffset brokerMaximum = log.listOffset(Brokers.MAX_TIMESTAMP);
    long offset =
        brokerMaximum.timestampMs() > largestSoFarMs
            ? log.listOffset(brokerMaximum.timestampMs()).offset()
            : -1;
    if (offset >= 0) {
      largestSoFarMs =
          Math.max(largestSoFarMs, firstFrom(offset).map(RecordStamp::timestampMs).orElse(-1L));
    }
    return Math.max(largestSoFarMs, summarize(lowerBoundAfter(largestSoFarMs), end()).maxMs());
  }

  /** Samples the oldest records. The sample stops early if they are large or the leader fails. */
  public LogStartSample sampleLogStart() {
    LogStartSample sample = new LogStartSample();
    try {
      Scan scan = log.scanLogStart();
      sample = scan.sample().copy();
      if (scan.isComplete()) {
        return sample;
      }
    } catch (WhenceException e) {
      if (!isUnavailable(e)) {
        throw e;
      }
    }
    sample.stopEarly();
    return sample;
  }

  /** Returns false if a probe shows that no record from this offset on is in the window. */
  public boolean mayHaveRecordIn(TimeWindow window, long fromOffset) {
    TimeFilter filter = new TimeFilter(window.fromMs(), window.toMs() - 1);
    Scan probe = log.probeWithoutBudget(Scan.Purpose.FIRST, fromOffset, end(), filter);
    return !probe.isComplete() || probe.summary().matchCount() > 0;
  }

  /** Summarizes {@code [from, to)}, or fails if the scan stops early. */
  public RecordSummary summarize(long from, long to) {
    return requireComplete(log.scan(Scan.Purpose.COUNT, from, to, TimeFilter.ANY));
  }

  public Bounded<Optional<RecordStamp>> lastAtOrBefore(long timestampMs) {
    if (timestampMs < 0) {
      return new Bounded<>(Optional.empty(), null);
    }
    TimeFilter filter = new TimeFilter(0, timestampMs);
    long skewEnd = skewEnd(LongMath.saturatedAdd(timestampMs, 1));
    long splitOffset = timestampMs == Long.MAX_VALUE ? end() : offsetAtOrAfter(timestampMs + 1);
    log.startLateSearch(splitOffset, skewEnd, filter, Scan.Horizon.NONE);
    Optional<RecordStamp> inOrder = lastBefore(splitOffset, filter);
    Scan lateSearch = searchLateRecords(splitOffset, filter, Scan.Horizon.NONE);
    return new Bounded<>(
        lateSearch.summary().lastMatch().or(() -> inOrder),
        remainder(List.of(lateSearch), lateSearch, false));
  }

  /**
   * Scans for the records of a time window, whose start and end times must not be negative.
   *
   * @param continuesAfterEnd whether the window also has records after this log's end
   */
  public Bounded<RemoteWindow> window(TimeWindow window, boolean continuesAfterEnd) {
    TimeFilter filter = new TimeFilter(window.fromMs(), window.toMs() - 1);
    boolean resumed = log.limits().resumed() != null;
    // Call ListOffsets before scanning. Fetched batches are discarded when the next set of broker
    // requests is sent, so a ListOffsets call between two scans would force the second scan to
    // fetch the same batches again.
    long expectedSplitOffset = log.limits().allowBounded() ? lowerBound(window.toMs()) : 0;
    Scan.Horizon horizon = horizon(window);
    long skewEnd = skewEnd(window.toMs());
    Optional<RecordStamp> first = firstAtOrAfter(0, window.fromMs());
    long start = first.map(RecordStamp::offset).orElse(end());
    if (!resumed && start < expectedSplitOffset) {
      // Count the records as a side effect of the fetches that search for the last match below.
      log.registerPassiveCountScan(start, expectedSplitOffset, filter);
    }
    // If the client accepts an inexact result, split the scan at the first record after the window.
    // The offsets before the split are needed only for the record counts.
    long splitOffset = log.limits().allowBounded() ? offsetAtOrAfter(window.toMs()) : start;
    log.startLateSearch(splitOffset, skewEnd, filter, horizon);
    Optional<RecordStamp> last = lastMatchInRange(start, splitOffset, filter);
    Scan inOrder =
        log.scan(resumed ? Scan.Purpose.SEARCH : Scan.Purpose.COUNT, start, splitOffset, filter);
    Scan lateSearch = searchLateRecords(splitOffset, filter, horizon);
    RecordSummary beforeSplit = inOrder.summary();
    RecordSummary afterSplit = lateSearch.summary();
    RemoteWindow found =
        new RemoteWindow(
            start < splitOffset ? first : afterSplit.firstMatch(),
            afterSplit.lastMatch().or(() -> last),
            beforeSplit.count(true, !continuesAfterEnd && afterSplit.matchCount() == 0)
                + afterSplit.count(start == splitOffset, !continuesAfterEnd),
            beforeSplit.matchCount() + afterSplit.matchCount(),
            start,
            afterSplit.times());
    boolean countsUnknown =
        !inOrder.isComplete()
            || (continuesAfterEnd && found.first().isPresent() && !lateSearch.isComplete());
    return new Bounded<>(found, remainder(List.of(inOrder, lateSearch), lateSearch, countsUnknown));
  }

  /**
   * Returns the <i>horizon</i>, the point at which the search for late records ends. It is the
   * first record whose timestamp is at least the window's end plus the request's maximum lateness.
   */
  private Scan.Horizon horizon(TimeWindow window) {
    OptionalLong latenessMs = log.limits().maxLatenessMs();
    if (latenessMs.isEmpty() || latenessMs.getAsLong() > Long.MAX_VALUE - window.toMs()) {
      return Scan.Horizon.NONE;
    }
    long maxMs = window.toMs() - 1 + latenessMs.getAsLong();
    return new Scan.Horizon(maxMs, lowerBoundAfter(maxMs));
  }

  /**
   * Returns the offset of the first record at or after a timestamp. This needs a fetch, because
   * ListOffsets can match a much earlier transaction marker.
   */
  private long offsetAtOrAfter(long timestampMs) {
    return firstAtOrAfter(0, timestampMs).map(RecordStamp::offset).orElse(end());
  }

  /** Returns the offset up to which ordinary clock skew can place records older than a time. */
  private long skewEnd(long timestampMs) {
    return log.limits().allowBounded() && allowsOptionalScans() && lowerBound(timestampMs) < end()
        ? log.offsetHint(LongMath.saturatedAdd(timestampMs, ClockSkew.ORDINARY_MS))
        : 0;
  }

  private Scan searchLateRecords(long from, TimeFilter filter, Scan.Horizon horizon) {
    if (log.limits().allowBounded()) {
      return log.scan(Scan.Purpose.SEARCH, from, end(), filter, horizon);
    }
    Scan scan = log.scan(Scan.Purpose.COUNT, from, end(), filter);
    requireComplete(scan);
    return scan;
  }

  private Bounded.@Nullable ScanRemainder remainder(
      List<Scan> scans, Scan lateSearch, boolean countsUnknown) {
    long remaining = scans.stream().mapToLong(Scan::remainingOffsets).sum();
    return remaining == 0
        ? null
        : new Bounded.ScanRemainder(
            lateSearch.isComplete() ? null : new OffsetRange(lateSearch.position(), end()),
            countsUnknown,
            remaining,
            (long) log.estimateBytes(remaining),
            log.limits().maxLatenessMs().isPresent()
                && (lateSearch.reachedHorizon() || lateSearch.isComplete()),
            ResumeTokens.encode(log.target(), scans));
  }

  RecordSummary requireComplete(Scan scan) {
    if (!scan.isComplete()) {
      throw log.error(
          log.timedOutUnderLoad() ? ErrorReason.OVERLOADED : unindexedReason,
          "needs a scan of offsets that are not indexed, but "
              + scan.stopReason()
              + ". Raise the scan budget (scan.max_bytes), allow a bounded window or at_or_before (scan.allow_bounded), or index this range with the source's start setting",
          "first_offset",
          end(),
          UNSCANNED_OFFSETS_KEY,
          scan.remainingOffsets());
    }
    return scan.summary();
  }
}
