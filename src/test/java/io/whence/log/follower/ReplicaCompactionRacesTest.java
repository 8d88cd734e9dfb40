package io.whence.log.follower;

import static io.whence.log.follower.ReplicaCompactionTest.appendRandom;
import static io.whence.log.follower.ReplicaCompactionTest.batch;
import static io.whence.log.follower.ReplicaCompactionTest.compact;
import static io.whence.log.follower.ReplicaCompactionTest.contents;
import static io.whence.log.follower.ReplicaCompactionTest.filtered;
import static io.whence.log.follower.ReplicaCompactionTest.hasFileWithSuffix;
import static io.whence.log.follower.ReplicaCompactionTest.names;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.segment.LogEnvironment;
import io.whence.model.IsolationLevel;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests truncating, restarting and trimming a replica during a compaction pass. */
class ReplicaCompactionRacesTest {
  private static final long SEED = Seeds.seed();
  private static final LongPredicate EVERY_THIRD_OFFSET = offset -> offset % 3 == 0;

  @TempDir private Path tempDir;

  private Path path() {
    return tempDir.resolve("log");
  }

  @Test
  void partialOrFullLogTruncationDuringCompaction_cancelsCompaction() throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      appendRandom(follower, 80, new Random(SEED));
      Map<IsolationLevel, List<Long>> before = contents(follower);
      long end = follower.position();

      // Truncate when the first record is checked, before any segment has been replaced.
      assertThat(compact(follower, offset -> truncate(follower, end - 1))).isEmpty();
      assertThat(follower.offsets(READ_UNCOMMITTED))
          .isEqualTo(
              filtered(before.get(READ_UNCOMMITTED), offset -> offset < follower.position()));
      follower.append(batch(follower.position(), 1));
      assertThat(compact(follower, offset -> truncate(follower, 0))).isEmpty();
      assertThat(follower.append(batch(0, 1, 2)).offsets(READ_UNCOMMITTED)).containsExactly(0L, 1L);
    }
  }

  private static boolean truncate(Follower follower, long offset) {
    try {
      follower.log().truncateTo(offset);
      return false;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void logStartAdvancedDuringCompaction_remainingSegmentsAreCompacted() throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      for (long offset = 0; offset < 400; offset += 4) {
        follower.append(batch(offset, 1, 2, 3, 4));
      }

      assertThat(compact(follower, offset -> raiseLogStart(follower, 202) && offset % 2 == 0))
          .isPresent();

      compact(follower, offset -> offset % 2 == 0);
      for (int round = 0; round < 2; round++) {
        assertThat(follower.offsets(READ_UNCOMMITTED)).hasSize(99).startsWith(202L, 204L);
        follower.reopen();
      }
    }
  }

  @Test
  void segmentsDeletedDuringScan_remainingSegmentsAreCompactedInSamePass() throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      for (long offset = 0; offset < 400; offset += 4) {
        follower.append(batch(offset, 1, 2, 3, 4));
      }
      LongPredicate even = offset -> offset % 2 == 0;

      assertThat(
              compact(
                  follower, offset -> raiseLogStartAndDelete(follower, 202) && even.test(offset)))
          .isPresent();

      assertThat(follower.offsets(READ_UNCOMMITTED)).hasSize(99).startsWith(202L, 204L);
      assertThat(names(path())).noneMatch(name -> name.endsWith("cleaned"));
    }
  }

  @Test
  void segmentsDeletedDuringRewrite_remainingSegmentsAreCompactedInSamePass() throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      for (long offset = 0; offset < 400; offset += 4) {
        follower.append(batch(offset, 1, 2, 3, 4));
      }
      AtomicBoolean raised = new AtomicBoolean();
      follower.disk.beforeForce =
          () -> {
            // At this point, the first compacted segment is written but not yet swapped in.
            if (hasFileWithSuffix(path(), "cleaned") && !raised.getAndSet(true)) {
              raiseLogStartAndDelete(follower, 202);
            }
          };

      assertThat(compact(follower, offset -> offset % 2 == 0)).isPresent();

      assertThat(raised).isTrue();
      assertThat(follower.offsets(READ_UNCOMMITTED)).hasSize(99).startsWith(202L, 204L);
      assertThat(names(path())).noneMatch(name -> name.endsWith("cleaned"));
    }
  }

  /**
   * Advances the log start offset, and immediately deletes the files that are no longer part of the
   * log.
   */
  private static boolean raiseLogStartAndDelete(Follower follower, long offset) {
    raiseLogStart(follower, offset);
    List<LogEnvironment.Deletion> pendingDeletions = List.copyOf(follower.deletions);
    follower.deletions.clear();
    try {
      for (LogEnvironment.Deletion deletion : pendingDeletions) {
        deletion.run();
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return true;
  }

  private static boolean raiseLogStart(Follower follower, long offset) {
    try {
      follower.log().advanceLogStartOffset(offset);
      return true;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
