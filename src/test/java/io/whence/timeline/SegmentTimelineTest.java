package io.whence.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.TimeBuckets;
import io.whence.model.TimestampType;
import io.whence.testkit.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares timeline searches with a linear scan of the records, for many kinds of log. */
class SegmentTimelineTest {
  private static final long SEED = Seeds.seed();
  private static final int LOGS = 400;
  private static final int RECORDS = 1_000_000;
  private static final long START_MS = 1_700_000_000_000L;

  /** A record as the reference scan sees it. */
  record TestRecord(long offset, long ms, TimestampType type, int epoch) {}

  @Test
  void randomRecords_everySearchMatchesLinearScan() {
    Random random = new Random(SEED);
    for (int log = 0; log < LOGS; log++) {
      List<TestRecord> records = records(random);
      SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
      int checkAt = records.isEmpty() ? 0 : random.nextInt(records.size());
      SegmentTimeline partial = builder.build();
      for (int i = 0; i < records.size(); i++) {
        if (i == checkAt) {
          partial = builder.build();
        }
        add(builder, records, i);
      }
      SegmentTimeline all = builder.build();
      check(all, records, random);
      check(partial, records.subList(0, checkAt), random);
      check(all.packed(), records, random);
      check(copy(all), records, random);
      check(copy(all.packed()), records, random);
      SegmentTimelineBuilder resumed = new SegmentTimelineBuilder(partial);
      for (int i = checkAt; i < records.size(); i++) {
        add(resumed, records, i);
      }
      check(resumed.build(), records, random);
      checkTrimmed(all, records, random);
      checkTrimmed(all.packed(), records, random);
      assertThat(List.of(all, all.packed(), copy(all), resumed.build()))
          .allMatch(SegmentTimeline::isComplete);
      SegmentTimeline reduced = all.forLookups();
      assertThat(reduced.sizeInBytes()).isEqualTo(all.lookupSizeInBytes());
      assertThat(copy(all.packed()).lookupSizeInBytes())
          .isEqualTo(all.packed().forLookups().sizeInBytes());
      check(reduced.packed(), records, random);
      checkTrimmed(reduced, records, random);
    }
  }

  @Test
  void batchSearchOfRandomTimelines_matchesLinearScan() {
    Random random = new Random(SEED);
    int count = TimelineBatch.CAPACITY;
    List<List<TestRecord>> logs = Stream.generate(() -> records(random)).limit(count).toList();
    TimelineBatch batch = new TimelineBatch();
    for (int index = 0; index < count; index++) {
      SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
      for (int i = 0; i < logs.get(index).size(); i++) {
        add(builder, logs.get(index), i);
      }
      batch.set(index, index % 2 == 0 ? builder.build().packed() : builder.build());
    }
    for (int round = 0; round < 300; round++) {
      long ms = Math.min(time(logs.get(random.nextInt(count)), random), Long.MAX_VALUE - 1);
      long after = batch.firstAtOrAfter(count, ms);
      checkBatch(batch, after, logs, records -> records.filter(r -> r.ms() >= ms).findFirst());
      long before = batch.lastAtOrBefore(count, ms);
      checkBatch(
          batch,
          before,
          logs,
          records -> records.filter(r -> r.ms() >= 0 && r.ms() <= ms).reduce((a, b) -> b));
    }
  }

  private static void checkBatch(
      TimelineBatch batch,
      long found,
      List<List<TestRecord>> logs,
      Function<Stream<TestRecord>, Optional<TestRecord>> scan) {
    for (int i = 0; i < logs.size(); i++) {
      boolean appendTime = (batch.logAppendTimeMask() >>> i & 1) == 1;
      TestRecord actual =
          new TestRecord(
              batch.offsets()[i],
              batch.timestampsMs()[i],
              appendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
              batch.leaderEpochs()[i]);
      assertThat((found >>> i & 1) == 1 ? Optional.of(actual) : Optional.<TestRecord>empty())
          .isEqualTo(scan.apply(logs.get(i).stream()));
    }
  }

  private static void add(SegmentTimelineBuilder builder, List<TestRecord> records, int i) {
    TestRecord record = records.get(i);
    builder.beginBatch(record.offset(), record.type(), record.epoch());
    builder.addRecord(record.offset(), record.ms());
  }

  private static SegmentTimeline copy(SegmentTimeline timeline) {
    ByteBuffer bytes = ByteBuffer.allocate((int) TimelineFormat.writtenBytes(timeline));
    TimelineFormat.write(timeline, bytes);
    assertThat(bytes.remaining()).isZero();
    return TimelineFormat.read(bytes.flip());
  }

  private static void checkTrimmed(
      SegmentTimeline timeline, List<TestRecord> records, Random random) {
    if (records.isEmpty()) {
      return;
    }
    TestRecord pivot = records.get(random.nextInt(records.size()));
    long start = pivot.offset() + random.nextInt(2);
    long knownFrom = timeline.firstExactOffset(start);
    assertThat(knownFrom).isGreaterThanOrEqualTo(start);
    SegmentTimelineBuilder head = new SegmentTimelineBuilder();
    List<TestRecord> rest = new ArrayList<>();
    for (TestRecord record : records) {
      if (record.offset() >= start && record.offset() < knownFrom) {
        head.beginBatch(record.offset(), record.type(), record.epoch());
        head.addRecord(record.offset(), record.ms());
      }
      if (record.offset() >= start) {
        rest.add(record);
      }
    }
    SegmentTimeline trimmed = timeline.startingAt(start, knownFrom, head.build());
    check(trimmed, rest, random);
    check(trimmed.packed(), rest, random);
  }

  private static List<TestRecord> records(Random random) {
    int count = random.nextInt(4) == 0 ? random.nextInt(8) : random.nextInt(6000);
    long disorder = random.nextInt(3) == 0 ? 0 : 1L << random.nextInt(14);
    int tick = random.nextInt(4);
    int missingTimestampOneIn = random.nextInt(3) == 0 ? 1 + random.nextInt(20) : 0;
    boolean gaps = random.nextInt(3) == 0;
    long ms = random.nextInt(10) == 0 ? 0 : 1_700_000_000_000L;
    long offset = random.nextInt(3) == 0 ? 0 : random.nextLong(1L << 40);
    int epoch = random.nextInt(3) - 1;
    List<TestRecord> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ms += tick == 0 ? 1 : tick == 1 ? random.nextInt(20) : tick == 2 ? random.nextInt(10) / 9 : 0;
      long recordMs = Math.max(0, ms - (disorder == 0 ? 0 : random.nextLong(disorder)));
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

  private static void check(SegmentTimeline timeline, List<TestRecord> records, Random random) {
    assertThat(timeline.isEmpty()).isEqualTo(records.isEmpty());
    long largest = records.stream().mapToLong(TestRecord::ms).max().orElse(-1);
    assertThat(timeline.maxMs()).isEqualTo(Math.max(largest, -1));
    TimelineHit hit = new TimelineHit();
    assertHit(timeline.first(hit), hit, records.isEmpty() ? null : records.get(0));
    TestRecord max =
        records.stream().filter(r -> r.ms() >= 0 && r.ms() == largest).findFirst().orElse(null);
    assertHit(timeline.firstWithMaxTimestamp(hit), hit, max);
    TestRecord[] array = records.toArray(TestRecord[]::new); // Much faster to scan without C2.
    for (int i = 0; i < 40; i++) {
      checkTime(timeline, array, time(records, random));
    }
    checkTime(timeline, array, Long.MAX_VALUE);
    checkTime(timeline, array, 0);
    checkCounts(timeline, records, random);
  }

  private static void checkCounts(
      SegmentTimeline timeline, List<TestRecord> records, Random random) {
    if (!timeline.isComplete() || records.isEmpty()) {
      return;
    }
    TimelineHit hit = new TimelineHit();
    for (int i = 0; i < 20; i++) {
      long start = i % 4 == 0 ? 0 : offset(records, random);
      long end = i % 2 == 0 ? Long.MAX_VALUE : start + random.nextLong(1L << random.nextInt(14));
      List<TestRecord> range = records.stream().filter(r -> r.offset() >= start).toList();
      assertHit(timeline.firstFrom(start, hit), hit, range.isEmpty() ? null : range.get(0));
      long fromMs = Math.min(time(records, random), Long.MAX_VALUE - 1);
      long toMs =
          fromMs + Math.min(Long.MAX_VALUE - fromMs, 1 + random.nextInt(1 << random.nextInt(17)));
      Predicate<TestRecord> inWindow = r -> r.ms() >= fromMs && r.ms() < toMs;
      TestRecord first = range.stream().filter(inWindow).findFirst().orElse(null);
      assertHit(timeline.firstIn(start, fromMs, toMs, hit), hit, first);
      TestRecord last = records.stream().filter(inWindow).reduce((a, b) -> b).orElse(null);
      assertHit(timeline.lastIn(fromMs, toMs, hit), hit, last);
      long[] times =
          range.stream().filter(r -> r.offset() < end).mapToLong(TestRecord::ms).toArray();
      long widthMs = 1 + (toMs - fromMs) / (1 + random.nextInt(200));
      checkTallies(timeline, start, end, times, new TimeBuckets(fromMs, toMs, widthMs));
    }
  }

  private static void checkTallies(
      SegmentTimeline timeline, long start, long end, long[] times, TimeBuckets buckets) {
    long[] expected = new long[buckets.count()];
    LongStream.of(times).filter(buckets::contains).forEach(ms -> expected[buckets.indexOf(ms)]++);
    long[] counts = new long[buckets.count()];
    RecordTally bucketed =
        new RecordTally(buckets.fromMs(), buckets.toMs(), buckets.widthMs(), counts);
    timeline.tally(start, end, bucketed);
    assertThat(counts).isEqualTo(expected);
    assertThat(bucketed.recordCount()).isEqualTo(times.length);
    RecordTally plain = new RecordTally();
    timeline.tally(start, end, plain);
    LongSummaryStatistics timed = LongStream.of(times).filter(ms -> ms >= 0).summaryStatistics();
    assertThat(plain.recordCount()).isEqualTo(times.length);
    assertThat(plain.timestampedCount()).isEqualTo(timed.getCount());
    assertThat(plain.minMs()).isEqualTo(timed.getMin());
    if (end == Long.MAX_VALUE) {
      assertThat(plain.maxMs()).isEqualTo(Math.max(-1, timed.getMax()));
    }
  }

  private static long offset(List<TestRecord> records, Random random) {
    return Math.max(
        0, records.get(random.nextInt(records.size())).offset() + random.nextInt(-9, 9));
  }

  private static long time(List<TestRecord> records, Random random) {
    if (records.isEmpty() || random.nextInt(20) == 0) {
      return random.nextLong(Long.MAX_VALUE);
    }
    long near = records.get(random.nextInt(records.size())).ms() + random.nextInt(5) - 2;
    return Math.max(0, near);
  }

  private static void checkTime(SegmentTimeline timeline, TestRecord[] records, long ms) {
    TimelineHit hit = new TimelineHit();
    TimelineHit next = new TimelineHit();
    TestRecord first = null;
    TestRecord last = null;
    TestRecord afterLast = null;
    for (int i = 0; i < records.length; i++) {
      TestRecord record = records[i];
      if (first == null && record.ms() >= ms) {
        first = record;
      }
      if (record.ms() >= 0 && record.ms() <= ms) {
        last = record;
        afterLast = i + 1 < records.length ? records[i + 1] : null;
      }
    }
    assertHit(timeline.firstAtOrAfter(ms, hit), hit, first);
    assertHit(timeline.lastAtOrBefore(ms, hit, next), hit, last);
    assertHit(next.isFound(), next, afterLast);
  }

  private static void assertHit(boolean found, TimelineHit hit, TestRecord expected) {
    assertThat(found).isEqualTo(expected != null);
    assertThat(hit.isFound()).isEqualTo(found);
    if (expected != null) {
      TestRecord actual =
          new TestRecord(hit.offset(), hit.timestampMs(), hit.timestampType(), hit.leaderEpoch());
      assertThat(actual).isEqualTo(expected);
    }
  }

  @Test
  void repeatedlyTrimmingOldRecordsWhileAppending_keepsIndexFragmentationBounded() {
    Random random = new Random(SEED);
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    long[] ms = new long[400_000];
    int start = 0;
    for (int i = 0; i < ms.length; i++) {
      ms[i] = 1_000_000 + i + random.nextInt(300);
      builder.beginBatch(i, TimestampType.CREATE_TIME, 0);
      builder.addRecord(i, ms[i]);
      if (i > 2000 && i % 400 == 0) {
        start += 390;
        SegmentTimeline beforeTrim = builder.build();
        long knownFrom = beforeTrim.firstExactOffset(start);
        SegmentTimelineBuilder head = new SegmentTimelineBuilder();
        for (int k = start; k < Math.min(knownFrom, i + 1); k++) {
          head.beginBatch(k, TimestampType.CREATE_TIME, 0);
          head.addRecord(k, ms[k]);
        }
        builder = new SegmentTimelineBuilder(beforeTrim.startingAt(start, knownFrom, head.build()));
        assertThat(builder.build().parts()).hasSizeLessThan(50);
      }
    }
    List<TestRecord> remaining = new ArrayList<>();
    for (int i = start; i < ms.length; i++) {
      remaining.add(new TestRecord(i, ms[i], TimestampType.CREATE_TIME, 0));
    }
    check(builder.build(), remaining, random);
  }

  @Test
  void readFrom_truncatedBytes_throws() {
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    builder.beginBatch(0, TimestampType.CREATE_TIME, 0);
    for (int i = 0; i < 1000; i++) {
      builder.addRecord(i, 1000 + i * 7919L % 5000);
    }
    SegmentTimeline timeline = builder.build();
    ByteBuffer bytes = ByteBuffer.allocate((int) TimelineFormat.writtenBytes(timeline));
    TimelineFormat.write(timeline, bytes);
    for (int length = 0; length < bytes.position(); length += 13) {
      ByteBuffer part = ByteBuffer.wrap(bytes.array(), 0, length);
      assertThatThrownBy(() -> TimelineFormat.read(part)).isInstanceOf(RuntimeException.class);
    }
  }

  @Test
  void orderedTimestampsOrLookupOnlyIndex_useLessThanTwoBytesPerRecord() {
    Random random = new Random(SEED);
    assertThat(bytesPerRecord(i -> i)).isLessThan(1.1);
    long[] ms = new long[1];
    assertThat(bytesPerRecord(i -> ms[0] += 1 + random.nextInt(20))).isLessThan(1.6);
    assertThat(bytesPerRecord(i -> i / 10)).isLessThan(0.3);
    SegmentTimeline disordered = timeline(i -> i + random.nextInt(5000), i -> i);
    assertThat((double) disordered.forLookups().sizeInBytes() / RECORDS).isLessThan(0.2);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.1, 1, 3, 10, 100})
  void timestampJitterUpToOneSecond_usesAtMostTwoBytesPerRecord(double spacingMs) {
    Random random = new Random(SEED);
    for (int jitterMs : new int[] {2, 20, 100, 600, 1000}) {
      LongUnaryOperator time = i -> (long) (i * spacingMs) + random.nextInt(jitterMs + 1);
      System.out.printf("%s ms apart, %d ms of jitter: ", spacingMs, jitterMs);
      assertThat(bytesPerRecord(time)).as("jitter %d ms", jitterMs).isLessThanOrEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 100})
  void rareOutlierTimestamps_addOnlyAFewKilobytesEach(int recordsPerTimestamp) {
    long dayMs = 86_400_000;
    double ordered = bytesPerRecord(i -> i / recordsPerTimestamp * 10);
    for (long errorMs : new long[] {-dayMs, dayMs, -2 * START_MS}) {
      double withOutliers =
          bytesPerRecord(i -> i / recordsPerTimestamp * 10 + (i % 200_000 == 777 ? errorMs : 0));
      assertThat((withOutliers - ordered) * RECORDS).isLessThan(5 * 3_000);
    }
  }

  @Test
  void largeSegmentWithOutOfOrderTimestamps_searchesMatchLinearScan() {
    Random random = new Random(SEED);
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    List<TestRecord> records = new ArrayList<>();
    for (int i = 0; i < 150_000; i++) {
      long ms = random.nextInt(20_000) == 0 ? random.nextInt(-500_000, 2_000_000) : i * 10L;
      records.add(
          new TestRecord(i + i / 900, ms + random.nextInt(100), TimestampType.CREATE_TIME, 0));
      add(builder, records, i);
    }
    check(builder.build(), records, random);
    check(copy(builder.build().packed()), records, random);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void manyRecordsHoursLate_countsFromSortedTimestampsMatchLinearScan(int recordsPerTimestamp) {
    Random random = new Random(SEED);
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    List<TestRecord> records = new ArrayList<>();
    long ms = 0;
    for (int i = 0; i < 140_000 * recordsPerTimestamp; i++) {
      if (i % recordsPerTimestamp == 0) {
        long latenessMs = random.nextInt(5) == 0 ? random.nextLong(7_200_000) : 0;
        ms = random.nextInt(500) == 0 ? -1 : START_MS + i * 100L - latenessMs;
      }
      records.add(new TestRecord(i + i / 900, ms, TimestampType.CREATE_TIME, 0));
      add(builder, records, i);
    }
    SegmentTimeline sealed = copy(builder.build().packed());

    assertThat(List.of(builder.build(), sealed)).allMatch(SegmentTimeline::hasSortedTimestamps);
    checkCounts(builder.build(), records, random);
    checkCounts(sealed, records, random);
    checkTrimmed(sealed, records, random);
  }

  @Test
  void jitterOrRareOutliers_storeNoSortedTimestamps() {
    Random random = new Random(SEED);
    assertThat(timeline(i -> i + random.nextInt(5000), i -> i).hasSortedTimestamps()).isFalse();
    assertThat(timeline(i -> i % 2000 == 0 ? -86_400_000 : i, i -> i).hasSortedTimestamps())
        .isFalse();
  }

  @Test
  void windowOverLateRecords_isCheapUnlessTheLogStartsInsideTheSortedRecords() {
    Random random = new Random(SEED);
    SegmentTimeline late =
        timeline(i -> i * 10 - (random.nextInt(5) == 0 ? random.nextInt(600_000) : 0), i -> i);
    long fromMs = START_MS + 4_000_000;

    assertThat(late.isCheapWindow(0, fromMs, fromMs + 60_000)).isTrue();
    assertThat(late.isCheapWindow(399_000, fromMs, fromMs + 60_000)).isFalse();
  }

  @Test
  void timeWindowCostEstimate_isLowForJitterAndHighForANarrowWindowInShuffledRecords() {
    Random random = new Random(SEED);
    long fromMs = START_MS + 400_000;
    assertThat(
            timeline(i -> i + random.nextInt(1000), i -> i).isCheapWindow(0, fromMs, fromMs + 9999))
        .isTrue();
    assertThat(timeline(i -> random.nextInt(RECORDS), i -> i).isCheapWindow(0, fromMs, fromMs + 1))
        .isFalse();
  }

  @Test
  void logWithOffsetGaps_usesLessThanTwoBytesPerRecord() {
    Random random = new Random(SEED);
    long[] offset = new long[1];
    LongUnaryOperator compacted = i -> offset[0] += 1 + random.nextInt(4);
    assertThat(bytesPerRecord(i -> i, compacted)).isLessThan(2);
    assertThat(bytesPerRecord(i -> i / 10, compacted)).isLessThan(2);
    assertThat(bytesPerRecord(i -> i / 10, i -> i + i / 3)).isLessThan(0.5);
  }

  private static double bytesPerRecord(LongUnaryOperator time) {
    return bytesPerRecord(time, i -> i);
  }

  private static double bytesPerRecord(LongUnaryOperator time, LongUnaryOperator offset) {
    double bytes = (double) timeline(time, offset).sizeInBytes() / RECORDS;
    System.out.printf("SegmentTimelineTest %.3f bytes per record%n", bytes);
    return bytes;
  }

  private static SegmentTimeline timeline(LongUnaryOperator time, LongUnaryOperator offset) {
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    builder.beginBatch(0, TimestampType.CREATE_TIME, 0);
    for (int i = 0; i < RECORDS; i++) {
      builder.addRecord(offset.applyAsLong(i), START_MS + time.applyAsLong(i));
    }
    return builder.build().packed();
  }
}
