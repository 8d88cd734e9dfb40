package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.log.file.SegmentNames;
import io.whence.model.OffsetRange;
import io.whence.model.Outcome;
import io.whence.model.Position.AtOrAfter;
import io.whence.model.Position.Earliest;
import io.whence.model.Position.Latest;
import io.whence.model.Resolution;
import io.whence.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which segments retention deletes. By default, each append rolls a new segment. */
class RetentionTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final String ANY_TIME = "9223372036854775807";

  private final ManualClock clock = new ManualClock(NOW);
  private ManualClockLog log;

  @TempDir Path directory;

  @BeforeEach
  void openLog() {
    log = ManualClockLog.withSmallSegments(directory, clock, "retention.ms", HOUR);
  }

  @AfterEach
  void closeLog() {
    log.close();
  }

  @Test
  void retention_keepsSegmentUntilItsNewestRecordExpires() {
    log.append(NOW - 2 * HOUR, NOW - HOUR / 2);
    log.append(NOW);

    log.retainAfter(HOUR / 2);
    assertThat(log.baseOffsets()).containsExactly(0L, 2L);

    log.retainAfter(1);
    assertThat(log.baseOffsets()).containsExactly(2L);
    assertThat(log.log().snapshot().logStartOffset()).isEqualTo(2);
    assertThat(log.events()).containsExactly("trimmed 2 retention");
  }

  @Test
  void retention_allRecordsExpired_leavesOneEmptySegmentAtLogEnd() {
    log.append(NOW, NOW);
    log.append(NOW);

    log.retainAfter(HOUR + 1);

    assertThat(log.baseOffsets()).containsExactly(3L);
    assertThat(log.log().snapshot().logStartOffset()).isEqualTo(3);
    assertThat(log.log().snapshot().highWatermark()).isEqualTo(3);
    assertThat(log.log().snapshot().sizeBytes()).isZero();
  }

  @Test
  void retention_segmentHasRecentUnflushedRecord_doesNotDeleteSegment() {
    reopen("retention.ms", HOUR, "segment.bytes", 1 << 20);
    log.append(NOW);
    log.pauseDisk();
    CompletableFuture<OffsetRange> recentAppend = log.append(NOW + HOUR);

    log.retainAfter(HOUR + 1);
    log.resumeDisk();

    assertThat(recentAppend).isCompletedWithValue(new OffsetRange(1, 2));
    assertThat(log.baseOffsets()).containsExactly(0L);
    assertThat(log.log().snapshot().logStartOffset()).isZero();
  }

  @Test
  void retention_emptyLastSegment_isNeverDeleted() {
    log.append(NOW);
    log.retainAfter(HOUR + 1);

    log.retainAfter(1000 * HOUR);

    assertThat(log.baseOffsets()).containsExactly(1L);
    assertThat(log.events()).containsExactly("trimmed 1 retention");
  }

  @Test
  void retention_deletedRecords_stayDeletedAfterReopen() {
    log.append(NOW);
    log.append(NOW + 5);
    log.retainAfter(HOUR + 1);
    log.close();

    log = ManualClockLog.withSmallSegments(directory, clock, "retention.ms", HOUR);

    assertThat(log.baseOffsets()).containsExactly(1L);
    assertThat(log.log().snapshot().logStartOffset()).isEqualTo(1);
    assertThat(log.append(NOW)).isCompletedWithValueMatching(range -> range.startOffset() == 2);
  }

  @Test
  void retention_firstSegmentNotExpired_keepsLaterExpiredSegments() {
    log.append(NOW + HOUR);
    log.append(NOW);
    log.append(NOW + HOUR);

    log.retainAfter(HOUR + 1);

    assertThat(log.baseOffsets()).containsExactly(0L, 1L, 2L);
  }

  @Test
  void retention_withoutTimeLimit_keepsAllSegments() {
    reopen("retention.ms", -1);
    log.append(0);

    log.retainAfter(1_000_000 * HOUR);

    assertThat(log.baseOffsets()).containsExactly(0L);
  }

  @Test
  void retention_oldFileModificationTime_doesNotExpireRecentRecords() throws IOException {
    log.append(NOW);
    log.append(NOW);
    for (long base : log.baseOffsets()) {
      Files.setLastModifiedTime(
          SegmentNames.path(directory, base, SegmentNames.LOG), FileTime.fromMillis(0));
    }

    log.retainAfter(HOUR);

    assertThat(log.baseOffsets()).containsExactly(0L, 1L);
  }

  @Test
  void retention_futureTimestamp_blocksDeletionAndNotifiesListener() {
    reopen("retention.ms", HOUR, "message.timestamp.after.max.ms", ANY_TIME);
    log.append(NOW, NOW + 1_000_000 * HOUR);
    log.append(NOW);

    log.retainAfter(2 * HOUR);

    assertThat(log.baseOffsets()).containsExactly(0L, 2L);
    assertThat(log.events()).containsExactly("retentionBlocked 0 " + (NOW + 1_000_000 * HOUR));
  }

  @Test
  void retention_futureTimestampsIgnored_deletesSegmentOnceItsOtherRecordsExpire() {
    reopen(
        "retention.ms",
        HOUR,
        "message.timestamp.after.max.ms",
        ANY_TIME,
        "retention.future.timestamps",
        "ignore");
    log.append(NOW, NOW + 1_000_000 * HOUR);
    log.append(Long.MAX_VALUE);

    log.retainAfter(HOUR);
    assertThat(log.baseOffsets()).containsExactly(0L, 2L);

    log.retainAfter(1);
    assertThat(log.baseOffsets()).containsExactly(2L);
    assertThat(log.events()).containsExactly("trimmed 2 retention");
  }

  @Test
  void retention_logExceedsRetentionBytes_keepsAtLeastThatManyBytes() {
    log.append(NOW);
    long size = log.log().snapshot().sizeBytes();
    reopen("retention.bytes", 2 * size, "retention.ms", -1);
    for (int i = 0; i < 3; i++) {
      log.append(NOW);
    }

    log.retainAfter(0);
    assertThat(log.baseOffsets()).containsExactly(2L, 3L);

    log.append(NOW, NOW);
    log.retainAfter(0);
    assertThat(log.baseOffsets()).containsExactly(3L, 4L);
    assertThat(log.log().snapshot().sizeBytes()).isGreaterThanOrEqualTo(2 * size);
  }

  @Test
  void retention_zeroRetentionBytes_leavesOneEmptySegment() {
    reopen("retention.bytes", 0, "retention.ms", -1);
    log.append(NOW);
    log.append(NOW);

    log.retainAfter(0);
    log.retainAfter(0);

    assertThat(log.baseOffsets()).containsExactly(2L);
    assertThat(log.log().snapshot().sizeBytes()).isZero();
  }

  @Test
  void retention_snapshotTakenBeforeDeletion_staysReadable() {
    log.append(NOW);
    log.append(NOW);
    LogSnapshot before = log.log().snapshot();

    log.retainAfter(HOUR + 1);

    assertThat(before.logStartOffset()).isZero();
    assertThat(TestLogs.offsets(before)).isEqualTo(List.of(0L, 1L));
    assertThat(TestLogs.offsets(log.log().snapshot())).isEmpty();
  }

  @Test
  void allRecordsExpired_earliestOffsetEqualsLatestOffset() {
    for (int i = 0; i < 10; i++) {
      log.append(NOW);
    }

    log.retainAfter(HOUR + 1);

    assertThat(log.resolve(new Earliest()).offset()).isEqualTo(10);
    assertThat(log.resolve(new Latest()).offset()).isEqualTo(10);
    Resolution result = log.resolve(new AtOrAfter(0));
    assertThat(result.outcome()).isEqualTo(Outcome.EMPTY);
    assertThat(result.bounds().endOffset()).isEqualTo(10);
    assertThat(result.affectedByDeletion()).isTrue();
  }

  private void reopen(Object... settings) {
    log.close();
    log = ManualClockLog.withSmallSegments(directory, clock, settings);
  }
}
