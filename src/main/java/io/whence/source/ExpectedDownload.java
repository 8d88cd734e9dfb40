package io.whence.source;

import io.whence.model.OffsetRange;

/**
 * An estimate of the data that replicas must fetch from Kafka to catch up and to backfill older
 * offsets.
 *
 * @param offsets the number of offsets that are missing from the replicas
 * @param remoteOffsets the number of missing offsets that exist only in tiered storage
 * @param bytes the size of the missing records, extrapolated from the leaders' local logs
 * @param unsizedPartitions the number of partitions that {@code bytes} omits because their size is
 *     unknown
 */
public record ExpectedDownload(
    long offsets, long remoteOffsets, long bytes, int unsizedPartitions) {
  public static final ExpectedDownload NONE = new ExpectedDownload(0, 0, 0, 0);
  public static final ExpectedDownload UNKNOWN = new ExpectedDownload(0, 0, 0, 1);

  /**
   * Estimates one partition.
   *
   * @param fromOffset the offset at which the index should start
   * @param indexed the offsets that the replica has
   * @param local the offsets on the leader's disk
   * @param localBytes the size of the leader's local log, or 0 if it is unknown
   */
  public static ExpectedDownload of(
      long fromOffset, OffsetRange indexed, OffsetRange local, long localBytes) {
    long offsets = missing(fromOffset, local.endOffset(), indexed);
    long remote = missing(fromOffset, local.startOffset(), indexed);
    long localOffsets = local.endOffset() - local.startOffset();
    return localBytes == 0 || localOffsets == 0
        ? new ExpectedDownload(offsets, remote, 0, offsets > 0 ? 1 : 0)
        : new ExpectedDownload(
            offsets, remote, Math.round((double) localBytes * offsets / localOffsets), 0);
  }

  private static long missing(long from, long to, OffsetRange indexed) {
    long overlap = Math.min(to, indexed.endOffset()) - Math.max(from, indexed.startOffset());
    return Math.max(0, to - from) - Math.max(0, overlap);
  }

  public ExpectedDownload plus(ExpectedDownload other) {
    return new ExpectedDownload(
        offsets + other.offsets,
        remoteOffsets + other.remoteOffsets,
        bytes + other.bytes,
        unsizedPartitions + other.unsizedPartitions);
  }
}
