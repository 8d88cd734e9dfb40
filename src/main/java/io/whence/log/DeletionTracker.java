package io.whence.log;

import io.whence.log.index.SegmentIndex;
import io.whence.log.index.TimestampHealth;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.LogStartSample;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineHit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the timestamps of the records that were deleted from one local log, so that a lookup needs
 * only one comparison to decide whether a deleted record may have matched.
 *
 * <p>The bound is the largest timestamp of the deleted records that this process has seen: those of
 * the segments that it removed, and those that the first segment still stores. If it has seen
 * neither all of them nor the last {@link LogStartSample#OFFSETS}, the bound is at least the
 * estimate of a {@link LogStartSample}. Nothing is persisted.
 *
 * <p>Methods may read files. Not thread-safe; callers hold the log's lock.
 */
public final class DeletionTracker {
  /** Later blocks are sampled by their indexed timestamp range, because records can be large. */
  private static final int MAX_BLOCK_READS = 8;

  private TimestampHealth removed = TimestampHealth.NONE;
  private TimestampHealth stored = TimestampHealth.NONE;
  private long maxSeenMs = -1;
  private LogStartSample sample = new LogStartSample();
  private long sampledEnd;

  /** Whether a read has failed since the first offset last changed. */
  private boolean hasFailed;

  /** The first offset when {@code stored} and {@code sample} were started; -1 if outdated. */
  private long firstOffset = -1;

  private long logStartOffset;
  private @Nullable UnreplicatedPrefix prefix;

  /** Records a segment that was removed because it is below the log start offset. */
  public void onRemoved(SegmentIndex segment) {
    removed = removed.plus(segment.timestamps());
    firstOffset = -1;
  }

  /** Records that compaction has replaced segments. */
  public void onCompacted() {
    firstOffset = -1;
  }

  /** Returns the snapshot with its {@link DeletedRecords}. */
  public LogSnapshot annotate(LogSnapshot log) {
    if (log.firstOffset() == 0) {
      return log;
    }
    try {
      if (firstOffset != log.firstOffset() || !Objects.equals(prefix, log.unreplicatedPrefix())) {
        restart(log);
      }
      if (!hasFailed) {
        return log.with(new DeletedRecords(maxDeletedMs(log), stored.withoutTimestampCount()));
      }
    } catch (WhenceException e) {
      // The lookups that need the unreadable records report the failure.
      hasFailed = true;
    }
    return log.with(DeletedRecords.UNKNOWN);
  }

  private void restart(LogSnapshot log) {
    hasFailed = false;
    firstOffset = log.firstOffset();
    logStartOffset = log.logStartOffset();
    sample = new LogStartSample();
    sampledEnd = firstOffset;
    prefix = log.unreplicatedPrefix();
    if (prefix != null) {
      sample.addUnread(firstOffset - logStartOffset, prefix.timestampBoundMs() - 1);
    }
    stored = RangeStatistics.of(log, 0, firstOffset, Cancellation.NONE);
    maxSeenMs = Math.max(maxSeenMs, Math.max(removed.maxMs(), stored.maxMs()));
  }

  private long maxDeletedMs(LogSnapshot log) {
    if (logStartOffset == 0) {
      return -1;
    }

    if (prefix != null) {
      // The removed records may still be in the leader's log, so they are no evidence.
      return Math.max(prefix.timestampBoundMs() - 1, estimateMs(log));
    }
    TimestampHealth seen = removed.plus(stored);
    boolean hasSeenEnough =
        seen.recordCount() == logStartOffset
            || seen.recordCount() - seen.withoutTimestampCount() >= LogStartSample.OFFSETS;
    return hasSeenEnough ? maxSeenMs : Math.max(maxSeenMs, estimateMs(log));
  }

  /** Extends the sample with the records that were appended since the last call. */
  private long estimateMs(LogSnapshot log) {
    for (int i = 0; needsRecordAt(sampledEnd) && i < log.segmentCount(); i++) {
      SegmentView segment = log.segment(i);
      long end = Math.min(segment.index().nextOffset(), log.highWatermark());
      if (end > sampledEnd) {
        SegmentTimeline timeline = segment.slot().timeline();
        if (timeline != null) {
          sampleTimeline(timeline, end);
        } else {
          sampleBlocks(log, new LogBounds(sampledEnd, end));
        }
        sampledEnd = end;
      }
    }
    sample.checkForPause(timeMs -> firstAtOrAfter(log, timeMs));
    return sample.maxDeletedMs(log.highWatermark() - logStartOffset);
  }

  private static long firstAtOrAfter(LogSnapshot log, long timeMs) {
    LogBounds range = new LogBounds(log.firstOffset(), log.highWatermark());
    BlockCursor blocks = log.blocks(range, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
    long[] foundMs = {-1};
    if (blocks.moveToStart() && blocks.seekForward(timeMs)) {
      blocks.readRecords(
          (batch, record) -> {
            foundMs[0] = record.timestampMs();
            return foundMs[0] < timeMs;
          });
    }
    return foundMs[0];
  }

  /** The sample extends to the first record with a timestamp, however far away that is. */
  private boolean needsRecordAt(long offset) {
    return offset - logStartOffset < LogStartSample.OFFSETS || sample.isEmpty();
  }

  private void sampleTimeline(SegmentTimeline timeline, long end) {
    TimelineHit hit = new TimelineHit();
    long from = sampledEnd;
    while (timeline.firstAtOrAfter(from, 0, hit)
        && hit.offset() < end
        && needsRecordAt(hit.offset())) {
      sample.add(hit.timestampMs());
      from = hit.offset() + 1;
    }
  }

  private void sampleBlocks(LogSnapshot log, LogBounds range) {
    BlockCursor blocks = log.blocks(range, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
    boolean hasBlock = blocks.moveToStart();
    for (int n = 0; hasBlock && blocks.seekForward(0) && needsRecordAt(blocks.startOffset()); n++) {
      if (n >= MAX_BLOCK_READS && blocks.isWhollyVisible()) {
        // Assume the order that gives the larger estimate.
        sample.add(blocks.isInOrder() ? blocks.minMs() : blocks.maxMs());
        sample.add(blocks.isInOrder() ? blocks.maxMs() : blocks.minMs());
      } else {
        blocks.readRecords(
            (batch, record) -> {
              if (needsRecordAt(record.offset())) {
                sample.add(record.timestampMs());
              }
              return true;
            });
      }
      hasBlock = blocks.moveToNext();
    }
  }
}
