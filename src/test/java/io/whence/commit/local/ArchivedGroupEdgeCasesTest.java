package io.whence.commit.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.Group;
import io.whence.commit.format.OffsetValue;
import io.whence.commit.format.OffsetsKey;
import io.whence.log.file.OffsetCheckpoint;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import io.whence.source.archive.ArchiveOptions;
import io.whence.source.archive.ArchiveProgress;
import io.whence.source.archive.ArchiveSource;
import io.whence.source.archive.Archives;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Directories;
import io.whence.testkit.Fixtures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Group offsets in modified copies of a broker's log directory. */
class ArchivedGroupEdgeCasesTest {
  @TempDir private Path archive;

  @BeforeEach
  void unpack() {
    Fixtures.unpack("consumer-offsets", archive);
  }

  private ArchivedGroupOffsets open() {
    return open(Archives.options(archive));
  }

  private static ArchivedGroupOffsets open(ArchiveOptions options) {
    ArchiveSource source = ArchiveSource.open("archive", options, InstantSource.system());
    source.load(Runnable::run, ArchiveProgress.NOOP).toCompletableFuture().join();
    return new ArchivedGroupOffsets(source);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, -2, Long.MIN_VALUE})
  void negativeCommittedOffset_isTreatedAsNoOffset(long offset) throws IOException {
    byte[] key =
        OffsetsKey.offset(
            "g1".getBytes(StandardCharsets.UTF_8), "t1".getBytes(StandardCharsets.UTF_8), 0);
    byte[] value = new OffsetValue(offset, -1, "", 1, -1, null).toBytes();
    Files.write(
        archive.resolve("__consumer_offsets-2/00000000000000000034.log"),
        BatchBuilder.batch(34).record(new SourceRecord(1, key, value, List.of())).build());

    Group group = open().group("g1").orElseThrow();

    assertThat(group.offset("t1", 0)).isEmpty();
    assertThat(group.offset("t1", 1).orElseThrow().nextOffset()).isEqualTo(25_979);
  }

  @Test
  void unknownGroupInCompleteArchive_lookupReturnsEmptyWithoutWarning() {
    ArchivedGroupOffsets offsets = open();

    assertThat(offsets.warnings()).isEmpty();
    assertThat(offsets.group("unknown")).isEmpty();
    assertThat(offsets.warnings()).isEmpty();
  }

  @Test
  void archiveWithoutOffsetsTopic_hasNoGroups(@TempDir Path other) {
    ArchivedGroupOffsets offsets = open(Archives.options(Fixtures.unpack("compacted", other)));

    assertThat(offsets.group("billing")).isEmpty();
    assertThat(offsets.warnings()).isEmpty();
  }

  @Test
  void missingConsumerOffsetsPartition_lookupFailsOnlyForGroupsStoredThere() {
    Directories.delete(archive.resolve("__consumer_offsets-1"));
    ArchivedGroupOffsets offsets = open();

    assertNotArchived(offsets, "billing");
    assertThat(offsets.group("g1")).isPresent();
    assertThat(offsets.group("g5")).as("hashes to the partition of g1").isEmpty();
    assertThat(offsets.groups()).hasSize(11);
  }

  @Test
  void lastConsumerOffsetsPartitionNotArchived_lookupOfGroupStoredThereFails() throws IOException {
    Directories.delete(archive.resolve("__consumer_offsets-3"));
    Files.delete(archive.resolve(OffsetCheckpoint.RECOVERY_POINT));
    Files.delete(archive.resolve(OffsetCheckpoint.HIGH_WATERMARK));
    ArchivedGroupOffsets offsets = open();

    assertThat(offsets.groups()).hasSize(12);
    assertNotArchived(offsets, "warm-up");
  }

  @Test
  void offsetsTopicExcludedOrMissingFromArchive_groupLookupFailsWithUnknownPartition() {
    assertNotArchived(open(Archives.withTopics(archive, Pattern.compile("t."))), "g1");

    for (int partition = 0; partition < 4; partition++) {
      Directories.delete(archive.resolve("__consumer_offsets-" + partition));
    }
    assertNotArchived(open(), "g1");
  }

  private static void assertNotArchived(ArchivedGroupOffsets offsets, String group) {
    assertThat(offsets.warnings()).singleElement().asString().contains("group list is incomplete");
    assertThatThrownBy(() -> offsets.group(group))
        .hasMessageContaining("__consumer_offsets that archive 'archive' lacks")
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.UNKNOWN_PARTITION));
  }
}
