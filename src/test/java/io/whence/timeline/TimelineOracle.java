package io.whence.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TimeBuckets;
import io.whence.model.TimestampType;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.function.Predicate;

/** Compares every search of a timeline with a linear scan of its records. */
final class TimelineOracle {
  /** A record as the linear scan sees it. */
  record TestRecord(long offset, long ms, TimestampType type, int epoch) {
    TestRecord(long offset, long ms) {
      this(offset, ms, TimestampType.CREATE_TIME, 0);
    }

    static TestRecord of(TimelineHit hit) {
      return new TestRecord(
          hit.offset(), hit.timestampMs(), hit.timestampType(), hit.leaderEpoch());
    }

    void addTo(SegmentTimelineBuilder builder) {
      builder.beginBatch(offset, type, epoch);
      builder.addRecord(offset, ms);
    }
  }

  private final TestRecord[] records;
  private final Random random;
  private final TimelineHit hit = new TimelineHit();

  TimelineOracle(List<TestRecord> records, Random random) {
    this.records = records.toArray(TestRecord[]::new);
    this.random = random;
  }

  static SegmentTimeline build(List<TestRecord> records) {
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    records.forEach(record -> record.addTo(builder));
    return builder.build();
  }

  void check(SegmentTimeline timeline) {
    assertThat(timeline.isEmpty()).isEqualTo(records.length == 0);
    assertThat(timeline.maxMs()).isEqualTo(maxMsFrom(0));
    boolean isOrdered = true;
    for (int i = 0; i < records.length; i++) {
      isOrdered &= records[i].ms() >= (i == 0 ? 0 : records[i - 1].ms());
    }
    assertThat(timeline.isOrdered()).isEqualTo(isOrdered);
    checkTime(timeline, 0, 0);
    checkTime(timeline, 0, Long.MAX_VALUE);
    for (int i = 0; i < 20; i++) {
      long start = i % 2 == 0 ? 0 : offset();
      checkTime(timeline, start, time());
      checkTime(timeline, start, time());
      checkWindow(timeline, start);
      checkOffsets(timeline, i % 4 == 0 ? 0 : offset());
    }
  }

  void checkTime(SegmentTimeline timeline, long start, long ms) {
    assertHit(timeline.firstAtOrAfter(start, ms, hit), firstAtOrAfter(start, ms));
    assertHit(timeline.lastAtOrBefore(ms, hit), lastAtOrBefore(ms));
  }

  TestRecord firstAtOrAfter(long start, long ms) {
    return first(r -> r.offset() >= start && r.ms() >= ms);
  }

  TestRecord lastAtOrBefore(long ms) {
    return last(r -> r.ms() >= 0 && r.ms() <= ms);
  }

  private void checkWindow(SegmentTimeline timeline, long start) {
    long fromMs = Math.min(time(), Long.MAX_VALUE - 1);
    long widthMs = 1 + random.nextLong(1L << random.nextInt(random.nextInt(9) == 0 ? 63 : 22));
    long toMs = fromMs + Math.min(Long.MAX_VALUE - fromMs, widthMs);
    Predicate<TestRecord> inWindow = r -> r.ms() >= fromMs && r.ms() < toMs;
    assertHit(
        timeline.firstIn(start, fromMs, toMs, hit), first(inWindow.and(r -> r.offset() >= start)));
    assertHit(timeline.lastIn(fromMs, toMs, hit), last(inWindow));

    int bucketCount = random.nextBoolean() ? 1 : 1 + random.nextInt(200);
    TimeBuckets buckets = new TimeBuckets(fromMs, toMs, 1 + (toMs - fromMs - 1) / bucketCount);
    long[] expected = new long[buckets.count()];
    for (TestRecord record : records) {
      if (record.offset() >= start && inWindow.test(record)) {
        expected[buckets.indexOf(record.ms())]++;
      }
    }
    long[] counts = new long[buckets.count()];
    timeline.countByTime(start, new RecordTally(fromMs, toMs, buckets.widthMs(), counts));
    assertThat(counts).as("%s from offset %d", buckets, start).isEqualTo(expected);
  }

  private void checkOffsets(SegmentTimeline timeline, long start) {
    assertHit(timeline.firstFrom(start, hit), first(r -> r.offset() >= start));
    long maxMs = maxMsFrom(start);
    assertHit(
        timeline.firstWithMaxTimestamp(start, hit),
        maxMs < 0 ? null : firstAtOrAfter(start, maxMs));

    long end =
        random.nextBoolean() ? Long.MAX_VALUE : start + random.nextLong(1L << random.nextInt(16));
    long count = 0;
    LongSummaryStatistics timed = new LongSummaryStatistics();
    for (TestRecord record : records) {
      if (record.offset() >= start && record.offset() < end) {
        count++;
        if (record.ms() >= 0) {
          timed.accept(record.ms());
        }
      }
    }
    RecordTally tally = new RecordTally();
    timeline.tally(start, end, tally);
    assertThat(List.of(timeline.count(start, end), tally.recordCount())).containsOnly(count);
    assertThat(List.of(tally.timestampedCount(), tally.minMs(), tally.maxMs()))
        .containsExactly(timed.getCount(), timed.getMin(), Math.max(-1, timed.getMax()));
  }

  private long maxMsFrom(long start) {
    long maxMs = -1;
    for (TestRecord record : records) {
      maxMs = record.offset() >= start ? Math.max(maxMs, record.ms()) : maxMs;
    }
    return maxMs;
  }

  private TestRecord first(Predicate<TestRecord> condition) {
    for (TestRecord record : records) {
      if (condition.test(record)) {
        return record;
      }
    }
    return null;
  }

  private TestRecord last(Predicate<TestRecord> condition) {
    for (int i = records.length - 1; i >= 0; i--) {
      if (condition.test(records[i])) {
        return records[i];
      }
    }
    return null;
  }

  private long offset() {
    return records.length == 0
        ? 0
        : Math.max(0, records[random.nextInt(records.length)].offset() + random.nextInt(-9, 9));
  }

  /** Returns a time that is usually next to a record's. */
  long time() {
    if (records.length == 0 || random.nextInt(20) == 0) {
      return random.nextLong(Long.MAX_VALUE);
    }
    return Math.max(0, records[random.nextInt(records.length)].ms() + random.nextInt(5) - 2);
  }

  private void assertHit(boolean found, TestRecord expected) {
    assertThat(hit.isFound()).isEqualTo(found);
    assertThat(found ? TestRecord.of(hit) : null).isEqualTo(expected);
  }
}
