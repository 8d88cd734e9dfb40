package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Directories;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a failed startup exits with code 1 and logs one line with the setting, its value and
 * the violated rule.
 */
@Tag(Tags.SLOW)
class StartProcessIT {
  private final Path home = Directories.temporary("whence-start");
  private final Path data = home.resolve("data");

  @AfterEach
  void delete() {
    Directories.delete(home);
  }

  @Test
  void dataDirectoryPathUnderRegularFile_failsStartup() throws IOException {
    Path file = Files.createFile(home.resolve("file"));
    assertThat(ServerProcess.startupFailure(data, "whence.data=" + file.resolve("data")))
        .containsPattern(
            "FATAL .*not started: whence\\.data: " + file + "/data: .*Not a directory\n")
        .doesNotContain("\tat ");
  }

  @Test
  void brokerLogDirectoryUsedAsDataDirectory_failsStartup() throws IOException {
    Files.createDirectories(data);
    Files.writeString(data.resolve("meta.properties"), "version=1\n");
    assertStartupFails(
        "whence.data: "
            + data
            + ": is the log directory of a Kafka broker (it contains meta.properties); open it"
            + " read-only with --archive broker="
            + data);
  }

  @Test
  void missingArchiveDirectory_failsStartup() {
    assertStartupFails(
        "whence.archive.old.dirs: archive directory /no/such/dir: does not exist; expected a log"
            + " directory (log.dirs) of a stopped broker, or a copy",
        "whence.archive.old.dirs=/no/such/dir");
  }

  @Test
  void archiveWithoutPartitions_failsStartup() throws IOException {
    Path other = Files.createDirectories(home.resolve("photos"));
    assertStartupFails(
        "whence.archive.old.dirs: archive directory "
            + other
            + ": contains neither meta.properties nor partitions (<topic>-<number>); expected a log"
            + " directory (log.dirs) of a stopped broker, or a copy",
        "whence.archive.old.dirs=" + other);
  }

  @Test
  void severalInvalidSettings_areAllReportedInOneLine() {
    assertStartupFails(
        "whence.limits.calls-in-flight: 0 is not positive; whence.workers.queue: 0 is"
            + " not positive; whence.grpc.host: 0.0.0.0 is reachable from other machines and"
            + " the connection is not encrypted; set whence.grpc.tls.certificate and"
            + " whence.grpc.tls.key, set whence.grpc.allow-plaintext=true, or use 127.0.0.1",
        "whence.limits.calls-in-flight=0",
        "whence.workers.queue=0",
        "whence.grpc.host=0.0.0.0");
  }

  @Test
  void invalidBoolean_failsStartup() {
    assertStartupFails(
        "whence.log.json: 'text' is neither true nor false; whence.workers.queue: 0 is not positive",
        "whence.log.json=text",
        "whence.workers.queue=0");
  }

  @Test
  void noDataSourceConfigured_failsStartup() {
    assertStartupFails(
        "whence.embedded.enabled: is false and no other source is configured; set"
            + " whence.archive.NAME.dirs or whence.kafka.NAME.bootstrap",
        "whence.embedded.enabled=false");
  }

  @Test
  void unknownMistypedAndMissingSettings_areNamedInStartupError() {
    assertThat(
            ServerProcess.startupFailure(
                data,
                "whence.grpc.prot=1",
                "whence.workers.queue=many",
                "whence.archive.old.salvage=true"))
        .contains("whence.grpc.prot in SysPropConfigSource does not map to any root")
        .contains("whence.workers.queue with the config value \"many\"")
        .contains("whence.archive.old.dirs is required");
  }

  @Test
  void portInUse_failsStartup() throws IOException {
    try (ServerSocket occupiedSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String rule =
          ": cannot listen on 127.0.0.1:"
              + occupiedSocket.getLocalPort()
              + ": Address already in use";
      assertStartupFails(
          "whence.grpc.port" + rule, "whence.grpc.port=" + occupiedSocket.getLocalPort());
      assertStartupFails(
          "whence.http.port" + rule, "whence.http.port=" + occupiedSocket.getLocalPort());
    }
    assertThat(data.resolve("topics")).doesNotExist();
  }

  private void assertStartupFails(String problem, String... settings) {
    assertThat(ServerProcess.startupFailure(data, settings))
        .containsOnlyOnce("FATAL")
        .contains("not started: " + problem + "\n")
        .doesNotContain("\tat ");
  }
}
