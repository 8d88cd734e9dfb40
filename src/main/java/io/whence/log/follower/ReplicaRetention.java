package io.whence.log.follower;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.UnfollowedHead;
import io.whence.log.index.TimestampHealth;
import java.io.IOException;
import java.nio.file.Files;

/**
 * Drops a replica's expired segments, which become part of its unfollowed head. Callers hold the
 * log's lock.
 */
final class ReplicaRetention {
  private ReplicaRetention() {}

  /** Rolls the active segment if it has, or may have, an expired record. */
  static void roll(FollowedContents contents, long cutoffMs) throws IOException {
    TimestampHealth times = contents.segments().active().view().index().timestamps();
    if (times.minTimestampMs().orElse(Long.MIN_VALUE) < cutoffMs) {
      contents.sealAll();
    }
  }

  /**
   * Drops the leading expired segments below the last stable offset; returns whether there were
   * any. The last segment with a record stays, because proving the head after a restart needs one.
   */
  static boolean drop(FollowedContents contents, LeaderHead head, LogSnapshot log, long cutoffMs)
      throws IOException {
    UnfollowedHead unfollowed = log.head();
    long belowMs = unfollowed == null ? 0 : unfollowed.belowMs();
    long first = log.firstOffset();
    int kept = log.segmentCount() - 1;
    while (kept > 0 && log.segment(kept).index().timestamps().recordCount() == 0) {
      kept--;
    }
    for (int i = 0; i < kept; i++) {
      long nextBase = log.segment(i + 1).index().baseOffset();
      if (nextBase > log.lastStableOffset() || !isExpired(log.segment(i), cutoffMs)) {
        break;
      }
      long maxMs = log.segment(i).index().timestamps().maxMs();
      belowMs = Math.max(belowMs, Math.min(maxMs, Long.MAX_VALUE - 1) + 1);
      first = nextBase;
    }
    if (first <= log.firstOffset()) {
      return false;
    }
    contents.raiseStart(first);
    if (log.damages().isEmpty()) { // Unreadable batches can have any timestamp.
      head.prove(first, belowMs);
    }
    return true;
  }

  /** The modification time keeps a future timestamp from blocking retention. */
  private static boolean isExpired(SegmentView segment, long cutoffMs) throws IOException {
    return segment.index().timestamps().maxMs() < cutoffMs
        || Files.getLastModifiedTime(segment.file().path()).toMillis() < cutoffMs;
  }
}
