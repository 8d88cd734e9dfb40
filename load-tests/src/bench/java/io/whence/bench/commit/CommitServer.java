package io.whence.bench.commit;

import io.whence.bench.Channels;
import io.whence.bench.WhenceServer;
import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A server with topics to commit offsets for. Closing it stops the server. Thread safety:
 * thread-safe.
 *
 * @param data the data directory
 */
record CommitServer(WhenceServer server, Path data, int topicCount) implements AutoCloseable {
  /** Partitions are numbered consecutively across topics of this size. */
  private static final int PARTITIONS_PER_TOPIC = 1000;

  /** Each partition has records, because a commit beyond the log end is audited. */
  static final int RECORDS = 5_000;

  /**
   * Writes topics with at least {@code partitionCount} partitions in total, and starts a server.
   */
  static CommitServer start(Path data, int partitionCount) throws Exception {
    int topicCount = (partitionCount + PARTITIONS_PER_TOPIC - 1) / PARTITIONS_PER_TOPIC;
    LogPlan.Batches batches = new LogPlan.Batches(CompressionCodec.NONE, 1_000, 1_000, 0);
    DataSet.write(
        data,
        IntStream.range(0, topicCount)
            .mapToObj(
                i -> new LogPlan(topic(i), PARTITIONS_PER_TOPIC, RECORDS, Shape.EVERY_MS, batches))
            .toList());
    return new CommitServer(WhenceServer.start(data), data, topicCount);
  }

  private static String topic(int number) {
    return "load-" + number;
  }

  int port() {
    return server.port();
  }

  int partitionCount() {
    return topicCount * PARTITIONS_PER_TOPIC;
  }

  /** Returns a partition by its index across all topics. */
  TopicPartition partition(int number) {
    return new TopicPartition(topic(number / PARTITIONS_PER_TOPIC), number % PARTITIONS_PER_TOPIC);
  }

  /** Measures how many bytes a commit of this many partitions adds to the offsets log. */
  int commitBytes(int partitions) {
    try (Channels channels = Channels.open(port(), 1)) {
      CommitCaller caller =
          new CommitCaller(
              channels.of(0),
              "load-size-" + partitions,
              IntStream.range(0, partitions).mapToObj(this::partition).toList());
      List<Long> sizes =
          Stream.generate(() -> bytesAppendedByCommit(caller)).limit(5).sorted().toList();
      // Use the median, because compaction may shrink the log between two measurements.
      return Math.toIntExact(sizes.get(sizes.size() / 2));
    }
  }

  private long bytesAppendedByCommit(CommitCaller caller) {
    final long before = logBytes();
    caller.prepare();
    caller.call();
    caller.check();
    return logBytes() - before;
  }

  private long logBytes() {
    try (Stream<Path> files =
        Files.find(
            data,
            2,
            (file, attributes) ->
                file.getFileName().toString().endsWith(".log")
                    && file.getParent().getFileName().toString().startsWith("__consumer"))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
