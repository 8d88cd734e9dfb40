package io.whence.timeline;

import static io.whence.timeline.TimePattern.START_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TimestampType;
import io.whence.testkit.Seeds;
import io.whence.timeline.TimelineOracle.TestRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares timeline searches with a linear scan of the records, for many kinds of log. */
class SegmentTimelineTest {
  private static final int LOGS = 400;

  @TempDir private Path directory;
  private final Random random = Seeds.random();

  @Test
  void randomRecords_everySearchMatchesLinearScan() {
    for (int log = 0; log < LOGS; log++) {
      checkEveryForm(records());
    }
  }

  @ParameterizedTest
  @EnumSource
  void largeSegment_everySearchMatchesLinearScan(TimePattern pattern) {
    List<TestRecord> records = new ArrayList<>();
    int repeats = 1 + random.nextInt(3);
    for (TestRecord record : pattern.records(110_000, random)) {
      long ms = random.nextInt(500) == 0 ? -1 : record.ms();
      for (int i = random.nextInt(repeats); i >= 0; i--) {
        records.add(new TestRecord(records.size() + records.size() / 900, ms));
      }
    }
    checkEveryForm(records);
  }

  /** Checks a timeline while it grows, after it is resumed, and from a file written in parts. */
  private void checkEveryForm(List<TestRecord> records) {
    int split = records.isEmpty() ? 0 : random.nextInt(records.size());
    List<TestRecord> head = records.subList(0, split);
    List<TestRecord> rest = records.subList(split, records.size());
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    head.forEach(record -> record.addTo(builder));
    SegmentTimeline partial = builder.build();
    SegmentTimelineBuilder resumed =
        new SegmentTimelineBuilder(random.nextBoolean() ? partial : partial.packed());
    for (TestRecord record : rest) {
      record.addTo(builder);
      record.addTo(resumed);
    }
    WrittenTimeline file =
        new WrittenTimeline(directory, List.of(partial, TimelineOracle.build(rest)));

    new TimelineOracle(head, random).check(partial);
    TimelineOracle oracle = new TimelineOracle(records, random);
    oracle.check(builder.build());
    oracle.check(resumed.build());
    oracle.check(resumed.finish());
    oracle.check(file.load());
    oracle.check(file.onDemand());
    assertThat(file.load().sizeInBytes()).isEqualTo(file.layout.memoryBytes());
    assertThat(file.onDemand().sizeInBytes()).isEqualTo(file.layout.directoryMemoryBytes());
  }

  @Test
  void batchSearchOfRandomTimelines_matchesLinearScan() {
    int count = TimelineBatch.CAPACITY;
    List<List<TestRecord>> logs = Stream.generate(this::records).limit(count).toList();
    List<TimelineOracle> oracles =
        logs.stream().map(log -> new TimelineOracle(log, random)).toList();
    TimelineBatch batch = new TimelineBatch();
    for (int index = 0; index < count; index++) {
      SegmentTimeline timeline = TimelineOracle.build(logs.get(index));
      batch.set(index, index % 2 == 0 ? timeline.packed() : timeline);
    }
    for (int round = 0; round < 300; round++) {
      long ms = oracles.get(random.nextInt(count)).time();
      checkBatch(batch, batch.firstAtOrAfter(count, ms), oracles, log -> log.firstAtOrAfter(0, ms));
      checkBatch(batch, batch.lastAtOrBefore(count, ms), oracles, log -> log.lastAtOrBefore(ms));
    }
  }

  private static void checkBatch(
      TimelineBatch batch,
      long found,
      List<TimelineOracle> oracles,
      Function<TimelineOracle, TestRecord> scan) {
    for (int i = 0; i < oracles.size(); i++) {
      boolean appendTime = (batch.logAppendTimeMask() >>> i & 1) == 1;
      TestRecord actual =
          new TestRecord(
              batch.offsets()[i],
              batch.timestampsMs()[i],
              appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
              batch.leaderEpochs()[i]);
      assertThat((found >>> i & 1) == 1 ? actual : null).isEqualTo(scan.apply(oracles.get(i)));
    }
  }

  @Test
  void unevenlySpacedTimestamps_everyTimeIsFound() {
    checkEveryTime(3_000, row -> 1);
    checkEveryTime(3_000, row -> 1_000);
    // Gaps range from a millisecond to thirty years, so interpolation is far off.
    checkEveryTime(3_000, row -> 1 + (random.nextInt(50) == 0 ? random.nextLong(1L << 40) : row));
    checkEveryTime(6_000, row -> 1 + (long) Math.exp(random.nextDouble() * 20));
    checkEveryTime(3_000, row -> row < 2_998 ? 1 : 1L << 41);
    checkEveryTime(3_000, row -> row > 2 ? 1 : 1L << 41);
    checkEveryTime(3_000, row -> row == 1_500 ? 1L << 50 : 1);
  }

  @Test
  void timestampsUpToLongMaxValue_everyTimeIsFound() {
    checkEveryTime(3_000, row -> row == 0 ? Long.MAX_VALUE - 2_999 : 1);
    checkEveryTime(3_000, row -> row == 0 ? 0 : row == 1 ? Long.MAX_VALUE - 2_998 : 1);
    checkEveryTime(600, row -> Long.MAX_VALUE / 600);
  }

  @Test
  void smallTimelinesOfEverySize_everyTimeIsFound() {
    for (int rows = 0; rows <= FrameEncoder.MAX_RUNS + 2; rows++) {
      checkEveryTime(rows, row -> 1 + random.nextInt(3));
    }
  }

  private void checkEveryTime(int rows, LongUnaryOperator stepBefore) {
    List<TestRecord> records = new ArrayList<>();
    long ms = 0;
    for (int row = 0; row < rows; row++) {
      ms += stepBefore.applyAsLong(row);
      long offset = 3L * row + (row % 7 == 0 ? 1 : 0) + (row > rows / 2 ? 1L << 30 : 0);
      records.add(new TestRecord(offset, ms));
    }
    SegmentTimeline timeline = TimelineOracle.build(records).packed();
    TimelineOracle oracle = new TimelineOracle(records, random);
    for (TestRecord record : records) {
      oracle.checkTime(timeline, 0, Math.max(0, record.ms() + random.nextInt(-1, 2)));
    }
    oracle.check(timeline);
  }

  @Test
  void rowsThatExceedAPage_areSplitIntoSeveralFrames() {
    // Runs of two become 500 rows of 63 timestamp bits and 20 offset bits.
    List<TestRecord> records = new ArrayList<>();
    long offset = 0;
    for (int run = 0; run < 2_000; run++) {
      long ms = random.nextLong(Long.MAX_VALUE);
      offset += random.nextInt(1 << 20);
      for (int i = run % 50 == 0 ? 1 : 2; i > 0; i--) {
        records.add(new TestRecord(offset++, ms));
      }
    }
    checkEveryForm(records);
  }

  @Test
  void builderResumedAfterEveryFewRecords_matchesLinearScan() {
    List<TestRecord> records =
        IntStream.range(0, 20_000)
            .mapToObj(
                i -> new TestRecord(i, START_MS + i - random.nextInt(i % 30 == 0 ? 999_999 : 9)))
            .toList();
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    for (TestRecord record : records) {
      record.addTo(builder);
      builder = random.nextInt(400) == 0 ? new SegmentTimelineBuilder(builder.finish()) : builder;
    }
    new TimelineOracle(records, random).check(builder.build());
  }

  private List<TestRecord> records() {
    int count = random.nextInt(4) == 0 ? random.nextInt(8) : random.nextInt(6000);
    long disorder = random.nextInt(3) == 0 ? 0 : 1L << random.nextInt(24);
    int disorderOneIn = random.nextBoolean() ? 1 : 1 + random.nextInt(40);
    int tick = random.nextInt(4);
    int missingTimestampOneIn = random.nextInt(3) == 0 ? 1 + random.nextInt(20) : 0;
    boolean gaps = random.nextInt(3) == 0;
    long ms = random.nextInt(10) == 0 ? 0 : START_MS;
    long offset = random.nextInt(3) == 0 ? 0 : random.nextLong(1L << 40);
    int epoch = random.nextInt(3) - 1;
    List<TestRecord> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ms += tick == 0 ? 1 : tick == 1 ? random.nextInt(20) : tick == 2 ? random.nextInt(10) / 9 : 0;
      boolean isLate = disorder > 0 && random.nextInt(disorderOneIn) == 0;
      long recordMs = Math.max(0, ms - (isLate ? random.nextLong(disorder) : 0));
      if (random.nextInt(5000) == 0) {
        recordMs = random.nextBoolean() ? Long.MAX_VALUE : 0;
      }
      if (missingTimestampOneIn > 0 && random.nextInt(missingTimestampOneIn) == 0) {
        recordMs = random.nextInt(10) == 0 ? Long.MIN_VALUE : -1;
      }
      epoch += random.nextInt(1000) == 0 ? 1 : 0;
      TimestampType type =
          epoch % 4 == 3 ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME;
      records.add(new TestRecord(offset, recordMs, type, epoch));
      offset += 1 + (gaps && random.nextInt(7) == 0 ? random.nextInt(50) : 0);
    }
    return records;
  }
}
