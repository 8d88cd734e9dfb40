package io.whence.source.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.file.CleanShutdownMarker;
import io.whence.log.file.Damage;
import io.whence.log.file.EpochEntry;
import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.file.OffsetCheckpoint;
import io.whence.log.file.SegmentNames;
import io.whence.log.leader.TopicsFile;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.testkit.Fixtures;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lookups fail where they depend on a missing segment and stay exact elsewhere. */
class ArchiveMissingSegmentsTest {
  private static final String FIXTURE = "ordered-plain";
  private static final TopicPartition ORDERS = new TopicPartition("orders_i100000", 0);

  @TempDir private Path archive;
  private Path partition;

  @BeforeEach
  void unpack() {
    partition = Fixtures.unpack(FIXTURE, archive).resolve(ORDERS.toString());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 73, true",
    "73, 238, true",
    "556, 598, true",
    "0, 598, true",
    "73, 156, false",
    "556, 598, false",
    "0, 598, false"
  })
  void segmentFilesMissing_affectedOffsetsAreReportedAsUnreadable(
      long start, long end, boolean clean) throws IOException {
    if (!clean) {
      simulateCrash();
    }
    delete(start, end, List.of(SegmentNames.LOG));

    assertMissing(start, end);
  }

  @Test
  void lastSegmentAndItsIndexesMissing_isDetectedFromHighWatermarkCheckpoint() throws IOException {
    simulateCrash();
    delete(556, 598, SegmentNames.SEGMENT_SUFFIXES);

    assertThat(assertMissing(556, 598)).contains("log end offset 598", "found 556");
  }

  @Test
  void lastSegmentMissingWithoutCheckpoints_isDetectedFromItsIndexFile() throws IOException {
    simulateCrash();
    Files.delete(archive.resolve(OffsetCheckpoint.HIGH_WATERMARK));
    delete(556, 598, List.of(SegmentNames.LOG));

    assertMissing(556, 598);
  }

  @Test
  void staleHighWatermarkCheckpointOfEmbeddedSource_isIgnored() throws IOException {
    simulateCrash();
    checkpoint(OffsetCheckpoint.HIGH_WATERMARK, 9_000);
    Files.createFile(archive.resolve(TopicsFile.FILE_NAME));

    assertCompleteFrom(0);
  }

  @Test
  void partialBatchBelowHighWatermark_isReportedAsCorruptWithoutLoweringLogEnd()
      throws IOException {
    simulateCrash();
    Path last = SegmentNames.path(partition, 556, SegmentNames.LOG);
    Files.write(last, Arrays.copyOf(Files.readAllBytes(last), 70));

    LogSnapshot log = Archives.load(archive).snapshot(ORDERS);

    assertThat(log.highWatermark()).isEqualTo(598);
    assertThat(log.damages()).extracting(Damage::range).contains(new OffsetRange(556, 598));
  }

  @Test
  void brokerCrashedDuringRetention_noSegmentIsReportedMissing() throws IOException {
    simulateCrash();
    checkpoint(OffsetCheckpoint.HIGH_WATERMARK, 300);
    Files.move(
        SegmentNames.path(partition, 0, ".log"), SegmentNames.path(partition, 0, ".log.deleted"));

    assertCompleteFrom(73);
  }

  @Test
  void segmentsOnlyInTieredStorage_areReportedAsMissingInsteadOfDeleted() throws IOException {
    checkpoint(OffsetCheckpoint.LOG_START_OFFSET, 0);
    delete(0, 238, SegmentNames.SEGMENT_SUFFIXES);

    assertThat(assertMissing(0, 238)).contains("below offset 238", "remote (tiered) storage");
  }

  @Test
  void segmentsDeletedByRetentionAfterLastCheckpoint_areNotReportedMissing() throws IOException {
    simulateCrash();
    checkpoint(OffsetCheckpoint.LOG_START_OFFSET, 10);
    delete(0, 238, SegmentNames.SEGMENT_SUFFIXES);
    new LeaderEpochCheckpoint(partition.resolve(LeaderEpochCheckpoint.FILE_NAME))
        .write(List.of(new EpochEntry(0, 238)));

    assertCompleteFrom(238);
  }

  @Test
  void middleSegmentAndItsIndexesMissing_warnsUnlessRangeWasCompacted() throws IOException {
    delete(73, 156, SegmentNames.SEGMENT_SUFFIXES);
    assertThat(Archives.load(archive).warnings())
        .singleElement()
        .asString()
        .contains(ORDERS.toString(), "offsets [73, 156)");

    checkpoint(OffsetCheckpoint.CLEANER, 156);
    assertCompleteFrom(0);
  }

  private void simulateCrash() throws IOException {
    Files.delete(archive.resolve(CleanShutdownMarker.FILE_NAME));
    checkpoint(OffsetCheckpoint.RECOVERY_POINT, 0);
  }

  private void checkpoint(String name, long offset) throws IOException {
    new OffsetCheckpoint(archive.resolve(name)).write(Map.of(ORDERS, offset));
  }

  private void delete(long start, long end, List<String> suffixes) throws IOException {
    for (long base = start; base < end; base++) {
      for (String suffix : suffixes) {
        Files.deleteIfExists(SegmentNames.path(partition, base, suffix));
      }
    }
  }

  private void assertCompleteFrom(long start) {
    ArchiveSource source = Archives.load(archive);
    assertThat(source.warnings()).isEmpty();
    assertThat(source.snapshot(ORDERS).damages()).isEmpty();
    assertThat(source.snapshot(ORDERS).bounds(IsolationLevel.READ_UNCOMMITTED))
        .isEqualTo(new LogBounds(start, 598));
  }

  /** Compares lookups with a scan of the remaining records, and returns the only warning. */
  private String assertMissing(long start, long end) {
    ArchiveSource source = Archives.load(archive);
    LogSnapshot log = source.snapshot(ORDERS);
    OffsetRange lost = new OffsetRange(start, end);
    assertThat(log.bounds(IsolationLevel.READ_UNCOMMITTED)).isEqualTo(new LogBounds(0, 598));
    assertThat(log.damages()).extracting(Damage::range).containsExactly(lost);
    List<OracleRecord> all = Fixtures.records(FIXTURE, ORDERS.toString());
    List<OracleRecord> surviving =
        all.stream().filter(r -> r.offset() < start || r.offset() >= end).toList();
    new DamageComparison(log, surviving, List.of(lost))
        .compareAll(Stream.of(0, 100, 300, 570).map(i -> all.get(i).timestampMs()).toList());
    assertThat(source.warnings()).singleElement().asString().contains(ORDERS.toString());
    return source.warnings().get(0);
  }
}
