package io.whence.testkit;

import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.Follower;
import io.whence.log.follower.LeaderOffsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/**
 * A long partition with jitter, late records and, optionally, interleaved transactions. Immutable.
 */
public final class GeneratedPartition {
  public static final long FIRST_MS = 100_000_000;
  public static final int MS_PER_OFFSET = 10;

  private final NavigableMap<Long, byte[]> batchesByEnd = new TreeMap<>();
  private final Map<Long, Long> stableByEnd = new HashMap<>();

  public GeneratedPartition(long seed, int offsets, boolean transactional) {
    Random random = new Random(seed);
    Map<Integer, Long> open = new HashMap<>();
    for (long offset = 0; offset < offsets; offset = endOffset()) {
      int producer = transactional ? random.nextInt(4) : 0;
      byte[] batch;
      if (random.nextBoolean() && open.remove(producer) != null) {
        batch =
            random.nextInt(4) == 0
                ? BatchBuilder.abort(offset, producer, 0, timeOf(offset))
                : BatchBuilder.commit(offset, producer, 0, timeOf(offset));
      } else if (producer > 0) {
        open.putIfAbsent(producer, offset);
        batch = data(offset, random).producer(producer, 0).transactional().build();
      } else {
        batch = data(offset, random).build();
      }
      long end = LeaderHistory.lastOffset(batch) + 1;
      batchesByEnd.put(end, batch);
      stableByEnd.put(end, open.values().stream().reduce(end, Math::min));
    }
  }

  private static BatchBuilder data(long offset, Random random) {
    BatchBuilder batch = BatchBuilder.batch(offset);
    int count = 1 + random.nextInt(8);
    for (int i = 0; i < count; i++) {
      batch.record(
          timeOf(offset + i) - random.nextInt(random.nextInt(50) == 0 ? 10_000_000 : 1000));
    }
    return batch;
  }

  /** Returns the largest timestamp that an offset can have. */
  public static long timeOf(long offset) {
    return FIRST_MS + MS_PER_OFFSET * offset;
  }

  public long endOffset() {
    return batchesByEnd.lastKey();
  }

  /** Returns the batches that end in {@code (from, to]}. */
  public ByteBuffer fetch(long from, long to) {
    return Follower.joined(
        batchesByEnd.subMap(from, false, to, true).values().toArray(byte[][]::new));
  }

  /** Returns the leader's offsets while its log ended at the last batch up to {@code end}. */
  public LeaderOffsets offsets(long start, long end) {
    Long batchEnd = batchesByEnd.floorKey(end);
    return batchEnd == null
        ? new LeaderOffsets(0, 0, 0)
        : new LeaderOffsets(start, batchEnd, stableByEnd.get(batchEnd));
  }

  /** Appends about {@code count} offsets, and returns whether more remain. */
  public boolean feed(FollowedLog log, int count) throws IOException {
    long from = log.position().nextOffset();
    log.append(fetch(from, from + count), offsets(log.snapshot().logStartOffset(), from + count));
    return log.position().nextOffset() < endOffset();
  }

  public void feedAll(FollowedLog log) throws IOException {
    while (feed(log, 500)) {}
  }

  public List<byte[]> batches() {
    return List.copyOf(batchesByEnd.values());
  }

  public LeaderHistory historyUpTo(long end) {
    return LeaderHistory.of(List.copyOf(batchesByEnd.headMap(end, true).values()));
  }
}
