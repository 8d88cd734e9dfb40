package io.whence.resolve;

import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.TimeBuckets;
import org.jspecify.annotations.Nullable;

/**
 * The number of records per time bucket in one partition. Callers must not modify the array.
 *
 * @param counts the number of records in each bucket, counting only records that are in the local
 *     index and that a consumer can read
 * @param unindexedBuckets the number of leading buckets that may also contain unindexed records
 * @param unindexedRange the offset range of the unindexed records; null if all counts are exact
 * @param affectedByDeletion whether deleted records may have been in a bucket
 */
@SuppressWarnings("ArrayRecordComponent")
public record Histogram(
    long[] counts,
    int unindexedBuckets,
    @Nullable OffsetRange unindexedRange,
    LogBounds bounds,
    boolean affectedByDeletion,
    Origin origin) {
  /**
   * Creates a histogram with zero counts for a partition that has no local index, using the log
   * bounds reported by the partition leader.
   */
  public static Histogram withoutIndex(TimeBuckets buckets, LogBounds bounds) {
    long[] counts = new long[buckets.count()];
    OffsetRange logRange = new OffsetRange(bounds.logStartOffset(), bounds.endOffset());
    boolean isTrimmed = bounds.logStartOffset() > 0;
    return logRange.startOffset() == logRange.endOffset()
        ? new Histogram(counts, 0, null, bounds, isTrimmed, Origin.BROKER)
        : new Histogram(counts, counts.length, logRange, bounds, isTrimmed, Origin.BROKER);
  }
}
