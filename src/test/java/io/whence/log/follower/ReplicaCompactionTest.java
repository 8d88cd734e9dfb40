package io.whence.log.follower;

import static io.whence.model.IsolationLevel.READ_COMMITTED;
import static io.whence.model.IsolationLevel.READ_UNCOMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentInfo;
import io.whence.log.file.FaultyDisk;
import io.whence.log.file.SegmentNames;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.Directories;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a replica removes exactly the records that its leader has compacted. */
class ReplicaCompactionTest {
  private static final long SEED = Seeds.seed();
  private static final LongPredicate EVERY_THIRD_OFFSET = offset -> offset % 3 == 0;

  @TempDir private Path tempDir;

  private final List<Path> copies = new ArrayList<>();

  private Path path() {
    return tempDir.resolve("log");
  }

  static byte[] batch(long baseOffset, long... timestampsMs) {
    return BatchBuilder.batch(baseOffset).records(timestampsMs).build();
  }

  static byte[] transactional(long baseOffset, long producer, long... timestampsMs) {
    return BatchBuilder.batch(baseOffset)
        .producer(producer, 0)
        .transactional()
        .records(timestampsMs)
        .build();
  }

  /** Appends batches of all kinds, leaving no transaction open. */
  static void appendRandom(Follower follower, int count, Random random) throws IOException {
    for (int i = 0; i < count; i++) {
      long offset = follower.position() + random.nextInt(2);
      int producer = random.nextInt(3);
      if (random.nextBoolean()) {
        follower.append(batch(offset, random.nextInt(5_000), i, 9));
      } else {
        byte[] marker =
            random.nextBoolean()
                ? BatchBuilder.commit(offset + 2, producer, 0, i)
                : BatchBuilder.abort(offset + 2, producer, 0, i);
        follower.append(transactional(offset, producer, i, random.nextInt(5_000)), marker);
      }
    }
  }

  static OptionalLong compact(Follower follower, LongPredicate leaderHas) throws IOException {
    return follower.log().removeCompactedRecords(leader(leaderHas, true));
  }

  static LeaderRecords leader(LongPredicate leaderHas, boolean isStillValid) {
    return new LeaderRecords() {
      @Override
      public boolean containsRecord(long offset, long timestampMs) {
        return leaderHas.test(offset);
      }

      @Override
      public boolean isStillValid() {
        return isStillValid;
      }
    };
  }

  static Map<IsolationLevel, List<Long>> contents(Follower follower) {
    return Map.of(
        READ_UNCOMMITTED, follower.offsets(READ_UNCOMMITTED),
        READ_COMMITTED, follower.offsets(READ_COMMITTED));
  }

  static List<Long> filtered(List<Long> offsets, LongPredicate leaderHas) {
    return offsets.stream().filter(leaderHas::test).toList();
  }

  @Test
  void recordsCompactedOnLeader_areRemovedFromReplicaAndStayRemovedAfterReopen()
      throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      appendRandom(follower, 100, new Random(SEED));
      Map<IsolationLevel, List<Long>> before = contents(follower);
      LogSnapshot oldSnapshot = follower.log().snapshot();
      long position = follower.position();

      assertThat(compact(follower, EVERY_THIRD_OFFSET))
          .hasValue(
              before.get(READ_UNCOMMITTED).stream()
                  .filter(o -> !EVERY_THIRD_OFFSET.test(o))
                  .count());

      for (int round = 0; round < 2; round++) {
        for (IsolationLevel isolation : IsolationLevel.values()) {
          assertThat(follower.offsets(isolation))
              .as("seed %d", SEED)
              .isEqualTo(filtered(before.get(isolation), EVERY_THIRD_OFFSET));
          assertThat(follower.log().snapshot().timelines(isolation)).isNotNull();
        }
        assertThat(follower.position()).isEqualTo(position);
        assertThat(follower.append(batch(position, 1)).position()).isEqualTo(position + 1);
        follower.log().truncateTo(position);
        assertThat(Follower.offsets(oldSnapshot, READ_UNCOMMITTED))
            .isEqualTo(before.get(READ_UNCOMMITTED));
        follower.reopen();
        oldSnapshot = follower.log().snapshot();
        before = contents(follower);
      }
      assertThat(follower.warnings).isEmpty();
    }
  }

  @Test
  void noRecordsCompactedOnLeader_replicaSegmentsAreUnchanged() throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      appendRandom(follower, 60, new Random(SEED));
      compact(follower, offset -> true);
      List<SegmentInfo> segments = follower.log().snapshot().segments();
      int deletions = follower.deletions.size();

      assertThat(compact(follower, offset -> true)).hasValue(0);

      assertThat(follower.log().snapshot().segments()).isEqualTo(segments);
      assertThat(follower.deletions).hasSize(deletions);
    }
  }

  @Test
  void leaderLogDivergedFromReplica_compactionRemovesNoRecords() throws IOException {
    try (Follower follower = Follower.open(path(), 0)) {
      follower.append(batch(0, 1, 2, 3));

      assertThat(follower.log().removeCompactedRecords(leader(offset -> false, false))).isEmpty();

      assertThat(follower.offsets(READ_UNCOMMITTED)).containsExactly(0L, 1L, 2L);
    }
  }

  @Test
  void leaderTimesOutDuringDivergenceCheck_compactionThrowsAndRemovesNoRecords()
      throws IOException {
    try (Follower follower = Follower.open(path(), 0)) {
      follower.append(batch(0, 1, 2, 3));
      LeaderRecords unresponsiveLeader =
          new LeaderRecords() {
            @Override
            public boolean containsRecord(long offset, long timestampMs) {
              return false;
            }

            @Override
            public boolean isStillValid() throws IOException {
              throw new IOException("timed out");
            }
          };

      assertThatThrownBy(() -> follower.log().removeCompactedRecords(unresponsiveLeader))
          .isInstanceOf(IOException.class)
          .hasMessage("timed out");

      assertThat(follower.offsets(READ_UNCOMMITTED)).containsExactly(0L, 1L, 2L);
      assertThat(names(path())).noneMatch(name -> name.endsWith("cleaned"));
    }
  }

  @Test
  void fullDiskDuringCompaction_leavesLogUnchanged() throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      appendRandom(follower, 80, new Random(SEED));
      compact(follower, offset -> true);
      Map<IsolationLevel, List<Long>> before = contents(follower);
      follower.disk.failWrite(FaultyDisk.FULL);

      assertThatThrownBy(() -> compact(follower, EVERY_THIRD_OFFSET))
          .isInstanceOf(IOException.class);

      assertThat(contents(follower)).isEqualTo(before);
      follower.disk.heal();
      compact(follower, EVERY_THIRD_OFFSET);
      assertThat(follower.reopen().offsets(READ_UNCOMMITTED))
          .isEqualTo(filtered(before.get(READ_UNCOMMITTED), EVERY_THIRD_OFFSET));
    }
  }

  @Test
  void failedSegmentSwap_blocksFurtherCompactionUntilLogIsFullyTruncated() throws IOException {
    try (Follower follower = Follower.open(path(), 0)) {
      follower.append(batch(0, 1, 2, 3, 4));
      Path blockingDirectory = SegmentNames.path(path(), 0, SegmentNames.LOG).resolve("x");
      follower.onDeletion = () -> assertThat(blockingDirectory.toFile().mkdirs()).isTrue();

      assertThat(compact(follower, offset -> offset != 1)).hasValue(1);
      follower.onDeletion = () -> {};
      Files.delete(blockingDirectory);
      Files.delete(blockingDirectory.getParent());

      assertThat(follower.warnings)
          .anyMatch(warning -> warning.contains("could not finish compaction"));
      assertThatThrownBy(() -> compact(follower, offset -> offset != 2))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("an earlier compaction");
      follower.log().restartAt(0);
      follower.append(batch(0, 1, 2, 3, 4));
      assertThat(compact(follower, offset -> offset != 2)).hasValue(1);
      assertThat(follower.reopen().offsets(READ_UNCOMMITTED)).containsExactly(0L, 1L, 3L);
    }
  }

  @Test
  void closedLog_rejectsCompaction() throws IOException {
    Follower follower = Follower.open(path(), 0);
    follower.close();

    assertThatThrownBy(() -> compact(follower, EVERY_THIRD_OFFSET))
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.DRAINING));
  }

  @Test
  void reopenAfterCompaction_doesNotRebuildReadCommittedTimeIndexes() throws IOException {
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 20_000)) {
      for (long offset = 0; offset < 22_000; offset += 11) {
        follower.append(
            transactional(offset, 7, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10),
            BatchBuilder.abort(offset + 10, 7, 0, 9));
      }
      compact(follower, offset -> offset % 11 < 5);
      long sizeBytes = follower.log().snapshot().sizeBytes();
      follower.log().close();
      follower.disk.resetReadBytes();

      follower.reopen();

      assertThat(sizeBytes).isGreaterThan(150_000);
      assertThat(follower.disk.readBytes()).isLessThan(30_000);
      assertThat(follower.log().snapshot().timelines(READ_COMMITTED)).isNotNull();
      assertThat(follower.offsets(READ_COMMITTED)).isEmpty();
      assertThat(follower.offsets(READ_UNCOMMITTED)).hasSize(10_000);
    }
  }

  @Test
  void crashAtAnyCompactionStep_losesNoRetainedRecord() throws IOException {
    Map<IsolationLevel, List<Long>> before;
    long position;
    try (Follower follower = Follower.open(path(), 0, "segment.bytes", 1024)) {
      appendRandom(follower, 90, new Random(SEED));
      follower.reopen(); // Persists the transaction state.
      before = contents(follower);
      position = follower.position();
      follower.disk.beforeForce = this::copyLogDirectory;
      follower.onDeletion = this::copyLogDirectory;

      compact(follower, EVERY_THIRD_OFFSET);
      copyLogDirectory();
      follower.disk.beforeForce = () -> {};
      follower.onDeletion = () -> {};
      assertThat(copies).hasSizeGreaterThan(follower.deletions.size());
    }
    for (Path copy : List.copyOf(copies)) {
      assertRecoversOldOrCompactedRecords(copy, before, position);
    }
  }

  private void copyLogDirectory() {
    // Index files are keyed by the directory name, so the copy keeps it.
    Path copy = tempDir.resolve("copy-" + copies.size()).resolve(path().getFileName());
    Directories.copy(path(), copy);
    copies.add(copy);
  }

  private static void assertRecoversOldOrCompactedRecords(
      Path copy, Map<IsolationLevel, List<Long>> before, long position) throws IOException {
    try (Follower follower = Follower.open(copy, 0, "segment.bytes", 1024)) {
      for (int round = 0; round < 2; round++) {
        assertThat(follower.warnings).as("%s seed %d", copy, SEED).isEmpty();
        assertThat(follower.position()).as("%s seed %d", copy, SEED).isEqualTo(position);
        for (IsolationLevel isolation : IsolationLevel.values()) {
          assertThat(follower.offsets(isolation))
              .as("%s %s seed %d", copy, isolation, SEED)
              .containsAll(filtered(before.get(isolation), EVERY_THIRD_OFFSET))
              .isSubsetOf(before.get(isolation));
        }
        assertThat(names(copy)).noneMatch(name -> name.matches(".*(cleaned|swap|deleted)"));
        follower.reopen();
      }
      compact(follower, EVERY_THIRD_OFFSET);
      for (IsolationLevel isolation : IsolationLevel.values()) {
        assertThat(follower.reopen().offsets(isolation))
            .isEqualTo(filtered(before.get(isolation), EVERY_THIRD_OFFSET));
      }
    }
  }

  static boolean hasFileWithSuffix(Path directory, String suffix) {
    try {
      return names(directory).stream().anyMatch(name -> name.endsWith(suffix));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  static List<String> names(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.map(Path::toString).toList();
    }
  }
}
