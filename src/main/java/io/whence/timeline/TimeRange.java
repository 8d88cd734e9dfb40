package io.whence.timeline;

/**
 * The smallest and largest timestamp of some records, and their number. Records without a timestamp
 * are not included.
 */
record TimeRange(long minMs, long maxMs, int count) {
  static final TimeRange EMPTY = new TimeRange(Long.MAX_VALUE, Long.MIN_VALUE, 0);

  TimeRange plus(TimeRange other) {
    return new TimeRange(
        Math.min(minMs, other.minMs), Math.max(maxMs, other.maxMs), count + other.count);
  }
}
