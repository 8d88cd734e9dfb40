package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.RangeStatistics;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;

/**
 * Runs the same random queries on a {@link LogResolver} and on the brute-force oracle, and compares
 * the results. Thread safety: single-writer.
 */
final class RandomQueries {
  private static final int SAMPLE_SIZE = 12;
  private static final int WINDOWS = 8;

  private final LogResolver resolver = new LogResolver();
  private final LogSnapshot snapshot;
  private final BruteForce oracle;
  private final RandomLog log;
  private final Random random;
  private final TreeSet<Long> targets = new TreeSet<>();
  private final PositionResult fromMemory = new PositionResult();

  private boolean requiresMemory = true;
  private long queryCount;

  RandomQueries(LogSnapshot snapshot, BruteForce oracle, RandomLog log, long seed) {
    this.snapshot = snapshot;
    this.oracle = oracle;
    this.log = log;
    this.random = new Random(~seed);
  }

  /** Accepts lookups that need a file, for a log whose timelines exceed the memory budget. */
  RandomQueries withEvictedTimelines() {
    requiresMemory = false;
    return this;
  }

  /** Runs all queries and returns their number. */
  long checkAll() {
    collectTargets();
    if (snapshot.timelines(IsolationLevel.READ_UNCOMMITTED) != null) {
      // Only a test's segments can extend beyond the high watermark.
      assertThat(snapshot.untimedCount()).as("untimed records").isEqualTo(oracle.untimedCount());
    }
    assertThat(RangeStatistics.retained(snapshot, Cancellation.NONE).recordCount())
        .as("retained records")
        .isEqualTo(oracle.visible(IsolationLevel.READ_UNCOMMITTED).size());
    for (IsolationLevel isolation : IsolationLevel.values()) {
      checkPositions(isolation);
      checkWindows(isolation);
      checkOffsets(isolation);
      checkCounts(isolation);
      checkExistingTimestamps(isolation);
    }
    return queryCount;
  }

  private void collectTargets() {
    targets.addAll(List.of(0L, -1L, -7L, Long.MIN_VALUE, Long.MAX_VALUE));
    long[] times = log.distinctTimestamps();
    int count = Math.min(times.length, SAMPLE_SIZE);
    for (int i = 0; i < count; i++) {
      long timeMs = times.length <= SAMPLE_SIZE ? times[i] : times[random.nextInt(times.length)];
      targets.add(timeMs);
      // An overflow still gives a valid target.
      targets.add(timeMs - 1);
      targets.add(timeMs + 1);
    }
    if (times.length > 0) {
      targets.add(times[times.length - 1] + 1);
      targets.add(times[0] / 2 + times[times.length - 1] / 2);
      targets.add(Math.abs(random.nextLong()));
    }
  }

  private void checkPositions(IsolationLevel isolation) {
    check(new Position.Earliest(), isolation);
    check(new Position.Latest(), isolation);
    check(new Position.MaxTimestamp(), isolation);
    long from = Long.MIN_VALUE;
    for (long target : targets) {
      Resolution start = check(new Position.AtOrAfter(target), isolation);
      check(new Position.AtOrBefore(target), isolation);
      check(new Position.AllAfter(target), isolation);
      // A later time never resolves to an earlier offset.
      long to = start.outcome() == Outcome.FOUND ? start.offset() : start.bounds().endOffset();
      assertThat(to).as("order at %d", target).isGreaterThanOrEqualTo(from);
      from = to;
    }
  }

  /**
   * Checks that a lookup of any visible record's timestamp finds a record with that timestamp or a
   * later one.
   */
  private void checkExistingTimestamps(IsolationLevel isolation) {
    List<OracleRecord> visible =
        oracle.visible(isolation).stream().filter(OracleRecord::isTimed).toList();
    for (int i = 0; i < Math.min(visible.size(), 2 * SAMPLE_SIZE); i++) {
      int index = visible.size() <= 2 * SAMPLE_SIZE ? i : random.nextInt(visible.size());
      long timestampMs = visible.get(index).timestampMs();
      Resolution actual = check(new Position.AtOrAfter(timestampMs), isolation);
      assertThat(actual.outcome()).as("time %d exists", timestampMs).isEqualTo(Outcome.FOUND);
      assertThat(Objects.requireNonNull(actual.record()).timestampMs())
          .isGreaterThanOrEqualTo(timestampMs);
    }
  }

  private Resolution check(Position position, IsolationLevel isolation) {
    queryCount++;
    Resolution actual = resolver.resolveFromLog(snapshot, position, isolation, Cancellation.NONE);
    Resolution expected = oracle.resolve(position, isolation);
    boolean inMemory = resolver.resolveFromMemory(snapshot, position, isolation, fromMemory);
    boolean expectedInMemory =
        snapshot.timelines(isolation) != null || position instanceof Position.Latest;
    if (requiresMemory) {
      assertThat(inMemory)
          .as("all timelines are in memory: %s %s", position, isolation)
          .isEqualTo(expectedInMemory);
    }
    if (inMemory) {
      Resolution memoryResult = fromMemory.toResolution();
      assertThat(memoryResult.origin()).isEqualTo(Origin.MEMORY);
      Batches.requireConsistent(snapshot, position, isolation);
      assertThat(memoryResult.affectedByDeletion())
          .as("%s", position)
          .isEqualTo(actual.affectedByDeletion());
      if (!BruteForce.comparable(memoryResult).equals(expected)) {
        throw new AssertionError(
            mismatchMessage("memory: " + position + " " + isolation, expected, memoryResult));
      }
    }
    if (!BruteForce.comparable(actual).equals(expected)) {
      throw new AssertionError(mismatchMessage(position + " " + isolation, expected, actual));
    }
    Resolution fromLog = BlockSearches.resolve(snapshot, position, isolation);
    if (!BruteForce.comparable(fromLog).equals(expected)) {
      throw new AssertionError(
          mismatchMessage("log: " + position + " " + isolation, expected, fromLog));
    }
    if (position instanceof Position.AtOrAfter p) {
      requireWarning(
          new TimeWindow(p.targetTimestampMs(), Long.MAX_VALUE), actual.affectedByDeletion());
    }
    return actual;
  }

  /** Requires the flag if a deleted record that the snapshot still stores was in the window. */
  private void requireWarning(TimeWindow window, boolean isFlagged) {
    if (snapshot.segmentCount() > 0
        && oracle.hasDeletedRecordIn(window, snapshot.segment(0).index().baseOffset())) {
      assertThat(isFlagged).as("a deleted record was in %s", window).isTrue();
    }
  }

  private void checkWindows(IsolationLevel isolation) {
    List<Long> ends = List.copyOf(targets);
    check(new TimeWindow(Long.MIN_VALUE, Long.MAX_VALUE), isolation);
    for (int i = 0; i < WINDOWS; i++) {
      long bound1 = ends.get(random.nextInt(ends.size()));
      long bound2 = ends.get(random.nextInt(ends.size()));
      check(new TimeWindow(Math.min(bound1, bound2), Math.max(bound1, bound2)), isolation);
      buckets(bound1, bound2, random).ifPresent(buckets -> check(buckets, isolation));
    }
  }

  /**
   * Divides the period between two timestamps into a random number of buckets. Returns empty if the
   * period is empty or its length overflows.
   */
  static Optional<TimeBuckets> buckets(long bound1, long bound2, Random random) {
    long fromMs = Math.min(bound1, bound2);
    long toMs = Math.max(bound1, bound2);
    return toMs - fromMs > 0
        ? Optional.of(
            new TimeBuckets(
                fromMs, toMs, Math.max(1, (toMs - fromMs) / random.nextInt(1, SAMPLE_SIZE))))
        : Optional.empty();
  }

  private void check(TimeBuckets buckets, IsolationLevel isolation) {
    queryCount++;
    Histogram histogram = resolver.histogram(snapshot, buckets, isolation, Cancellation.NONE);
    assertThat(histogram.counts())
        .as("%s %s", buckets, isolation)
        .isEqualTo(oracle.histogram(buckets, 0, isolation));
    assertThat(histogram.unindexedBuckets()).isZero();
    requireWarning(
        new TimeWindow(buckets.fromMs(), buckets.toMs()), histogram.affectedByDeletion());
  }

  private void check(TimeWindow window, IsolationLevel isolation) {
    queryCount++;
    WindowResolution found = resolver.resolveWindow(snapshot, window, isolation, Cancellation.NONE);
    requireWarning(window, found.affectedByDeletion());
    Object actual = BruteForce.comparable(found);
    Batches.requireConsistent(snapshot, window, isolation);
    Object expected = oracle.resolveWindow(window, isolation);
    if (!actual.equals(expected)) {
      throw new AssertionError(mismatchMessage(window + " " + isolation, expected, actual));
    }
    Object fromLog = BruteForce.comparable(BlockSearches.resolve(snapshot, window, isolation));
    if (!fromLog.equals(expected)) {
      throw new AssertionError(
          mismatchMessage("log: " + window + " " + isolation, expected, fromLog));
    }
  }

  private void checkOffsets(IsolationLevel isolation) {
    long first = Math.max(0, log.segments().get(0).baseOffset() - 1);
    long end = log.highWatermark() + 2;
    check(0, isolation);
    check(Long.MAX_VALUE, isolation);
    check(log.effectiveStartOffset(), isolation);
    int count = (int) Math.min(end - first, 2 * SAMPLE_SIZE);
    for (int i = 0; i < count; i++) {
      long offset =
          end - first <= 2 * SAMPLE_SIZE
              ? first + i
              : first + random.nextInt((int) Math.min(Integer.MAX_VALUE, end - first));
      check(offset, isolation);
    }
  }

  private void check(long offset, IsolationLevel isolation) {
    queryCount++;
    Object actual =
        BruteForce.comparable(
            resolver.resolveOffset(snapshot, offset, isolation, Cancellation.NONE));
    Object expected = oracle.resolveOffset(offset, isolation);
    if (!actual.equals(expected)) {
      throw new AssertionError(
          mismatchMessage("offset " + offset + " " + isolation, expected, actual));
    }
  }

  /** Checks record counts and unread summaries for arbitrary offset ranges. */
  private void checkCounts(IsolationLevel isolation) {
    long first = Math.max(0, log.segments().get(0).baseOffset() - 2);
    int span = (int) Math.min(1 << 20, log.highWatermark() + 3 - first);
    for (int i = 0; i < SAMPLE_SIZE; i++) {
      long bound1 = first + random.nextInt(span);
      long bound2 = i == 0 ? Long.MAX_VALUE : first + random.nextInt(span);
      checkCount(new OffsetRange(Math.min(bound1, bound2), Math.max(bound1, bound2)), isolation);
      checkUnread(i == 1 ? 0 : bound1, isolation);
    }
  }

  private void checkCount(OffsetRange range, IsolationLevel isolation) {
    queryCount++;
    long actual = resolver.countRecords(snapshot, range, isolation, Cancellation.NONE);
    long expected =
        oracle.visible(isolation).stream()
            .filter(r -> r.offset() >= range.startOffset() && r.offset() < range.endOffset())
            .count();
    if (actual != expected) {
      throw new AssertionError(
          mismatchMessage("count " + range + " " + isolation, expected, actual));
    }
  }

  private void checkUnread(long fromOffset, IsolationLevel isolation) {
    queryCount++;
    UnreadRecords actual =
        resolver.summarizeUnread(snapshot, fromOffset, isolation, Cancellation.NONE);
    UnreadRecords expected = oracle.unread(fromOffset, isolation);
    if (!actual.equals(expected)) {
      throw new AssertionError(
          mismatchMessage("unread from " + fromOffset + " " + isolation, expected, actual));
    }
  }

  private static String mismatchMessage(String query, Object expected, Object found) {
    return query + "\n  expected " + expected + "\n  found    " + found;
  }
}
