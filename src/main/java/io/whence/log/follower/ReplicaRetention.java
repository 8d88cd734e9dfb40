package io.whence.log.follower;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.UnreplicatedPrefix;
import io.whence.log.index.TimestampHealth;
import java.io.IOException;
import java.nio.file.Files;

/**
 * Deletes a replica's expired segments. Their offsets are then treated as not replicated, and are
 * tracked by {@link UnreplicatedPrefixTracker}. Callers hold the log's lock.
 */
final class ReplicaRetention {
  private ReplicaRetention() {}

  /**
   * Rolls the active segment if its oldest timestamp is before {@code cutoffMs} or it has no
   * timestamps.
   */
  static void rollIfExpired(FollowedContents contents, long cutoffMs) throws IOException {
    TimestampHealth timestamps = contents.segments().active().view().index().timestamps();
    if (timestamps.minTimestampMs().orElse(Long.MIN_VALUE) < cutoffMs) {
      contents.sealAll();
    }
  }

  /**
   * Deletes expired segments from the start of the log, up to the last stable offset, and returns
   * whether any were deleted. Also records an upper bound on the timestamps of the deleted records,
   * so that lookups of later timestamps need only the replica.
   *
   * <p>The last non-empty segment is always kept. After a restart, the replica needs at least one
   * record in order to establish that upper bound again.
   */
  static boolean deleteExpiredSegments(
      FollowedContents contents,
      UnreplicatedPrefixTracker prefixTracker,
      LogSnapshot log,
      long cutoffMs)
      throws IOException {
    UnreplicatedPrefix unreplicated = log.unreplicatedPrefix();
    long timestampBoundMs = unreplicated == null ? 0 : unreplicated.timestampBoundMs();
    long newFirstOffset = log.firstOffset();
    int lastNonEmpty = log.segmentCount() - 1;
    while (lastNonEmpty > 0 && log.segment(lastNonEmpty).index().timestamps().recordCount() == 0) {
      lastNonEmpty--;
    }
    for (int i = 0; i < lastNonEmpty; i++) {
      long nextBaseOffset = log.segment(i + 1).index().baseOffset();
      if (nextBaseOffset > log.lastStableOffset() || !isExpired(log.segment(i), cutoffMs)) {
        break;
      }
      long maxMs = log.segment(i).index().timestamps().maxMs();
      timestampBoundMs = Math.max(timestampBoundMs, Math.min(maxMs, Long.MAX_VALUE - 1) + 1);
      newFirstOffset = nextBaseOffset;
    }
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
