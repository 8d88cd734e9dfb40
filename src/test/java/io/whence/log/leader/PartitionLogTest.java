package io.whence.log.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.log.index.TimestampHealth;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.Outcome;
import io.whence.model.Position.AtOrAfter;
import io.whence.model.Position.Latest;
import io.whence.model.Resolution;
import io.whence.model.TimestampType;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PartitionLogTest {
  private static final long NOW = 1_700_000_000_000L;

  private final ManualClock clock = new ManualClock(NOW);
  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(CompressionCodec.class)
  void append_withEachCompressionCodec_recordsAreReadableAfterRestartOrCrash(
      CompressionCodec codec) {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "index.interval.bytes", 100)) {
      testLog.codec = codec;
      testLog.append(500);
      testLog.append(100, 900, 200);
      testLog.append(900, 300);
      testLog.assertExact();
      testLog.reopen().assertExact();
      testLog.append(50, 1000);
      testLog.load().assertExact();
      assertThat(testLog.append(7).startOffset()).isEqualTo(8);
      testLog.reopen().assertExact();
      assertThat(testLog.warnings).isEmpty();
    }
  }

  @Test
  void emptyLog_servesLookupsBeforeAndAfterReopen() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.assertExact();
      testLog.reopen().assertExact();
      assertThat(testLog.snapshot().highWatermark()).isZero();
      assertThat(testLog.append(1)).isEqualTo(new OffsetRange(0, 1));
    }
  }

  @Test
  void append_whileFlushIsBlocked_isNotVisibleToReadersUntilFlushCompletes() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.append(LongStream.range(0, 10).toArray());
      testLog.holdFlushes();
      CompletableFuture<OffsetRange> pending = testLog.appendAsync(10, 11, 12);

      assertThat(pending).isNotDone();
      assertThat(testLog.snapshot().highWatermark()).isEqualTo(10);
      testLog.assertExact();

      testLog.releaseFlushes();
      assertThat(pending).isCompletedWithValue(new OffsetRange(10, 13));
      assertThat(testLog.snapshot().highWatermark()).isEqualTo(13);
    }
  }

  @Test
  void manyAppendsWhileFlushIsBlocked_shareOneFsync() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.holdFlushes();
      List<CompletableFuture<OffsetRange>> pending = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        pending.add(testLog.appendAsync(i, i));
      }
      assertThat(pending).noneMatch(CompletableFuture::isDone);
      testLog.releaseFlushes();

      for (int i = 0; i < 50; i++) {
        assertThat(pending.get(i)).isCompletedWithValue(new OffsetRange(2 * i, 2 * i + 2));
      }
      assertThat(testLog.flushedBatches).containsExactly(50);
    }
  }

  @Test
  void append_fromManyThreads_assignsContiguousOffsetsAndLosesNothing() throws Exception {
    int threads = 4;
    int appends = 100;
    List<CompletableFuture<OffsetRange>> futures = new ArrayList<>();
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 4096)) {
      List<CompletableFuture<List<CompletableFuture<OffsetRange>>>> workers = new ArrayList<>();
      for (int t = 0; t < threads; t++) {
        workers.add(
            CompletableFuture.supplyAsync(
                () -> {
                  List<CompletableFuture<OffsetRange>> threadAppends = new ArrayList<>();
                  for (int i = 0; i < appends; i++) {
                    threadAppends.add(testLog.appendAsync(7, 8));
                  }
                  return threadAppends;
                },
                pool));
      }
      for (var worker : workers) {
        futures.addAll(worker.get(60, TimeUnit.SECONDS));
      }
      List<Long> starts = futures.stream().map(f -> f.join().startOffset()).sorted().toList();
      assertThat(starts)
          .isEqualTo(LongStream.range(0, threads * appends).map(i -> 2 * i).boxed().toList());
      for (long start : starts) {
        testLog.expect(new OffsetRange(start, start + 2), 7, 8);
      }
      testLog.assertExact();
      testLog.load().assertExact();
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void snapshot_isUnaffectedByLaterAppendsSegmentRollsAndRecordDeletion() throws Exception {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      for (int i = 0; i < 20; i++) {
        testLog.append(1000 - i, i);
      }
      LogSnapshot before = testLog.snapshot();
      List<OracleRecord> recordsBefore = List.copyOf(testLog.records);
      for (int i = 0; i < 40; i++) {
        testLog.append(5000 + i);
      }
      testLog.trim(45);

      LeaderLogFixture.assertExact(before, recordsBefore);
      testLog.assertExact();
      assertThat(testLog.deletions).isNotEmpty();
    }
  }

  @Test
  void append_largerThanSegment_isRejectedAndWritesNothing() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "segment.bytes", 1024)) {
      WhenceException failure = testLog.failingAppend(new long[100]);

      assertThat(failure.reason()).isEqualTo(ErrorReason.RECORD_TOO_LARGE);
      assertThat(failure.getMessage()).contains("segment.bytes");
      testLog.append(5);
      assertThat(testLog.baseOffsets()).containsExactly(0L);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void append_overMaxMessageBytes_isRejected() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "max.message.bytes", 200)) {
      testLog.append(1);
      WhenceException failure = testLog.failingAppend(1, 2, 3, 4, 5, 6, 7);

      assertThat(failure.reason()).isEqualTo(ErrorReason.RECORD_TOO_LARGE);
      assertThat(failure.metadata()).containsEntry("limit_bytes", "200");
      assertThat(testLog.append(2).startOffset()).isEqualTo(1);
      testLog.assertExact();
    }
  }

  @Test
  void indexesOfClosedSegments_matchKafkaFormat() throws Exception {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory, "index.interval.bytes", 0)) {
      testLog.append(1, 0);
      testLog.append(2);
    }
    // With an index interval of 0, the second batch gets the entry (timestamp 2, offset 2). That is
    // also the maximum timestamp, so no final entry is added.
    byte[] times =
        java.nio.file.Files.readAllBytes(directory.resolve("0".repeat(20) + ".timeindex"));
    assertThat(times).containsExactly(0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 2);
    assertThat(java.nio.file.Files.size(directory.resolve("0".repeat(20) + ".index"))).isEqualTo(8);
  }

  @Test
  void append_logAppendTimeTopic_replacesProducerTimestampsWithServerTime() {
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "message.timestamp.type", "LogAppendTime")) {
      testLog.setClock(5000);
      OffsetRange range = testLog.appendAsync(4_070_908_800_000L, -1, 3).join();
      for (long offset = range.startOffset(); offset < range.endOffset(); offset++) {
        testLog.records.add(
            new OracleRecord(
                offset, 5000, TimestampType.LOG_APPEND_TIME, 0, OracleRecord.Kind.DATA));
      }
      testLog.assertExact();
      testLog.reopen().assertExact();
    }
  }

  @Test
  void append_withoutTimestamp_usesCurrentTime() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.setClock(777);
      OffsetRange range = testLog.appendAsync(-1).join();
      testLog.expect(range, 777);
      testLog.reopen().assertExact();
    }
  }

  @Test
  void append_timestampOutsideAllowedRange_failsWithErrorIdentifyingTheRecord() {
    try (LeaderLogFixture testLog =
        LeaderLogFixture.open(
            directory,
            "message.timestamp.before.max.ms",
            100,
            "message.timestamp.after.max.ms",
            3_600_000)) {
      testLog.setClock(1_700_000_000_000L);
      long now = 1_700_000_000_000L;
      testLog.append(now - 100, now + 3_600_000);
      WhenceException nanos = testLog.failingAppend(now, now, 1_700_000_000_000_000_000L);
      WhenceException old = testLog.failingAppend(now - 101);
      WhenceException largest = testLog.failingAppend(now, Long.MAX_VALUE);

      assertThat(nanos.reason()).isEqualTo(ErrorReason.INVALID_TIMESTAMP);
      assertThat(nanos.metadata()).containsEntry("record_index", "2");
      assertThat(old.metadata()).containsEntry("record_index", "0");
      assertThat(largest.metadata()).containsEntry("record_index", "1");
      assertThat(testLog.snapshot().highWatermark()).isEqualTo(2);
    }
  }

  @Test
  void append_afterFlushExecutorShutsDown_stillCompletes() {
    try (LeaderLogFixture testLog = LeaderLogFixture.open(directory)) {
      testLog.rejecting = true;
      assertThat(testLog.appendAsync(1, 2)).isCompletedWithValue(new OffsetRange(0, 2));
    }
  }

  @Test
  void append_afterClose_isRejectedAndLogStaysIntact() {
    LeaderLogFixture testLog = LeaderLogFixture.open(directory);
    testLog.append(1);
    testLog.close();
    testLog.close();

    assertThat(testLog.failingAppend(2).reason()).isEqualTo(ErrorReason.DRAINING);
    testLog.load().assertExact();
    testLog.close();
  }

  @Test
  void close_withPendingAppends_completesAppendsBeforeClosing() throws Exception {
    LeaderLogFixture testLog = LeaderLogFixture.open(directory);
    testLog.holdFlushes();
    CompletableFuture<OffsetRange> pending = testLog.appendAsync(1, 2);
    CompletableFuture<Void> closing = CompletableFuture.runAsync(testLog::close);
    testLog.releaseFlushes();
    closing.get(60, TimeUnit.SECONDS);

    assertThat(pending).isCompletedWithValue(new OffsetRange(0, 2));
    testLog.expect(new OffsetRange(0, 2), 1, 2);
    testLog.load().assertExact();
    testLog.close();
  }

  @Test
  void latestOffset_excludesRecordsThatAreNotYetFsynced() {
    try (ManualClockLog log = open()) {
      for (int i = 0; i < 10; i++) {
        log.append(NOW);
      }
      log.pauseDisk();
      CompletableFuture<OffsetRange> pending = log.append(NOW + 1, NOW + 2, NOW + 3);

      assertThat(log.resolve(new Latest()).offset()).isEqualTo(10);
      assertThat(log.resolve(new AtOrAfter(NOW + 1)).outcome()).isEqualTo(Outcome.AFTER_END);
      assertThat(pending).isNotDone();

      log.resumeDisk();
      assertThat(log.resolve(new Latest()).offset()).isEqualTo(13);
      assertThat(log.resolve(new AtOrAfter(NOW + 1)).offset()).isEqualTo(10);
      assertThat(pending).isCompletedWithValue(new OffsetRange(10, 13));
    }
  }

  @Test
  void lookup_timestampAfterLastRecord_returnsLogEndOffset() {
    try (ManualClockLog log = open()) {
      for (int i = 0; i < 10; i++) {
        log.append(NOW);
      }
      Resolution result = log.resolve(new AtOrAfter(NOW + 1));
      log.append(NOW + 1);

      assertThat(result.outcome()).isEqualTo(Outcome.AFTER_END);
      assertThat(result.bounds().endOffset()).isEqualTo(10);
      assertThat(log.resolve(new AtOrAfter(NOW + 1)).offset()).isEqualTo(10);
    }
  }

  @Test
  void logAppendTimeTopic_ignoresFutureProducerTimestamp() {
    long in2099 = 4_070_908_800_000L;
    try (ManualClockLog log = open("message.timestamp.type", "LogAppendTime")) {
      log.append(in2099, in2099 + 1);

      Resolution result = log.resolve(new AtOrAfter(NOW - 1000));
      assertThat(result.offset()).isZero();
      assertThat(Objects.requireNonNull(result.record()).timestampMs()).isEqualTo(NOW);
      assertThat(log.resolve(new AtOrAfter(NOW + 1)).outcome()).isEqualTo(Outcome.AFTER_END);
      TimestampHealth times = log.log().snapshot().segments().get(0).timestamps();
      assertThat(times.minTimestampMs()).hasValue(NOW);
      assertThat(times.maxTimestampMs()).hasValue(NOW);
    }
  }

  @Test
  void append_timestampInNanoseconds_failsWithErrorIdentifyingTheRecord() {
    try (ManualClockLog log = open()) {
      CompletableFuture<OffsetRange> append = log.append(NOW, 1_700_000_000_000_000_000L);

      assertThat(append).isCompletedExceptionally();
      assertThatThrownBy(append::join)
          .isInstanceOf(CompletionException.class)
          .cause()
          .isInstanceOfSatisfying(
              WhenceException.class,
              failure -> {
                assertThat(failure.reason()).isEqualTo(ErrorReason.INVALID_TIMESTAMP);
                assertThat(failure.metadata()).containsEntry("record_index", "1");
              });
      assertThat(log.resolve(new Latest()).offset()).isZero();
    }
    try (ManualClockLog log = open("message.timestamp.after.max.ms", Long.MAX_VALUE)) {
      log.append(NOW, 1_700_000_000_000_000_000L);
      assertThat(log.resolve(new AtOrAfter(NOW + 1)).offset()).isEqualTo(1);
    }
  }

  private ManualClockLog open(Object... settings) {
    return ManualClockLog.withSmallSegments(directory, clock, settings);
  }
}
