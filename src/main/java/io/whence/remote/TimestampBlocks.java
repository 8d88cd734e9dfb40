package io.whence.remote;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the record timestamps of recently fetched batches, in blocks that each cover an offset
 * range. If a consumer group's committed offset advances to an offset in a cached block, its lag
 * can be computed without another fetch. The oldest blocks are evicted first. Thread-safe.
 */
final class TimestampBlocks {
  private final long maxBytes;

  /** The blocks of each log by start offset. They may overlap. */
  @GuardedBy("this")
  private final Map<LogEpochKey, NavigableMap<Long, TimestampBlock>> logs = new HashMap<>();

  @GuardedBy("this")
  private final Queue<CachedBlock> oldestFirst = new ArrayDeque<>();

  @GuardedBy("this")
  private long bytes;

  /**
   * Identifies a partition and a leader epoch. Records that consumers can read are never truncated
   * while the leader epoch stays the same.
   */
  record LogEpochKey(Brokers.Target target, int leaderEpoch) {}

  private record CachedBlock(LogEpochKey log, TimestampBlock block) {}

  TimestampBlocks(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns a block that covers an offset, or null. */
  synchronized @Nullable TimestampBlock find(LogEpochKey log, long offset) {
    NavigableMap<Long, TimestampBlock> blocks = logs.get(log);
    Map.Entry<Long, TimestampBlock> floor = blocks == null ? null : blocks.floorEntry(offset);
    return floor == null || offset >= floor.getValue().endOffset() ? null : floor.getValue();
  }

  synchronized void add(LogEpochKey log, TimestampBlock block) {
    logs.computeIfAbsent(log, key -> new TreeMap<>()).put(block.startOffset(), block);
    oldestFirst.add(new CachedBlock(log, block));
    bytes += block.sizeBytes();
    while (bytes > maxBytes) {
      CachedBlock oldest = oldestFirst.remove();
      bytes -= oldest.block().sizeBytes();
      logs.computeIfPresent(
          oldest.log(),
          (key, blocks) -> {
            blocks.remove(oldest.block().startOffset(), oldest.block());
            return blocks.isEmpty() ? null : blocks;
          });
    }
  }

  /**
   * Removes the blocks of a log. Called when its topic may be compacted, because compaction could
   * delete the cached records.
   */
  synchronized void remove(LogEpochKey log) {
    logs.remove(log);
  }
}
