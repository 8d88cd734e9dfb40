package io.whence.resolve;

import static io.whence.model.Cancellation.NONE;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.Follower;
import io.whence.log.follower.LeaderOffsets;
import io.whence.log.index.OutdatedFiles;
import io.whence.log.index.PreloadEvents;
import io.whence.log.preload.Preload;
import io.whence.log.preload.PreloadOptions;
import io.whence.log.preload.PreloadSource;
import io.whence.log.segment.LogConfig;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetRange;
import io.whence.model.OffsetResolution;
import io.whence.model.Origin;
import io.whence.model.RecordTimes;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.BruteForce;
import io.whence.testkit.Directories;
import io.whence.testkit.KillHarness;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.LogEnvironments;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that lookups on preloaded replicas equal a brute-force scan, without reading a log file or
 * loading a block index.
 */
class PreloadedLogOracleTest {
  private static final int SMALL_SEGMENT_BYTES = 4_096;

  private final LogResolver resolver = new LogResolver();
  private final Random random = Seeds.random();
  private final List<byte[]> batches = new ArrayList<>();

  private int batchedWindows;
  private long nextOffset;
  private long nowMs = 1_000;

  @TempDir private Path directory;

  enum TimestampPattern {
    ORDERED,
    JITTERED,
    OUTLIERS,
    MISSING_TIMESTAMPS,
    FAR_OUT_OF_ORDER
  }

  enum Restart {
    NONE,
    CLEAN,
    CRASH,
    UPGRADE
  }

  @Test
  void orderedLogIndexedInMemory_lookupsEqualBruteForceWithoutReadingFiles() throws IOException {
    checkVariants(TimestampPattern.ORDERED, Restart.NONE, Restart.CLEAN);
  }

  @Test
  void outOfOrderLogIndexedInMemory_lookupsEqualBruteForceWithoutReadingFiles() throws IOException {
    checkVariants(TimestampPattern.JITTERED, Restart.UPGRADE);
    assertThat(batchedWindows).isPositive();
  }

  @Test
  void logFarOutOfOrder_countsEqualBruteForce() throws IOException {
    for (int variant = 0; variant < 8; variant++) {
      generate(TimestampPattern.FAR_OUT_OF_ORDER, (variant & 1) != 0, (variant & 2) != 0);
      check((variant & 4) != 0, Restart.CLEAN, 1 << 20);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag(Tags.SLOW)
  void anyTimestampPatternAndRestartType_inMemoryLookupsEqualBruteForce(TimestampPattern pattern)
      throws IOException {
    checkVariants(pattern, Restart.values());
  }

  @Test
  @Tag(Tags.SLOW)
  void sigkillDuringIndexUpgrade_lookupsStillEqualBruteForce() throws IOException {
    List<LeaderHistory> leaders = new ArrayList<>();
    List<LeaderOffsets> ends = new ArrayList<>();
    List<String> replicas = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      generate(TimestampPattern.values()[i % 4], (i & 4) != 0, (i & 8) != 0);
      leaders.add(LeaderHistory.of(batches));
      ends.add(
          new LeaderOffsets(0, nextOffset, Math.min(leaders.get(i).firstOpenOffset(), nextOffset)));
      Path replica = Files.createDirectories(directory.resolve(i + "/t-0"));
      FollowedLog log = open(replica, SMALL_SEGMENT_BYTES);
      for (byte[] batch : batches) {
        log.append(ByteBuffer.wrap(batch), ends.get(i));
      }
      log.close();
      OutdatedFiles.downgrade(replica, 1 + random.nextInt(2));
      replicas.add(replica.toString());
    }
    KillHarness upgrader = new KillHarness(Upgrader.class, replicas, directory.resolve("errors"));
    for (int opened = 1; opened < replicas.size(); opened += 4) {
      Duration delay = Duration.ofNanos(random.nextLong(5_000_000));
      assertThat(upgrader.killAfterLines(opened, delay).killed()).isTrue();
    }

    for (int i = 0; i < replicas.size(); i++) {
      FollowedLog log = open(Path.of(replicas.get(i)), SMALL_SEGMENT_BYTES);
      log.applyLeaderOffsets(ends.get(i));
      preload(log);
      BruteForce oracle = leaders.get(i).oracle(0, ends.get(i).lastStableOffset());
      assertThat(log.snapshot().highWatermark()).isEqualTo(ends.get(i).highWatermark());
      for (int query = 0; query < 60; query++) {
        checkTimes(log.snapshot(), oracle, IsolationLevel.values()[query % 2]);
        checkOffsets(log.snapshot(), oracle, IsolationLevel.values()[query % 2]);
      }
      log.close();
    }
  }

  /** Upgrades replicas, printing a line before each one, and then waits to be killed. */
  static final class Upgrader {
    private Upgrader() {}

    public static void main(String[] replicas) throws IOException, InterruptedException {
      for (String replica : replicas) {
        System.out.println(replica);
        preload(open(Path.of(replica), SMALL_SEGMENT_BYTES));
      }
      new CountDownLatch(1).await();
    }
  }

  private void checkVariants(TimestampPattern pattern, Restart... restarts) throws IOException {
    for (Restart restart : restarts) {
      for (int variant = 0; variant < 16; variant++) {
        generate(pattern, (variant & 1) != 0, (variant & 2) != 0);
        check((variant & 4) != 0, restart, (variant & 8) != 0 ? SMALL_SEGMENT_BYTES : 1 << 20);
      }
    }
  }

  private void check(boolean trimmed, Restart restart, int segmentBytes) throws IOException {
    LeaderHistory leader = LeaderHistory.of(batches);
    long stable = Math.min(leader.firstOpenOffset(), nextOffset);
    long start = trimmed ? random.nextLong(stable) : 0;
    Path replica = Files.createDirectory(directory.resolve("t-0"));
    FollowedLog log = open(replica, segmentBytes);
    for (byte[] batch : batches) {
      log.append(ByteBuffer.wrap(batch), new LeaderOffsets(0, nextOffset, stable));
    }
    log.applyLeaderOffsets(new LeaderOffsets(start, nextOffset, stable));
    log.advanceLogStartOffset(start);
    if (restart != Restart.NONE) {
      log = restart(log, replica, restart, segmentBytes);
      log.applyLeaderOffsets(new LeaderOffsets(start, nextOffset, stable));
      log.advanceLogStartOffset(start);
      preload(log);
    }
    LogSnapshot snapshot = log.snapshot();
    log.close();
    Directories.delete(replica);
    assertThatThrownBy(() -> TestLogs.offsets(snapshot)).isInstanceOf(WhenceException.class);

    BruteForce oracle = leader.oracle(start, stable);
    for (int i = 0; i < 60; i++) {
      checkTimes(snapshot, oracle, IsolationLevel.values()[i % 2]);
      checkOffsets(snapshot, oracle, IsolationLevel.values()[i % 2]);
    }
  }

  private FollowedLog restart(FollowedLog log, Path replica, Restart restart, int segmentBytes)
      throws IOException {
    Follower.flush(log);
    if (restart != Restart.CRASH) {
      log.close();
    }
    if (restart == Restart.UPGRADE) {
      OutdatedFiles.downgrade(replica, 1 + random.nextInt(2));
    }
    return open(replica, segmentBytes);
  }

  private static void preload(FollowedLog log) {
    Preload preload =
        new Preload(
            new PreloadOptions(1 << 30, PreloadOptions.Mode.ALL, 0),
            PreloadEvents.NOOP,
            Runnable::run);
    preload.add(
        new PreloadSource() {
          @Override
          public String name() {
            return "prod";
          }

          @Override
          public List<Log> preloadedLogs() {
            return List.of(new Log(new TopicPartition("t", 0), log.snapshot()));
          }
        });
    while (preload.runPass(Long.MAX_VALUE)) {}
  }

  private void checkTimes(LogSnapshot log, BruteForce oracle, IsolationLevel isolation) {
    long fromMs = random.nextLong(900, nowMs + 100);
    TimeWindow window =
        new TimeWindow(fromMs, fromMs + 1 + random.nextLong(random.nextBoolean() ? 3 : nowMs));
    WindowResolution found = resolver.resolveWindow(log, window, isolation, NONE);
    assertThat(BruteForce.comparable(found)).isEqualTo(oracle.resolveWindow(window, isolation));
    batchedWindows += Batches.requireConsistent(log, window, isolation) ? 1 : 0;
    TimeBuckets buckets = RandomQueries.buckets(fromMs, window.toMs(), random).orElseThrow();
    Histogram histogram = resolver.histogram(log, buckets, isolation, NONE);
    assertThat(histogram.counts()).isEqualTo(oracle.histogram(buckets, 0, isolation));
    assertThat(List.of(found.origin(), histogram.origin())).containsOnly(Origin.MEMORY);
  }

  private void checkOffsets(LogSnapshot log, BruteForce oracle, IsolationLevel isolation) {
    long offset = random.nextLong(nextOffset + 100);
    OffsetResolution found = resolver.resolveOffset(log, offset, isolation, NONE);
    assertThat(BruteForce.comparable(found)).isEqualTo(oracle.resolveOffset(offset, isolation));
    assertThat(found.origin()).isEqualTo(Origin.MEMORY);
    assertThat(resolver.summarizeUnread(log, offset, isolation, NONE))
        .isEqualTo(oracle.unread(offset, isolation));
    OffsetRange range =
        new OffsetRange(offset, offset + random.nextLong(random.nextBoolean() ? 3 : nextOffset));
    long[] times =
        oracle.visible(isolation).stream()
            .filter(r -> r.offset() >= offset && r.offset() < range.endOffset())
            .mapToLong(OracleRecord::timestampMs)
            .toArray();
    assertThat(resolver.countRecords(log, range, isolation, NONE)).isEqualTo(times.length);
    long[] timed = LongStream.of(times).filter(ms -> ms >= 0).sorted().toArray();
    assertThat(resolver.summarizeTimestamps(log, range, isolation, NONE))
        .isEqualTo(new RecordTimes(times.length, timed.length, timed.length == 0 ? -1 : timed[0]));
  }

  private long timestamp(TimestampPattern pattern) {
    boolean isRare = random.nextInt(200) == 0;
    return switch (pattern) {
      case ORDERED -> nowMs;
      case JITTERED -> nowMs - random.nextInt(100);
      case OUTLIERS -> isRare ? random.nextLong(2 * nowMs) : nowMs;
      case MISSING_TIMESTAMPS -> isRare ? -1 : nowMs;
      case FAR_OUT_OF_ORDER ->
          isRare ? -1 : random.nextInt(3) == 0 ? random.nextLong(nowMs) : nowMs;
    };
  }

  private void generate(TimestampPattern pattern, boolean compacted, boolean transactional) {
    batches.clear();
    nextOffset = 0;
    nowMs = 1_000;
    int recordsPerTime = 1 << random.nextInt(7);
    boolean farOutOfOrder = pattern == TimestampPattern.FAR_OUT_OF_ORDER;
    nowMs += farOutOfOrder ? 60_000 : 0;
    for (int batchesLeft = random.nextInt(20, 200) + (farOutOfOrder ? 300 : 0);
        batchesLeft > 0;
        batchesLeft--) {
      BatchBuilder batch = BatchBuilder.batch(nextOffset);
      int delta = 0;
      for (int records = random.nextInt(1, 40); records > 0; records--) {
        nowMs += random.nextInt(recordsPerTime) == 0 ? random.nextInt(1, 9) : 0;
        delta += compacted ? random.nextInt(3) : 0;
        batch.recordAt(delta++, timestamp(pattern));
      }
      nextOffset += delta;
      batches.add((transactional ? batch.producer(7, 0).transactional() : batch).build());
      // The last transaction stays open.
      if (transactional && batchesLeft > 1) {
        batches.add(
            random.nextInt(4) == 0
                ? BatchBuilder.abort(nextOffset++, 7, 0, nowMs)
                : BatchBuilder.commit(nextOffset++, 7, 0, nowMs));
      }
    }
  }

  private static FollowedLog open(Path replica, int segmentBytes) throws IOException {
    return FollowedLog.open(
        replica,
        new TopicPartition("t", 0),
        LogConfig.of(Map.of("segment.bytes", String.valueOf(segmentBytes))),
        LogEnvironments.of(
            new ManualClock(1), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP),
        "prod",
        0);
  }

  @Test
  void segmentIndexEvicted_windowLookupReadsSegmentOnlyIfWindowEndsInsideIt() throws IOException {
    try (TestLogs.Loaded loaded =
        new WrittenLog(directory).write("0:10 1:20 || 2:50 3:30 4:40 || 5:60 6:70").load()) {
      Files.delete(directory.resolve("%020d.log".formatted(0)));
      Files.delete(directory.resolve("%020d.log".formatted(5)));
      loaded.log().segment(1).slot().evict();
      WindowResolution spanningWindow =
          resolver.resolveWindow(loaded.log(), new TimeWindow(15, 65), READ_UNCOMMITTED, NONE);
      assertThat(spanningWindow.recordCount()).isEqualTo(5);
      assertThat(spanningWindow.origin()).isEqualTo(Origin.MEMORY);
      WindowResolution windowEndingInSegment =
          resolver.resolveWindow(loaded.log(), new TimeWindow(15, 35), READ_UNCOMMITTED, NONE);
      assertThat(windowEndingInSegment.range()).isEqualTo(new OffsetRange(1, 4));
      assertThat(windowEndingInSegment.outsideCount()).isEqualTo(1);
      assertThat(windowEndingInSegment.origin()).isEqualTo(Origin.LOG_SCAN);
    }
  }
}
