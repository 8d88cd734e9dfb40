package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.BackfillLog;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.Follower;
import io.whence.log.follower.LeaderOffsets;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.remote.FakeBrokers;
import io.whence.remote.UnindexedSource;
import io.whence.remote.ViewOracle;
import io.whence.testkit.BruteForce;
import io.whence.testkit.Directories;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.LogEnvironments;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Compares partial replicas with a scan of their leaders' complete logs. A lookup may fail only if
 * its result could be in the <i>head</i>, the older offsets that are not replicated. Set the seed
 * with {@code -Dwhence.seed} and the number of logs with {@code -Dwhence.oracle.followed}.
 */
class FollowedHeadOracleTest {
  private static final long SEED = Seeds.seed();
  private static final int LOGS = Integer.getInteger("whence.oracle.followed", 200);
  private static final int QUERIES = 60;

  private final LogResolver resolver = new LogResolver();
  private long resolvedCount;
  private long notFollowedCount;
  private long backfillCount;
  private long expiryCount;
  private long boundedResultCount;

  @Test
  void replicaMissingOldestOffsets_successfulLookupsMatchBruteForceScanOfFullLog()
      throws IOException {
    System.out.println("FollowedHeadOracleTest seed=" + SEED + " logs=" + LOGS);
    for (int index = 0; index < LOGS; index++) {
      long seed = SEED * 31 + index;
      try {
        check(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + SEED + " log " + index + ": " + e, e);
      }
    }
    assertThat(resolvedCount).isGreaterThan(20L * LOGS);
    assertThat(boundedResultCount).isPositive();
    assertThat(notFollowedCount).isGreaterThan(20L * LOGS);
    assertThat(backfillCount).isGreaterThan(LOGS / 5);
    assertThat(expiryCount).isGreaterThan(LOGS / 20);
  }

  private void check(long seed) throws IOException {
    Random random = new Random(seed ^ 0x2545F4914F6CDD1DL);
    List<List<byte[]>> segments = segments(seed);
    List<byte[]> batches = segments.stream().flatMap(List::stream).toList();
    if (batches.isEmpty()) {
      return;
    }
    LeaderHistory leader = LeaderHistory.of(batches);
    long first = LeaderHistory.baseOffset(batches.get(0));
    long start = between(random, first, leader.endOffset() - 1);
    long from = between(random, start + 1, leader.endOffset());
    Path directory = Directories.temporary("whence-head");
    try {
      FollowedLog log = open(directory, random, from);
      follow(log, batches, leader, start);
      long belowMs = setHeadTimestampBound(log, leader, start, from, random);
      new QueryChecker(log.snapshot(), leader, start, from, belowMs, random).checkAll();
      if (log.canPrepend()) {
        LogSnapshot before = log.snapshot();
        long earlier = between(random, start, from - 1);
        if (earlier > start && backfill(log, earlier, batches, ends(leader, start))) {
          new QueryChecker(before, leader, start, from, belowMs, random).checkAll();
          new QueryChecker(log.snapshot(), leader, start, earlier, belowMs, random).checkAll();
          Follower.flush(log);
          log.abandon();
          log = open(directory, random, 0);
          log.applyLeaderOffsets(ends(leader, start));
          new QueryChecker(log.snapshot(), leader, start, earlier, Long.MAX_VALUE, random)
              .checkAll();
          backfillCount++;
        }
      }
      expire(log, leader, start, random);
      checkWithBroker(
          new FakeBrokers(segments, start), random.nextBoolean() ? log.snapshot() : null, random);
      log.abandon();
    } finally {
      Directories.delete(directory);
    }
  }

  private static List<List<byte[]>> segments(long seed) {
    return new RandomLogGenerator(seed)
        .generate().segments().stream()
            .map(segment -> segment.batches().stream().map(RandomLog.Batch::bytes).toList())
            .toList();
  }

  private static LeaderOffsets ends(LeaderHistory leader, long start) {
    return new LeaderOffsets(
        start, leader.endOffset(), Math.min(leader.firstOpenOffset(), leader.endOffset()));
  }

  private static boolean backfill(
      FollowedLog log, long from, List<byte[]> batches, LeaderOffsets ends) throws IOException {
    BackfillLog backfillLog = BackfillLog.open(log, from, Long.MAX_VALUE);
    for (byte[] batch : batches) {
      backfillLog.append(ByteBuffer.wrap(batch), ends);
    }
    assertThat(backfillLog.isComplete()).isTrue();
    return log.prepend(backfillLog);
  }

  private void expire(FollowedLog log, LeaderHistory leader, long start, Random random)
      throws IOException {
    long first = log.firstOffset();
    log.expireBefore(Math.max(0, log.snapshot().segment(0).index().timestamps().maxMs() + 1));
    if (log.firstOffset() > first) {
      new QueryChecker(
              log.snapshot(),
              leader,
              start,
              log.firstOffset(),
              log.snapshot().unreplicatedPrefix().timestampBoundMs(),
              random)
          .checkAll();
      expiryCount++;
    }
  }

  /**
   * Checks that every lookup has a result when a broker is available, with or without a replica.
   */
  private void checkWithBroker(FakeBrokers broker, LogSnapshot replica, Random random) {
    broker.hasMaxTimestamp = random.nextBoolean();
    broker.fetchLimit = 1 << random.nextInt(13);
    for (IsolationLevel isolation : IsolationLevel.values()) {
      ViewOracle views =
          new ViewOracle(
              new UnindexedSource(broker, 1, replica),
              new TopicPartition("t", 0),
              broker.oracle(),
              isolation,
              random);
      views.check(4);
      boundedResultCount += views.bounded;
    }
  }

  private static long between(Random random, long low, long high) {
    return high <= low ? low : low + random.nextInt((int) Math.min(1 << 20, high - low + 1));
  }

  private static FollowedLog open(Path directory, Random random, long from) throws IOException {
    LogEnvironment environment =
        LogEnvironments.of(
            new ManualClock(1), Runnable::run, deletion -> {}, 2_000, LogEvents.NOOP);
    return FollowedLog.open(
        directory,
        new TopicPartition("t", 0),
        LogConfig.of(
            Map.of(
                "segment.bytes", String.valueOf(1024 + random.nextInt(3000)),
                "index.interval.bytes", String.valueOf(random.nextInt(400)))),
        environment,
        "prod",
        from);
  }

  private static void follow(
      FollowedLog log, List<byte[]> batches, LeaderHistory leader, long start) throws IOException {
    LeaderOffsets ends = ends(leader, start);
    for (byte[] batch : batches) {
      if (LeaderHistory.lastOffset(batch) >= log.position().nextOffset()) {
        log.append(ByteBuffer.wrap(batch), ends);
      }
    }
    log.applyLeaderOffsets(ends);
  }

  /**
   * Gives the replica an exact timestamp bound for its head, a loose bound or no bound, chosen at
   * random.
   */
  private static long setHeadTimestampBound(
      FollowedLog log, LeaderHistory leader, long start, long from, Random random) {
    int kind = random.nextInt(3);
    if (kind == 0) {
      return Long.MAX_VALUE;
    }
    long largestMs =
        leader.records().stream()
            .filter(record -> record.offset() >= start && record.offset() < from)
            .mapToLong(OracleRecord::timestampMs)
            .max()
            .orElse(-1);
    if (largestMs == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    long belowMs = Math.max(0, largestMs + 1);
    long loose = belowMs + (kind == 1 ? 0 : random.nextInt(1000));
    belowMs = loose < 0 ? belowMs : loose;
    log.setPrefixTimestampBound(from, belowMs);
    return belowMs;
  }

  /** Runs random queries on one replica snapshot and compares them with the oracle. */
  private final class QueryChecker {
    private final LogSnapshot log;
    private final BruteForce oracle;
    private final List<OracleRecord> records;
    private final long from;
    private final long belowMs;
    private final Random random;

    QueryChecker(
        LogSnapshot log, LeaderHistory leader, long start, long from, long belowMs, Random random) {
      this.log = log;
      this.oracle =
          leader.oracle(
              start, Math.max(start, Math.min(leader.firstOpenOffset(), leader.endOffset())));
      this.records = leader.records();
      this.from = from;
      this.belowMs = belowMs;
      this.random = random;
    }

    void checkAll() {
      assertThat(log.firstOffset()).isEqualTo(from);
      for (IsolationLevel isolation : IsolationLevel.values()) {
        assertThat(log.bounds(isolation)).isEqualTo(oracle.bounds(isolation));
        checkQuery(new Position.Earliest(), isolation);
        checkQuery(new Position.Latest(), isolation);
        checkQuery(new Position.MaxTimestamp(), isolation);
        for (int i = 0; i < QUERIES / 6; i++) {
          checkQuery(new Position.AtOrAfter(time()), isolation);
          checkQuery(new Position.AtOrBefore(time()), isolation);
          checkQuery(new Position.AllAfter(time()), isolation);
          checkWindow(time(), time(), isolation);
          RandomQueries.buckets(time(), time(), random)
              .ifPresent(buckets -> checkHistogram(buckets, isolation));
          long offset = between(random, Math.max(0, from - 20), from + 20);
          checkOffset(offset, isolation);
          checkUnread(offset, isolation);
        }
      }
    }

    private long time() {
      if (records.isEmpty() || random.nextInt(10) == 0) {
        return random.nextLong();
      }
      long timestampMs = records.get(random.nextInt(records.size())).timestampMs();
      return timestampMs + random.nextInt(3) - 1;
    }

    private void checkQuery(Position position, IsolationLevel isolation) {
      Batches.requireConsistent(log, position, isolation);
      Resolution expected = oracle.resolve(position, isolation);
      PositionResult fromMemory = new PositionResult();
      Optional<Resolution> memory =
          runQuery(
              () -> {
                assertThat(resolver.resolveFromMemory(log, position, isolation, fromMemory))
                    .isTrue();
                return fromMemory.toResolution();
              });
      Optional<Resolution> files =
          runQuery(() -> resolver.resolveFromLog(log, position, isolation, Cancellation.NONE));
      assertThat(memory.map(BruteForce::comparable))
          .as("memory and files: %s %s", position, isolation)
          .isEqualTo(files.map(BruteForce::comparable))
          .isEqualTo(
              runQuery(() -> BlockSearches.resolve(log, position, isolation))
                  .map(BruteForce::comparable));
      if (memory.isEmpty()) {
        assertThat(isIndependentOfHead(position, expected, isolation))
            .as(
                "%s %s failed although the replica has the result: %s",
                position, isolation, expected)
            .isFalse();
      } else {
        assertThat(BruteForce.comparable(memory.get()))
            .as("%s %s", position, isolation)
            .isEqualTo(expectedFromPartialReplica(position, expected));
      }
    }

    /** Returns the expected result without the fields that a partial replica does not report. */
    private Resolution expectedFromPartialReplica(Position position, Resolution expected) {
      boolean isEarliest = position instanceof Position.Earliest;
      return new Resolution(
          expected.outcome(),
          expected.offset(),
          isEarliest && !isFirstFollowed(expected) ? null : expected.record(),
          expected.boundaryOffset(),
          expected.bounds(),
          expected.outcome() != Outcome.FOUND && expected.affectedByDeletion(),
          expected.origin());
    }

    /**
     * Returns whether the replica starts at or before the log start, so that it has the first
     * record.
     */
    private boolean isFirstFollowed(Resolution expected) {
      return expected.bounds().logStartOffset() >= from;
    }

    /** Returns whether the result is independent of the head's contents. */
    private boolean isIndependentOfHead(
        Position position, Resolution expected, IsolationLevel isolation) {
      boolean hasTimestampedRecord =
          oracle.visible(isolation).stream()
              .anyMatch(record -> record.offset() >= from && record.isTimed());
      if (position instanceof Position.AtOrAfter p) {
        return hasTimestampedRecord && isAboveHeadBound(p.targetTimestampMs());
      }
      boolean isFound = expected.outcome() == Outcome.FOUND && expected.offset() >= from;
      if (position instanceof Position.AllAfter) {
        return expected.boundaryOffset() > from;
      }
      if (position instanceof Position.MaxTimestamp) {
        return isFound
            && expected.record() != null
            && isAboveHeadBound(expected.record().timestampMs());
      }
      return isFound || !(position instanceof Position.AtOrBefore);
    }

    private boolean isAboveHeadBound(long timestampMs) {
      return belowMs < Long.MAX_VALUE && timestampMs >= belowMs;
    }

    private void checkWindow(long firstMs, long secondMs, IsolationLevel isolation) {
      TimeWindow window = new TimeWindow(Math.min(firstMs, secondMs), Math.max(firstMs, secondMs));
      Batches.requireConsistent(log, window, isolation);
      runQuery(() -> resolver.resolveWindow(log, window, isolation, Cancellation.NONE))
          .ifPresentOrElse(
              found -> {
                WindowResolution expected = oracle.resolveWindow(window, isolation);
                assertThat(BruteForce.comparable(found))
                    .as("%s %s", window, isolation)
                    .isEqualTo(expected);
              },
              () ->
                  assertThat(
                          isAboveHeadBound(window.fromMs())
                              && hasReplicatedRecordBefore(window.toMs(), isolation))
                      .as("%s %s failed although the replica has the result", window, isolation)
                      .isFalse());
    }

    private void checkHistogram(TimeBuckets buckets, IsolationLevel isolation) {
      Histogram found = resolver.histogram(log, buckets, isolation, Cancellation.NONE);
      assertThat(found.counts())
          .as("%s %s", buckets, isolation)
          .isEqualTo(oracle.histogram(buckets, from, isolation));
      long[] complete = oracle.histogram(buckets, 0, isolation);
      for (int i = 0; i < complete.length; i++) {
        if (i < found.unindexedBuckets()) {
          assertThat(isAboveHeadBound(buckets.fromMs() + i * buckets.widthMs())).isFalse();
        } else {
          assertThat(found.counts()[i]).as("unmarked bucket %d", i).isEqualTo(complete[i]);
        }
      }
    }

    private boolean hasReplicatedRecordBefore(long timeMs, IsolationLevel isolation) {
      return oracle.visible(isolation).stream()
          .anyMatch(r -> r.offset() >= from && r.isTimed() && r.timestampMs() < timeMs);
    }

    private void checkOffset(long offset, IsolationLevel isolation) {
      runQuery(() -> resolver.resolveOffset(log, offset, isolation, Cancellation.NONE))
          .ifPresentOrElse(
              found ->
                  assertThat(BruteForce.comparable(found))
                      .as("offset %s %s", offset, isolation)
                      .isEqualTo(oracle.resolveOffset(offset, isolation)),
              () -> assertThat(offset < from || !hasReplicatedRecord(isolation)).isTrue());
    }

    private boolean hasReplicatedRecord(IsolationLevel isolation) {
      return oracle.visible(isolation).stream().anyMatch(record -> record.offset() >= from);
    }

    private void checkUnread(long offset, IsolationLevel isolation) {
      runQuery(() -> resolver.summarizeUnread(log, offset, isolation, Cancellation.NONE))
          .ifPresentOrElse(
              found ->
                  assertThat(found)
                      .as("unread from %s %s", offset, isolation)
                      .isEqualTo(oracle.unread(offset, isolation)),
              () -> assertThat(offset).isLessThan(from));
    }

    private <A> Optional<A> runQuery(Supplier<A> query) {
      try {
        A found = query.get();
        resolvedCount++;
        return Optional.of(found);
      } catch (WhenceException e) {
        assertThat(e.reason()).as(e.getMessage()).isEqualTo(ErrorReason.NOT_FOLLOWED);
        assertThat(e).hasMessageContaining("whence.kafka.prod.start");
        notFollowedCount++;
        return Optional.empty();
      }
    }
  }
}
