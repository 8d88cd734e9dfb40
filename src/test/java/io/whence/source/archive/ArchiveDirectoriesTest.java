package io.whence.source.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whence.log.file.CleanShutdownMarker;
import io.whence.log.file.OffsetCheckpoint;
import io.whence.log.file.PartitionMetadataFile;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.testkit.Directories;
import io.whence.testkit.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which directories form an archive and how the others are handled. */
class ArchiveDirectoriesTest {
  private static final List<String> CHECKPOINTS =
      List.of(
          OffsetCheckpoint.RECOVERY_POINT,
          OffsetCheckpoint.LOG_START_OFFSET,
          OffsetCheckpoint.HIGH_WATERMARK);

  @TempDir private Path directory;
  private Path firstLogDir;
  private Path secondLogDir;

  @BeforeEach
  void nameDirectories() {
    firstLogDir = directory.resolve("a");
    secondLogDir = directory.resolve("b");
  }

  @Test
  void open_pathIsNotALogDirectory_errorIncludesPathAndReason() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "");
    Path empty = Files.createDirectory(directory.resolve("empty"));
    Path partition = Fixtures.unpack("disordered", firstLogDir).resolve("jitter-0");

    assertRejected(directory.resolve("absent"), "does not exist");
    assertRejected(file, "is not a directory");
    assertRejected(empty, "contains neither meta.properties nor partitions");
    assertRejected(partition, "is a partition directory");
    assertThatThrownBy(() -> Archives.load(firstLogDir, firstLogDir))
        .hasMessageContaining(firstLogDir + ": given twice");
    assertThatThrownBy(() -> Archives.withCache(firstLogDir, firstLogDir.resolve("cache")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("is inside the archive " + firstLogDir);
    assertThatThrownBy(() -> Archives.options()).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void open_parentOfLogDirectory_errorSuggestsNestedLogDirectory() {
    Path nested = Fixtures.unpack("disordered", firstLogDir.resolve("data-0/kafka-log0"));

    assertRejected(firstLogDir, "is a parent of a log directory; use " + nested);
  }

  @Test
  void directoryWithoutPartitionFiles_isNotATopic() throws IOException {
    Fixtures.unpack("disordered", firstLogDir);
    Files.createDirectory(firstLogDir.resolve("backup-2024"));
    Files.createFile(Files.createDirectory(firstLogDir.resolve("logs-1")).resolve("server.log"));

    ArchiveSource source = Archives.load(firstLogDir);

    assertThat(source.topics()).extracting("name").containsExactly("jitter");
    assertThat(source.warnings()).hasSize(2).allMatch(w -> w.endsWith("no partition files"));
  }

  private static void assertRejected(Path path, String reason) {
    assertThatThrownBy(() -> Archives.load(path))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("archive directory " + path + ": " + reason)
        .hasMessageContaining("expected a log directory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete-records", "consumer-offsets", "kill9-truncated"})
  void partitionsSpreadOverSeveralLogDirectories_areServedAsOneArchive(String fixture)
      throws IOException {
    Fixtures.unpack(fixture, firstLogDir);
    Files.createDirectory(secondLogDir);
    int moved = 0;
    for (Path partition : partitionDirs()) {
      if (moved++ % 2 == 0) {
        Files.move(partition, secondLogDir.resolve(partition.getFileName()));
      }
    }
    Files.copy(firstLogDir.resolve("meta.properties"), secondLogDir.resolve("meta.properties"));
    if (new CleanShutdownMarker(firstLogDir).exists()) {
      new CleanShutdownMarker(secondLogDir).write();
    }
    for (String name : CHECKPOINTS) {
      splitCheckpoint(name);
    }

    ArchiveSource source = Archives.load(firstLogDir, secondLogDir);

    assertThat(Archives.assertMatchesFixture(fixture, source, new Random(7))).isGreaterThan(500);
  }

  private List<Path> partitionDirs() throws IOException {
    try (Stream<Path> paths = Files.list(firstLogDir)) {
      return paths.filter(Files::isDirectory).sorted().toList();
    }
  }

  private void splitCheckpoint(String name) throws IOException {
    Map<TopicPartition, Long> firstOffsets = new HashMap<>();
    Map<TopicPartition, Long> secondOffsets = new HashMap<>();
    new OffsetCheckpoint(firstLogDir.resolve(name))
        .read()
        .forEach(
            (partition, offset) ->
                (Files.exists(firstLogDir.resolve(partition.toString()))
                        ? firstOffsets
                        : secondOffsets)
                    .put(partition, offset));
    new OffsetCheckpoint(firstLogDir.resolve(name)).write(firstOffsets);
    new OffsetCheckpoint(secondLogDir.resolve(name)).write(secondOffsets);
  }

  @Test
  void cleanAndCrashedLogDirectories_areRecoveredIndependently() {
    Fixtures.unpack("disordered", firstLogDir);
    Fixtures.unpack("kill9-corrupt", secondLogDir);

    ArchiveSource source = Archives.load(firstLogDir, secondLogDir);

    Archives.assertMatchesFixture("disordered", source, new Random(7));
    Archives.assertMatchesFixture("kill9-corrupt", source, new Random(7));
  }

  @Test
  void samePartitionInTwoDirectories_failsOnlyThatPartition() {
    Fixtures.unpack("disordered", firstLogDir);
    Directories.copy(firstLogDir.resolve("jitter-1"), secondLogDir.resolve("jitter-1"));

    ArchiveSource source = Archives.load(firstLogDir, secondLogDir);

    WhenceException failure = failure(() -> source.snapshot(new TopicPartition("jitter", 1)));
    assertThat(failure.reason()).isEqualTo(ErrorReason.DAMAGED_LOG);
    assertThat(failure)
        .hasMessageContaining(firstLogDir.resolve("jitter-1").toString())
        .hasMessageContaining(secondLogDir.resolve("jitter-1").toString())
        .hasMessageContaining("remove all but one");
    assertThat(source.snapshot(new TopicPartition("jitter", 0)).highWatermark()).isEqualTo(482);
    assertThat(source.warnings()).anyMatch(warning -> warning.contains("jitter-1: not served"));
  }

  @Test
  void directoriesWithDeleteFutureOrStraySuffixOrInvalidName_areIgnoredWithWarning()
      throws IOException {
    Fixtures.unpack("disordered", firstLogDir);
    String id = "0123456789abcdef0123456789abcdef";
    List<String> names =
        List.of(
            "jitter-0." + id + "-delete",
            "jitter-1." + id + "-future",
            "jitter-2." + id + "-stray",
            "lost+found",
            "jitter-01",
            "jitter-99999999999");
    for (String name : names) {
      Directories.copy(firstLogDir.resolve("jitter-3"), firstLogDir.resolve(name));
    }
    Files.createDirectory(firstLogDir.resolve("remote-log-index-cache"));
    Directories.copy(firstLogDir.resolve("jitter-3"), firstLogDir.resolve("__cluster_metadata-0"));

    ArchiveSource source = Archives.load(firstLogDir);

    assertThat(source.warnings()).hasSize(names.size());
    for (String name : names) {
      assertThat(source.warnings())
          .anyMatch(w -> w.startsWith(firstLogDir.resolve(name) + ": ignored"));
    }
    assertThat(source.topics()).extracting("name").containsExactly("jitter");
    Archives.assertMatchesFixture("disordered", source, new Random(7));
  }

  @Test
  void malformedCheckpoints_areIgnoredWithWarning() throws IOException {
    Fixtures.unpack("delete-records", firstLogDir);
    for (String name : CHECKPOINTS) {
      Files.writeString(firstLogDir.resolve(name), "0\nmany\ndr 0 102\n");
    }

    ArchiveSource source = Archives.load(firstLogDir);

    assertThat(source.warnings())
        .hasSize(CHECKPOINTS.size())
        .allSatisfy(
            w -> assertThat(w).contains("checkpoint").contains("ignoring this checkpoint file"));
    // The log starts at the first segment's base offset, not at the checkpoint's 102.
    assertThat(source.snapshot(new TopicPartition("dr", 0)).logStartOffset()).isZero();
  }

  @Test
  void missingPartitionDirectory_keepsPartitionCountButLookupFailsWithUnknownPartition() {
    Fixtures.unpack("disordered", firstLogDir);
    Directories.delete(firstLogDir.resolve("jitter-1"));

    ArchiveSource source = Archives.load(firstLogDir);

    assertThat(source.topic("jitter").partitionCount()).isEqualTo(4);
    WhenceException missing = failure(() -> source.snapshot(new TopicPartition("jitter", 1)));
    assertThat(missing.reason()).isEqualTo(ErrorReason.UNKNOWN_PARTITION);
    assertThat(missing).hasMessageContaining("directory jitter-1 is not in archive 'archive'");
    WhenceException beyondCount = failure(() -> source.snapshot(new TopicPartition("jitter", 4)));
    assertThat(beyondCount.reason()).isEqualTo(ErrorReason.UNKNOWN_PARTITION);
    assertThat(beyondCount).hasMessageContaining("has 4 partitions");
    WhenceException topic = failure(() -> source.snapshot(new TopicPartition("other", 0)));
    assertThat(topic.reason()).isEqualTo(ErrorReason.UNKNOWN_TOPIC);
    assertThat(failure(() -> source.topic("other")).metadata()).containsEntry("topic", "other");
  }

  @Test
  void unreadableLog_failsOnlyItsPartition() throws IOException {
    Fixtures.unpack("disordered", firstLogDir);
    Path log = firstLogDir.resolve("jitter-2/00000000000000000109.log");
    Files.delete(log);
    Files.createSymbolicLink(log, firstLogDir.resolve("gone"));

    ArchiveSource source = Archives.load(firstLogDir);

    WhenceException failure = failure(() -> source.snapshot(new TopicPartition("jitter", 2)));
    assertThat(failure.reason()).isEqualTo(ErrorReason.STORAGE_ERROR);
    assertThat(failure.metadata())
        .containsEntry("path", firstLogDir.resolve("jitter-2").toString());
    assertThat(source.topic("jitter").partitionCount()).isEqualTo(4);
    assertThat(source.snapshot(new TopicPartition("jitter", 3)).highWatermark()).isEqualTo(979);
    assertThat(source.warnings()).singleElement().asString().contains("jitter-2: not served");
  }

  @Test
  void malformedOrConflictingPartitionMetadata_leavesTopicWithoutId() throws IOException {
    Fixtures.unpack("disordered", firstLogDir);
    Fixtures.unpack("ordered-plain", firstLogDir.resolve("x"));
    Path orders = firstLogDir.resolve("orders-1");
    Directories.copy(firstLogDir.resolve("x/orders-1"), orders);
    Directories.delete(firstLogDir.resolve("x"));
    Files.writeString(orders.resolve(PartitionMetadataFile.FILE_NAME), "version: 7\n");
    new PartitionMetadataFile(
            firstLogDir.resolve("jitter-3").resolve(PartitionMetadataFile.FILE_NAME))
        .write(new TopicId(new UUID(1, 2)));

    ArchiveSource source = Archives.load(firstLogDir);

    assertThat(source.topic("jitter").topicId()).isEmpty();
    assertThat(source.topic("orders").topicId()).isEmpty();
    assertThat(source.warnings())
        .anyMatch(warning -> warning.startsWith("jitter: its partitions have different topic IDs"))
        .anyMatch(warning -> warning.contains("expected version: 0"));
    assertThat(source.snapshot(new TopicPartition("orders", 1)).highWatermark()).isEqualTo(300);
  }

  @Test
  void topicsPattern_mustMatchWholeTopicName() {
    Fixtures.unpack("ordered-plain", firstLogDir);

    ArchiveSource source =
        Archives.load(Archives.withTopics(firstLogDir, Pattern.compile("orders.?i64")));

    assertThat(source.topics()).extracting("name").containsExactly("orders.i64");
  }

  @Test
  void archiveSource_isReadyOnlyAfterAllPartitionsAreLoaded() {
    Fixtures.unpack("disordered", firstLogDir);
    AtomicLong nowMs = new AtomicLong(5_000);
    ArchiveSource source =
        ArchiveSource.open(
            "old", Archives.options(firstLogDir), () -> Instant.ofEpochMilli(nowMs.get()));
    AtomicInteger loaded = new AtomicInteger();
    AtomicInteger finished = new AtomicInteger();

    assertThat(source.isReady()).isFalse();
    assertThat(failure(source::topics).reason()).isEqualTo(ErrorReason.NOT_READY);
    assertThat(failure(() -> source.snapshot(new TopicPartition("jitter", 0))).reason())
        .isEqualTo(ErrorReason.NOT_READY);
    Archives.load(
        source,
        new ArchiveProgress() {
          @Override
          public void loaded(TopicPartition partition, int loadedCount, int partitionCount) {
            loaded.incrementAndGet();
          }

          @Override
          public void finished(String name, int partitionCount, long tookMs) {
            finished.set(partitionCount);
          }
        });

    nowMs.set(12_000);
    assertThat(source.isReady()).isTrue();
    assertThat(source.name()).isEqualTo("old");
    assertThat(source.stalenessMs()).isEqualTo(7_000);
    assertThat(loaded).hasValue(4);
    assertThat(finished).hasValue(4);
    assertThatThrownBy(() -> source.load(Runnable::run, ArchiveProgress.NOOP))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void load_executorRejectsTasks_returnsFailedFuture() {
    Fixtures.unpack("disordered", firstLogDir);
    ArchiveSource source = ArchiveSource.open("old", Archives.options(firstLogDir), Archives.CLOCK);

    var stage =
        source.load(
            task -> {
              throw new RejectedExecutionException("full");
            },
            ArchiveProgress.NOOP);

    assertThat(stage.toCompletableFuture()).isCompletedExceptionally();
    assertThat(source.isReady()).isFalse();
  }

  private static WhenceException failure(ThrowingCallable call) {
    Throwable thrown = catchThrowable(call);
    assertThat(thrown).isInstanceOf(WhenceException.class);
    return (WhenceException) thrown;
  }
}
