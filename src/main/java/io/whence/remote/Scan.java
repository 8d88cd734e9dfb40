package io.whence.remote;

import io.whence.model.RecordStamp;
import org.jspecify.annotations.Nullable;

/**
 * A forward pass over an offset range that can span many fetches. Thread safety: one thread at a
 * time.
 */
final class Scan {
  /** A probe usually needs one fetch. Long runs of invisible records are charged to the budget. */
  private static final int FREE_PROBE_FETCHES = 3;

  private final Spec spec;
  private final RecordSummary summary;
  private long position;
  private int fetches;
  private @Nullable String stopReason;

  /** What a scan is for, in order of scheduling priority. */
  enum Purpose {
    /** A probe that ends at the first match. */
    FIRST,
    /** A probe of a short range. */
    PROBE,
    /** Useful only if it completes. */
    COUNT,
    /** Useful as far as it gets. */
    SEARCH
  }

  /** Identifies a scan of {@code [from, to)}. */
  record Spec(Purpose purpose, long from, long to, TimeFilter filter) {}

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

  long position() {
    return position;
  }

  long remainingOffsets() {
    return Math.max(0, spec.to() - position);
  }

  int fetches() {
    return fetches;
  }

  boolean isComplete() {
    return position >= spec.to();
  }

  boolean isPending() {
    return !isComplete() && stopReason == null;
  }

  boolean isProbe() {
    return spec.purpose() == Purpose.FIRST || spec.purpose() == Purpose.PROBE;
  }

  boolean isFree() {
    return isProbe() && fetches < FREE_PROBE_FETCHES;
  }

  @Nullable String stopReason() {
    return stopReason;
  }

  void stop(String reason) {
    stopReason = reason;
  }

  void accept(RecordStamp record) {
    if (record.offset() >= spec.to()) {
      position = spec.to();
    } else if (record.offset() >= position) {
      boolean matches = spec.filter().matches(record.timestampMs());
      summary.add(record, matches);
      position = matches && spec.purpose() == Purpose.FIRST ? spec.to() : record.offset() + 1;
    }
  }

  /** Records that a fetch has supplied every visible record below an offset. */
  void advanceTo(long offset) {
    fetches++;
    position = Math.max(position, Math.min(offset, spec.to()));
  }
}
