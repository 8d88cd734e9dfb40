package io.whence.log.follower;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.UnreplicatedPrefix;
import io.whence.log.index.BlockIndex;
import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimestampHealth;
import io.whence.model.LogStartSample;
import java.io.IOException;
import java.nio.file.Files;
import java.util.OptionalLong;

/**
 * Decides which of a replica's oldest records to delete. Offsets that Kafka still has are then
 * treated as not replicated, and are tracked by {@link UnreplicatedPrefixTracker}. Callers hold the
 * log's lock.
 *
 * <p>Unstable records and the last record are always kept. After a restart, the replica needs a
 * record to establish the upper bound of the deleted timestamps again.
 */
final class ReplicaRetention {
  /**
   * Part of a segment is deleted once it exceeds this size and an eighth of the rest of the log.
   */
  private static final int MIN_TRIM_BYTES = 64 << 10;

  private static final int TRIM_DIVISOR = 8;

  private final FollowedContents contents;
  private final UnreplicatedPrefixTracker prefixTracker;
  private final LogSnapshot log;
  private long newFirstOffset;
  private long timestampBoundMs;

  /** Prepares one deletion from the log's current snapshot. */
  ReplicaRetention(
      FollowedContents contents, UnreplicatedPrefixTracker prefixTracker, LogSnapshot log) {
    this.contents = contents;
    this.prefixTracker = prefixTracker;
    this.log = log;
    UnreplicatedPrefix unreplicated = log.unreplicatedPrefix();
    this.timestampBoundMs = unreplicated == null ? 0 : unreplicated.timestampBoundMs();
    this.newFirstOffset = log.firstOffset();
  }

  /**
   * Rolls the active segment if its oldest timestamp is before {@code cutoffMs} or it has no
   * timestamps.
   */
  static void rollIfExpired(FollowedContents contents, long cutoffMs) throws IOException {
    TimestampHealth timestamps = contents.segments().active().view().index().timestamps();
    if (timestamps.minTimestampMs().orElse(Long.MIN_VALUE) < cutoffMs) {
      contents.roll();
    }
  }

  /** Returns the offset at which the first segment's file should begin, if it should be trimmed. */
  static OptionalLong newFirstBaseOffset(LogSnapshot log) {
    SegmentIndex first = log.segment(0).index();
    // The last records that Kafka deleted bound the deleted timestamps after a restart.
    boolean deletedByKafka = log.unreplicatedPrefix() == null;
    long keepFrom = log.firstOffset() - (deletedByKafka ? LogStartSample.OFFSETS : 0);
    BlockIndex blocks = first.blocks().load();
    int block = blocks.floorBlock(keepFrom - first.baseOffset());
    return block > 0 && (!deletedByKafka || isWorthTrimming(log, blocks.position(block)))
        ? OptionalLong.of(first.startOffset(blocks, block))
        : OptionalLong.empty();
  }

  private static boolean isWorthTrimming(LogSnapshot log, long bytes) {
    return bytes > Math.max(MIN_TRIM_BYTES, (log.sizeBytes() - bytes) / TRIM_DIVISOR);
  }

  /** Deletes expired segments from the start of the log. */
  void deleteExpiredSegments(long cutoffMs) throws IOException {
    int count = 0;
    while (count < log.segmentCount() && isExpired(log.segment(count), cutoffMs)) {
      count++;
    }
    deleteSegments(count);
  }

  /** Deletes up to {@code count} segments from the start of the log, and returns whether it did. */
  boolean deleteSegments(int count) throws IOException {
    int end = Math.min(count, lastSegmentWithRecords());
    for (int i = 0; i < end; i++) {
      include(log.segment(i + 1).index().baseOffset(), log.segment(i).index().timestamps().maxMs());
    }
    return apply();
  }

  /** Deletes the expired blocks at the start of the first segment, if it is worth trimming. */
  void deleteExpiredBlocks(long cutoffMs) throws IOException {
    SegmentIndex first = log.segment(0).index();
    if (first.timestamps().minMs() >= cutoffMs || !isWorthTrimming(log, first.sizeBytes())) {
      return;
    }
    BlockIndex blocks = first.blocks().load();
    int firstKept = blocks.firstAtOrAfter(0, cutoffMs);
    if (firstKept == BlockIndex.NO_BLOCK) {
      firstKept = blocks.lastAtOrBefore(blocks.blockCount() - 1, Long.MAX_VALUE);
    }
    for (int block = 0; block < firstKept; block++) {
      include(first.endOffset(blocks, block), blocks.maxMs(block));
    }
    if (isWorthTrimming(log, blocks.position(firstKept))) {
      apply();
    }
  }

  private int lastSegmentWithRecords() {
    int last = log.segmentCount() - 1;
    while (last > 0 && log.segment(last).index().timestamps().recordCount() == 0) {
      last--;
    }
    return last;
  }

  private void include(long endOffset, long maxMs) {
    if (endOffset <= log.lastStableOffset()) {
      newFirstOffset = endOffset;
      timestampBoundMs = Math.max(timestampBoundMs, Math.min(maxMs, Long.MAX_VALUE - 1) + 1);
    }
  }

  /** Also records the timestamp bound, so that lookups of later times need only the replica. */
  private boolean apply() throws IOException {
    if (newFirstOffset <= log.firstOffset()) {
      return false;
    }
    contents.advanceLogStartOffset(newFirstOffset);
    if (log.damages().isEmpty()) { // Unreadable batches could have any timestamp.
      prefixTracker.updateTimestampBound(newFirstOffset, timestampBoundMs);
    }
    return true;
  }

  /**
   * Returns whether a segment has expired. A segment expires when either its largest timestamp or
   * its file's modification time is before the cutoff, so a record with a future timestamp cannot
   * block retention.
   */
  private static boolean isExpired(SegmentView segment, long cutoffMs) throws IOException {
    return segment.index().timestamps().maxMs() < cutoffMs
        || Files.getLastModifiedTime(segment.file().path()).toMillis() < cutoffMs;
  }
}
