package io.whence.source.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetRange;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.TopicInfo;
import io.whence.testkit.Directories;
import io.whence.testkit.ExactResults;
import io.whence.testkit.KillHarness;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedSourceTest {
  private static final TopicPartition T0 = new TopicPartition("t", 0);

  private final DataDir dir = new DataDir();
  @TempDir private Path tempDirectory;

  @AfterEach
  void stop() {
    dir.close();
  }

  @Test
  void createdTopicAndItsRecords_surviveReopen() throws IOException {
    Path path = tempDirectory.resolve("a").resolve("b");
    TopicInfo created;
    try (EmbeddedSource source = dir.open(path)) {
      created = source.createTopic("t", 3, Map.of("segment.bytes", "2048"));
      assertThat(DataDir.append(source, "t", 1, 5, 3)).isEqualTo(new OffsetRange(0, 2));
      assertThat(DataDir.append(source, "t", 2, 9)).isEqualTo(new OffsetRange(0, 1));
    }
    try (EmbeddedSource source = dir.open(path)) {
      assertThat(source.topics()).containsExactly(created);
      assertThat(source.topic("t").config()).containsEntry("segment.bytes", "2048");
      assertThat(source.warnings()).isEmpty();
      ExactResults.assertExact(
          source.snapshot(new TopicPartition("t", 1)),
          List.of(OracleRecord.data(0, 5), OracleRecord.data(1, 3)),
          new Random(1));
      assertThat(DataDir.append(source, "t", 1, 7).startOffset()).isEqualTo(2);
    }
  }

  @Test
  void topicDeletedAndRecreated_hasNewIdAndNoOffsetsOfOldTopic() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      TopicId oldId = source.createTopic("t", 1, Map.of()).id();
      DataDir.append(source, "t", 0, 1, 2, 3);
      source.trim(T0, 2);
    }
    // Closing also checkpointed the old topic's recovery point.
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      var before = source.snapshot(T0);
      TopicId oldId = source.topic("t").id();
      assertThat(source.deleteTopic("t", Optional.of(oldId)).id()).isEqualTo(oldId);
      assertThat(tempDirectory.resolve("t-0")).doesNotExist();
      assertFails(ErrorReason.UNKNOWN_TOPIC, () -> source.snapshot(T0));
      TopicInfo recreated = source.createTopic("t", 1, Map.of());
      assertThat(recreated.id()).isNotEqualTo(oldId);
      assertEmpty(source);
      DataDir.append(source, "t", 0, 500, 600, 700);
      // A reader of the old topic must not be given records of the new one.
      assertFails(
          ErrorReason.STORAGE_ERROR,
          () ->
              before.read(
                  before.logStartOffset(),
                  10,
                  1 << 20,
                  IsolationLevel.READ_UNCOMMITTED,
                  Cancellation.NONE));
      ExactResults.assertExact(
          before,
          List.of(OracleRecord.data(0, 1), OracleRecord.data(1, 2), OracleRecord.data(2, 3)),
          new Random(1));
    }
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertThat(source.snapshot(T0).logStartOffset()).isZero();
      assertThat(source.snapshot(T0).highWatermark()).isEqualTo(3);
      assertThat(source.snapshot(T0).damages()).isEmpty();
    }
  }

  @Test
  void createTopic_alreadyExists_failsWithTopicExistsAndReportsItsId() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      TopicInfo created = source.createTopic("t", 1, Map.of());
      WhenceException failure =
          assertFails(ErrorReason.TOPIC_EXISTS, () -> source.createTopic("t", 2, Map.of()));
      assertThat(failure.metadata()).containsEntry("topic_id", created.id().toString());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, 10_001, Integer.MAX_VALUE})
  void createTopic_invalidPartitionCount_isRejectedWithoutSideEffects(int count)
      throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertFails(ErrorReason.INVALID_ARGUMENT, () -> source.createTopic("t", count, Map.of()));
      source.createTopic("u", 1, Map.of());
    }
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertThat(source.topics()).extracting(TopicInfo::name).containsExactly("u");
    }
  }

  @Test
  void createTopic_invalidConfig_isRejected() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertFails(
          ErrorReason.INVALID_ARGUMENT,
          () -> source.createTopic("t", 1, Map.of("segment.bytes", "many")));
      assertFails(
          ErrorReason.INVALID_ARGUMENT, () -> source.createTopic("t", 1, Map.of("no.such", "1")));
      assertThatThrownBy(() -> source.createTopic("../t", 1, Map.of()))
          .isInstanceOf(IllegalArgumentException.class);
      assertThat(source.topics()).isEmpty();
    }
  }

  @Test
  void deleteTopic_wrongTopicId_failsWithStaleTopic() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      source.createTopic("t", 1, Map.of());
      TopicId wrongId = new TopicId(new UUID(1, 2));
      assertFails(ErrorReason.STALE_TOPIC, () -> source.deleteTopic("t", Optional.of(wrongId)));
      assertThat(source.topics()).hasSize(1);
      assertFails(ErrorReason.UNKNOWN_TOPIC, () -> source.deleteTopic("v", Optional.empty()));
    }
  }

  @Test
  void unknownPartition_errorIncludesPartitionCount() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      source.createTopic("t", 2, Map.of());
      WhenceException failure =
          assertFails(
              ErrorReason.UNKNOWN_PARTITION, () -> source.snapshot(new TopicPartition("t", 2)));
      assertThat(failure.metadata()).containsEntry("partition_count", "2");
    }
  }

  @Test
  void trimLogToMiddleOfBatch_newLogStartOffsetSurvivesCrash() throws IOException {
    EmbeddedSource source = dir.open(tempDirectory);
    source.createTopic("t", 1, Map.of());
    DataDir.append(source, "t", 0, 1, 2, 3);
    assertThat(source.trim(T0, 2)).isEqualTo(2);
    Path killed = tempDirectory.resolveSibling(tempDirectory.getFileName() + "-killed");
    Directories.copy(tempDirectory, killed);
    source.close();
    try (EmbeddedSource reopened = dir.open(killed)) {
      assertThat(reopened.snapshot(T0).logStartOffset()).isEqualTo(2);
      assertThat(reopened.snapshot(T0).highWatermark()).isEqualTo(3);
    } finally {
      Directories.delete(killed);
    }
  }

  @Test
  void open_directoryAlreadyOpen_failsWithPathOfLockFile(@TempDir Path logs) throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertThatThrownBy(() -> dir.open(tempDirectory))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(tempDirectory.resolve(".lock").toString());
      // The failed attempt must not have released the lock of the open source.
      KillHarness childProcess =
          new KillHarness(Opener.class, List.of(tempDirectory.toString()), logs.resolve("err"));
      assertThat(childProcess.killAfterLines(2, Duration.ofSeconds(60)).lines())
          .singleElement()
          .asString()
          .contains("another process", tempDirectory.resolve(".lock").toString());
      source.createTopic("t", 1, Map.of());
    }
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertThat(source.topics()).hasSize(1);
    }
  }

  /** Tries to open a directory and prints the result. */
  static final class Opener {
    public static void main(String[] args) {
      try (DataDir dir = new DataDir();
          EmbeddedSource source = dir.open(Path.of(args[0]))) {
        System.out.println("opened with " + source.topics());
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  @Test
  void open_brokerLogDirectory_isRejected() throws IOException {
    Files.writeString(tempDirectory.resolve("meta.properties"), "version=1\n");
    assertThatThrownBy(() -> dir.open(tempDirectory))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(tempDirectory.toString())
        .hasMessageContaining("--archive");
    assertThat(tempDirectory.resolve(".lock")).doesNotExist();
  }

  @Test
  void open_unwritableDirectory_errorIncludesPath() throws IOException {
    Path file = Files.writeString(tempDirectory.resolve("file"), "");
    assertThatThrownBy(() -> dir.open(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining("data directory");
    Path blocked =
        Files.createDirectories(tempDirectory.resolve("dir").resolve(".lock")).getParent();
    assertThatThrownBy(() -> dir.open(blocked))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(blocked + ": must be writable");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0\n1\nt AAAAAAAAAAAAAAAAAAAAAA\n",
        "0\n1\nt AAAAAAAAAAAAAAAAAAAAAA many -\n",
        "0\n1\nt AAA 1 -\n",
        "0\n1\n../t AAAAAAAAAAAAAAAAAAAAAA 1 -\n",
        "0\n1\nt AAAAAAAAAAAAAAAAAAAAAA 1 no.such=1\n",
        "0\n1\nt AAAAAAAAAAAAAAAAAAAAAA 1 segment.bytes\n"
      })
  void open_corruptTopicsFile_errorIncludesPathAndLineNumber(String text) throws IOException {
    Path file = Files.writeString(tempDirectory.resolve("whence-topics"), text);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> dir.open(tempDirectory)).hasMessageContaining(file + " at line 3");
    }
    assertThat(Files.readString(file)).isEqualTo(text);
  }

  @Test
  void open_duplicateTopicInTopicsFile_errorPointsToDuplicateLine() throws IOException {
    String line = "t AAAAAAAAAAAAAAAAAAAAAA 1 -\n";
    Path file = Files.writeString(tempDirectory.resolve("whence-topics"), "0\n2\n" + line + line);
    assertThatThrownBy(() -> dir.open(tempDirectory)).hasMessageContaining(file + " at line 4");
  }

  @Test
  void unknownNonEmptyPartitionDirectory_isKeptAndBlocksCreatingTopicWithSameName()
      throws IOException {
    Path foreign = Files.createDirectories(tempDirectory.resolve("x-0"));
    Path log = Files.write(foreign.resolve("0".repeat(20) + ".log"), new byte[100]);
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertThat(source.warnings()).singleElement().asString().contains(foreign.toString());
      WhenceException failure =
          assertFails(ErrorReason.STORAGE_ERROR, () -> source.createTopic("x", 1, Map.of()));
      assertThat(failure.getMessage()).contains(foreign.toString());
      assertThat(log).hasSize(100);
      assertThat(source.topics()).isEmpty();
    }
  }

  @Test
  void close_writesCleanShutdownMarkerAndRejectsChanges() throws IOException {
    EmbeddedSource source = dir.open(tempDirectory);
    source.createTopic("t", 1, Map.of());
    assertThat(tempDirectory.resolve(".kafka_cleanshutdown")).doesNotExist();
    source.close();
    assertThat(tempDirectory.resolve(".kafka_cleanshutdown")).exists();
    assertFails(ErrorReason.DRAINING, () -> source.createTopic("u", 1, Map.of()));
    assertFails(ErrorReason.DRAINING, () -> source.deleteTopic("t", Optional.empty()));
  }

  private static void assertEmpty(EmbeddedSource source) {
    assertThat(source.snapshot(T0).logStartOffset()).isZero();
    assertThat(source.snapshot(T0).highWatermark()).isZero();
    assertThat(source.snapshot(T0).damages()).isEmpty();
  }

  private static WhenceException assertFails(ErrorReason reason, Runnable call) {
    WhenceException[] failure = new WhenceException[1];
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> {
              assertThat(e.reason()).isEqualTo(reason);
              failure[0] = e;
            });
    return failure[0];
  }
}
