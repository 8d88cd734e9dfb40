package io.whence.log.follower;

import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.AbortedTransactions;
import io.whence.log.DeletionTracker;
import io.whence.log.LogSnapshot;
import io.whence.log.RangeStatistics;
import io.whence.log.TestLogs;
import io.whence.log.index.TimestampHealth;
import io.whence.log.leader.ManualClockLog;
import io.whence.model.Cancellation;
import io.whence.model.Position;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.record.SourceRecord;
import io.whence.remote.FakeBrokers;
import io.whence.remote.ScanLimits;
import io.whence.remote.UnindexedSource;
import io.whence.remote.ViewOracle;
import io.whence.resolve.Batches;
import io.whence.resolve.CombinedView;
import io.whence.resolve.LogResolver;
import io.whence.resolve.LogView;
import io.whence.resolve.WrittenLog;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.DeletionWarnings;
import io.whence.testkit.ManualClock;
import io.whence.testkit.Seeds;
import io.whence.testkit.TrimmedLog;
import io.whence.testkit.TrimmedLog.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the warnings about deleted and untimed records on every kind of log. */
class DeletionWarningsTest {
  private static final int LOGS = Integer.getInteger("whence.oracle.logs", 4);
  private static final long MINUTE = 60_000;
  private static final long BASE_MS = 1_700_000_000_000L;
  private static final int BATCH_SIZE = 40;

  @TempDir private Path temp;

  /** Evaluates a condition on one view of a log. */
  private interface Source extends Function<Predicate<LogView>, Boolean> {}

  @ParameterizedTest
  @EnumSource(Shape.class)
  void randomWindows_areFlaggedIfTheyLostARecord(Shape shape) throws IOException {
    Random random = Seeds.random();
    DeletionWarnings warnings = new DeletionWarnings();
    for (int i = 0; i < LOGS; i++) {
      TrimmedLog log = TrimmedLog.random(shape, BASE_MS, random);
      forEachSource(
          log,
          (name, source) -> {
            for (int n = 0; n < 30; n++) {
              TimeWindow window = log.randomWindow(random);
              warnings.check(name, log, window, isFlagged(source, window));
            }
          });
    }
    warnings.verify();
  }

  @ParameterizedTest
  @CsvSource({"62 70 63", "62 0 70", "62 0 1 2 70 71 72", "62 0", "62"})
  void lateRecordsOutliveADeletedMatch_windowIsFlagged(String minutes) throws IOException {
    forEachSource(
        log(minutes, 1),
        (name, source) -> assertThat(isFlagged(source, window(60, 65))).as(name).isTrue());
  }

  @Test
  void orderedRecords_windowAfterTheFirstTwoIsNotFlagged() throws IOException {
    forEachSource(
        log("0 10 20 30 40 50", 2),
        (name, source) -> {
          assertThat(isFlagged(source, window(10, 15))).as(name).isTrue();
          assertThat(isFlagged(source, window(31, 45))).as(name).isFalse();
          assertThat(isFlagged(source, window(60, 65))).as(name).isFalse();
        });
  }

  @ParameterizedTest
  @CsvSource({"30, 200", "30, 1200", "480, 200", "480, 1200"})
  void dailyPauses_areNotTakenForLateRecords(int activeMinutes, int perDay) throws IOException {
    TrimmedLog log = new TrimmedLog(Shape.ORDERED, new long[4 * perDay], perDay * 3 / 2 + 1);
    Arrays.setAll(
        log.timestampsMs(),
        i ->
            BASE_MS
                + (i / perDay) * 1440 * MINUTE
                + (i % perDay) * MINUTE * activeMinutes / perDay);
    forEachSource(
        log,
        (name, source) -> {
          for (int hour = 24; hour < 80; hour++) {
            TimeWindow window = window(hour * 60L, hour * 60L + 60);
            assertThat(isFlagged(source, window))
                .as("%s, hour %s", name, hour)
                .isEqualTo(window.fromMs() <= log.oldestRetainedMs());
          }
        });
  }

  @Test
  void orderedRunOfLateRecordsAtTheLogStart_isNotTakenForAPause() throws IOException {
    TrimmedLog log = new TrimmedLog(Shape.LATE, new long[3_000], 100);
    Arrays.setAll(log.timestampsMs(), i -> BASE_MS + (i >= 100 && i < 300 ? i - 900 : i) * MINUTE);
    forEachSource(
        log, (name, source) -> assertThat(isFlagged(source, window(90, 95))).as(name).isTrue());
  }

  /** Each day has 200 records. The log starts with a replay, just after a deleted match. */
  @ParameterizedTest
  @CsvSource({
    "480, 2100, 1900, 50", // Yesterday's records, replayed at noon.
    "480, 2150, 2000, 20", // This morning's records.
    "30, 2200, 1800, 200", // The previous night's job, replayed between two jobs.
    "30, 2200, 0, 600" // Three nights, so that the replay has pauses of its own.
  })
  void replayAtTheStartOfALogThatPauses_isNotTakenForAPause(
      int activeMinutes, int replayedAt, int replayedFrom, int count) throws IOException {
    TrimmedLog log = new TrimmedLog(Shape.LATE, new long[3_000], 1);
    Arrays.setAll(
        log.timestampsMs(),
        i -> {
          int n = (i > count ? replayedAt - count : i > 0 ? replayedFrom : replayedAt) + i - 1;
          return BASE_MS + (n / 200) * 1440 * MINUTE + (n % 200) * MINUTE * activeMinutes / 200;
        });
    TimeWindow window = new TimeWindow(log.timestampsMs()[0], log.timestampsMs()[0] + 1);
    forEachSource(log, (name, source) -> assertThat(isFlagged(source, window)).as(name).isTrue());
  }

  @Test
  void serverSawEveryDeletedRecord_boundIsExactAlsoAfterRestart() throws IOException {
    try (Follower follower = Follower.open(temp, 0)) {
      follower.append(batches(log("0 90 10 20 30 40 100", 0), 0));
      follower.log().advanceLogStartOffset(2);
      for (int restarts = 0; restarts < 2; restarts++, follower.reopen()) {
        Source source = local(follower.log().snapshot());
        assertThat(isFlagged(source, window(90, 91))).isTrue();
        assertThat(isFlagged(source, window(91, 95))).isFalse();
      }
    }
  }

  @Test
  void retentionDeletedEverySegment_laterWindowsAreNotFlagged() {
    try (ManualClockLog log =
        new ManualClockLog(temp, new ManualClock(BASE_MS), "retention.ms", 1)) {
      var unused = log.append(BASE_MS, BASE_MS + 5 * MINUTE, BASE_MS + MINUTE);
      log.retainAfter(10 * MINUTE);

      Source source = local(log.log().snapshot());

      assertThat(log.log().snapshot().logStartOffset()).isEqualTo(3);
      assertThat(isFlagged(source, window(5, 6))).isTrue();
      assertThat(isFlagged(source, window(6, 7))).isFalse();
    }
  }

  @Test
  void deletedRecordWasTheNewest_maxTimestampIsFlagged() throws IOException {
    Position position = new Position.MaxTimestamp();
    Predicate<LogView> isFlagged = view -> view.resolve(position).value().affectedByDeletion();

    forEachSource(
        log("80 70 63 64", 1), (name, log) -> assertThat(log.apply(isFlagged)).as(name).isTrue());
    forEachSource(
        log("1 2 3 90", 1), (name, log) -> assertThat(log.apply(isFlagged)).as(name).isFalse());
  }

  @Test
  void partialReplicaLacksOnlyOneLateRecord_windowIsFlagged() throws IOException {
    try (Follower follower = Follower.open(temp, 2)) {
      follower.append(batches(log("62 0 70 71 72", 1), 2));
      follower.log().applyLeaderOffsets(new LeaderOffsets(1, 5, 5));
      follower.log().setPrefixTimestampBound(2, BASE_MS + 60 * MINUTE);
      LogSnapshot log = follower.log().snapshot();

      assertThat(isFlagged(local(log), window(60, 71))).isTrue();
      assertThat(isFlagged(local(log), window(72, 73))).isFalse();
    }
  }

  @Test
  void windowFarFromTheLogStart_doesNotFetchTheOldestRecords() {
    TrimmedLog log = new TrimmedLog(Shape.ORDERED, new long[3_000], 10);
    Arrays.setAll(log.timestampsMs(), offset -> BASE_MS + offset * MINUTE);
    FakeBrokers brokers = new FakeBrokers(List.of(List.of(batches(log, 0))), log.logStart());
    brokers.unreadableBelow = 100;

    assertThat(isFlagged(remote(brokers), window(2_000, 2_001))).isFalse();
    assertThat(isFlagged(remote(brokers), window(500, 501))).as("without a sample").isTrue();
  }

  @ParameterizedTest
  @CsvSource({"0", "100000000"})
  void largeOrderedRecords_areSampledInPartAndWithoutTheBudget(long budget) {
    List<byte[]> batches = new ArrayList<>();
    for (int offset = 0; offset < 900; offset++) {
      SourceRecord record =
          new SourceRecord(BASE_MS + offset * MINUTE, null, new byte[4_000], List.of());
      batches.add(BatchBuilder.batch(offset).record(record).build());
    }
    FakeBrokers brokers = new FakeBrokers(List.of(batches), 10);
    Position position = new Position.AtOrAfter(BASE_MS + 890 * MINUTE);

    boolean isFlagged =
        ViewOracle.run(
                new UnindexedSource(brokers, 1, null),
                List.of(Follower.PARTITION),
                READ_UNCOMMITTED,
                new ScanLimits(OptionalLong.of(budget), true, null),
                view -> view.resolve(position).value().affectedByDeletion())
            .apply(Follower.PARTITION);

    assertThat(isFlagged).isFalse();
    assertThat(brokers.fetchedBytes).isLessThan(1 << 20);
  }

  @Test
  void deletedRecordsAreUnreadable_everyLaterSnapshotIsFlagged() throws IOException {
    Path directory = directory();
    try (TestLogs.Loaded loaded =
        new WrittenLog(directory).segment(0, batches(log("90 1 2 3 4", 0), 0)).load()) {
      Path file = loaded.log().segment(0).file().path();
      Files.write(file, new byte[(int) Files.size(file)]);
      LogSnapshot log =
          new LogSnapshot(loaded.log().views(), 1, 5, AbortedTransactions.NONE, List.of());
      DeletionTracker tracker = new DeletionTracker();

      assertThat(tracker.annotate(log).mayHaveDeletedAtOrAfter(BASE_MS + 90 * MINUTE)).isTrue();
      assertThat(tracker.annotate(log).mayHaveDeletedAtOrAfter(BASE_MS + 90 * MINUTE)).isTrue();
    }
  }

  private static TrimmedLog log(String minutes, int logStart) {
    long[] timestampsMs =
        Arrays.stream(minutes.split(" "))
            .mapToLong(m -> BASE_MS + Long.parseLong(m) * MINUTE)
            .toArray();
    return new TrimmedLog(Shape.LATE, timestampsMs, logStart);
  }

  private static TimeWindow window(long fromMinute, long toMinute) {
    return new TimeWindow(BASE_MS + fromMinute * MINUTE, BASE_MS + toMinute * MINUTE);
  }

  /** Returns a window's flag, after checking that the other lookups of its start agree. */
  private static boolean isFlagged(Source source, TimeWindow window) {
    return source.apply(
        view -> {
          boolean flag = view.resolveWindow(new LogResolver(), window).value().affectedByDeletion();
          Position start = new Position.AtOrAfter(window.fromMs());
          assertThat(view.resolve(start).value().affectedByDeletion()).isEqualTo(flag);
          view.snapshot()
              .ifPresent(
                  log -> {
                    TimeBuckets buckets = new TimeBuckets(window.fromMs(), window.toMs(), MINUTE);
                    assertThat(view.histogram(buckets).affectedByDeletion()).isEqualTo(flag);
                    Batches.requireConsistent(log, start, READ_UNCOMMITTED);
                    Batches.requireConsistent(log, window, READ_UNCOMMITTED);
                  });
          return flag;
        });
  }

  private void forEachSource(TrimmedLog log, BiConsumer<String, Source> check) throws IOException {
    BiConsumer<String, LogSnapshot> checkLocal =
        (name, snapshot) -> {
          TimestampHealth retained = RangeStatistics.retained(snapshot, Cancellation.NONE);
          assertThat(retained.recordCount())
              .as(name)
              .isEqualTo(log.timestampsMs().length - log.logStart());
          assertThat(retained.withoutTimestampCount())
              .as(name)
              .isEqualTo(log.retainedUntimedCount());
          assertThat(snapshot.untimedCount()).as(name).isEqualTo(log.retainedUntimedCount());
          check.accept(name, local(snapshot));
        };
    try (Follower follower = Follower.open(directory(), 0, "segment.bytes", 4096)) {
      follower.append(batches(log, 0));
      follower.log().advanceLogStartOffset(log.logStart());
      checkLocal.accept("a replica", follower.log().snapshot());
      checkLocal.accept("a restarted replica", follower.reopen().log().snapshot());
    }
    try (Follower follower = Follower.open(directory(), log.logStart())) {
      for (byte[] batch : batches(log, log.logStart())) {
        follower.append(batch);
      }
      checkLocal.accept("a replica that started later", follower.log().snapshot());
    }
    if (log.shape() != Shape.PARTLY_UNTIMED) { // An embedded log assigns missing timestamps.
      checkEmbedded(log, checkLocal);
    }
    try (TestLogs.Loaded archive =
        new WrittenLog(directory()).startingAt(log.logStart()).segment(0, batches(log, 0)).load()) {
      checkLocal.accept("an archive", archive.log());
    }
    check.accept(
        "a broker", remote(new FakeBrokers(List.of(List.of(batches(log, 0))), log.logStart())));
  }

  private void checkEmbedded(TrimmedLog log, BiConsumer<String, LogSnapshot> check)
      throws IOException {
    long[] timestampsMs = log.timestampsMs();
    try (ManualClockLog embedded =
        new ManualClockLog(directory(), new ManualClock(2 * BASE_MS), "segment.bytes", 16_384)) {
      for (int i = 0; i < timestampsMs.length; i += 200) {
        embedded
            .append(Arrays.copyOfRange(timestampsMs, i, Math.min(timestampsMs.length, i + 200)))
            .join();
      }
      embedded.log().trim(log.logStart(), (partition, offset) -> {});
      check.accept("an embedded log", embedded.log().snapshot());
    }
  }

  private Path directory() throws IOException {
    return Files.createTempDirectory(temp, "log");
  }

  private static Source local(LogSnapshot log) {
    return lookup -> lookup.test(new CombinedView(log, null, READ_UNCOMMITTED, Cancellation.NONE));
  }

  private static Source remote(FakeBrokers brokers) {
    UnindexedSource source = new UnindexedSource(brokers, 1, null);
    return lookup ->
        ViewOracle.run(
                source,
                List.of(Follower.PARTITION),
                READ_UNCOMMITTED,
                ScanLimits.DEFAULT,
                lookup::test)
            .apply(Follower.PARTITION);
  }

  private static byte[][] batches(TrimmedLog log, int fromOffset) {
    long[] timestampsMs = log.timestampsMs();
    List<byte[]> batches = new ArrayList<>();
    for (int base = fromOffset; base < timestampsMs.length; base += BATCH_SIZE) {
      BatchBuilder batch = BatchBuilder.batch(base);
      for (int i = base; i < Math.min(timestampsMs.length, base + BATCH_SIZE); i++) {
        batch.record(new SourceRecord(timestampsMs[i], null, null, List.of()));
      }
      batches.add(batch.build());
    }
    return batches.toArray(byte[][]::new);
  }
}
