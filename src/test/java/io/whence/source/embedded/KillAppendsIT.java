package io.whence.source.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.model.TopicPartition;
import io.whence.testkit.Directories;
import io.whence.testkit.ExactResults;
import io.whence.testkit.KafkaRecords;
import io.whence.testkit.KillHarness;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills a server while it appends; use {@code -Dwhence.kill.rounds=200} for a long run.
 * Acknowledged data must survive, and lookups must match a scan of the files with Kafka's classes.
 */
@Tag(Tags.SLOW)
class KillAppendsIT {
  private static final int ROUNDS = Integer.getInteger("whence.kill.rounds", 5);
  private static final int ROUNDS_PER_DIRECTORY = 10;

  /**
   * The server is killed after a random number of output lines, up to this limit. With only a time
   * limit, a slow machine would kill it before it did any work.
   */
  private static final int MAX_LINES = 80;

  private static final long MAX_NANOS = Duration.ofMillis(100).toNanos();

  @TempDir private Path tempDirectory;

  /** The acknowledged contents of a partition. */
  private static final class Acknowledged {
    final TreeMap<Long, Long> timestamps = new TreeMap<>();
    long trimmedTo;
  }

  @Test
  void server_killedDuringAppends_keepsAcknowledgedRecords() throws IOException {
    Random random = Seeds.random();
    Map<TopicPartition, Acknowledged> acknowledged = new HashMap<>();
    long appends = 0;
    long trims = 0;
    for (int round = 0; round < ROUNDS; round++) {
      Path data = tempDirectory.resolve("data-" + round / ROUNDS_PER_DIRECTORY);
      if (round % ROUNDS_PER_DIRECTORY == 0) {
        acknowledged.clear();
        Directories.delete(tempDirectory.resolve("data-" + (round / ROUNDS_PER_DIRECTORY - 1)));
      }
      KillHarness child =
          new KillHarness(
              AppendingServer.class,
              List.of(data.toString(), String.valueOf(random.nextLong())),
              tempDirectory.resolve("errors"));
      KillHarness.Round killed =
          child.killAfterLines(
              1 + random.nextInt(MAX_LINES), Duration.ofNanos(random.nextLong(MAX_NANOS)));
      assertThat(killed.killed()).isTrue();
      for (String line : killed.lines()) {
        appends += line.startsWith("appended") ? 1 : 0;
        trims += line.startsWith("trimmed") ? 1 : 0;
        recordAcknowledgement(line, acknowledged);
      }
      check(data, acknowledged, random);
    }
    System.out.printf(
        "%d kills, %d acknowledged appends, %d acknowledged trims%n", ROUNDS, appends, trims);
    assertThat(appends).isPositive();
  }

  /**
   * Parses a line of the server's output: {@code appended <topic> <partition> <startOffset>
   * <timestamps>} or {@code trimmed <topic> <partition> <logStartOffset>}.
   */
  private static void recordAcknowledgement(
      String line, Map<TopicPartition, Acknowledged> acknowledged) {
    List<String> words = List.of(line.split(" "));
    if (words.size() < 4) {
      return; // The "ready" line.
    }
    TopicPartition partition = new TopicPartition(words.get(1), Integer.parseInt(words.get(2)));
    Acknowledged expected = acknowledged.computeIfAbsent(partition, p -> new Acknowledged());
    long offset = Long.parseLong(words.get(3));
    if (words.get(0).equals("trimmed")) {
      expected.trimmedTo = Math.max(expected.trimmedTo, offset);
      return;
    }
    for (String timestamp : words.get(4).split(",")) {
      Long previous = expected.timestamps.put(offset, Long.parseLong(timestamp));
      assertThat(previous).as("offset %s assigned twice", offset).isNull();
      offset++;
    }
  }

  /**
   * Verifies a copy of the directory, so that the next child process still has to recover the
   * original from the kill.
   */
  private void check(Path data, Map<TopicPartition, Acknowledged> acknowledged, Random random)
      throws IOException {
    Path copy = tempDirectory.resolve("copy");
    Directories.copy(data, copy);
    try (DataDir dir = new DataDir();
        EmbeddedSource source = dir.open(copy)) {
      assertThat(source.warnings()).isEmpty();
      for (TopicPartition partition : AppendingServer.PARTITIONS) {
        LogSnapshot log = source.snapshot(partition);
        List<OracleRecord> records = KafkaRecords.read(copy.resolve(partition.toString()));
        checkIntact(copy.resolve(partition.toString()), log, records);
        if (acknowledged.containsKey(partition)) {
          checkAcknowledged(log, records, acknowledged.get(partition));
        }
        ExactResults.assertExact(log, records, random);
      }
    } finally {
      Directories.delete(copy);
    }
  }

  private static void checkIntact(Path directory, LogSnapshot log, List<OracleRecord> records)
      throws IOException {
    assertThat(log.damages()).isEmpty();
    long bytes = 0;
    try (var files = Files.list(directory)) {
      for (Path file : files.filter(name -> name.toString().endsWith(".log")).toList()) {
        bytes += Files.size(file);
      }
    }
    assertThat(bytes).isEqualTo(log.sizeBytes());
    if (!records.isEmpty()) {
      long first = records.get(0).offset();
      assertThat(first).isLessThanOrEqualTo(log.logStartOffset());
      assertThat(log.highWatermark()).isEqualTo(first + records.size());
    }
  }

  private static void checkAcknowledged(
      LogSnapshot log, List<OracleRecord> records, Acknowledged expected) {
    assertThat(log.logStartOffset()).isGreaterThanOrEqualTo(expected.trimmedTo);
    assertThat(log.highWatermark()).isGreaterThanOrEqualTo(expected.trimmedTo);
    Map<Long, Long> timestampsByOffset = new HashMap<>();
    records.forEach(record -> timestampsByOffset.put(record.offset(), record.timestampMs()));
    expected
        .timestamps
        .tailMap(log.logStartOffset())
        .forEach(
            (offset, timestampMs) ->
                assertThat(timestampsByOffset.get(offset))
                    .as("offset %s", offset)
                    .isEqualTo(timestampMs));
  }
}
