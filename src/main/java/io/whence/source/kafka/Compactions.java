package io.whence.source.kafka;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.protocol.lookup.LeaderClient;
import io.whence.source.kafka.replica.FollowedPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/**
 * Removes compacted records from the replicas. Kafka does not announce compaction, so one thread
 * polls the topics' policies and another checks the partitions. They are separate because a reread
 * can take minutes, during which a newly compacted topic must still get its status. Thread-safe.
 */
final class Compactions implements AutoCloseable {
  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(5);

  /** How soon a new replica is noticed. */
  private static final Duration TICK = Duration.ofMillis(500);

  private final String source;
  private final KafkaEvents events;
  private final LeaderClient leaders;
  private final CleaningReads reads;
  private final CleaningPolicies policies;
  private final CompactionChecks checks;
  private final List<Thread> threads;

  Compactions(
      String source,
      Supplier<List<FollowedPartition>> replicas,
      KafkaMetadataClient admin,
      KafkaOptions options,
      Bandwidth bandwidth) {
    this.source = source;
    this.events = options.resources().events();
    Duration interval = options.timing().compactionCheck();
    Duration refresh = options.timing().refresh();
    CleanerQueries queries = admin.cleaning();
    // Its own connections, so that rereads never delay lookups.
    this.leaders =
        new LeaderClient(
            "compaction",
            admin.clients(),
            options.timing().request(),
            0,
            options.resources().threads(),
            bytes -> events.reread(source, bytes));
    this.reads = new CleaningReads(leaders, queries, bandwidth);
    this.policies =
        new CleaningPolicies(queries, refresh.isZero() ? interval : min(interval, refresh));
    this.checks =
        new CompactionChecks(
            admin,
            queries,
            policies,
            reads,
            interval,
            (partition, count) -> events.removed(source, partition, count));
    Duration tick = min(interval, TICK);
    this.threads =
        List.of(
            options
                .resources()
                .threads()
                .newThread(() -> repeat(tick, () -> policies.poll(replicas.get()))),
            options
                .resources()
                .threads()
                .newThread(() -> repeat(tick, () -> checks.run(replicas.get()))));
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  void start() {
    threads.forEach(Thread::start);
  }

  private interface Step {
    void run() throws InterruptedException;
  }

  private void repeat(Duration tick, Step step) {
    try {
      while (true) {
        try {
          step.run();
        } catch (RuntimeException e) {
          reads.cancellation().check();
          events.taskFailed(source, e);
        }
        reads.sleep(Math.max(1, tick.toMillis()));
      }
    } catch (CancellationException e) {
      // The source is closing.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(policies.warnings());
    all.addAll(checks.warnings());
    return all;
  }

  @Override
  public void close() {
    reads.stop();
    leaders.close();
    try {
      for (Thread thread : threads) {
        thread.join(CLOSE_LIMIT.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
