package io.whence.source.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.file.OffsetCheckpoint;
import io.whence.log.file.PartitionMetadataFile;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.testkit.Archive;
import io.whence.testkit.Directories;
import io.whence.testkit.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic's partition count includes partitions that the archive lacks. */
class ArchivePartitionCountTest {
  private static final Path BROKER =
      Path.of("src/test/resources/compat/44194ec/broker.tar.gz").toAbsolutePath();
  private static final String METADATA = "__cluster_metadata-0";
  private static final String SEGMENT = METADATA + "/00000000000000000000.log";

  @TempDir private Path directory;

  @Test
  void lastPartitionDirectoryMissing_partitionCountComesFromCheckpointFiles() {
    Directories.delete(Fixtures.unpack("ordered-plain", directory).resolve("orders-2"));

    ArchiveSource source = Archives.load(directory);

    assertThat(source.topic("orders").partitionCount()).isEqualTo(3);
    assertThat(source.warnings())
        .containsExactly("orders: the archive has 2 of 3 known partitions; missing [2]");
    assertThatThrownBy(() -> source.snapshot(new TopicPartition("orders", 2)))
        .hasMessageContaining("orders-2 is not in archive");
  }

  @ParameterizedTest
  @ValueSource(strings = {"00000000000000000000.log", "00000000000000000293-0000000001.checkpoint"})
  void partitionOnAnotherBroker_isCountedFromKraftMetadataLog(String file) throws IOException {
    Path logs = brokerWithOneOfTwoPartitions();
    Files.move(logs.resolve(SEGMENT), logs.resolve(METADATA).resolve(file));

    ArchiveSource source = Archives.load(logs);

    assertThat(source.topic("orders").partitionCount()).isEqualTo(2);
    assertThat(source.warnings()).singleElement().asString().contains("missing [1]");
  }

  @Test
  void partitionCountFromMetadataLog_isLookedUpByTopicIdWithFallbackToName() throws IOException {
    Path logs = brokerWithOneOfTwoPartitions();
    Path idFile = logs.resolve("orders-0").resolve(PartitionMetadataFile.FILE_NAME);

    new PartitionMetadataFile(idFile).write(new TopicId(new UUID(1, 2)));
    assertThat(Archives.load(logs).topic("orders").partitionCount()).isEqualTo(1);

    Files.delete(idFile);
    assertThat(Archives.load(logs).topic("orders").partitionCount()).isEqualTo(2);
  }

  @Test
  void corruptMetadataLog_producesWarningButArchiveLoads() throws IOException {
    Path logs = brokerWithOneOfTwoPartitions();
    Files.writeString(logs.resolve(SEGMENT), "noise".repeat(100));

    assertThat(Archives.load(logs).warnings())
        .singleElement()
        .asString()
        .contains("partition counts may be too low");
  }

  private Path brokerWithOneOfTwoPartitions() throws IOException {
    Path logs = Archive.unpack(BROKER, directory).resolve("logs");
    Files.move(directory.resolve("metadata").resolve(METADATA), logs.resolve(METADATA));
    Directories.delete(logs.resolve("orders-1"));
    Files.delete(logs.resolve(OffsetCheckpoint.RECOVERY_POINT));
    Files.delete(logs.resolve(OffsetCheckpoint.HIGH_WATERMARK));
    return logs;
  }
}
