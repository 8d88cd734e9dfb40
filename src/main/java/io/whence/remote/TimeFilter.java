package io.whence.remote;

/** The timestamps that a scan looks for. Both bounds are inclusive. */
public record TimeFilter(long minMs, long maxMs) {
  /** Also matches records without a timestamp. */
  public static final TimeFilter ANY = new TimeFilter(Long.MIN_VALUE, Long.MAX_VALUE);

  public static final TimeFilter TIMED = new TimeFilter(0, Long.MAX_VALUE);

  boolean matches(long timestampMs) {
    return minMs <= timestampMs && timestampMs <= maxMs;
  }
}
