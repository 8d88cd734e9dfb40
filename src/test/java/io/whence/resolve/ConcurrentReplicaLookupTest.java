package io.whence.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderOffsets;
import io.whence.log.follower.LeaderRecords;
import io.whence.log.segment.LogConfig;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.BruteForce;
import io.whence.testkit.LogEnvironments;
import io.whence.testkit.ManualClock;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that lookups from memory and from files give the same results during replication and
 * compaction.
 */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class ConcurrentReplicaLookupTest {
  private static final int APPENDS = 1_500;

  @TempDir private Path directory;

  private final LogResolver resolver = new LogResolver();

  @Test
  void lookupsDuringReplicationAndCompaction_returnSameResultsFromMemoryAndFiles()
      throws Exception {
    long seed = Seeds.seed();
    FollowedLog log = open();
    CompletableFuture<Void> replication =
        CompletableFuture.runAsync(() -> follow(log, new Random(seed)));
    CompletableFuture<Long> compaction =
        CompletableFuture.supplyAsync(() -> clean(log, replication, new Random(seed + 1)));
    Random random = new Random(~seed);

    long compared = 0;
    while (!replication.isDone() || compared < 100) {
      LogSnapshot snapshot = log.snapshot();
      for (IsolationLevel isolation : IsolationLevel.values()) {
        compare(snapshot, new Position.AtOrAfter(random.nextInt(3_000)), isolation);
        compare(snapshot, new Position.AtOrBefore(random.nextInt(3_000)), isolation);
        compare(snapshot, new Position.AllAfter(random.nextInt(3_000)), isolation);
        compare(snapshot, new Position.MaxTimestamp(), isolation);
        compared++;
      }
    }

    replication.get(20, TimeUnit.SECONDS);
    assertThat(compaction.get(20, TimeUnit.SECONDS)).isPositive();
    log.close();
  }

  private FollowedLog open() throws IOException {
    LogEnvironment environment =
        LogEnvironments.of(
            new ManualClock(1), Runnable::run, deletion -> {}, 8_000, LogEvents.NOOP);
    return FollowedLog.open(
        directory,
        new TopicPartition("t", 0),
        LogConfig.of(Map.of("segment.bytes", "8000", "index.interval.bytes", "300")),
        environment,
        "prod",
        0);
  }

  private static void follow(FollowedLog log, Random random) {
    try {
      for (int i = 0; i < APPENDS; i++) {
        long offset = log.position().nextOffset();
        int producer = random.nextInt(3);
        LeaderOffsets ends = new LeaderOffsets(log.firstOffset(), Long.MAX_VALUE, Long.MAX_VALUE);
        log.append(ByteBuffer.wrap(batch(offset, producer, i, random)), ends);
        if (random.nextInt(100) == 0) {
          log.truncateTo(Math.max(log.firstOffset() + 1, offset - random.nextInt(20)));
        } else if (random.nextInt(30) == 0) {
          log.advanceLogStartOffset(Math.max(0, offset - 200 - random.nextInt(100)));
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Compacts until the appends end, despite concurrent truncations. */
  private static long clean(FollowedLog log, CompletableFuture<Void> replication, Random random) {
    long removed = 0;
    try {
      do {
        removed += log.removeCompactedRecords(new RandomlyCompactedLeader(random)).orElse(0);
      } while (!replication.isDone() || removed == 0);
      return removed;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** A leader on which about one record in eight has been compacted away. */
  private record RandomlyCompactedLeader(Random random) implements LeaderRecords {
    @Override
    public boolean containsRecord(long offset, long timestampMs) {
      return random.nextInt(8) > 0;
    }

    @Override
    public boolean isStillValid() {
      return random.nextInt(20) > 0;
    }
  }

  private static byte[] batch(long offset, int producer, int number, Random random) {
    return switch (random.nextInt(5)) {
      case 0 -> BatchBuilder.commit(offset, producer, 0, number);
      case 1 -> BatchBuilder.abort(offset, producer, 0, number);
      case 2 -> BatchBuilder.batch(offset).records(number, number + 7, number - 9).build();
      default ->
          BatchBuilder.batch(offset)
              .producer(producer, 0)
              .transactional()
              .records(number, random.nextInt(3_000))
              .build();
    };
  }

  private void compare(LogSnapshot log, Position position, IsolationLevel isolation) {
    PositionResult fromMemory = new PositionResult();
    boolean inMemory = resolver.resolveFromMemory(log, position, isolation, fromMemory);
    assertThat(inMemory).as("%s %s in memory", position, isolation).isTrue();
    assertThat(BruteForce.comparable(fromMemory.toResolution()))
        .as("%s %s", position, isolation)
        .isEqualTo(BruteForce.comparable(BlockSearches.resolve(log, position, isolation)));
  }
}
