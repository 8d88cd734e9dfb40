package io.whence.resolve;

import static io.whence.model.Cancellation.NONE;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedEnds;
import io.whence.log.follower.FollowedLog;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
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
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ordered replicas must equal brute force without reading a log or loading a block index. */
class OrderedLogOracleTest {
  private final LogResolver resolver = new LogResolver();
  private final Random random = Seeds.random(this);
  private final List<byte[]> batches = new ArrayList<>();
  private long nextOffset;
  private long nowMs = 1_000;

  @TempDir private Path directory;

  @Test
  void orderedReplicas_afterTheirFilesAreDeleted_equalBruteForce() throws IOException {
    for (int variant = 0; variant < 32; variant++) {
      generate((variant & 1) != 0, (variant & 2) != 0);
      check((variant & 4) != 0, (variant & 8) != 0, (variant & 16) != 0 ? 4_096 : 1 << 20);
    }
  }

  private void check(boolean trimmed, boolean restarted, int segmentBytes) throws IOException {
    LeaderHistory leader = LeaderHistory.of(batches);
    long stable = Math.min(leader.firstOpenOffset(), nextOffset);
    long start = trimmed ? random.nextLong(stable) : 0;
    Path replica = Files.createDirectory(directory.resolve("t-0"));
    FollowedLog log = open(replica, segmentBytes);
    for (byte[] batch : batches) {
      log.append(ByteBuffer.wrap(batch), new FollowedEnds(0, nextOffset, stable));
    }
    log.confirm(new FollowedEnds(start, nextOffset, stable));
    log.raiseStart(start);
    if (restarted) {
      log.close();
      log = open(replica, segmentBytes);
      log.confirm(new FollowedEnds(start, nextOffset, stable));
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

  private void checkTimes(LogSnapshot log, BruteForce oracle, IsolationLevel isolation) {
    long fromMs = random.nextLong(900, nowMs + 100);
    TimeWindow window =
        new TimeWindow(fromMs, fromMs + 1 + random.nextLong(random.nextBoolean() ? 3 : nowMs));
    WindowResolution found = resolver.resolveWindow(log, window, isolation, NONE);
    assertThat(BruteForce.comparable(found)).isEqualTo(oracle.resolveWindow(window, isolation));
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
    assertThat(resolver.unread(log, offset, isolation, NONE))
        .isEqualTo(oracle.unread(offset, isolation));
    OffsetRange range =
        new OffsetRange(offset, offset + random.nextLong(random.nextBoolean() ? 3 : nextOffset));
    long[] times =
        oracle.visible(isolation).stream()
            .filter(r -> r.offset() >= offset && r.offset() < range.endOffset())
            .mapToLong(OracleRecord::timestampMs)
            .toArray();
    assertThat(resolver.countRecords(log, range, isolation, NONE)).isEqualTo(times.length);
    assertThat(resolver.times(log, range, isolation, NONE))
        .isEqualTo(new RecordTimes(times.length, times.length, times.length == 0 ? -1 : times[0]));
  }

  private void generate(boolean compacted, boolean transactional) {
    batches.clear();
    nextOffset = 0;
    nowMs = 1_000;
    int recordsPerTime = 1 << random.nextInt(7);
    for (int left = random.nextInt(20, 200); left > 0; left--) {
      BatchBuilder batch = BatchBuilder.batch(nextOffset);
      int delta = 0;
      for (int records = random.nextInt(1, 40); records > 0; records--) {
        nowMs += random.nextInt(recordsPerTime) == 0 ? random.nextInt(1, 9) : 0;
        delta += compacted ? random.nextInt(3) : 0;
        batch.recordAt(delta++, nowMs);
      }
      nextOffset += delta;
      batches.add((transactional ? batch.producer(7, 0).transactional() : batch).build());
      // The last transaction stays open.
      if (transactional && left > 1) {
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
        new LogEnvironment(
            new ManualClock(1), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP),
        "prod",
        0);
  }

  @Test
  void oneDisorderedSegment_isReadOnlyIfTheWindowEndsInIt() throws IOException {
    try (TestLogs.Loaded loaded =
        new WrittenLog(directory).write("0:10 1:20 || 2:50 3:30 4:40 || 5:60 6:70").load()) {
      Files.delete(directory.resolve("%020d.log".formatted(0)));
      Files.delete(directory.resolve("%020d.log".formatted(5)));
      WindowResolution across =
          resolver.resolveWindow(loaded.log(), new TimeWindow(15, 65), READ_UNCOMMITTED, NONE);
      assertThat(across.recordCount()).isEqualTo(5);
      assertThat(across.origin()).isEqualTo(Origin.MEMORY);
      WindowResolution into =
          resolver.resolveWindow(loaded.log(), new TimeWindow(15, 35), READ_UNCOMMITTED, NONE);
      assertThat(into.range()).isEqualTo(new OffsetRange(1, 4));
      assertThat(into.outsideCount()).isEqualTo(1);
      assertThat(into.origin()).isEqualTo(Origin.LOG_SCAN);
    }
  }
}
