package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.whence.testkit.KafkaBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;

/**
 * Recreates, repartitions, trims and compacts topics in Kafka while clients query, export and reset
 * them through sources with different {@code start} settings. {@link ChangeLedger} verifies the
 * results.
 */
final class ChangeRun {
  /**
   * The {@code start} setting of each source, by source name. {@link Node} defines the source named
   * "kafka".
   */
  private static final Map<String, String> STARTS =
      Map.of("kafka", "earliest", "demand", "on-demand", "recent", "1h", "direct", "never");

  private static final List<String> SOURCES = STARTS.keySet().stream().sorted().toList();

  /**
   * How soon a topic change must be visible. It is much shorter than the {@code refresh} setting,
   * so only a request can have caused the metadata update.
   */
  private static final Duration SERVED_WITHIN = Duration.ofSeconds(30);

  private static final Map<String, Consumer<ChangeQueries>> LOOKUPS =
      Map.of(
          "timestamp", ChangeQueries::timestamps,
          "window", ChangeQueries::window,
          "offset", ChangeQueries::offsets,
          "histogram", ChangeQueries::histogram,
          "lag", ChangeQueries::lag);

  private final KafkaBroker broker;
  private final Admin admin;
  private final Random random;
  private final ChangeLedger ledger = new ChangeLedger();
  private final List<ChangedTopic> topics = new ArrayList<>();
  private final List<Node> servers = new ArrayList<>();

  private enum Change {
    RECREATE,
    ADD_PARTITIONS,
    DELETE_RECORDS,
    COMPACT
  }

  private record Step(Change change, ChangedTopic topic) {}

  ChangeRun(KafkaBroker broker, Admin admin, Random random) {
    this.broker = broker;
    this.admin = admin;
    this.random = random;
  }

  /** Applies every change to every topic, and repeats that until there are enough results. */
  void run(int nodeCount, int results) throws Exception {
    String prefix = "n" + nodeCount + "-";
    try (Nodes nodes = new Nodes(List.of(), settings(prefix));
        // Skew the timestamps, so that transaction markers are newer than the records of one topic
        // and older than the records of the other.
        ChangedTopic orders = topic(prefix + "orders", false, Duration.ofMinutes(-90));
        ChangedTopic states = topic(prefix + "states", true, Duration.ofHours(2));
        Node singleNode =
            nodeCount > 1
                ? null
                : new Node(
                    "server", broker.bootstrapServers(), List.of(), List.of(settings(prefix)));
        Clients clients = new Clients(random)) {
      topics.addAll(List.of(orders, states));
      if (nodeCount > 1) {
        nodes.start(nodeCount, broker.bootstrapServers());
        servers.addAll(nodes.all());
      } else {
        servers.add(singleNode);
      }
      topics.forEach(topic -> awaitServed(topic, Duration.ofMinutes(3)));
      startClients(clients);
      do {
        for (Step step : round()) {
          apply(step, clients);
        }
      } while (ledger.results() < results);
      clients.finish();
      topics.forEach(ChangedTopic::capture);
    }
    Set<String> kinds = new HashSet<>(LOOKUPS.keySet());
    kinds.addAll(List.of("export", "plan", "apply"));
    ledger.verify(
        kinds,
        Set.of(
            "compared exactly",
            "compaction age",
            "ORIGIN_BROKER",
            nodeCount > 1 ? "ORIGIN_PEER" : "ORIGIN_MEMORY"));
  }

  private ChangedTopic topic(String name, boolean compacted, Duration skew) {
    return new ChangedTopic(broker, admin, name, compacted, skew, new Random(random.nextLong()));
  }

  private String[] settings(String topicPrefix) {
    List<String> settings = new ArrayList<>();
    STARTS.forEach(
        (source, start) ->
            List.of(
                    "bootstrap=" + broker.bootstrapServers(),
                    "start=" + start,
                    "topics=" + topicPrefix + ".*",
                    "refresh=10m",
                    "compaction-check=5s",
                    "request-timeout=20s")
                .forEach(setting -> settings.add("whence.kafka." + source + "." + setting)));
    settings.add("whence.kafka.demand.bandwidth=256K");
    return settings.toArray(String[]::new);
  }

  private void startClients(Clients clients) {
    LOOKUPS.forEach(
        (kind, lookup) -> clients.repeat(40, source -> queries(source).run(kind, lookup)));
    clients.repeat(300, source -> queries(source).run("export", ChangeQueries::export));
    clients.repeat(
        200, source -> queries(source).run("plan", queries -> queries.reset(this::committed)));
  }

  private ChangeQueries queries(Random source) {
    return new ChangeQueries(
        ledger, pick(servers, source), pick(SOURCES, source), pick(topics, source), source);
  }

  private static <T> T pick(List<T> choices, Random source) {
    return choices.get(source.nextInt(choices.size()));
  }

  private Map<Integer, Long> committed(String group) {
    try {
      Map<Integer, Long> offsets = new HashMap<>();
      admin
          .listConsumerGroupOffsets(group)
          .partitionsToOffsetAndMetadata()
          .get()
          .forEach((partition, offset) -> offsets.put(partition.partition(), offset.offset()));
      return offsets;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private List<Step> round() {
    List<Step> steps = new ArrayList<>();
    for (ChangedTopic topic : topics) {
      for (Change change : Change.values()) {
        if (change != Change.COMPACT || topic.isCompacted()) {
          steps.add(new Step(change, topic));
        }
      }
    }
    Collections.shuffle(steps, random);
    return steps;
  }

  private void apply(Step step, Clients clients) throws Exception {
    ChangedTopic topic = step.topic();
    ledger.log(step.change() + " " + topic.name());
    switch (step.change()) {
      case RECREATE -> topic.recreate();
      case ADD_PARTITIONS -> topic.addPartitions();
      case DELETE_RECORDS -> topic.deleteRecords();
      case COMPACT -> topic.compact();
    }
    ledger.log("changed");
    awaitServed(topic, SERVED_WITHIN);
    ledger.log("served");
    for (int i = 0; i < 4; i++) {
      int before = ledger.results();
      pick(topics, random).write(1 + random.nextInt(3));
      clients.await("the clients get results", () -> ledger.results() >= before + 150);
    }
  }

  private void awaitServed(ChangedTopic topic, Duration limit) {
    List<ChangeQueries> pending = new ArrayList<>();
    for (Node node : servers) {
      SOURCES.forEach(
          source -> pending.add(new ChangeQueries(ledger, node, source, topic, new Random(0))));
    }
    Nodes.await("every source serves " + topic.name())
        .atMost(limit)
        .ignoreException(StatusRuntimeException.class)
        .untilAsserted(
            () -> {
              pending.removeIf(ChangeQueries::isServed);
              assertThat(pending).isEmpty();
            });
  }
}
