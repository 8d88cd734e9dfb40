package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowPosition;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderOffsets;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.testkit.BruteForce;
import io.whence.testkit.Directories;
import io.whence.testkit.LeaderHistory;
import io.whence.testkit.LogEnvironments;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Replicates a generated log in random steps, interleaved with truncations, compactions, log start
 * changes, position resets and restarts. It checks all query results after each step. Each instance
 * serves one log.
 */
final class ReplicationSimulation {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final int[] INTERVALS = {0, 60, 300, 4096};

  private final Random random;
  private final Path root;

  /** The leader's current batches, and the batches that have not been produced yet. */
  private final List<byte[]> history = new ArrayList<>();

  private final List<byte[]> unproduced = new ArrayList<>();
  private final LogConfig config;
  private final LogEnvironment environment;
  private Path directory;
  private int restarts;
  private FollowedLog log;

  /** The expected state of the replica. */
  private long startOffset;

  private long followedFrom;
  private long endOffset;
  private boolean earlierTransactionsComplete;
  private long queryCount;
  private String step = "opened";

  private final LeaderCleaner cleaner;

  /** Queries against an older snapshot of the same files. */
  private Optional<RandomQueries> olderQueries = Optional.empty();

  private final List<String> steps = new ArrayList<>();

  ReplicationSimulation(RandomLog generatedLog, Path root, long seed) {
    this.random = new Random(seed ^ 0x5DEECE66DL);
    this.root = root;
    this.cleaner = new LeaderCleaner(random);
    generatedLog
        .segments()
        .forEach(s -> s.batches().forEach(batch -> unproduced.add(batch.bytes())));
    this.config =
        LogConfig.of(
            Map.of(
                "segment.bytes", String.valueOf(1024 + random.nextInt(3000)),
                "segment.index.bytes", String.valueOf(random.nextInt(4) == 0 ? 60 : 100_000),
                "index.interval.bytes", String.valueOf(INTERVALS[random.nextInt(4)])));
    this.environment =
        LogEnvironments.of(
            new ManualClock(1_000_000),
            Runnable::run,
            deletion -> {},
            1 + random.nextInt(2000),
            LogEvents.NOOP);
    this.directory = root.resolve("0");
    this.startOffset =
        unproduced.isEmpty() ? 7 : Math.max(0, LeaderHistory.baseOffset(unproduced.get(0)) - 1);
    this.followedFrom = startOffset;
    this.endOffset = startOffset;
    this.log = open();
  }

  private FollowedLog open() {
    try {
      return FollowedLog.open(directory, PARTITION, config, environment, "prod", startOffset);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs all steps and returns the number of queries. */
  long run() {
    try {
      compare();
      while (!unproduced.isEmpty() || endOffset < leaderEnd()) {
        runRandomStep();
        compare();
      }
      log.abandon();
      return queryCount;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "after steps: "
              + steps.subList(Math.max(0, steps.size() - 8), steps.size())
              + " "
              + step
              + ": "
              + e,
          e);
    }
  }

  private void runRandomStep() throws IOException {
    switch (random.nextInt(18)) {
      case 0 -> truncate();
      case 1 -> raiseStart();
      case 2 -> restart(random.nextBoolean());
      case 3 -> confirm();
      case 5, 6 -> clean();
      case 4 -> {
        if (random.nextInt(3) == 0) {
          restartAtRandomOffset();
        }
      }
      default -> {
        produce();
        follow();
      }
    }
  }

  private void clean() throws IOException {
    long before = log.snapshot().sizeBytes();
    step = "clean " + cleaner.clean(replicatedHistory(), log);
    assertThat(log.snapshot().sizeBytes()).isLessThanOrEqualTo(before);
  }

  private void produce() {
    int count = Math.min(unproduced.size(), 1 + random.nextInt(random.nextBoolean() ? 3 : 20));
    for (int i = 0; i < count; i++) {
      history.add(unproduced.remove(0));
    }
  }

  private long leaderEnd() {
    return history.isEmpty() ? 0 : LeaderHistory.lastOffset(history.get(history.size() - 1)) + 1;
  }

  private void follow() throws IOException {
    List<byte[]> fetchedBatches = new ArrayList<>();
    int count = 1 + random.nextInt(10);
    long nextOffset = log.position().nextOffset();
    for (byte[] batch : history) {
      // Some batches arrive twice, as after a retried fetch.
      long last = LeaderHistory.lastOffset(batch);
      boolean isDuplicate = last < nextOffset && last > nextOffset - 4 && random.nextInt(5) == 0;
      if (fetchedBatches.size() < count && (isDuplicate || last >= nextOffset)) {
        fetchedBatches.add(batch);
      }
    }
    Optional<byte[]> next =
        unproduced.isEmpty() ? Optional.empty() : Optional.of(unproduced.get(0));
    ByteBuffer bytes = FetchedBytes.joined(fetchedBatches, next, random);
    step = "follow " + fetchedBatches.size() + " batches from " + nextOffset;
    log.append(bytes, ends(random.nextInt(3) == 0));
    for (byte[] batch : fetchedBatches) {
      endOffset = Math.max(endOffset, LeaderHistory.lastOffset(batch) + 1);
    }
  }

  private LeaderOffsets ends(boolean isStale) {
    LeaderHistory leader = LeaderHistory.of(history);
    long stable = Math.max(0, Math.min(leader.firstOpenOffset(), leader.endOffset()));
    long reportedStableOffset = isStale ? Math.max(0, stable - random.nextInt(20)) : stable;
    // Kafka reports the log start as the last stable offset while a transaction whose first records
    // were deleted is open.
    earlierTransactionsComplete |=
        reportedStableOffset >= followedFrom
            && (startOffset == 0 || reportedStableOffset > startOffset);
    step += " reported last stable offset " + reportedStableOffset;
    return new LeaderOffsets(startOffset, leader.endOffset(), reportedStableOffset);
  }

  private void confirm() {
    step = "confirm";
    log.applyLeaderOffsets(ends(random.nextBoolean()));
  }

  private void truncate() throws IOException {
    long lowest = Math.max(0, startOffset - 2);
    // A leader never loses offsets that it has compacted. A truncation below them therefore
    // simulates a replaced log.
    boolean isReplacedLog = cleaner.endOffset() > 0 && random.nextInt(4) == 0;
    long offset =
        isReplacedLog
            ? between(lowest, startOffset)
            : between(Math.max(lowest, cleaner.endOffset()), endOffset + 1);
    step = "truncate to " + offset;
    List<byte[]> truncatedBatches = new ArrayList<>();
    while (!history.isEmpty()
        && LeaderHistory.lastOffset(history.get(history.size() - 1)) >= offset) {
      truncatedBatches.add(history.remove(history.size() - 1));
    }
    Collections.reverse(truncatedBatches);
    truncatedBatches.removeIf(batch -> random.nextInt(4) == 0);
    unproduced.addAll(0, truncatedBatches);
    log.truncateTo(offset);
    if (offset <= startOffset) {
      expectEmptyLogAt(offset);
    } else if (offset < endOffset) {
      earlierTransactionsComplete = false;
      endOffset = Math.max(startOffset, Math.min(offset, leaderEnd()));
      followedFrom = Math.max(followedFrom, log.snapshot().segments().get(0).baseOffset());
    }
  }

  private void expectEmptyLogAt(long offset) {
    cleaner.reset();
    startOffset = offset;
    followedFrom = offset;
    endOffset = offset;
    earlierTransactionsComplete = false;
  }

  private void raiseStart() throws IOException {
    long offset = between(startOffset, endOffset + random.nextInt(2));
    step = "raise start to " + offset;
    log.advanceLogStartOffset(offset);
    if (offset > endOffset) {
      expectEmptyLogAt(offset);
    } else {
      startOffset = Math.max(startOffset, offset);
    }
  }

  private void restartAtRandomOffset() throws IOException {
    long offset = between(startOffset, leaderEnd() + 1);
    step = "restart at " + offset;
    log.restartAt(offset);
    expectEmptyLogAt(offset);
    log.applyLeaderOffsets(ends(false));
  }

  private void restart(boolean isCleanShutdown) throws IOException {
    step = isCleanShutdown ? "closed and opened" : "killed and opened";
    olderQueries = Optional.empty();
    if (isCleanShutdown) {
      log.close();
      log = open();
    } else {
      Path copy = root.resolve(String.valueOf(++restarts));
      Directories.copy(directory, copy);
      log.abandon();
      Directories.delete(directory);
      directory = copy;
      step += FetchedBytes.tear(directory, random);
      log = open();
      startOffset = Math.min(startOffset, log.firstOffset());
    }
    FollowPosition position = log.position();
    long before = endOffset;
    assertThat(position.nextOffset()).isLessThanOrEqualTo(endOffset);
    if (isCleanShutdown) {
      assertThat(position.nextOffset()).isEqualTo(endOffset);
    }
    if (position.nextOffset() < startOffset || log.firstOffset() > startOffset) {
      expectEmptyLogAt(position.nextOffset());
    }
    endOffset = position.nextOffset();
    if (endOffset == startOffset && !isCleanShutdown) {
      // The log may be empty, or hold only records below its start.
      log.restartAt(startOffset);
      expectEmptyLogAt(startOffset);
    }
    log.applyLeaderOffsets(ends(false));
    long firstBase = log.snapshot().segments().get(0).baseOffset();
    if (position.nextOffset() < before) {
      followedFrom = Math.max(followedFrom, firstBase);
      earlierTransactionsComplete = false;
    } else {
      expectUnresolvedTransactionsBelow(firstBase);
    }
    log.applyLeaderOffsets(ends(false));
  }

  /**
   * Expects no stable offsets if an open transaction began before the first segment, because only
   * the leader can report that it has ended.
   */
  private void expectUnresolvedTransactionsBelow(long firstBase) {
    // An empty history reports offset 0, although it has no open transaction.
    if (endOffset > followedFrom
        && replicatedHistory().firstOpenOffset() < Math.min(firstBase, endOffset)) {
      followedFrom = Math.max(followedFrom, firstBase);
      earlierTransactionsComplete = false;
    }
  }

  private long between(long low, long high) {
    return high <= low ? low : low + random.nextInt((int) Math.min(1 << 20, high - low + 1));
  }

  /**
   * Returns the part of the leader's history that has been replicated. Transactions that began
   * before it complete only when the leader reports them as stable.
   */
  private LeaderHistory replicatedHistory() {
    return LeaderHistory.of(
        history.stream()
            .filter(batch -> LeaderHistory.lastOffset(batch) < endOffset)
            .filter(batch -> LeaderHistory.lastOffset(batch) >= followedFrom)
            .toList());
  }

  private void compare() {
    steps.add(step + " [" + startOffset + ", " + endOffset + ") from " + followedFrom);
    cleaner.fetchedAgain(endOffset);
    LeaderHistory replicatedHistory = replicatedHistory();
    long firstOpen = Math.min(replicatedHistory.firstOpenOffset(), endOffset);
    long stable = earlierTransactionsComplete ? Math.max(startOffset, firstOpen) : startOffset;
    LogSnapshot snapshot = log.snapshot();
    assertThat(log.position().nextOffset()).as("position").isEqualTo(endOffset);
    assertThat(snapshot.logStartOffset()).as("log start").isEqualTo(startOffset);
    assertThat(snapshot.highWatermark()).as("high watermark").isEqualTo(endOffset);
    assertThat(snapshot.lastStableOffset()).as("last stable offset").isEqualTo(stable);
    if (endOffset > Math.max(startOffset, followedFrom)) {
      assertThat(log.position().lastEpoch()).as("epoch").isEqualTo(replicatedHistory.lastEpoch());
    }
    for (IsolationLevel isolation : IsolationLevel.values()) {
      assertThat(snapshot.timelines(isolation)).as("%s in memory", isolation).isNotNull();
    }
    List<OracleRecord> expectedRecords =
        replicatedHistory.records().stream()
            .filter(record -> record.offset() >= followedFrom)
            .filter(record -> !cleaner.hasRemoved(record.offset()))
            .toList();
    RandomLog expectedLog =
        new RandomLog(
            List.of(new RandomLog.Segment(startOffset)),
            expectedRecords,
            startOffset,
            endOffset,
            endOffset,
            firstOpen,
            4096);
    BruteForce oracle = new BruteForce(expectedRecords, startOffset, endOffset, stable);
    RandomQueries current = new RandomQueries(snapshot, oracle, expectedLog, random.nextLong());
    queryCount += current.checkAll();
    compareOlder(current);
  }

  /** Checks that later changes to the log do not affect the results of an older snapshot. */
  private void compareOlder(RandomQueries current) {
    if (olderQueries.isEmpty() || random.nextInt(4) == 0) {
      olderQueries = Optional.of(current);
    } else if (random.nextInt(3) == 0) {
      step = "query an older snapshot";
      queryCount += olderQueries.get().checkAll();
    }
  }
}
