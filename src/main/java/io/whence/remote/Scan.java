package io.whence.remote;

import io.whence.model.LogStartSample;
import io.whence.model.RecordStamp;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of reading an offset range from a broker, which can take many fetches. A
 * <i>probe</i> is a short scan that locates a single record. Not thread-safe.
 */
final class Scan {
  /**
   * How many fetches a probe may send before they count against the limit on the bytes that one
   * request may scan (its budget). A probe usually needs a single fetch. It needs more only to skip
   * a long run of aborted records or transaction markers.
   */
  private static final int BUDGET_EXEMPT_FETCHES = 3;

  /** How far a search for late records keeps its priority without finding any. */
  private static final int MIN_NEARBY_OFFSETS = 16;

  private final Spec spec;
  private final RecordSummary summary;
  private final LogStartSample sample = new LogStartSample();
  private long position;
  private int fetchCount;
  private long skewEnd = -1;
  private boolean reachedHorizon;
  private boolean mayUseBudget = true;
  private @Nullable String stopReason;

  /**
   * The purpose of a scan. The constants are ordered from highest to lowest scheduling priority.
   */
  enum Purpose {
    /** A probe that ends at the first record that matches the time filter. */
    FIRST,
    /** A probe that reads all of a short offset range, to find the last match in it. */
    PROBE,
    /** The priority of a {@link #SEARCH} in the offsets that probably have matches. */
    NEARBY,
    /** A count of records, whose result is usable only if the scan completes. */
    COUNT,
    /** A search for out-of-order records. Its result is usable even if the scan stops early. */
    SEARCH
  }

  /**
   * Identifies a scan of {@code [from, to)}, which stops early if it reaches its {@link Horizon}.
   */
  record Spec(Purpose purpose, long from, long to, TimeFilter filter, Horizon horizon) {}

  /**
   * The point at which a scan stops early: the first record with a timestamp above {@code maxMs}.
   *
   * @param minOffset a lower bound of that record's offset, used only for estimates
   */
  record Horizon(long maxMs, long minOffset) {
    static final Horizon NONE = new Horizon(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  Scan(Spec spec, long position, RecordSummary summary) {
    this.spec = spec;
    this.position = position;
    this.summary = summary;
  }

  Spec spec() {
    return spec;
  }

  RecordSummary summary() {
    return summary;
  }

  /** Returns the timestamps that this request has scanned. Resume tokens do not store them. */
  LogStartSample sample() {
    return sample;
  }

  long position() {
    return position;
  }

  long remainingOffsets() {
    return Math.max(0, spec.to() - position);
  }

  /** Returns how many offsets probably remain before the scan ends or loses priority. */
  long expectedOffsets() {
    if (priority() == Purpose.NEARBY) {
      return nearbyEnd() - position;
    }
    long offsetsToHorizon = spec.horizon().minOffset() - position;
    return offsetsToHorizon < 0
        ? remainingOffsets()
        : Math.min(remainingOffsets(), offsetsToHorizon);
  }

  /** Gives a search priority up to an offset, and up to twice the distance of its last match. */
  Scan prioritizeUpTo(long offset) {
    skewEnd = offset;
    return this;
  }

  Purpose priority() {
    return skewEnd >= 0 && position < nearbyEnd() ? Purpose.NEARBY : spec.purpose();
  }

  private long nearbyEnd() {
    long distance = summary.lastMatch().map(last -> last.offset() - spec.from()).orElse(0L);
    long end = Math.max(skewEnd, spec.from() + 2 * distance + MIN_NEARBY_OFFSETS);
    return Math.min(end, Math.min(spec.to(), spec.horizon().minOffset()));
  }

  boolean reachedHorizon() {
    return reachedHorizon;
  }

  int fetchCount() {
    return fetchCount;
  }

  boolean isComplete() {
    return position >= spec.to();
  }

  boolean isPending() {
    return !isComplete()
        && !reachedHorizon
        && stopReason == null
        && (mayUseBudget || isExemptFromBudget());
  }

  boolean isProbe() {
    return spec.purpose() == Purpose.FIRST || spec.purpose() == Purpose.PROBE;
  }

  boolean isExemptFromBudget() {
    return isProbe() && fetchCount < BUDGET_EXEMPT_FETCHES;
  }

  @Nullable String stopReason() {
    return stopReason;
  }

  /** Ends this probe after the fetches that are exempt from the budget. */
  void forbidBudget() {
    mayUseBudget = false;
  }

  void stop(String reason) {
    stopReason = reason;
  }

  void accept(RecordStamp record) {
    if (record.offset() >= spec.to()) {
      position = spec.to();
    } else if (record.offset() >= position && record.timestampMs() > spec.horizon().maxMs()) {
      position = record.offset();
      reachedHorizon = true;
    } else if (record.offset() >= position) {
      boolean matches = spec.filter().matches(record.timestampMs());
      summary.add(record, matches);
      sample.add(record.timestampMs());
      position = matches && spec.purpose() == Purpose.FIRST ? spec.to() : record.offset() + 1;
    }
  }

  /**
   * Records that a fetch has completed, and that all records below {@code offset} have been read.
   */
  void advanceTo(long offset) {
    fetchCount++;
    if (!reachedHorizon) {
      position = Math.max(position, Math.min(offset, spec.to()));
    }
  }
}
