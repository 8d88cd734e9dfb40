package io.whence.bench.follow;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PositionResult;
import io.whence.source.PartitionLogs;
import io.whence.source.kafka.KafkaSourceRig;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Measures lookup latency in one topic, both in an idle process and while the process replicates
 * another topic at full speed.
 */
final class LookupsWhileFollowing {
  private static final int LOOKUPS = 2_000_000;
  private static final int ROUNDS = 3;

  private LookupsWhileFollowing() {}

  static void measure(KafkaBroker broker, BenchTopic queriedTopic, BenchTopic replicatedTopic)
      throws Exception {
    Path directory = Directories.temporary("whence-bench");
    try (KafkaSourceRig rig =
        KafkaSourceRig.open(directory, broker.bootstrapServers(), queriedTopic.name())) {
      SourceReader.awaitReady(rig.source(), queriedTopic);
      PartitionLogs logs = rig.source().logs(queriedTopic.name());
      print("warm-up", lookUp(logs));
      for (int round = 0; round < ROUNDS; round++) {
        print("alone", lookUp(logs));
        AtomicBoolean stopRequested = new AtomicBoolean();
        CompletableFuture<Void> replication =
            CompletableFuture.runAsync(
                () -> replicateUntilStopped(broker, replicatedTopic, stopRequested));
        print("while another topic is followed", lookUp(logs));
        stopRequested.set(true);
        replication.get(1, TimeUnit.MINUTES);
      }
    } finally {
      Directories.delete(directory);
    }
  }

  private static void replicateUntilStopped(
      KafkaBroker broker, BenchTopic topic, AtomicBoolean stopRequested) {
    SourceReader reader = new SourceReader(broker, false);
    try {
      while (!stopRequested.get()) {
        reader.read(topic);
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long[] lookUp(PartitionLogs logs) {
    LogResolver resolver = new LogResolver();
    PositionResult result = new PositionResult();
    SplittableRandom random = new SplittableRandom(1);
    LogSnapshot firstLog = logs.snapshot(0);
    resolver.resolveFromMemory(
        firstLog, new Position.MaxTimestamp(), IsolationLevel.READ_UNCOMMITTED, result);
    long lastMs = result.recordTimestampMs();
    resolver.resolveFromMemory(
        firstLog, new Position.Earliest(), IsolationLevel.READ_UNCOMMITTED, result);
    long firstMs = result.recordTimestampMs();
    long[] nanos = new long[LOOKUPS];
    for (int i = 0; i < LOOKUPS; i++) {
      Position position = new Position.AtOrAfter(random.nextLong(firstMs, lastMs + 1));
      long start = System.nanoTime();
      LogSnapshot log = logs.snapshot(i % logs.count());
      boolean resolved =
          resolver.resolveFromMemory(log, position, IsolationLevel.READ_UNCOMMITTED, result);
      nanos[i] = System.nanoTime() - start;
      if (!resolved) {
        throw new IllegalStateException("not in memory: " + position);
      }
    }
    Arrays.sort(nanos);
    return nanos;
  }

  private static void print(String label, long[] nanos) {
    System.out.printf(
        "lookups   %-32s p50 %5d ns, p99 %6d ns, p99.9 %7d ns%n",
        label, nanos[LOOKUPS / 2], nanos[(int) (LOOKUPS * 0.99)], nanos[(int) (LOOKUPS * 0.999)]);
  }
}
