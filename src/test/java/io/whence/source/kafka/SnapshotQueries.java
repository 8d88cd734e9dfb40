package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TimeWindow;
import io.whence.resolve.Batches;
import io.whence.resolve.LogResolver;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import java.util.Random;

/**
 * Runs every kind of query on a snapshot and compares the results with an oracle of the same
 * records. Not thread-safe.
 */
final class SnapshotQueries {
  private final LogResolver resolver = new LogResolver();
  private final long seed;
  private final Random random;
  private int count;

  /** The caller prints the seed. */
  SnapshotQueries(long seed, Random random) {
    this.seed = seed;
    this.random = random;
  }

  /** Returns the number of verified results. */
  int count() {
    return count;
  }

  /**
   * Compares results at both isolation levels.
   *
   * @param times the number of timestamps to query
   */
  void verify(LogSnapshot log, BruteForce oracle, int times) {
    for (IsolationLevel isolation : IsolationLevel.values()) {
      verify(log, oracle, new Position.Earliest(), isolation);
      verify(log, oracle, new Position.Latest(), isolation);
      verify(log, oracle, new Position.MaxTimestamp(), isolation);
      for (int i = 0; i < times && !oracle.records().isEmpty(); i++) {
        OracleRecord record = oracle.records().get(random.nextInt(oracle.records().size()));
        long ms = record.timestampMs() + random.nextInt(3) - 1;
        verify(log, oracle, new Position.AtOrAfter(ms), isolation);
        verify(log, oracle, new Position.AtOrBefore(ms), isolation);
        verify(log, oracle, new Position.AllAfter(ms), isolation);
        verify(log, oracle, new TimeWindow(ms, ms + random.nextInt(1_000)), isolation);
        verify(log, oracle, Math.max(0, record.offset() + random.nextInt(3) - 1), isolation);
      }
    }
  }

  private void verify(
      LogSnapshot log, BruteForce oracle, Position position, IsolationLevel isolation) {
    assertThat(BruteForce.comparable(resolver.resolve(log, position, isolation, Cancellation.NONE)))
        .as("%s %s, seed %d", position, isolation, seed)
        .isEqualTo(oracle.resolve(position, isolation));
    Batches.requireConsistent(log, position, isolation);
    count++;
  }

  private void verify(
      LogSnapshot log, BruteForce oracle, TimeWindow window, IsolationLevel isolation) {
    assertThat(
            BruteForce.comparable(
                resolver.resolveWindow(log, window, isolation, Cancellation.NONE)))
        .as("%s %s, seed %d", window, isolation, seed)
        .isEqualTo(oracle.resolveWindow(window, isolation));
    Batches.requireConsistent(log, window, isolation);
    count++;
  }

  private void verify(LogSnapshot log, BruteForce oracle, long offset, IsolationLevel isolation) {
    assertThat(
            BruteForce.comparable(
                resolver.resolveOffset(log, offset, isolation, Cancellation.NONE)))
        .as("offset %d %s, seed %d", offset, isolation, seed)
        .isEqualTo(oracle.resolveOffset(offset, isolation));
    count++;
  }
}
