package io.whence.bench.lookup;

import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PositionResult;
import java.nio.file.Path;
import java.util.Random;

/** Measures lookups in this JVM, without RPC overhead. Thread safety: thread-safe. */
final class InProcess {
  private static final int TARGETS = 1 << 16;
  private static final int LOOKUPS_PER_CLOCK_READ = 1 << 12;
  private static final long SEED = 5;

  private InProcess() {}

  /**
   * Opens a data directory, and returns the mean nanoseconds per lookup in the topic's only
   * partition.
   */
  static double nanos(Path data, LogPlan plan, Settings settings) throws Exception {
    return DataSet.use(
        data,
        source -> {
          LogSnapshot log = source.snapshot(new TopicPartition(plan.topic(), 0));
          Position[] targets = targets(plan);
          check(plan, log, targets);
          measure(log, targets, settings.nanos());
          return measure(log, targets, settings.nanos());
        });
  }

  private static Position[] targets(LogPlan plan) {
    Random random = new Random(SEED);
    Position[] targets = new Position[TARGETS];
    for (int i = 0; i < TARGETS; i++) {
      targets[i] = new Position.AtOrAfter(plan.timestampMs(random.nextDouble()));
    }
    return targets;
  }

  private static void check(LogPlan plan, LogSnapshot log, Position[] targets) {
    PositionResult result = new PositionResult();
    for (int i = 0; i < TARGETS; i += 64) {
      resolve(new LogResolver(), log, targets[i], result);
      long ms = ((Position.AtOrAfter) targets[i]).targetTimestampMs();
      long expected = plan.expectedOffset(0, ms).orElseThrow();
      if (result.offset() != expected) {
        throw new WrongResultException(
            "in process: %d instead of %d for %d".formatted(result.offset(), expected, ms));
      }
    }
  }

  private static double measure(LogSnapshot log, Position[] targets, long nanos) {
    LogResolver resolver = new LogResolver();
    PositionResult result = new PositionResult();
    long startNanos = System.nanoTime();
    long count = 0;
    long sum = 0;
    long now;
    do {
      for (int i = 0; i < LOOKUPS_PER_CLOCK_READ; i++) {
        resolve(resolver, log, targets[(int) (count++ & (TARGETS - 1))], result);
        sum += result.offset();
      }
      now = System.nanoTime();
    } while (now - startNanos < nanos);
    if (sum == 0) {
      throw new IllegalStateException("nothing was found");
    }
    return (double) (now - startNanos) / count;
  }

  private static void resolve(
      LogResolver resolver, LogSnapshot log, Position position, PositionResult result) {
    if (!resolver.resolveFromMemory(log, position, IsolationLevel.READ_UNCOMMITTED, result)) {
      result.set(
          resolver.resolve(log, position, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE));
    }
  }
}
