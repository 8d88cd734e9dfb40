package io.whence.log.leader;

import io.whence.log.AbortedTransactions;
import io.whence.log.BlockCursor;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.index.TimestampHealth;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSetting;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import java.util.List;

/**
 * Applies Kafka's time-based and size-based retention. Segments are deleted oldest first, stopping
 * at the first segment that must be retained. An empty last segment is never deleted. A segment's
 * age is based on its largest record timestamp, never on the file's modification time. Immutable.
 */
final class Retention {
  private final LogContext context;
  private final long nowMs;

  Retention(LogContext context) {
    this.context = context;
    this.nowMs = context.nowMs();
  }

  /** Returns how many of the oldest segments to delete. */
  int deletableSegments(List<SegmentView> segments) {
    return Math.max(countExceedingSizeLimit(segments), countExpired(segments));
  }

  private int countExceedingSizeLimit(List<SegmentView> segments) {
    long limit = context.config().getLong(LogSetting.RETENTION_BYTES);
    if (limit < 0) {
      return 0;
    }
    long excess = segments.stream().mapToLong(s -> s.index().sizeBytes()).sum() - limit;
    int count = 0;
    for (SegmentView segment : segments) {
      excess -= segment.index().sizeBytes();
      if (excess < 0 || segment.index().sizeBytes() == 0) {
        break;
      }
      count++;
    }
    return count;
  }

  private int countExpired(List<SegmentView> segments) {
    long limit = context.config().getLong(LogSetting.RETENTION_MS);
    int count = 0;
    while (limit >= 0 && count < segments.size() && isExpired(segments.get(count), limit)) {
      count++;
    }
    return count;
  }

  private boolean isExpired(SegmentView segment, long limit) {
    TimestampHealth timestamps = segment.index().timestamps();
    if (timestamps.maxTimestampMs().isEmpty()) {
      return false; // The age of a segment without timestamps is unknown.
    }
    long newestMs = timestamps.maxMs();
    if (newestMs > nowMs) {
      if (!context.config().ignoresFutureTimestamps()) {
        context
            .events()
            .retentionBlocked(context.partition(), segment.index().baseOffset(), newestMs);
        return false;
      }
      newestMs = largestNonFutureTimestampMs(segment);
    }
    return nowMs - newestMs > limit;
  }

  /**
   * Returns the segment's largest timestamp that is not in the future. If all timestamps are in the
   * future, returns the smallest one.
   */
  private long largestNonFutureTimestampMs(SegmentView segment) {
    LogSnapshot log =
        new LogSnapshot(
            List.of(segment),
            segment.index().baseOffset(),
            segment.index().nextOffset(),
            AbortedTransactions.NONE,
            List.of());
    BlockCursor blocks = log.blocks(IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
    long[] newestMs = {segment.index().timestamps().minMs()};
    boolean hasBlock = blocks.moveToStart();
    while (hasBlock && newestMs[0] < nowMs && blocks.seekForward(newestMs[0] + 1)) {
      blocks.readRecords(
          (batch, record) -> {
            if (record.timestampMs() <= nowMs) {
              newestMs[0] = Math.max(newestMs[0], record.timestampMs());
            }
            return true;
          });
      hasBlock = blocks.moveToNext();
    }
    return newestMs[0];
  }
}
