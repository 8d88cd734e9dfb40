package io.whence.log;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.file.SegmentNames;
import io.whence.log.follower.Follower;
import io.whence.log.leader.LeaderLogFixture;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.testkit.BatchBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Decompressing a large batch requires a process-wide permit. Every kind of reader must release
 * that permit, whether it succeeds or fails.
 */
class LargeBatchReadersTest {
  private static final byte[] LARGE = large().build();
  private static final byte[] SMALL = BatchBuilder.batch(2).records(7, 8).build();

  @TempDir private Path directory;
  private TestLogs.Loaded archive;

  private static BatchBuilder large() {
    return BatchBuilder.batch(0)
        .record(new SourceRecord(5, null, new byte[17 << 20], List.of()))
        .record(6)
        .codec(CompressionCodec.ZSTD);
  }

  @BeforeEach
  void load() throws IOException {
    archive = TestLogs.loadArchive(directory("other"), 0);
  }

  @AfterEach
  void close() {
    archive.close();
  }

  private Path directory(String name) throws IOException {
    Path created = Files.createDirectories(directory.resolve(name));
    Path file = SegmentNames.path(created, 0, SegmentNames.LOG);
    Files.write(file, Follower.joined(LARGE, SMALL).array());
    return created;
  }

  /** Asserts that another thread can read a large batch. */
  private void assertPermitIsFree() throws Exception {
    CompletableFuture<List<Long>> read =
        CompletableFuture.supplyAsync(() -> TestLogs.offsets(archive.log()));
    assertThat(read.get(50, SECONDS)).containsExactly(0L, 1L, 2L, 3L);
  }

  @Test
  void loadingLogWithLargeBatch_releasesDecompressionPermit() throws Exception {
    try (TestLogs.Loaded loaded = TestLogs.load(directory("log"), 1, 0)) {
      assertThat(loaded.log().highWatermark()).isEqualTo(4);
      assertPermitIsFree();
    }
  }

  @Test
  void readStoppingInsideLargeBatch_releasesDecompressionPermit() throws Exception {
    assertThat(archive.log().read(0, 1, 100, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE))
        .hasSize(1);
    assertPermitIsFree();
  }

  @Test
  void visitorThrowingInsideLargeBatch_releasesDecompressionPermit() throws Exception {
    RecordVisitor throwing =
        (batch, record) -> {
          throw new IllegalStateException("a test");
        };
    assertThatThrownBy(() -> archive.log().readAll(0, throwing, Cancellation.NONE))
        .hasMessage("a test");
    assertPermitIsFree();
  }

  @Test
  void replicatingLargeBatch_releasesDecompressionPermit() throws Exception {
    byte[] damaged = large().lastOffsetDelta(0).build();
    try (Follower follower = Follower.open(directory.resolve("log"), 0)) {
      follower.append(damaged);
      assertPermitIsFree();
    }
    try (Follower follower = Follower.open(directory.resolve("next"), 0).append(LARGE, SMALL)) {
      assertThat(follower.offsets(IsolationLevel.READ_UNCOMMITTED)).containsExactly(0L, 1L, 2L, 3L);
      assertPermitIsFree();
    }
  }

  @Test
  void compactingLargeBatch_releasesDecompressionPermit() throws Exception {
    directory("log");
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(directory.resolve("log"), "segment.bytes", 1024)) {
      testLog.appendValue(
          new byte[600], 9); // The active segment is not compacted, so a later one must exist.
      assertThat(testLog.log().compact((batch, record) -> record.offset() != 1)).isEqualTo(1);
      assertPermitIsFree();
      assertThat(TestLogs.offsets(testLog.snapshot())).containsExactly(0L, 2L, 3L, 4L);
    }
  }
}
