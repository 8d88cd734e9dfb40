package io.whence.timeline;

import static io.whence.timeline.TimePattern.START_MS;
import static io.whence.timeline.TimePattern.STEP_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.testkit.Seeds;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the pages that searches read from a timeline file, and corrupts those pages. */
class TimelinePagesTest {
  private static final int RECORDS = 950_000;

  @TempDir private Path directory;
  private final Random random = Seeds.random();
  private final TimelineHit hit = new TimelineHit();

  @ParameterizedTest
  @CsvSource({
    "ORDERED, 2",
    "JITTERED, 2",
    "LATE_RECORDS, 4",
    "LATE_BATCHES, 4",
    "TWO_CLOCKS, 6",
    "WRONG_CLOCKS, 4",
    "SHUFFLED, 20"
  })
  void fullSegment_pointSearchReadsOnePageAndWindowFew(TimePattern pattern, int maxWindowPages) {
    WrittenTimeline file = write(pattern, RECORDS);
    IntSummaryStatistics windowPages = new IntSummaryStatistics();
    for (int i = 0; i < 300; i++) {
      long ms = START_MS + random.nextLong(RECORDS * STEP_MS * 3 / 4);
      long offset = random.nextLong(RECORDS);

      assertThat(reads(file, timeline -> timeline.firstAtOrAfter(0, ms, hit))).isOne();
      assertThat(reads(file, timeline -> timeline.lastAtOrBefore(ms + 100, hit))).isOne();
      assertThat(reads(file, timeline -> timeline.firstFrom(offset, hit))).isOne();
      assertThat(reads(file, timeline -> timeline.firstWithMaxTimestamp(0, hit))).isOne();
      assertThat(reads(file, timeline -> timeline.tally(offset, Long.MAX_VALUE, new RecordTally())))
          .isLessThanOrEqualTo(1);
      windowPages.accept(reads(file, timeline -> searchWindow(timeline, ms, ms + 5_000)));
    }
    System.out.println(pattern + ": pages per window " + windowPages);
    assertThat(windowPages.getMax()).isLessThanOrEqualTo(maxWindowPages * 3 / 2);
    assertThat(windowPages.getAverage()).isLessThanOrEqualTo(maxWindowPages);
  }

  @Test
  void timestampsDecadesAway_doNotMakeOtherWindowsReadTheSegment() {
    WrittenTimeline file = write(TimePattern.WRONG_CLOCKS, 200_000);
    long dayMs = 86_400_000;

    for (long ms : new long[] {START_MS - dayMs, START_MS + dayMs}) {
      assertThat(reads(file, timeline -> searchWindow(timeline, ms, ms + 5_000))).isZero();
    }
  }

  @Test
  void histogram_readsOnlyThePagesAtItsBucketEdges() {
    WrittenTimeline file = write(TimePattern.JITTERED, RECORDS);
    long[] counts = new long[10];
    long fromMs = START_MS + 1_234_567;
    RecordTally tally = new RecordTally(fromMs, fromMs + 6_000_000, 600_000, counts);

    assertThat(reads(file, timeline -> timeline.countByTime(0, tally))).isBetween(11, 13);
  }

  @Test
  void directory_takesAboutAHundredthOfTheTimeline() {
    TimelineLayout layout = write(TimePattern.JITTERED, RECORDS).layout;

    assertThat(layout.directoryMemoryBytes()).isLessThan(layout.memoryBytes() / 80);
  }

  @Test
  void anyCorruptByte_failsTheSearchOrDoesNotAffectIt() {
    WrittenTimeline file = write(TimePattern.LATE_RECORDS, 9_000);
    List<Long> expected = allRecords(file.onDemand());
    int failures = 0;
    for (int position = 0; position < file.bytes.length; position += 1 + random.nextInt(40)) {
      byte flippedBit = (byte) (1 << random.nextInt(Byte.SIZE));
      file.bytes[position] ^= flippedBit;
      try {
        assertThat(allRecords(file.onDemand())).isEqualTo(expected);
        assertThat(allRecords(file.load())).isEqualTo(expected);
      } catch (UnreadablePageException e) {
        failures++;
        assertThatThrownBy(file::load).isInstanceOf(UnreadablePageException.class);
      }
      file.bytes[position] ^= flippedBit;
    }
    assertThat(failures).isGreaterThan(file.bytes.length / 30);
  }

  /** Returns values that depend on every page. */
  private List<Long> allRecords(SegmentTimeline timeline) {
    long[] counts = new long[20_000];
    timeline.countByTime(
        0, new RecordTally(START_MS - 8_000_000, START_MS + 2_000_000, 500, counts));
    long hash = 0;
    for (long offset = 0; timeline.firstFrom(offset, hit); offset += 50) {
      hash = 31 * hash + hit.timestampMs();
    }
    return List.of(hash, (long) Arrays.hashCode(counts));
  }

  private WrittenTimeline write(TimePattern pattern, int records) {
    return new WrittenTimeline(
        directory, List.of(TimelineOracle.build(pattern.records(records, random))));
  }

  private void searchWindow(SegmentTimeline timeline, long fromMs, long toMs) {
    if (timeline.firstIn(0, fromMs, toMs, hit)) {
      long first = hit.offset();
      timeline.lastIn(fromMs, toMs, hit);
      timeline.count(first, hit.offset() + 1);
      timeline.countByTime(0, new RecordTally(fromMs, toMs, toMs - fromMs, new long[1]));
    }
  }

  private static int reads(WrittenTimeline file, Consumer<SegmentTimeline> search) {
    search.accept(file.onDemand());
    assertThat(file.hasCrossedBlocks).as("a page spans two disk blocks").isFalse();
    return file.reads;
  }
}
