package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the packaged build against the baseline of the newest release. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompatibilityIT {
  /**
   * The allowance for the last Fetch of a backfill chunk, which reads past the chunk's end. It is
   * smaller than the number of staged records, so fetching those again fails the test.
   */
  private static final long MAX_EXTRA_RECORDS = 1_000;

  List<Baseline> baselines() throws IOException {
    return List.of(new Baseline(Release.PREVIOUS));
  }

  Stream<Baseline> withClusterMode() throws IOException {
    return baselines().stream().filter(Baseline::hasClusterMode);
  }

  Stream<Baseline> withEventTime() throws IOException {
    return baselines().stream().filter(Baseline::hasEventTime);
  }

  @Test
  void flagsSettingsMetricsAndFieldsOfEarlierRelease_stillExist() throws IOException {
    Map<String, List<String>> current = PublicNames.ofBuild();
    for (Baseline baseline : baselines()) {
      baseline.assertContainedIn(current);
    }
  }

  @ParameterizedTest
  @MethodSource("baselines")
  void dataWrittenByEarlierRelease_isReusedAndGivesTheSameResults(
      Baseline baseline, @TempDir Path temp) throws Exception {
    Path work = temp.toRealPath();
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("broker", work))) {
      for (String snapshot : Baseline.SNAPSHOTS) {
        try (Deployment deployment = Deployment.restore(baseline.unpack(snapshot, work), broker)) {
          baseline.assertResults(snapshot, deployment::run);
          assertReused(baseline, snapshot, deployment);
          if (snapshot.equals(Baseline.LAST_SNAPSHOT)) {
            baseline.assertContainedIn(PublicNames.ofServer(deployment.server(), broker));
          }
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("withClusterMode")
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
      baseline.assertResults("node", node.http()::run);
    }
  }

  @ParameterizedTest
  @MethodSource("withEventTime")
  void eventTimeIndexesDecodedOutputProfilesAndResumeFilesOfEarlierRelease_giveTheSameResults(
      Baseline baseline, @TempDir Path temp) throws Exception {
    Path work = temp.toRealPath();
    Path home = baseline.unpack("records", work);
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("records-broker", work))) {
      try (RecordsServer server = new RecordsServer(baseline, home, broker)) {
        server.awaitIndexed();
        baseline.assertResults("records", server::run);
        if (!baseline.predatesVersion1()) {
          baseline.assertResults(
              "profiles", SavedConnections.install(baseline, work, server, broker)::run);
        }
        for (InterruptedReplay replay : InterruptedReplay.of(baseline)) {
          assertThat(replay.resume(server, broker))
              .as(replay.copiesFile())
              .isEqualTo(baseline.read(replay.copiesFile()));
        }
        List<String> rebuilt = rebuiltIndexes(baseline, server);
        server.stop();
        if (rebuilt.isEmpty()) {
          return;
        }
        // An index that depends on registry schemas may be rebuilt, but only once.
        assertThat(rebuilt).as("rebuilt indexes").containsExactly("avro");
      }
      try (RecordsServer restarted = new RecordsServer(baseline, home, broker)) {
        restarted.awaitIndexed();
        assertThat(rebuiltIndexes(baseline, restarted)).as("indexes rebuilt again").isEmpty();
      }
    }
  }

  /** Not parameterized, because a subclass may have no baseline with this snapshot. */
  @Test
  void sealedSegmentsOfEarlierRelease_giveTheSameResultsFromDiskAndMemoryWithoutDownload(
      @TempDir Path temp) throws Exception {
    for (Baseline baseline : baselines()) {
      if (baseline.hasHistory()) {
        assertHistoryIsReused(baseline, temp.toRealPath().resolve(baseline.release()));
      }
    }
  }

  /** The second server opens the files as the first one left them. */
  private static void assertHistoryIsReused(Baseline baseline, Path work) throws IOException {
    Path home = baseline.unpack("history", work);
    long fetched = 0;
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("history-broker", work))) {
      for (String memory : List.of(HistoryServer.SMALL_MEMORY, HistoryServer.LARGE_MEMORY)) {
        try (HistoryServer server = new HistoryServer(home, broker, memory)) {
          server.awaitIndexed();
          baseline.assertResults("history", server.http()::run);
          server.awaitConverted();
          baseline.assertResults("history", server.http()::run);
          fetched += server.fetchedRecords();
          server.stop();
        }
      }
    }
    assertThat(fetched)
        .as("records fetched from the broker")
        .isBetween(1L, Long.parseLong(baseline.read("history-fetched-records.txt").get(0)));
  }

  /**
   * Timelines are converted to the current format. An active segment is scanned for that, so its
   * next checkpoint also writes its block index.
   */
  private static List<String> withoutConvertedFiles(List<String> sortedFiles) {
    Map<Path, String> activeBlockIndexes = new HashMap<>();
    for (String file : sortedFiles) {
      if (file.endsWith(".log")) {
        activeBlockIndexes.put(Path.of(file).getParent(), file.replace(".log", ".blockindex"));
      }
    }
    return sortedFiles.stream()
        .filter(file -> !file.endsWith(".timeline") && !activeBlockIndexes.containsValue(file))
        .toList();
  }

  /** Returns the event-time sources that fetched more records than the release did. */
  private static List<String> rebuiltIndexes(Baseline baseline, RecordsServer server)
      throws IOException {
    List<String> rebuilt = new ArrayList<>();
    for (String source : RecordsServer.EVENT_TIME_SOURCES) {
      long released = Long.parseLong(baseline.read(source + "-fetched-records.txt").get(0));
      if (server.fetchedRecords(source) > released) {
        rebuilt.add(source);
      }
    }
    return rebuilt;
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
        .containsAll(withoutConvertedFiles(baseline.read(snapshot + "-reused-files.txt")))
        .anyMatch(file -> file.startsWith("data-cache/"))
        .noneMatch(file -> file.startsWith("data-cache/old/*/" + ArchiveCache.STALE_PARTITION));
  }
}
