package io.whence.remote;

/** The range of record timestamps that a log scan matches. Both bounds are inclusive. */
public record TimeFilter(long minMs, long maxMs) {
  /** Matches every record, including records without a timestamp. */
  public static final TimeFilter ANY = new TimeFilter(Long.MIN_VALUE, Long.MAX_VALUE);

  /** Matches every record that has a timestamp. */
  public static final TimeFilter HAS_TIMESTAMP = new TimeFilter(0, Long.MAX_VALUE);

  boolean matches(long timestampMs) {
    return minMs <= timestampMs && timestampMs <= maxMs;
  }
}
