package io.whence.commit.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Group;
import io.whence.commit.format.OffsetValue;
import io.whence.commit.format.OffsetsKey;
import io.whence.record.SourceRecord;
import io.whence.source.archive.ArchiveOptions;
import io.whence.source.archive.ArchiveProgress;
import io.whence.source.archive.ArchiveSource;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Fixtures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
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
    return open(ArchiveOptions.of(List.of(archive)));
  }

  private static ArchivedGroupOffsets open(ArchiveOptions options) {
    ArchiveSource source = ArchiveSource.open("archive", options, InstantSource.system());
    source.load(Runnable::run, ArchiveProgress.NOOP).toCompletableFuture().join();
    return new ArchivedGroupOffsets(source);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, -2, Long.MIN_VALUE})
  void negativeCommit_replacesTheOffsetWithNone(long offset) throws IOException {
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
}
