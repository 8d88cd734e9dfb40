package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.ClientFactory;
import io.whence.model.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.stream.IntStream;

/** A {@link ReplicaFetcher} for tests, with access to its recorded events and its threads. */
final class TestFetcher implements AutoCloseable {
  /** Limits with short backoffs, and a timeout that is long enough for a heavily loaded machine. */
  static final FetchLimits QUICK = limits(Duration.ofMillis(500), Duration.ofSeconds(10));

  /** Limits under which the broker holds a Fetch request until a record arrives. */
  static final FetchLimits LONG_POLL = limits(Duration.ofHours(1), Duration.ofSeconds(10));

  /** Limits with a short timeout, for tests with unresponsive brokers. */
  static final FetchLimits SHORT_TIMEOUT = limits(Duration.ofMillis(500), Duration.ofSeconds(1));

  final RecordingEvents events = new RecordingEvents();
  final List<Thread> threads = new CopyOnWriteArrayList<>();
  final ReplicaFetcher replicas;

  static FetchLimits limits(Duration maxWait, Duration timeout) {
    return new FetchLimits(
        8 << 20,
        1 << 20,
        maxWait,
        Duration.ofMillis(5),
        timeout,
        new FetchBackoff(Duration.ofMillis(100), Duration.ofSeconds(2), Duration.ofSeconds(1)));
  }

  private TestFetcher(Map<String, Object> config, FetchLimits limits) {
    ThreadFactory factory =
        task -> {
          Thread thread = new Thread(task, "fetcher-test");
          thread.setDaemon(true);
          threads.add(thread);
          return thread;
        };
    replicas =
        ReplicaFetcher.start(
            "test", new ClientFactory(config), limits, partitions -> 0, factory, events);
  }

  static TestFetcher start(String bootstrapServers) {
    return start(bootstrapServers, QUICK);
  }

  static TestFetcher start(String bootstrapServers, FetchLimits limits) {
    return start(Map.of("bootstrap.servers", bootstrapServers), limits);
  }

  static TestFetcher start(Map<String, Object> config, FetchLimits limits) {
    return new TestFetcher(config, limits);
  }

  RecordingFeed follow(String topic, int partition, TopicId id) {
    RecordingFeed feed = new RecordingFeed(topic, partition, id);
    replicas.follow(feed);
    return feed;
  }

  List<RecordingFeed> followAll(String topic, int partitions, TopicId id) {
    return IntStream.range(0, partitions).mapToObj(p -> follow(topic, p, id)).toList();
  }

  @Override
  public void close() {
    replicas.close();
  }
}
