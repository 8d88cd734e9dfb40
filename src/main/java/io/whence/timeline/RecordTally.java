package io.whence.timeline;

/**
 * Counts records, and either builds a histogram of their timestamps in fixed-width buckets or
 * tracks their smallest and largest timestamp. Not thread-safe.
 */
public final class RecordTally {
  private static final long[] NO_BUCKETS = {};

  private final long fromMs;
  private final long toMs;
  private final long widthMs;
  private final double bucketsPerMs;
  private final long[] counts;

  private long recordCount;
  private long timestampedCount;
  private long minMs = Long.MAX_VALUE;
  private long maxMs = -1;

  /** Creates a tally that tracks the timestamp range. */
  public RecordTally() {
    this(0, 0, 1, NO_BUCKETS);
  }

  /**
   * Creates a tally that divides {@code [fromMs, toMs)} into buckets and adds each record to its
   * bucket in {@code counts}.
   */
  public RecordTally(long fromMs, long toMs, long widthMs, long[] counts) {
    this.fromMs = fromMs;
    this.toMs = toMs;
    this.widthMs = widthMs;
    this.bucketsPerMs = 1.0 / widthMs;
    this.counts = counts;
  }

  public long recordCount() {
    return recordCount;
  }

  /** Counts the records that have a timestamp. */
  public long timestampedCount() {
    return timestampedCount;
  }

  /**
   * Returns the smallest timestamp, or {@link Long#MAX_VALUE} if there is none. The result is
   * undefined for a tally with buckets.
   */
  public long minMs() {
    return minMs;
  }

  /**
   * Returns the largest timestamp, or -1 if there is none. The result is undefined for a tally with
   * buckets.
   */
  public long maxMs() {
    return maxMs;
  }

  long fromMs() {
    return fromMs;
  }

  long toMs() {
    return toMs;
  }

  /**
   * Adds a group of records, given only their counts and timestamp range. Adds nothing if that
   * range spans a bucket boundary; the caller must then add the records in smaller groups.
   *
   * @param groupTimestampedCount the number of records with a timestamp; if it is 0, both time
   *     bounds are ignored
   * @return whether the group was added
   */
  public boolean addSummary(
      long records, long groupTimestampedCount, long groupMinMs, long groupMaxMs) {
    if (groupTimestampedCount > 0 && groupMaxMs >= fromMs && groupMinMs < toMs) {
      if (groupMaxMs >= boundaryAfter(groupMinMs)) {
        return false;
      }
      counts[bucketOf(groupMinMs)] += groupTimestampedCount;
    }
    recordCount += records;
    if (groupTimestampedCount > 0) {
      timestampedCount += groupTimestampedCount;
      minMs = Math.min(minMs, groupMinMs);
      maxMs = Math.max(maxMs, groupMaxMs);
    }
    return true;
  }

  /**
   * Adds a number of records that have the same timestamp. A negative value means that the records
   * have no timestamp.
   */
  public void add(long timestampMs, long records) {
    recordCount += records;
    if (timestampMs < 0) {
      return;
    }
    timestampedCount += records;
    if (!hasBuckets()) {
      minMs = Math.min(minMs, timestampMs);
      maxMs = Math.max(maxMs, timestampMs);
    } else if (timestampMs >= fromMs && timestampMs < toMs) {
      counts[bucketOf(timestampMs)] += records;
    }
  }

  public boolean hasBuckets() {
    return counts.length > 0;
  }

  /** Returns the first bucket boundary after a time, or {@link Long#MAX_VALUE} if there is none. */
  long boundaryAfter(long timestampMs) {
    if (timestampMs < fromMs) {
      return fromMs;
    }
    return timestampMs >= toMs ? Long.MAX_VALUE : endOf(bucketOf(timestampMs));
  }

  private long endOf(int bucket) {
    long startMs = fromMs + bucket * widthMs;
    return startMs + Math.min(widthMs, toMs - startMs);
  }

  /**
   * Returns the bucket of a timestamp. To avoid a division per record, this method multiplies by
   * the reciprocal of the bucket width. It then corrects any off-by-one error caused by rounding.
   */
  private int bucketOf(long timestampMs) {
    long elapsedMs = timestampMs - fromMs;
    int bucket = (int) (elapsedMs * bucketsPerMs);
    long remainderMs = elapsedMs - bucket * widthMs;
    if (remainderMs < 0) {
      return bucket - 1;
    }
    return remainderMs < widthMs ? bucket : bucket + 1;
  }
}
