package io.whence.source;

import io.whence.model.OffsetRange;

/**
 * An estimate of the data that Whence's replicas must fetch from Kafka to catch up with their
 * leaders and to add older offsets (backfill).
 *
 * @param offsets the number of offsets that are missing from the replicas
 * @param remoteOffsets the number of missing offsets that exist only in tiered storage
 * @param bytes the size of the missing records, extrapolated from the leaders' local logs
 * @param partitionsOfUnknownSize the number of partitions that {@code bytes} omits because their
 *     size is unknown
 */
public record ExpectedDownload(
    long offsets, long remoteOffsets, long bytes, int partitionsOfUnknownSize) {
  public static final ExpectedDownload NONE = new ExpectedDownload(0, 0, 0, 0);
  public static final ExpectedDownload UNKNOWN = new ExpectedDownload(0, 0, 0, 1);

  /**
   * Estimates the download for one partition.
   *
   * @param fromOffset the offset at which the replica should start
   * @param replicated the offsets that the replica has
   * @param onLeaderDisk the offsets on the leader's disk
   * @param localBytes the size of the leader's local log, or 0 if it is unknown
   */
  public static ExpectedDownload of(
      long fromOffset, OffsetRange replicated, OffsetRange onLeaderDisk, long localBytes) {
    long offsets = countMissingOffsets(fromOffset, onLeaderDisk.endOffset(), replicated);
    long remoteOffsets = countMissingOffsets(fromOffset, onLeaderDisk.startOffset(), replicated);
    long localOffsets = onLeaderDisk.endOffset() - onLeaderDisk.startOffset();
    return localBytes == 0 || localOffsets == 0
        ? new ExpectedDownload(offsets, remoteOffsets, 0, offsets > 0 ? 1 : 0)
        : new ExpectedDownload(
            offsets, remoteOffsets, Math.round((double) localBytes * offsets / localOffsets), 0);
  }

  private static long countMissingOffsets(long from, long to, OffsetRange replicated) {
    long overlap = Math.min(to, replicated.endOffset()) - Math.max(from, replicated.startOffset());
    return Math.max(0, to - from) - Math.max(0, overlap);
  }

  public ExpectedDownload plus(ExpectedDownload other) {
    return new ExpectedDownload(
        offsets + other.offsets,
        remoteOffsets + other.remoteOffsets,
        bytes + other.bytes,
        partitionsOfUnknownSize + other.partitionsOfUnknownSize);
  }
}
