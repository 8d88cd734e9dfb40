package io.whence.jmh;

import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.OpenData;
import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PositionResult;
import io.whence.testkit.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Open logs and the random target timestamps to look up in them. Thread safety: single-writer. */
final class ResolverState implements AutoCloseable {
  private static final int TARGETS = 1 << 16;
  private static final long SEED = 5;

  private final Path directory = Directories.temporary("whence-jmh");
  private final OpenData data;
  private final LogSnapshot[] logs;
  private final Position[] targets = new Position[TARGETS];
  private final long[] targetMs = new long[TARGETS];
  private final LogResolver resolver = new LogResolver();
  private final PositionResult result = new PositionResult();
  private int next;

  ResolverState(LogPlan plan) throws Exception {
    DataSet.write(directory.resolve("data"), List.of(plan));
    data = OpenData.open(directory.resolve("data"));
    logs =
        IntStream.range(0, plan.partitions())
            .mapToObj(i -> data.source().snapshot(new TopicPartition(plan.topic(), i)))
            .toArray(LogSnapshot[]::new);
    Random random = new Random(SEED);
    for (int i = 0; i < TARGETS; i++) {
      targetMs[i] = plan.timestampMs(random.nextDouble());
      targets[i] = new Position.AtOrAfter(targetMs[i]);
      int partition = i % plan.partitions();
      if (i % 64 == 0 && resolve(partition, i) != expected(plan, partition, targetMs[i])) {
        throw new IllegalStateException("wrong: " + result.offset() + " for " + targetMs[i]);
      }
    }
  }

  private static long expected(LogPlan plan, int partition, long ms) {
    return plan.expectedOffset(partition, ms).orElseThrow();
  }

  /** Returns the index of the next target. */
  int nextTarget() {
    return next++ & (TARGETS - 1);
  }

  /** Returns the timestamp of a target. */
  long targetMs(int target) {
    return targetMs[target];
  }

  /**
   * Resolves a target from memory and returns the offset. Throws if the lookup would need to read a
   * file.
   */
  long resolve(int partition, int target) {
    if (!resolver.resolveFromMemory(
        logs[partition], targets[target], IsolationLevel.READ_UNCOMMITTED, result)) {
      throw new IllegalStateException("not preloaded: partition " + partition);
    }
    return result.offset();
  }

  @Override
  public void close() throws IOException {
    data.close();
    Directories.delete(directory);
  }
}
