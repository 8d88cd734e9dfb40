package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.multinode.Nodes;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes the records, cluster state and partial replicas of a baseline's {@link ClusterNode}. */
final class NodeWorkload {
  private static final long START_MS = Instant.parse("2024-03-01T00:00:00Z").toEpochMilli();

  /** One record per second and partition. A backfill needs three chunks for them. */
  private static final int SECONDS = 12_000;

  private static final String GROUPS = "admin whence.v1.GroupOffsetsService/";

  private NodeWorkload() {}

  /**
   * Partition 0 has records that are up to 90 s late. Partition 1 is ordered, with runs of four
   * equal timestamps.
   */
  static void fillBroker(KafkaBroker broker) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "batch.size", 2048);
    Random random = new Random(1);
    try (Admin admin = broker.admin();
        var producer =
            KafkaProducers.create(config, new StringSerializer(), new StringSerializer())) {
      KafkaCoordinators.await(admin);
      KafkaTopics.create(admin, "events", 2);
      KafkaTopics.create(admin, "private", 1);
      String value = "v".repeat(30);
      for (int second = 0; second < SECONDS; second++) {
        int delay = second % 7 == 3 ? Math.min(second, random.nextInt(90)) : 0;
        producer.send(new ProducerRecord<>("events", 0, timeMs(second - delay), null, value));
        producer.send(new ProducerRecord<>("events", 1, timeMs(second / 4 * 4), null, value));
      }
    }
  }

  /**
   * Stores two commit results, an applied plan and a pending plan in the state topic.
   *
   * @return the plan IDs, keyed by their placeholders in {@code requests.txt}
   */
  static Map<String, String> storeClusterState(HttpCalls http) {
    String commit =
        GROUPS
            + "CommitOffset {'group':'%s','requestId':'%s','entries':[{'topic':'events','nextOffset':%d}]}";
    String plan = GROUPS + "PlanReset {'group':'%s','target':{'offset':%d}}";
    http.ok(commit.formatted("billing", "first", 500));
    assertThat(http.ok(commit.formatted("billing", "rejected", 400)).toString())
        .contains("REGRESSION");
    http.ok(commit.formatted("audit", "first", 900));
    String applied = http.ok(plan.formatted("billing", 100)).get("planId").getAsString();
    http.ok(GROUPS + "ApplyReset {'planId':'" + applied + "'}");
    http.ok(commit.formatted("billing", "second", 600));
    String pending = http.ok(plan.formatted("audit", 200)).get("planId").getAsString();
    return Map.of("APPLIED_PLAN", applied, "PENDING_PLAN", pending);
  }

  /** Leaves each replica with its newest records, one backfilled chunk and part of the next. */
  static void killDuringBackfill(ClusterNode node) throws IOException {
    node.http().ok(lookup(SECONDS - 1000, false));
    node.awaitIndexedFrom(SECONDS - 1000);
    node.http().ok(lookup(0, false));
    node.awaitIndexedFrom(SECONDS - 4000);
    Nodes.await("both partitions have staged records")
        .atMost(Duration.ofSeconds(30))
        .ignoreException(UncheckedIOException.class)
        .until(() -> stagedSegments(node.replicaDirectory()) == 2);
    node.kill();
    assertThat(stagedSegments(node.replicaDirectory())).isEqualTo(2);
  }

  private static long stagedSegments(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.toString().matches(".*/backfill/.*\\.log"))
          .filter(file -> file.toFile().length() > 8192)
          .count();
    }
  }

  static String lookup(int second, boolean localOnly) {
    return ("admin whence.v1.ResolverService/ResolveTimestamp {'localOnly':%b,"
            + "'queries':[{'topic':'events','position':{'atOrAfter':{'epochMs':%d}}}]}")
        .formatted(localOnly, timeMs(second));
  }

  private static long timeMs(int second) {
    return START_MS + second * 1000L;
  }
}
