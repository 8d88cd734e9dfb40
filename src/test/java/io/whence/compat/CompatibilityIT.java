package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the packaged build against the baseline of every release. */
class CompatibilityIT {
  /**
   * The allowance for the last Fetch of a backfill chunk, which reads past the chunk's end. It is
   * smaller than the number of staged records, so fetching those again fails the test.
   */
  private static final long MAX_EXTRA_RECORDS = 1_000;

  @ParameterizedTest
  @MethodSource("io.whence.compat.Baseline#all")
  void flagsSettingsMetricsAndFieldsOfEarlierRelease_stillExist(Baseline baseline)
      throws IOException {
    baseline.assertContainedIn(PublicNames.ofBuild());
  }

  @ParameterizedTest
  @MethodSource("io.whence.compat.Baseline#all")
  void dataWrittenByEarlierRelease_isReusedAndGivesTheSameResults(
      Baseline baseline, @TempDir Path temp) throws Exception {
    Path work = temp.toRealPath();
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("broker", work))) {
      for (String snapshot : Baseline.SNAPSHOTS) {
        try (Deployment deployment = Deployment.restore(baseline.unpack(snapshot, work), broker)) {
          for (String line : baseline.read(snapshot + "-results.jsonl")) {
            CliResult released = CliResult.fromJson(line);
            deployment.run(released.command()).assertCompatibleWith(released, snapshot);
          }
          assertReused(baseline, snapshot, deployment);
          assertPublicNames(baseline, deployment, broker);
        }
      }
    }
  }

  /** The trend gauge is absent while unknown, so this briefly adds a group that has caught up. */
  private static void assertPublicNames(
      Baseline baseline, Deployment deployment, KafkaBroker broker) throws Exception {
    TopicPartition partition = new TopicPartition("orders", 0);
    try (Admin admin = broker.admin()) {
      long end =
          admin
              .listOffsets(Map.of(partition, OffsetSpec.latest()))
              .partitionResult(partition)
              .get()
              .offset();
      admin
          .alterConsumerGroupOffsets("current", Map.of(partition, new OffsetAndMetadata(end)))
          .all()
          .get();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  deployment.server().get("/q/metrics").body().contains("whence_group_lag_trend{"));
      baseline.assertContainedIn(PublicNames.ofServer(deployment.server()));
      admin.deleteConsumerGroups(List.of("current")).all().get();
    }
  }

  @ParameterizedTest
  @MethodSource("io.whence.compat.Baseline#sinceClusterMode")
  void nodeUpgradedFromEarlierRelease_resumesIndexingAndReturnsCompatibleResponses(
      Baseline baseline, @TempDir Path temp) throws Exception {
    Path work = temp.toRealPath();
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("node-broker", work));
        ClusterNode node = new ClusterNode(baseline, baseline.unpack("node", work), broker)) {
      node.awaitIndexedFrom(0);
      assertThat(node.fetchedRecords())
          .as("records fetched to complete the backfill")
          .isBetween(
              1L,
              Long.parseLong(baseline.read("node-fetched-records.txt").get(0)) + MAX_EXTRA_RECORDS);
      for (String line : baseline.read("node-results.jsonl")) {
        CliResult released = CliResult.fromJson(line);
        node.http().run(released.command()).assertCompatibleWith(released, "HTTP");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.whence.compat.Baseline#sinceEventTime")
  void eventTimeIndexesDecodedOutputAndResumeFilesOfEarlierRelease_giveTheSameResults(
      Baseline baseline, @TempDir Path temp) throws Exception {
    Path work = temp.toRealPath();
    Path home = baseline.unpack("records", work);
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("records-broker", work))) {
      try (RecordsServer server = new RecordsServer(baseline, home, broker)) {
        server.awaitIndexed();
        for (String line : baseline.read("records-results.jsonl")) {
          CliResult released = CliResult.fromJson(line);
          server.run(released.command()).assertCompatibleWith(released, "records");
        }
        // An index that depends on registry schemas may be rebuilt, but only once.
        assertIndexesReused(baseline, server, List.of("json", "header"));
        for (InterruptedReplay replay : InterruptedReplay.values()) {
          assertThat(replay.resume(server, broker))
              .as(replay.copiesFile())
              .isEqualTo(baseline.read(replay.copiesFile()));
        }
        server.stop();
      }
      try (RecordsServer restarted = new RecordsServer(baseline, home, broker)) {
        restarted.awaitIndexed();
        assertIndexesReused(baseline, restarted, RecordsServer.EVENT_TIME_SOURCES);
      }
    }
  }

  private static void assertIndexesReused(
      Baseline baseline, RecordsServer server, List<String> sources) throws IOException {
    for (String source : sources) {
      assertThat(server.fetchedRecords(source))
          .as("records fetched by the event-time source %s", source)
          .isLessThanOrEqualTo(
              Long.parseLong(baseline.read(source + "-fetched-records.txt").get(0)));
    }
  }

  /**
   * Asserts that the stored replicas and indexes were reused. Correct results alone do not prove
   * this, because the server could have rebuilt them.
   */
  private static void assertReused(Baseline baseline, String snapshot, Deployment deployment)
      throws IOException {
    assertThat(deployment.fetchedRecords())
        .as("%s: records fetched from the broker", snapshot)
        .isBetween(1L, Long.parseLong(baseline.read(snapshot + "-fetched-records.txt").get(0)));
    assertThat(deployment.reusedFiles())
        .as("%s: files that were not rewritten", snapshot)
        .containsAll(baseline.read(snapshot + "-reused-files.txt"))
        .anyMatch(file -> file.startsWith("data-cache/"))
        .noneMatch(file -> file.startsWith("data-cache/old/*/" + ArchiveCache.STALE_PARTITION));
  }
}
