package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records the packaged build as a new baseline. Runs only on request; see the README in {@link
 * Baseline#ROOT}.
 */
class BaselineRecorder {
  @Test
  void packagedBuild_isRecordedAsNewCompatibilityBaseline(@TempDir Path temp) throws Exception {
    String release = System.getProperty("compat.release");
    assertThat(release).as("-Dcompat.release").isNotBlank();
    Baseline baseline = new Baseline(release);
    assertThat(baseline.file("cli.txt")).as("a baseline is never overwritten").doesNotExist();
    Files.createDirectories(Baseline.ROOT.resolve(release));

    write(baseline, PublicNames.ofBuild());
    recordRecords(baseline, temp.toRealPath().resolve("records-written"));
    recordRecordsResults(baseline, temp.toRealPath().resolve("records-restored"));
    recordData(baseline, temp.toRealPath().resolve("written"));
    recordResults(baseline, temp.toRealPath().resolve("restored"));
    write(baseline, ClientLibraries.publicNames());
    Files.copy(Baseline.ROOT.resolve("policy.yaml"), baseline.file("policy.yaml"));
    Map<String, String> planIds = recordNode(baseline, temp.toRealPath().resolve("node-written"));
    recordNodeResults(baseline, temp.toRealPath().resolve("node-restored"), planIds);
    recordHistory(baseline, temp.toRealPath().resolve("history-written"));
    recordHistoryResults(baseline, temp.toRealPath().resolve("history-restored"));
  }

  private static void recordHistory(Baseline baseline, Path work) throws IOException {
    Path home = Files.createDirectories(work.resolve("whence"));
    try (KafkaBroker broker = Deployment.startBroker(work.resolve("broker"))) {
      try (HistoryWorkload workload = new HistoryWorkload(broker)) {
        workload.createKafkaTopic();
        try (HistoryServer server = new HistoryServer(home, broker, HistoryServer.SMALL_MEMORY)) {
          workload.fill(server);
          server.stop();
        }
        // The replicas lack these records, so a restored server has to resume fetching.
        workload.extendKafkaTopic();
      }
      broker.stop();
    }
    HistoryWorkload.assertSealed(home);
    baseline.pack("history", home);
    baseline.pack("history-broker", work.resolve("broker"));
  }

  private static void recordHistoryResults(Baseline baseline, Path work) throws IOException {
    List<String> requests = Baseline.commands("history-requests.txt", HistoryWorkload.VIEWS);
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("history-broker", work));
        HistoryServer server =
            new HistoryServer(
                baseline.unpack("history", work), broker, HistoryServer.LARGE_MEMORY)) {
      server.awaitIndexed();
      baseline.writeResults("history", requests, server.http()::run);
      assertThat(baseline.read("history-results.jsonl"))
          .allMatch(result -> CliResult.fromJson(result).exitCode() == 200);
      baseline.write(
          "history-fetched-records.txt", List.of(String.valueOf(server.fetchedRecords())));
    }
  }

  private static void recordRecords(Baseline baseline, Path work) throws Exception {
    Path home = Files.createDirectories(work.resolve("whence"));
    RecordsWorkload.writeSchemas(baseline.file("schemas.json"));
    try (KafkaBroker broker = Deployment.startBroker(work.resolve("broker"))) {
      RecordsWorkload.fillBroker(broker);
      RecordsWorkload.produceEvents(broker, 0, 1000);
      InterruptedReplay.prepare(broker, home);
      try (RecordsServer server = new RecordsServer(baseline, home, broker)) {
        server.awaitIndexed();
        for (InterruptedReplay replay : InterruptedReplay.values()) {
          replay.interrupt(server, broker, home);
        }
        server.stop();
      }
      // The indexes lack these records, so a restored server has to resume fetching.
      RecordsWorkload.produceEvents(broker, 1000, 1010);
      broker.stop();
    }
    baseline.pack("records", home);
    baseline.pack("records-broker", work.resolve("broker"));
  }

  private static void recordRecordsResults(Baseline baseline, Path work) throws IOException {
    List<String> sources = RecordsServer.EVENT_TIME_SOURCES;
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("records-broker", work));
        RecordsServer server =
            new RecordsServer(baseline, baseline.unpack("records", work), broker)) {
      server.awaitIndexed();
      baseline.writeResults(
          "records", Baseline.commands("record-commands.txt", sources), server::run);
      Files.copy(Baseline.ROOT.resolve("profiles.yaml"), baseline.file("profiles.yaml"));
      SavedConnections profiles = SavedConnections.install(baseline, work, server, broker);
      baseline.writeResults("profiles", Baseline.script("profile-commands.txt"), profiles::run);
      for (String source : sources) {
        baseline.write(
            source + "-fetched-records.txt",
            List.of(String.valueOf(server.fetchedRecords(source))));
      }
      for (InterruptedReplay replay : InterruptedReplay.values()) {
        baseline.write(replay.copiesFile(), replay.resume(server, broker));
      }
    }
  }

  /** Returns the IDs of the stored plans, keyed by their placeholders in {@code requests.txt}. */
  private static Map<String, String> recordNode(Baseline baseline, Path work) throws Exception {
    Path home = Files.createDirectories(work.resolve("whence"));
    Map<String, String> planIds;
    try (KafkaBroker broker = Deployment.startBroker(work.resolve("broker"))) {
      NodeWorkload.fillBroker(broker);
      try (ClusterNode node =
          new ClusterNode(baseline, home, broker, "whence.kafka.live.bandwidth=64K")) {
        planIds = NodeWorkload.storeClusterState(node.http());
        NodeWorkload.killDuringBackfill(node);
      }
      broker.stop();
    }
    baseline.pack("node", home);
    baseline.pack("node-broker", work.resolve("broker"));
    return planIds;
  }

  private static void recordNodeResults(Baseline baseline, Path work, Map<String, String> planIds)
      throws Exception {
    List<String> requests = new ArrayList<>(Baseline.script("requests.txt"));
    planIds.forEach((name, id) -> requests.replaceAll(request -> request.replace(name, id)));
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("node-broker", work));
        ClusterNode node = new ClusterNode(baseline, baseline.unpack("node", work), broker)) {
      node.awaitIndexedFrom(0);
      baseline.write("node-fetched-records.txt", List.of(String.valueOf(node.fetchedRecords())));
      baseline.writeResults("node", requests, node.http()::run);
    }
  }

  private static void recordData(Baseline baseline, Path work) throws Exception {
    Path home = Files.createDirectories(work.resolve("whence"));
    try (KafkaBroker broker = Deployment.startBroker(work.resolve("broker"))) {
      Workload.fillBroker(broker);
      broker.stop();
      Directories.copy(broker.logDir(), home.resolve("archive"));
      broker.restart();
      try (Deployment deployment = new Deployment(home, broker)) {
        Workload.beforeStop(deployment);
        catchUp(deployment);
        deployment.server().terminate();
        assertThat(deployment.server().exitCode()).isZero();
      }
      baseline.pack("stopped", home);
      try (Deployment deployment = new Deployment(home, broker)) {
        Workload.produce(broker, 30, 39);
        Workload.beforeKill(deployment);
        catchUp(deployment);
        deployment.server().kill();
      }
      baseline.pack("killed", home);
      // Neither snapshot has these records, so a restored server has to resume fetching.
      Workload.produce(broker, 39, 42);
      try (Deployment deployment = new Deployment(home, broker)) {
        // Waits for the last transaction markers, which the broker writes asynchronously.
        assertThat(
                deployment
                    .run(
                        "watch orders --at 2024-04-11T00:00:00Z --read-committed --for 60s --source live")
                    .exitCode())
            .isZero();
      }
      broker.stop();
      baseline.pack("broker", work.resolve("broker"));
    }
  }

  private static void catchUp(Deployment deployment) {
    assertThat(deployment.run("resolve --topic orders --latest --source live").exitCode()).isZero();
  }

  private static void recordResults(Baseline baseline, Path work) throws Exception {
    List<String> commands = Baseline.commands("commands.txt", List.of("embedded", "live", "old"));
    try (KafkaBroker broker = Deployment.startBroker(baseline.unpack("broker", work))) {
      for (String snapshot : Baseline.SNAPSHOTS) {
        try (Deployment deployment = Deployment.restore(baseline.unpack(snapshot, work), broker)) {
          baseline.writeResults(snapshot, commands, deployment::run);
          assertThat(baseline.read(snapshot + "-results.jsonl"))
              .noneMatch(result -> result.contains("DAMAGED_LOG"));
          baseline.write(snapshot + "-reused-files.txt", deployment.reusedFiles());
          baseline.write(
              snapshot + "-fetched-records.txt",
              List.of(String.valueOf(deployment.fetchedRecords())));
          if (snapshot.equals(Baseline.LAST_SNAPSHOT)) {
            write(baseline, PublicNames.ofServer(deployment.server(), broker));
          }
        }
      }
    }
  }

  private static void write(Baseline baseline, Map<String, List<String>> lists) throws IOException {
    for (Map.Entry<String, List<String>> list : lists.entrySet()) {
      baseline.write(list.getKey(), list.getValue());
    }
  }
}
