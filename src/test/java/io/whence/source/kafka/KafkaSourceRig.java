package io.whence.source.kafka;

import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.protocol.fetch.FetchEvents;
import io.whence.kafka.protocol.fetch.FetchLimits;
import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import io.whence.log.LogSnapshot;
import io.whence.log.StoredRecord;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.model.Cancellation;
import io.whence.source.BrokerWait;
import io.whence.source.ReadRange;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.membership.ClusterOptions;
import io.whence.source.kafka.replica.StartPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;

/** A Kafka source with its scheduler, for tests. Not thread-safe. */
public final class KafkaSourceRig implements AutoCloseable {
  private final ScheduledExecutorService scheduler;
  private final KafkaSource source;

  private KafkaSourceRig(ScheduledExecutorService scheduler, KafkaSource source) {
    this.scheduler = scheduler;
    this.source = source;
  }

  static KafkaSourceRig open(Path directory, String bootstrapServers) throws IOException {
    return open(directory, bootstrapServers, ".*");
  }

  /** Replicates the topics whose whole name matches a regular expression. */
  public static KafkaSourceRig open(Path directory, String bootstrapServers, String topics)
      throws IOException {
    return open(
        directory, Map.of("bootstrap.servers", bootstrapServers), topics, Duration.ofMillis(500));
  }

  static KafkaSourceRig open(Path directory, Map<String, Object> client, StartPoint start)
      throws IOException {
    return open(directory, client, start, ".*", Duration.ofMillis(500));
  }

  static KafkaSourceRig open(
      Path directory, Map<String, Object> client, String topics, Duration refresh)
      throws IOException {
    return open(directory, client, new StartPoint.Earliest(), topics, refresh);
  }

  private static KafkaSourceRig open(
      Path directory, Map<String, Object> client, StartPoint start, String topics, Duration refresh)
      throws IOException {
    return open(directory, client, start, topics, refresh, IndexLimits.DEFAULT, KafkaEvents.NOOP);
  }

  static KafkaSourceRig open(
      Path directory,
      Map<String, Object> client,
      StartPoint start,
      String topics,
      Duration refresh,
      IndexLimits limits,
      KafkaEvents events)
      throws IOException {
    return open(
        options(directory, client, start, topics, refresh, limits, events), Optional.empty());
  }

  private static KafkaSourceRig open(KafkaOptions options, Optional<ClusterOptions> membership)
      throws IOException {
    return new KafkaSourceRig(
        options.resources().scheduler(), KafkaSource.open("cluster", options, membership));
  }

  /** Replicates whole topics with the given memory limits. */
  static KafkaSourceRig open(
      Path directory, String bootstrapServers, String topics, LogMemory memory) throws IOException {
    KafkaOptions defaults =
        options(
            directory,
            Map.of("bootstrap.servers", bootstrapServers),
            new StartPoint.Earliest(),
            topics,
            Duration.ofMillis(250),
            IndexLimits.DEFAULT,
            KafkaEvents.NOOP);
    KafkaOptions.Resources resources =
        new KafkaOptions.Resources(
            InstantSource.system(),
            defaults.resources().scheduler(),
            Thread::new,
            KafkaEvents.NOOP,
            LogEvents.NOOP,
            memory);
    return open(
        new KafkaOptions(
            directory,
            defaults.client(),
            defaults.topics(),
            defaults.start(),
            defaults.timing(),
            defaults.lanes(),
            resources,
            defaults.limits(),
            false),
        Optional.empty());
  }

  /** Opens the source as one node of a Whence cluster. */
  public static KafkaSourceRig join(
      Path directory,
      Map<String, Object> client,
      StartPoint start,
      String topics,
      IndexLimits limits,
      KafkaEvents events,
      ClusterOptions membership)
      throws IOException {
    return open(
        options(directory, client, start, topics, Duration.ofMillis(250), limits, events),
        Optional.of(membership));
  }

  private static KafkaOptions options(
      Path directory,
      Map<String, Object> client,
      StartPoint start,
      String topics,
      Duration refresh,
      IndexLimits limits,
      KafkaEvents events) {
    ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    return new KafkaOptions(
        directory,
        client,
        new KafkaOptions.Topics(Pattern.compile(topics), Pattern.compile("(?!)")),
        start,
        new KafkaOptions.Timing(
            refresh,
            Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            Duration.ofMillis(500),
            Duration.ofMillis(300)),
        2,
        new KafkaOptions.Resources(
            InstantSource.system(),
            scheduler,
            Thread::new,
            events,
            LogEvents.NOOP,
            LogMemory.defaults()),
        limits,
        false);
  }

  /** Returns a fetcher whose bootstrap server is unreachable. */
  public static ReplicaFetcher idleFetcher() {
    ScriptedCluster cluster = new ScriptedCluster(1);
    cluster.broker(1).stop();
    return ReplicaFetcher.start(
        "idle",
        cluster.clients(),
        FetchLimits.DEFAULT,
        partitions -> 0,
        cluster.threads(),
        FetchEvents.NOOP);
  }

  public KafkaSource source() {
    return source;
  }

  /** Reads a page on the calling thread. */
  static List<StoredRecord> read(
      KafkaSource source, LogSnapshot log, ReadRange range, Cancellation cancellation) {
    return BrokerWait.block(cancellation, wait -> source.readWhenAvailable(log, range, wait));
  }

  @Override
  public void close() throws IOException {
    source.close();
    scheduler.shutdownNow();
  }
}
