package io.whence.timeline;

import static io.whence.timeline.TimePattern.START_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TimestampType;
import io.whence.testkit.Seeds;
import java.util.Random;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the memory of timelines, and the estimated cost of their windows. */
class TimelineSizeTest {
  private static final int RECORDS = 1_000_000;

  private final Random random = Seeds.random();

  @Test
  void orderedTimestamps_useLessThanTwoBytesPerRecord() {
    assertThat(bytesPerRecord(i -> i)).isLessThan(1.1);
    long[] ms = new long[1];
    assertThat(bytesPerRecord(i -> ms[0] += 1 + random.nextInt(20))).isLessThan(1.6);
    assertThat(bytesPerRecord(i -> i / 10)).isLessThan(0.3);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.1, 1, 3, 10, 100})
  void timestampJitterUpToOneSecond_usesAtMostTwoBytesPerRecord(double spacingMs) {
    for (int jitterMs : new int[] {2, 20, 100, 600, 1000}) {
      LongUnaryOperator time = i -> (long) (i * spacingMs) + random.nextInt(jitterMs + 1);
      System.out.printf("%s ms apart, %d ms of jitter: ", spacingMs, jitterMs);
      assertThat(bytesPerRecord(time)).as("jitter %d ms", jitterMs).isLessThanOrEqualTo(2);
    }
  }

  @ParameterizedTest
  @CsvSource({"LATE_RECORDS, 2", "LATE_BATCHES, 2", "WRONG_CLOCKS, 2", "SHUFFLED, 7.5"})
  void recordsFarOutOfOrder_useLimitedMemory(TimePattern pattern, double maxBytesPerRecord) {
    SegmentTimeline active = TimelineOracle.build(pattern.records(RECORDS, random));

    double bytes = (double) Math.max(active.sizeInBytes(), active.packed().sizeInBytes()) / RECORDS;

    System.out.printf("%s: %.3f bytes per record%n", pattern, bytes);
    assertThat(bytes).isLessThanOrEqualTo(maxBytesPerRecord);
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
  void logWithOffsetGaps_usesLessThanTwoBytesPerRecord() {
    long[] offset = new long[1];
    LongUnaryOperator compacted = i -> offset[0] += 1 + random.nextInt(4);
    assertThat(bytesPerRecord(i -> i, compacted)).isLessThan(2);
    assertThat(bytesPerRecord(i -> i / 10, compacted)).isLessThan(2);
    assertThat(bytesPerRecord(i -> i / 10, i -> i + i / 3)).isLessThan(0.5);
  }

  @Test
  void jitterOfSeconds_setsNoRecordAside() {
    SegmentTimeline timeline = timeline(i -> i + random.nextInt(5000), i -> i);

    assertThat(timeline.pages().directory().outlierPageCount()).isZero();
  }

  @Test
  void window_isCheapUnlessManyPagesSpanItsEnds() {
    long fromMs = START_MS + 400_000;
    assertThat(
            timeline(i -> i + random.nextInt(1000), i -> i).isCheapWindow(0, fromMs, fromMs + 9999))
        .isTrue();
    SegmentTimeline late =
        timeline(i -> i * 10 - (random.nextInt(5) == 0 ? random.nextInt(600_000) : 0), i -> i);
    assertThat(late.isCheapWindow(0, fromMs, fromMs + 600_000)).isTrue();

    // Each outlier page of the window also has records below this log start.
    SegmentTimeline shuffled = timeline(i -> random.nextInt(RECORDS), i -> i);
    assertThat(shuffled.isCheapWindow(0, fromMs, fromMs + 500_000)).isTrue();
    assertThat(shuffled.isCheapWindow(50_000, fromMs, fromMs + 500_000)).isFalse();
    // At 100 records a millisecond, a jitter of five seconds spans hundreds of pages.
    SegmentTimeline dense = timeline(i -> i / 100 + random.nextInt(5000), i -> i);
    assertThat(dense.isCheapWindow(0, START_MS + 7_000, START_MS + 7_001)).isFalse();
  }

  private static double bytesPerRecord(LongUnaryOperator time) {
    return bytesPerRecord(time, i -> i);
  }

  private static double bytesPerRecord(LongUnaryOperator time, LongUnaryOperator offset) {
    double bytes = (double) timeline(time, offset).sizeInBytes() / RECORDS;
    System.out.printf("%.3f bytes per record%n", bytes);
    return bytes;
  }

  private static SegmentTimeline timeline(LongUnaryOperator time, LongUnaryOperator offset) {
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    builder.beginBatch(0, TimestampType.CREATE_TIME, 0);
    for (int i = 0; i < RECORDS; i++) {
      builder.addRecord(offset.applyAsLong(i), START_MS + time.applyAsLong(i));
    }
    return builder.finish();
  }
}
