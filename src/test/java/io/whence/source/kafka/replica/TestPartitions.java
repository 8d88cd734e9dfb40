package io.whence.source.kafka.replica;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.LogEnvironments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;

/** Creates replicas that a test feeds directly, without a fetcher. */
public final class TestPartitions {
  static final Duration LIMIT = Duration.ofMillis(200);

  private final Path directory;
  private final StartOffsets rule;
  private final ReplicaFetchers fetchers;
  private final LogEnvironment environment;

  TestPartitions(Path directory, StartOffsets rule, ReplicaFetchers fetchers) {
    this(directory, rule, fetchers, LogEvents.NOOP);
  }

  TestPartitions(Path directory, StartOffsets rule, ReplicaFetchers fetchers, LogEvents events) {
    this.environment =
        LogEnvironments.of(InstantSource.system(), Runnable::run, deletion -> {}, 1 << 20, events);
    this.directory = directory;
    this.rule = rule;
    this.fetchers = fetchers;
  }

  public static TopicId id(String topic) {
    return new TopicId(new UUID(1, topic.hashCode()));
  }

  /** Creates an empty replica. */
  FollowedPartition make(TopicPartition name) {
    try {
      FollowedLog log =
          FollowedLog.open(
              directory.resolve(name.toString()),
              name,
              LogConfig.of(Map.of()),
              environment,
              "prod",
              0);
      return new FollowedPartition(
          "cluster",
          id(name.topic()),
          log,
          new ResetOffsetLookup(rule, fetchers),
          options(Duration.ofSeconds(30)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a replica with the leader's records from an offset. */
  FollowedPartition following(TopicPartition name, FakeLeaders.Log log, long firstOffset) {
    FollowedPartition partition = make(name);
    partition.beginAt(new StartOffsets.StartPosition(firstOffset, OptionalLong.empty()));
    catchUp(partition, log);
    return partition;
  }

  /** Delivers the leader's new records. */
  static void catchUp(FollowedPartition partition, FakeLeaders.Log log) {
    catchUp(partition, log, 0);
  }

  static void catchUp(FollowedPartition partition, FakeLeaders.Log log, int leaderEpoch) {
    FetchedBounds bounds =
        new FetchedBounds(log.start, log.end, log.end, leaderEpoch, System.nanoTime());
    long next = partition.position().nextOffset();
    if (next < log.end) {
      BatchBuilder batch = BatchBuilder.batch(next);
      log.records.tailMap(next).values().forEach(batch::record);
      partition.fetched(ByteBuffer.wrap(batch.build()), bounds);
    } else {
      partition.unchanged(bounds);
    }
  }

  public static ReplicaOptions options(Duration maxStaleness) {
    return new ReplicaOptions(
        maxStaleness, Bandwidth.UNLIMITED, false, null, (from, to) -> {}, System::nanoTime);
  }
}
