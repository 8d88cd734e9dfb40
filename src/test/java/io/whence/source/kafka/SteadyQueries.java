package io.whence.source.kafka;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TimeWindow;
import io.whence.resolve.LogResolver;
import io.whence.source.kafka.PartitionOracle.Query;
import io.whence.source.kafka.PartitionOracle.SnapshotResults;
import io.whence.testkit.BruteForce;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * Runs every kind of query on a snapshot and keeps the results for later verification. Not
 * thread-safe.
 */
final class SteadyQueries {
  private static final int MAX_WINDOW_MS = 2_000;

  /** The number of offsets before the log end that receive extra queries. */
  static final int NEAR_END = 150;

  private final LogResolver resolver = new LogResolver();
  private final Random random;

  SteadyQueries(Random random) {
    this.random = random;
  }

  /**
   * Queries both isolation levels.
   *
   * @param times the number of timestamps to query
   * @param timestamps supplies those timestamps
   */
  SnapshotResults query(LogSnapshot log, int times, LongSupplier timestamps) {
    List<Query> queries = new ArrayList<>();
    for (IsolationLevel isolation : IsolationLevel.values()) {
      queries.add(run(log, new Position.Earliest(), isolation));
      queries.add(run(log, new Position.Latest(), isolation));
      queries.add(run(log, new Position.MaxTimestamp(), isolation));
      for (int i = 0; i < times; i++) {
        long ms = timestamps.getAsLong();
        queries.add(run(log, new Position.AtOrAfter(ms), isolation));
        queries.add(run(log, new Position.AtOrBefore(ms), isolation));
        queries.add(run(log, new Position.AllAfter(ms), isolation));
        long toMs = ms + 1 + random.nextInt(MAX_WINDOW_MS);
        queries.add(run(log, new TimeWindow(ms, toMs), isolation));
        queries.add(run(log, randomOffset(log), isolation));
      }
    }
    return new SnapshotResults(
        log.logStartOffset(), log.highWatermark(), log.lastStableOffset(), queries);
  }

  /** Picks half of the offsets near the log end, where logs change. */
  private long randomOffset(LogSnapshot log) {
    long offsetBound = log.highWatermark() + 2;
    return random.nextBoolean()
        ? random.nextLong(offsetBound)
        : Math.max(0, offsetBound - 1 - random.nextInt(NEAR_END));
  }

  private Query run(LogSnapshot log, Position position, IsolationLevel isolation) {
    return new Query(
        position + " " + isolation,
        BruteForce.comparable(resolver.resolve(log, position, isolation, Cancellation.NONE)),
        oracle -> oracle.resolve(position, isolation));
  }

  private Query run(LogSnapshot log, TimeWindow window, IsolationLevel isolation) {
    return new Query(
        window + " " + isolation,
        BruteForce.comparable(resolver.resolveWindow(log, window, isolation, Cancellation.NONE)),
        oracle -> oracle.resolveWindow(window, isolation));
  }

  private Query run(LogSnapshot log, long offset, IsolationLevel isolation) {
    return new Query(
        "offset " + offset + " " + isolation,
        BruteForce.comparable(resolver.resolveOffset(log, offset, isolation, Cancellation.NONE)),
        oracle -> oracle.resolveOffset(offset, isolation));
  }
}
