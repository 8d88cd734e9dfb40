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

  /** Rolls the active segment if its oldest timestamp has expired or it has no timestamps. */
  static void roll(FollowedContents contents, long cutoffMs) throws IOException {
    TimestampHealth timestamps = contents.segments().active().view().index().timestamps();
    if (timestamps.minTimestampMs().orElse(Long.MIN_VALUE) < cutoffMs) {
      contents.sealAll();
    }
  }

  /**
   * Deletes the leading expired segments below the last stable offset, and returns whether there
   * were any. The last non-empty segment is always kept, because after a restart one record is
   * needed to verify the upper bound on the timestamps of the deleted records.
   */
  static boolean drop(
      FollowedContents contents, UnreplicatedPrefixTracker head, LogSnapshot log, long cutoffMs)
      throws IOException {
    UnreplicatedPrefix unreplicated = log.unreplicatedPrefix();
    long timestampBoundMs = unreplicated == null ? 0 : unreplicated.timestampBoundMs();
    long newFirstOffset = log.firstOffset();
    int lastNonEmpty = log.segmentCount() - 1;
    while (lastNonEmpty > 0 && log.segment(lastNonEmpty).index().timestamps().recordCount() == 0) {
      lastNonEmpty--;
    }
    for (int i = 0; i < lastNonEmpty; i++) {
      long nextBase = log.segment(i + 1).index().baseOffset();
      if (nextBase > log.lastStableOffset() || !isExpired(log.segment(i), cutoffMs)) {
        break;
      }
      long maxMs = log.segment(i).index().timestamps().maxMs();
      timestampBoundMs = Math.max(timestampBoundMs, Math.min(maxMs, Long.MAX_VALUE - 1) + 1);
      newFirstOffset = nextBase;
    }
    if (newFirstOffset <= log.firstOffset()) {
      return false;
    }
    contents.raiseStart(newFirstOffset);
    if (log.damages().isEmpty()) { // Unreadable batches could have any timestamp.
      head.updateTimestampBound(newFirstOffset, timestampBoundMs);
    }
    return true;
  }

  /**
   * Returns whether a segment has expired. The file's modification time also counts, so that a
   * future timestamp cannot block retention.
   */
  private static boolean isExpired(SegmentView segment, long cutoffMs) throws IOException {
    return segment.index().timestamps().maxMs() < cutoffMs
        || Files.getLastModifiedTime(segment.file().path()).toMillis() < cutoffMs;
  }
}
