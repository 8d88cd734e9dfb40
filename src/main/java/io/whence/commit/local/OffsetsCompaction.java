package io.whence.commit.local;

import io.whence.commit.format.ChangeNote;
import io.whence.commit.format.OffsetsKey;
import io.whence.commit.format.StoredCommits;
import io.whence.log.LogSnapshot;
import io.whence.log.segment.RecordRetentionFilter;
import io.whence.model.Cancellation;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects the records to keep when a {@code __consumer_offsets} partition is compacted:
 *
 * <ul>
 *   <li>for each group and partition, the latest commit and a limited history of earlier changes
 *   <li>recent tombstones
 *   <li>commit responses that are still needed to deduplicate retried requests
 *   <li>all records of other types
 * </ul>
 *
 * <p>A <i>position</i> is a record's offset in this partition. A <i>renewal</i> is a commit that
 * updates only the commit time, and does not count as a change. Not thread-safe.
 */
final class OffsetsCompaction implements RecordRetentionFilter {
  /** How long a tombstone is kept for readers of the log, like Kafka's delete.retention.ms. */
  static final long TOMBSTONE_RETENTION_MS = 86_400_000;

  private static final int MIN_HISTORY = 1;

  /**
   * Responses are kept for this multiple of the deduplication window, in case the clock steps back.
   */
  private static final int RESPONSE_RETENTION_FACTOR = 2;

  private final int historyLimit;
  private final long responseCutoffMs;
  private final long tombstoneCutoffMs;

  /**
   * The end of the scanned range. Later records are always kept, because each may be the latest
   * record of its key.
   */
  private final long endOffset;

  private final Map<OffsetsKey.Offset, KeyHistory> histories = new HashMap<>();

  /** The records of one key. */
  private final class KeyHistory {
    /** A ring buffer of the positions of the latest changes. */
    private final long[] changePositions;

    private int changeCount;
    private long lastPosition;
    private boolean endsWithTombstone;

    KeyHistory(int limit) {
      changePositions = new long[limit];
    }

    void add(long position, boolean tombstone, boolean renewal) {
      lastPosition = position;
      endsWithTombstone = tombstone;
      if (tombstone) {
        changeCount = 0;
      } else if (!renewal) {
        changePositions[changeCount++ % changePositions.length] = position;
      }
    }

    boolean keeps(long position, long timestampMs) {
      if (endsWithTombstone) {
        return position == lastPosition && timestampMs >= tombstoneCutoffMs;
      }
      return position == lastPosition || isRecentChange(position);
    }

    private boolean isRecentChange(long position) {
      for (int i = 0; i < Math.min(changeCount, changePositions.length); i++) {
        if (changePositions[i] == position) {
          return true;
        }
      }
      return false;
    }
  }

  private OffsetsCompaction(
      int historyLimit, long responseCutoffMs, long tombstoneCutoffMs, long endOffset) {
    this.endOffset = endOffset;
    this.historyLimit = Math.max(historyLimit, MIN_HISTORY);
    this.responseCutoffMs = responseCutoffMs;
    this.tombstoneCutoffMs = tombstoneCutoffMs;
  }

  /**
   * Scans a log to find the records to keep.
   *
   * @param historyLimit the number of changes to keep for each group and partition
   * @param requestWindowMs the deduplication window
   * @param nowMs the current time, in epoch milliseconds
   */
  static OffsetsCompaction of(LogSnapshot log, int historyLimit, long requestWindowMs, long nowMs) {
    OffsetsCompaction compaction =
        new OffsetsCompaction(
            historyLimit,
            nowMs - RESPONSE_RETENTION_FACTOR * requestWindowMs,
            nowMs - TOMBSTONE_RETENTION_MS,
            log.highWatermark());
    log.readAll(
        log.logStartOffset(), (batch, record) -> compaction.track(record), Cancellation.NONE);
    return compaction;
  }

  private boolean track(RecordCursor record) {
    OffsetsKey.Offset key = offsetKey(record);
    if (key != null) {
      boolean renewal = ChangeNote.find(record.headers()).filter(ChangeNote::renewal).isPresent();
      histories
          .computeIfAbsent(key, k -> new KeyHistory(historyLimit))
          .add(record.offset(), record.value() == null, renewal);
    }
    return true;
  }

  private static OffsetsKey.@Nullable Offset offsetKey(RecordCursor record) {
    return parse(record)
        .map(key -> key instanceof OffsetsKey.Offset offset ? offset : null)
        .orElse(null);
  }

  private static Optional<OffsetsKey> parse(RecordCursor record) {
    byte[] key = record.key();
    return key == null
        ? Optional.empty()
        : Optional.of(StoredCommits.parse(record.offset(), () -> OffsetsKey.parse(key)));
  }

  @Override
  public boolean shouldRetain(RecordBatch batch, RecordCursor record) {
    if (record.offset() >= endOffset) {
      return true;
    }
    OffsetsKey key = parse(record).orElse(null);
    if (key instanceof OffsetsKey.Offset offset) {
      KeyHistory history = histories.get(offset);
      return history == null || history.keeps(record.offset(), record.timestampMs());
    }
    return !(key instanceof OffsetsKey.Request) || record.timestampMs() >= responseCutoffMs;
  }
}
