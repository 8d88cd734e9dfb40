package io.whence.reset;

import io.whence.commit.Group;
import io.whence.commit.MapGroupOffsets;
import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.lookup.PeerViews;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.remote.ScanLimits;
import io.whence.resolve.RandomLog;
import io.whence.resolve.WrittenLog;
import io.whence.testkit.BrokerWaits;
import io.whence.testkit.Directories;
import io.whence.testkit.ManualClock;
import io.whence.testkit.OracleRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

/**
 * A log and a mirror of it. The mirror has some of the original records and some unrelated ones,
 * possibly in a different order. Verifies reset plans from the original to the mirror against a
 * brute-force scan. Not thread-safe.
 */
final class MirroredLog implements AutoCloseable {
  private static final int COMMITS = 12;
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final TopicId ID = new TopicId(new UUID(0, 1));

  private final Path directory = Directories.temporary("whence-mirror");
  private final FixedLogs mirrorSource = new FixedLogs();
  private final FixedLogs originSource = new FixedLogs();
  private final ManualClock clock = new ManualClock(0);
  private final ResetPlanner planner = new ResetPlanner(clock);
  private final IsolationLevel isolation;
  private final Random random;
  private final RandomLog log;
  private final TestLogs.Loaded mirror;
  private final long mirrorStart;

  /** Maps the origin offset of each mirrored record to its offset in the mirror. */
  private final Map<OracleRecord, Long> mirrored = new HashMap<>();

  /** The mirror's timestamps, by offset. */
  private final Map<Long, Long> times = new HashMap<>();

  private long mirrorEnd;

  MirroredLog(RandomLog log, LogSnapshot snapshot, IsolationLevel isolation, long seed) {
    this.log = log;
    this.isolation = isolation;
    random = new Random(seed ^ isolation.ordinal());
    originSource.put(PARTITION, snapshot, ID);
    List<String> records = records();
    mirrorStart = random.nextInt(4) == 0 ? random.nextLong(mirrorEnd + 1) : 0;
    mirror =
        new WrittenLog(directory)
            .startingAt(mirrorStart)
            .indexIntervalBytes(1 + random.nextInt(200))
            .write(String.join("", records))
            .load();
    mirrorSource.put(PARTITION, mirror.log(), ID);
  }

  /** Generates the mirror, with offset gaps, in the notation of {@link WrittenLog}. */
  private List<String> records() {
    List<Optional<OracleRecord>> order = new ArrayList<>();
    double mirroredFraction = random.nextDouble();
    for (OracleRecord record : log.oracle().visible(IsolationLevel.READ_UNCOMMITTED)) {
      if (random.nextDouble() < mirroredFraction) {
        order.add(Optional.of(record));
      }
      if (random.nextInt(8) == 0) {
        order.add(Optional.empty());
      }
    }
    if (random.nextBoolean()) {
      Collections.shuffle(order, random);
    }
    List<String> records = new ArrayList<>();
    long[] known = log.distinctTimestamps();
    for (Optional<OracleRecord> record : order) {
      long offset = mirrorEnd + random.nextInt(3);
      long randomTimestamp = known.length == 0 ? 5 : known[random.nextInt(known.length)];
      long time = Math.max(-1, record.map(OracleRecord::timestampMs).orElse(randomTimestamp));
      boolean newBatch = records.isEmpty() || random.nextInt(4) == 0;
      records.add((records.isEmpty() ? "" : newBatch ? " | " : " ") + offset + ":" + time);
      record.ifPresent(from -> mirrored.put(from, offset));
      times.put(offset, time);
      mirrorEnd = offset + 1;
    }
    return records;
  }

  /** Verifies random plans and returns how many were verified. */
  long checkAll() {
    LogBounds bounds = log.oracle().bounds(IsolationLevel.READ_UNCOMMITTED);
    long length = Math.min(bounds.endOffset() - bounds.logStartOffset(), 1 << 20);
    for (int i = 0; i < COMMITS; i++) {
      requestPlan(Math.max(0, bounds.logStartOffset() - 2 + random.nextInt((int) length + 5)));
    }
    requestPlan(bounds.endOffset());
    return COMMITS + 1;
  }

  private void requestPlan(long committed) {
    MapGroupOffsets offsets = new MapGroupOffsets(originSource, clock);
    offsets.put("g", PARTITION, committed, ID);
    ResetTarget target =
        new ResetTarget.OfSourceGroup(originSource, offsets.group("g").orElseThrow());
    PlannedReset plan =
        planner
            .plan(
                new ResetRequest(Group.empty("g"), List.of(PARTITION), true, target, isolation),
                mirrorSource,
                ScanLimits.DEFAULT,
                BrokerWaits.inline(Cancellation.NONE),
                (partition, fault) -> {
                  throw fault;
                },
                PeerViews.NONE)
            .await()
            .indefinitely()
            .get(0);
    List<OracleRecord> unread = unread(committed);
    String description = committed + " " + isolation + " " + plan;
    if (plan.target() == null) {
      throw new AssertionError("no offset: " + description);
    }
    long planned = plan.target().offset();
    for (OracleRecord record : unread) {
      Long offset = mirrored.get(record);
      if (offset != null && offset >= mirrorStart && offset < planned) {
        throw new AssertionError(record + " is skipped at " + offset + ": " + description);
      }
    }
    requireNoMoreReplayedThanNeeded(committed, unread, plan, description);
  }

  /** Returns the records that the group has not consumed, including those in open transactions. */
  private List<OracleRecord> unread(long committed) {
    long stable = log.oracle().bounds(isolation).endOffset();
    List<OracleRecord> unread = new ArrayList<>(log.oracle().visible(isolation).stream().toList());
    log.oracle().visible(IsolationLevel.READ_UNCOMMITTED).stream()
        .filter(record -> record.offset() >= stable)
        .forEach(unread::add);
    unread.removeIf(record -> record.offset() < committed);
    return unread;
  }

  private void requireNoMoreReplayedThanNeeded(
      long committed, List<OracleRecord> unread, PlannedReset plan, String description) {
    LogBounds bounds = log.oracle().bounds(IsolationLevel.READ_UNCOMMITTED);
    Optional<OracleRecord> last =
        log.oracle().visible(IsolationLevel.READ_UNCOMMITTED).stream()
            .filter(OracleRecord::isTimed)
            .max(Comparator.comparingLong(OracleRecord::offset));
    boolean inside = committed >= bounds.logStartOffset() && committed <= bounds.endOffset();
    boolean provable = unread.isEmpty() ? last.isPresent() : countWithoutTimestamp(unread) == 0;
    if (!inside || !provable) {
      require(plan.outcome() == PlanOutcome.FALLBACK, "expected a fallback offset: " + description);
      return;
    }
    long from =
        unread.isEmpty()
            ? last.get().timestampMs()
            : unread.stream().mapToLong(OracleRecord::timestampMs).min().orElseThrow();
    Optional<Long> first =
        times.keySet().stream()
            .filter(offset -> offset >= mirrorStart && times.get(offset) >= from)
            .min(Comparator.naturalOrder());
    if (first.isPresent()) {
      require(plan.outcome() == PlanOutcome.MOVE, "expected an exact offset: " + description);
      require(
          plan.target().offset() == first.get(), "expected " + first.get() + ": " + description);
    }
  }

  private static long countWithoutTimestamp(List<OracleRecord> records) {
    return records.stream().filter(record -> !record.isTimed()).count();
  }

  private static void require(boolean condition, String description) {
    if (!condition) {
      throw new AssertionError(description);
    }
  }

  @Override
  public void close() {
    mirror.close();
    Directories.delete(directory);
  }
}
