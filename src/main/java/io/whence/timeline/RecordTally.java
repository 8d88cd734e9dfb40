package io.whence.timeline;

/**
 * Counts records, and either distributes them over time buckets or tracks their timestamp range.
 * Not thread-safe.
 */
public final class RecordTally {
  private static final long[] NO_BUCKETS = {};

  private final long fromMs;
  private final long toMs;
  private final long widthMs;
  private final double bucketsPerMs;
  private final long[] counts;

  private long recordCount;
  private long timedCount;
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
  public long timedCount() {
    return timedCount;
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
   * buckets. It is only an upper bound if a tallied offset range ended before the last record of
   * the time index that it was counted from.
   */
  public long maxMs() {
    return maxMs;
  }

  /**
   * Adds a group of records from its summary, unless the group spans a bucket boundary.
   *
   * @param timestampedCount the number of records with a timestamp; if it is 0, both time bounds
   *     are ignored
   * @return whether the group was added
   */
  public boolean addSummary(long records, long timestampedCount, long groupMinMs, long groupMaxMs) {
    if (timestampedCount > 0 && groupMaxMs >= fromMs && groupMinMs < toMs) {
      if (groupMaxMs >= boundaryAfter(groupMinMs)) {
        return false;
      }
      counts[bucketOf(groupMinMs)] += timestampedCount;
    }
    recordCount += records;
    if (timestampedCount > 0) {
      timedCount += timestampedCount;
      minMs = Math.min(minMs, groupMinMs);
      maxMs = Math.max(maxMs, groupMaxMs);
    }
    return true;
  }

  /** Adds records that share a timestamp, which is negative if they have none. */
  public void add(long timestampMs, long records) {
    recordCount += records;
    if (timestampMs < 0) {
      return;
    }
    timedCount += records;
    if (!hasBuckets()) {
      minMs = Math.min(minMs, timestampMs);
      maxMs = Math.max(maxMs, timestampMs);
    } else if (timestampMs >= fromMs && timestampMs < toMs) {
      counts[bucketOf(timestampMs)] += records;
    }
  }

  void addOrdered(OrderedRecords records, long startOffset, long endOffset) {
    long start = records.countBelow(startOffset);
    long end = records.countBelow(endOffset);
    if (start >= end) {
      return;
    }
    recordCount += end - start;
    timedCount += end - start;
    if (!hasBuckets()) {
      minMs = Math.min(minMs, records.firstMsFrom(startOffset));
      maxMs = Math.max(maxMs, records.maxMs());
      return;
    }
    long ms = Math.max(fromMs, records.minMs());
    long counted = Math.max(start, records.countBefore(ms));
    while (ms < toMs && counted < end) {
      int bucket = bucketOf(ms);
      ms = endOf(bucket);
      long upTo = Math.max(counted, Math.min(end, records.countBefore(ms)));
      counts[bucket] += upTo - counted;
      counted = upTo;
    }
  }

  boolean hasBuckets() {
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
   * Returns the bucket of a timestamp. It multiplies to avoid a division per record, and then
   * corrects the result, because rounding can put it off by one.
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
