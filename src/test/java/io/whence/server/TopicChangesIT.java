package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Recreates, repartitions and compacts topics under a server whose periodic topic listing never
 * runs. Each source is named after its {@code start} setting.
 */
@Tag(Tags.SLOW)
class TopicChangesIT {
  private static final long TARGET_MS = 1_709_949_600_000L;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String WINDOW =
      "from {epoch_ms: %d} to {epoch_ms: %d}".formatted(TARGET_MS - 10_000, TARGET_MS + 10_000);

  @TempDir private static Path directory;
  private static KafkaBroker broker;
  private static Admin admin;
  private static ServerProcess server;
  private static Client client;
  private static TextCalls calls;

  @BeforeAll
  static void start() {
    broker = SharedBroker.borrow();
    admin = broker.admin();
    List<String> settings = new ArrayList<>();
    Map.of("earliest", "earliest", "ondemand", "on-demand", "never", "never")
        .forEach(
            (name, start) ->
                Stream.of("bootstrap=" + broker.bootstrapServers(), "start=" + start, "refresh=1h")
                    .forEach(setting -> settings.add("whence.kafka." + name + "." + setting)));

    server = ServerProcess.start(directory.resolve("data"), settings.toArray(String[]::new));
    client = server.client();
    calls = new TextCalls(client.channel, "");
  }

  @AfterAll
  static void stop() throws InterruptedException {
    client.close();
    server.close();
    admin.close();
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"earliest", "ondemand", "never"})
  void lookupAfterTopicIsRecreated_returnsOnlyNewOffsetsWithoutWaitingForMetadataRefresh(
      String source) throws Exception {
    String topic = "recreated-" + source;
    KafkaTopics.create(admin, topic, 1);
    produce(topic, 0, 1000, TARGET_MS - 900);
    String lookup =
        "source: '%s' queries {topic: '%s' position {at_or_after {epoch_ms: %d}}}"
            .formatted(source, topic, TARGET_MS);
    String origin = source.equals("never") ? "ORIGIN_BROKER" : "ORIGIN_MEMORY";
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> assertThat(calls.call("ResolveWindow", window(source, topic))).contains(origin));
    assertThat(calls.ok("ResolveTimestamp", lookup)).contains("OUTCOME_FOUND offset: 900 ");

    admin.deleteTopics(List.of(topic)).all().get();
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () -> assertThat(calls.call("ResolveTimestamp", lookup)).contains("UNKNOWN_TOPIC"));
    KafkaTopics.create(admin, topic, 1);
    produce(topic, 0, 100, TARGET_MS - 10);

    List<String> results = new ArrayList<>();
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(5))
        .until(
            () ->
                results.add(calls.call("ResolveTimestamp", lookup))
                    && results.get(results.size() - 1).contains("OUTCOME_FOUND offset: 10 "));
    assertThat(results).noneMatch(result -> result.contains("offset: 900 "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"earliest", "ondemand", "never"})
  void addedPartitions_areImmediatelyVisibleToRequestsThatRequireFreshMetadata(String source) {
    String topic = "grown-" + source;
    String group = "source: '%s' group: 'g-%s' ".formatted(source, source);
    KafkaTopics.create(admin, topic, 1);
    String latest =
        "source: '%s' queries {topic: '%s' position {latest {}}}".formatted(source, topic);
    Map<String, String> requests =
        Map.of(
            "PlanReset", group + "topics {topic: '%s'} target {earliest {}}".formatted(topic),
            "GetGroupLag",
                "source: '%s' queries {group: 'g' topics {topic: '%s'}}".formatted(source, topic),
            "ResolveTimestamp", latest + " max_staleness_ms: 0",
            "ResolveWindow", window(source, topic) + " max_staleness_ms: 0");
    int count = 1;
    for (var request : requests.entrySet()) {
      calls.ok(request.getKey(), request.getValue());
      KafkaTopics.grow(admin, topic, ++count);
      assertThat(calls.ok(request.getKey(), request.getValue()))
          .as(request.getKey())
          .contains("partition: " + (count - 1));
    }

    String plan = calls.plan(requests.get("PlanReset"));
    KafkaTopics.grow(admin, topic, ++count);
    assertThat(calls.call("ApplyReset", plan))
        .startsWith("FAILED_PRECONDITION")
        .contains(topic, "partitions");
    assertThat(
            calls.call(
                "FetchOffset", "source: '%s' queries {group: 'g-%s'}".formatted(source, source)))
        .doesNotContain("next_offset");

    KafkaTopics.grow(admin, topic, ++count);
    String all = "partition_count: " + count;
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(calls.ok("ResolveTimestamp", latest))
                    .contains(all, "partition_list_age_ms"));
  }

  @Test
  void lookupWithMaxStaleness_findsNewlyCreatedTopic() {
    KafkaTopics.create(admin, "fresh", 2);
    String latest =
        "source: 'never' max_staleness_ms: 5000 queries {topic: 'fresh' position {latest {}}}";

    assertThat(calls.ok("ResolveTimestamp", latest)).contains("partition_count: 2");
  }

  @Test
  void listTopicsWithRefresh_includesNewTopicsAndPartitions() {
    KafkaTopics.create(admin, "listed", 1);
    awaitDiscovered("listed");
    KafkaTopics.grow(admin, "listed", 7);
    KafkaTopics.create(admin, "listed-new", 1);

    assertThat(calls.ok("ListTopics", "source: 'earliest' refresh: true"))
        .contains("listed-new")
        .containsPattern("topic: \"listed\"[^}]* partition_count: 7")
        .doesNotContain("refresh_problem");
  }

  @Test
  void localOnlyLookupWithStaleMetadata_failsUnlessRequestSpecifiesPartitions() {
    KafkaTopics.create(admin, "idle", 1);
    String query =
        "source: 'earliest' local_only: true max_staleness_ms: 1500 queries {topic: 'idle' position {earliest {}} %s}";
    await().atMost(LIMIT).untilAsserted(() -> calls.ok("ResolveTimestamp", query.formatted("")));
    // Each query triggers a metadata refresh, so poll slowly enough for the partition list to
    // become too old.
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () ->
                assertThat(calls.call("ResolveTimestamp", query.formatted("")))
                    .contains("partition list", "exceeds max_staleness_ms 1500"));
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> calls.ok("ResolveTimestamp", query.formatted("partitions: 0")));
  }

  @Test
  void watchOnWholeTopic_reportsPartitionsAddedDuringTheWatch() {
    KafkaTopics.create(admin, "watched", 1);
    awaitDiscovered("watched");
    String request =
        "source: 'earliest' queries {topic: 'watched' time {epoch_ms: %d}}".formatted(TARGET_MS);
    TextCalls.Open watch =
        calls.open("WatchTimestamp", TextCalls.encode("WatchTimestamp", request));
    watch.responded.join();
    KafkaTopics.grow(admin, "watched", 3);
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(calls.call("DescribeTopic", "source: 'earliest' topic: 'watched'"))
                    .contains("partition_count: 3"));
    produce("watched", 0, 1, TARGET_MS);

    assertThat(watch.finish()).contains("reached_count: 1 unwatched_count: 2");
  }

  @Test
  void lookupResults_includeTimeSinceLastCompactionCheckOnlyForCompactedTopics() {
    KafkaTopics.create(
        admin,
        new NewTopic("compacted", 1, (short) 1).configs(Map.of("cleanup.policy", "compact")),
        new NewTopic("plain", 1, (short) 1));
    produce("compacted", 0, 100, TARGET_MS);
    produce("plain", 0, 100, TARGET_MS);
    Map<String, String> requests =
        Map.of(
            "ResolveTimestamp",
            "queries {topic: '%s' position {at_or_before {epoch_ms: " + TARGET_MS + "}}}",
            "ResolveWindow",
            "queries {topic: '%s' " + WINDOW + "}",
            "ResolveOffset",
            "queries {topic: '%s' offsets: 5}",
            "GetHistogram",
            "topic: '%s' " + WINDOW,
            "GetGroupLag",
            "queries {group: 'g' topics {topic: '%s'}}",
            "PlanReset",
            "group: 'g' topics {topic: '%s'} target {earliest {}}");
    for (var request : requests.entrySet()) {
      String text = "source: 'earliest' " + request.getValue();
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () ->
                  assertThat(calls.call(request.getKey(), text.formatted("compacted")))
                      .contains("compaction"));
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () ->
                  assertThat(calls.ok(request.getKey(), text.formatted("plain")))
                      .doesNotContain("compaction"));
    }
    String columnar = "source: 'earliest' columnar: true " + requests.get("ResolveTimestamp");
    assertThat(calls.ok("ResolveTimestamp", columnar.formatted("compacted")))
        .contains("compaction_check_age_ms");
  }

  /** DescribeTopic waits only one second for a new topic's metadata and replicas. */
  private static void awaitDiscovered(String topic) {
    String request = "source: 'earliest' topic: '%s'".formatted(topic);
    await().atMost(LIMIT).untilAsserted(() -> calls.ok("DescribeTopic", request));
  }

  private static String window(String source, String topic) {
    return "source: '%s' queries {topic: '%s' %s}".formatted(source, topic, WINDOW);
  }

  /** Writes records one millisecond apart, with ten keys. */
  private static void produce(String topic, int partition, int count, long firstMs) {
    try (KafkaProducer<String, String> producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < count; i++) {
        producer.send(new ProducerRecord<>(topic, partition, firstMs + i, "key" + i % 10, "value"));
      }
    }
  }
}
