package io.whence.bench.follow;

import io.whence.source.kafka.KafkaSource;
import io.whence.source.kafka.KafkaSourceRig;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long a Kafka source takes to replicate and index a whole topic. Thread safety:
 * single-writer.
 */
final class SourceReader implements Reader {
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final KafkaBroker broker;
  private final boolean afterRestart;

  /**
   * Creates a reader.
   *
   * @param afterRestart whether to time a second startup, which reuses the replicas written by the
   *     first
   */
  SourceReader(KafkaBroker broker, boolean afterRestart) {
    this.broker = broker;
    this.afterRestart = afterRestart;
  }

  @Override
  public long read(BenchTopic topic) throws IOException {
    Path directory = Directories.temporary("whence-bench");
    try {
      long nanos = timeStartup(topic, directory);
      return afterRestart ? timeStartup(topic, directory) : nanos;
    } finally {
      Directories.delete(directory);
    }
  }

  private long timeStartup(BenchTopic topic, Path directory) throws IOException {
    long start = System.nanoTime();
    try (KafkaSourceRig rig =
        KafkaSourceRig.open(directory, broker.bootstrapServers(), topic.name())) {
      awaitReady(rig.source(), topic);
      return System.nanoTime() - start;
    }
  }

  /**
   * Waits until the source is ready, and verifies that it has replicated every record of the topic.
   */
  static void awaitReady(KafkaSource source, BenchTopic topic) {
    long deadline = System.nanoTime() + LIMIT_NANOS;
    while (!source.isReady()) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("not ready: " + source.warnings());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    long records = 0;
    for (int partition = 0; partition < topic.partitions(); partition++) {
      records += source.logs(topic.name()).snapshot(partition).highWatermark();
    }
    if (records != topic.records()) {
      throw new IllegalStateException("ready with " + records + " of " + topic.records());
    }
  }
}
