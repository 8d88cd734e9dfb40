package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.whence.testkit.Command;
import io.whence.testkit.Directories;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates every shipped alert rule against the real metrics of a server in each mode. */
@Tag(Tags.SLOW)
@Tag(Tags.EXTERNAL_TOOLS)
class HealthyServerAlertsIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? (\\S+)$");
  private static final List<String> STARTS =
      List.of("earliest", "latest", "7d", "on-demand", "never");

  @TempDir Path directory;
  private final List<Map<String, String>> series = new ArrayList<>();
  private JsonNode rules;

  @Test
  void onlyASourceWithoutTopicsAlerts() throws Exception {
    rules =
        new YAMLMapper()
            .readTree(Path.of("k8s/components/monitoring/alerts.yaml").toFile())
            .get("spec");
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Admin admin = broker.admin()) {
      createTopicAndGroup(broker, admin);
      record("empty", source(broker, "prod", "topics=nothing"));
      // A source without topics also logs a warning if it lists them during startup.
      series.removeIf(each -> each.get("series").startsWith("whence_log_warnings_total"));
      List<String> single = new ArrayList<>();
      single.add("whence.archive.copy.dirs=" + copyOfLogs(broker));
      await()
          .atMost(LIMIT)
          .ignoreExceptions()
          .until(
              () ->
                  !admin
                      .listConsumerGroupOffsets("billing")
                      .partitionsToOffsetAndMetadata()
                      .get()
                      .isEmpty());
      single.addAll(source(broker, "events", "event-time=value:/at"));
      single.add("whence.kafka.events.commit-as=from-earliest");
      STARTS.forEach(start -> single.addAll(source(broker, "from-" + start, "start=" + start)));
      record("single", single);
      // One of the nodes owns no partition.
      try (var a = node(broker, "a");
          var b = node(broker, "b")) {
        await().atMost(LIMIT).until(() -> isSettled(a) && isSettled(b));
        record("a", a);
        record("b", b);
      }
    }

    assertThat(evaluate("{alertname=\"WhenceNoTopicFollowed\",instance=\"empty\"}"))
        .contains("SUCCESS");
  }

  private static void createTopicAndGroup(KafkaBroker broker, Admin admin) throws Exception {
    KafkaCoordinators.await(admin);
    KafkaTopics.create(admin, "orders", 1);
    try (var producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", broker.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "{\"at\":\"2024-05-01T00:00:00Z\"}")).get();
    }
    var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1));
    admin.alterConsumerGroupOffsets("billing", offsets).all().get();
  }

  private Path copyOfLogs(KafkaBroker broker) {
    Path copy = directory.resolve("copy");
    broker.stop();
    Directories.copy(broker.logDir(), copy);
    broker.restart();
    return copy;
  }

  private static List<String> source(KafkaBroker broker, String name, String setting) {
    return Stream.of("bootstrap=" + broker.bootstrapServers(), "lag-interval=1s", setting)
        .map(each -> "whence.kafka." + name + "." + each)
        .toList();
  }

  private ServerProcess node(KafkaBroker broker, String id) {
    List<String> settings = new ArrayList<>(source(broker, "prod", "start=earliest"));
    settings.addAll(
        List.of(
            "whence.grpc.port=" + FreePorts.next(),
            "whence.embedded.enabled=false",
            "whence.cluster.name=test",
            "whence.cluster.replication-factor=1",
            "whence.cluster.node-id=" + id));
    return ServerProcess.start(directory.resolve(id), settings.toArray(String[]::new));
  }

  private static boolean isSettled(ServerProcess node) {
    return node.metric("whence_cluster_members\\{[^}]*}") == 2
        && node.metric("whence_cluster_joined\\{[^}]*}") == 1
        && node.metric("whence_cluster_warming_members\\{[^}]*}") == 0
        && node.metric("whence_peer_unreachable\\{[^}]*}") == 0;
  }

  private void record(String instance, List<String> settings) {
    try (var server =
        ServerProcess.start(directory.resolve(instance), settings.toArray(String[]::new))) {
      record(instance, server);
    }
  }

  /** Holds a scrape for four hours, in which each counter repeats its increase over a few polls. */
  private void record(String instance, ServerProcess server) {
    Map<String, Double> first = scrapeAfterPolls(instance, server);
    server.log().lines().filter(line -> line.contains(" WARN ")).forEach(System.out::println);
    scrapeAfterPolls(instance, server)
        .forEach(
            (name, value) -> {
              double step = name.contains("_total{") ? value - first.getOrDefault(name, 0.0) : 0;
              series.add(Map.of("series", name, "values", value + "+" + step + "x120"));
            });
  }

  private Map<String, Double> scrapeAfterPolls(String instance, ServerProcess server) {
    Map<String, Double> polls =
        scrape(instance, server, name -> name.endsWith("lag_look_seconds_count"));
    assertThat(polls).isNotEmpty();
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> scrape(instance, server, name -> true),
            now -> polls.keySet().stream().allMatch(name -> now.get(name) >= polls.get(name) + 2));
    return scrape(instance, server, rules.toString()::contains);
  }

  private static Map<String, Double> scrape(
      String instance, ServerProcess server, Predicate<String> names) {
    return SAMPLE
        .matcher("up 1\n" + server.get("/q/metrics").body())
        .results()
        .filter(sample -> names.test(sample.group(1)))
        .collect(
            Collectors.toMap(
                sample ->
                    "%s{job=\"whence\",instance=\"%s\",%s}"
                        .formatted(
                            sample.group(1), instance, Objects.toString(sample.group(2), "")),
                sample -> Double.valueOf(sample.group(3))));
  }

  private String evaluate(String expectedLabels) throws IOException {
    ObjectMapper json = new ObjectMapper(); // JSON is valid YAML.
    json.writeValue(directory.resolve("rules.yaml").toFile(), rules);
    var query =
        Map.of(
            "expr",
            "count by (alertname, instance) (last_over_time(ALERTS{alertstate=\"firing\"}[4h]))",
            "eval_time",
            "4h",
            "exp_samples",
            List.of(Map.of("labels", expectedLabels, "value", 1)));
    var replay =
        Map.of("interval", "2m", "input_series", series, "promql_expr_test", List.of(query));
    Path test = directory.resolve("test.yaml");
    json.writeValue(
        test.toFile(),
        Map.of(
            "rule_files",
            List.of("rules.yaml"),
            "evaluation_interval",
            "2m",
            "tests",
            List.of(replay)));
    return Command.run(
        List.of(".ci/check-alerts", test.toString()), Path.of("."), Duration.ofMinutes(10));
  }
}
