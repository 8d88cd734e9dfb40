package io.whence.reset;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.mutiny.Uni;
import io.whence.commit.Group;
import io.whence.log.TestLogs;
import io.whence.log.archive.ArchiveLoadOptions;
import io.whence.log.archive.ArchivedLog;
import io.whence.log.file.EpochEntry;
import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.file.LogEvents;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.LogMemory;
import io.whence.lookup.PeerViews;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.ScanLimits;
import io.whence.resolve.WrittenLog;
import io.whence.source.BrokerWait;
import io.whence.source.archive.ArchiveProgress;
import io.whence.source.archive.ArchiveSource;
import io.whence.source.archive.Archives;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.BrokerWaits;
import io.whence.testkit.Directories;
import io.whence.testkit.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests resetting a group to the position of a group in another source. The offset is translated by
 * the timestamps of the unread records.
 */
class CrossSourceResetTest {
  private static final TopicPartition ORDERS = PlannerLogs.partition(0);

  private final PlannerLogs origin = new PlannerLogs();
  private final PlannerLogs mirror = new PlannerLogs();

  @AfterEach
  void close() {
    origin.close();
    mirror.close();
  }

  private PlannedReset plan() {
    return plan(true);
  }

  private PlannedReset plan(boolean named) {
    return mirror
        .plan(named, new ResetTarget.OfSourceGroup(origin.source, origin.group("a")), ORDERS)
        .get(0);
  }

  private void commit(long offset) {
    origin.offsets.put("a", ORDERS, offset);
  }

  @Test
  void orderedTimestamps_groupResumesAtFirstUnreadRecordInMirror() {
    origin.log(0, 0, "0:100 1:200 2:300 | 3:400");
    mirror.log(0, 0, "10:100 12:200 | 14:300 16:400");
    commit(2);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.MOVE);
    assertThat(plan.target().offset()).isEqualTo(14);
    assertThat(plan.reason())
        .contains("at or after 1970-01-01T00:00:00.300Z")
        .contains("oldest of the 2 records")
        .contains("group 'a' of source 'fixed'");
  }

  @Test
  void outOfOrderTimestamps_groupResumesAtOldestUnreadRecordInMirror() {
    origin.log(0, 0, "0:100 1:200 2:300 3:150 4:400");
    mirror.log(0, 0, "0:100 1:200 2:300 3:150 4:400");
    commit(2);

    assertThat(plan().target().offset()).as("150 is unread").isEqualTo(1);
  }

  @Test
  void groupCaughtUpAtOrigin_resumesAtLastConsumedRecordInMirror() {
    origin.log(0, 0, "0:100 1:200 2:300");
    mirror.log(0, 0, "0:100 1:200 2:300 3:310");
    commit(3);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.MOVE);
    assertThat(plan.target().offset()).isEqualTo(2);
    assertThat(plan.reason()).contains("the last record that group 'a'");
  }

  @Test
  void groupCaughtUpAtOriginButMirrorIsBehind_groupResumesAtMirrorLogEnd() {
    origin.log(0, 0, "0:100 1:200 2:300");
    mirror.log(0, 0, "0:100 1:200");
    commit(3);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.MOVE);
    assertThat(plan.target().offset()).isEqualTo(2);
  }

  @Test
  void unreadRecordsNotYetMirrored_resetFallsBackToMirrorLogEnd() {
    origin.log(0, 0, "0:100 1:200 2:300");
    mirror.log(0, 0, "0:100 1:200");
    commit(2);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.FALLBACK);
    assertThat(plan.target().offset()).isEqualTo(2);
  }

  @Test
  void unreadRecordsDeletedAtOrigin_resetFallsBackToOldestRemainingRecord() {
    origin.log(0, 1, "0:100 1:200 2:300");
    mirror.log(0, 0, "5:100 6:200 7:300");
    commit(0);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.FALLBACK);
    assertThat(plan.target().offset()).isEqualTo(6);
    assertThat(plan.reason()).contains("below the original log start");
  }

  @Test
  void unreadRecordWithoutTimestamp_resetFallsBackToMirrorLogStart() {
    origin.log(0, 0, "0:100 1:200 2:-1");
    mirror.log(0, 1, "0:50 1:100 2:200 3:-1");
    commit(1);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.FALLBACK);
    assertThat(plan.target().offset()).isEqualTo(1);
    assertThat(plan.reason()).startsWith("1 of the records that group 'a'");
  }

  @Test
  void emptyOriginLog_resetFallsBackToMirrorLogStart() {
    origin.log(0, 2, "0:100 1:200");
    mirror.log(0, 0, "0:100 1:200");
    commit(2);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.FALLBACK);
    assertThat(plan.target().offset()).isZero();
  }

  @Test
  void noCommittedOffsetAtOrigin_skipsPartition() {
    origin.log(0, 0, "0:100").log(1, 0, "0:100");
    mirror.log(0, 0, "0:100").log(1, 0, "0:100");
    origin.offsets.put("a", PlannerLogs.partition(1), 0);

    assertThat(plan().outcome()).isEqualTo(PlanOutcome.SKIP);
    assertThat(plan().reason())
        .isEqualTo("group 'a' of source 'fixed' has no committed offset for this partition");
  }

  @Test
  void offsetCommittedBeforeTopicRecreation_isSkippedWithWarning() {
    origin.log(0, 0, "0:100");
    mirror.log(0, 0, "0:100");
    origin.offsets.put("a", ORDERS, 0, PlannerLogs.OLD_ID);

    assertThat(plan().outcome()).isEqualTo(PlanOutcome.SKIP);
    assertThat(plan().warnings())
        .anySatisfy(w -> assertThat(w).contains("predates the recreation"));
  }

  @Test
  void originAndMirrorPartitionCountsDiffer_partitionFailsWithPartitionCountChanged() {
    origin.log(0, 0, "0:100").log(1, 0, "0:100");
    mirror.log(0, 0, "0:100");
    commit(0);

    PlannedReset plan = plan();

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.FAILED);
    assertThat(plan.error().reason()).isEqualTo(ErrorReason.PARTITION_COUNT_CHANGED);
  }

  @Test
  void topicDeletedInOriginCluster_resetSkipsItsPartitions() {
    origin.log(0, 0, "0:100");
    mirror.log(0, 0, "0:100");
    commit(0);
    origin.source.remove("orders");

    assertThat(plan().outcome()).isEqualTo(PlanOutcome.SKIP);
    assertThat(plan().reason()).isEqualTo("the topic no longer exists in source 'fixed'");
  }

  @Test
  void topicMissingFromMirror_resetFailsIfTopicWasRequestedAndOtherwiseSkipsIt() {
    origin.log(0, 0, "0:100");
    commit(0);

    assertThat(plan(false).outcome()).isEqualTo(PlanOutcome.SKIP);
    assertThat(plan(false).reason()).isEqualTo("source 'fixed' has no such topic");
    assertThat(plan(true).outcome()).isEqualTo(PlanOutcome.FAILED);
  }

  @Test
  void originLeaderUnavailable_resetPlanMarksPartitionAsFailed() {
    origin.log(0, 0, "0:100");
    mirror.log(0, 0, "0:100");
    commit(0);
    origin.source.behind(
        ORDERS, WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "the leader is unavailable"));

    assertThat(plan().outcome()).isEqualTo(PlanOutcome.FAILED);
    assertThat(plan().error().reason()).isEqualTo(ErrorReason.LEADER_UNAVAILABLE);
  }

  @Test
  void mirrorUsesLogAppendTime_resetFallsBackToMirrorLogStart() {
    origin.log(0, 0, "0:100 1:200");
    Path directory = Directories.temporary("whence-reset");
    try (TestLogs.Loaded log =
        new WrittenLog(directory)
            .segment(0, BatchBuilder.batch(0).logAppendTime(500).record(100).record(200).build())
            .load()) {
      mirror.source.put(ORDERS, log.log(), new TopicId(new UUID(7, 2)));
      commit(1);

      assertThat(plan().outcome()).isEqualTo(PlanOutcome.FALLBACK);
      assertThat(plan().reason()).contains("uses LogAppendTime", "falls back to 0");
    } finally {
      Directories.delete(directory);
    }
  }

  /**
   * If the origin were read first, a record that is mirrored between the two snapshots would be
   * skipped.
   */
  @Test
  void planReset_readsMirrorLogEndBeforeReadingOriginLog() {
    origin.log(0, 0, "0:100 1:200");
    mirror.log(0, 0, "0:100 1:200");
    commit(2);
    FixedLogs growing =
        new FixedLogs() {
          @Override
          public Uni<Map<TopicPartition, WhenceException>> catchUp(
              Collection<TopicPartition> partitions, BrokerWait wait) {
            mirror.log(0, 0, "0:100 1:200 2:300");
            return Uni.createFrom().item(Map.of());
          }
        };
    growing.put(ORDERS, origin.source.snapshot(ORDERS), PlannerLogs.NEW_ID);
    Group group = origin.group("a");

    PlannedReset plan =
        mirror
            .planner
            .plan(
                new ResetRequest(
                    Group.empty("g"),
                    List.of(ORDERS),
                    true,
                    new ResetTarget.OfSourceGroup(growing, group),
                    IsolationLevel.READ_UNCOMMITTED),
                mirror.source,
                ScanLimits.DEFAULT,
                BrokerWaits.inline(Cancellation.NONE),
                (partition, fault) -> WhenceException.of(ErrorReason.INTERNAL, "failed"),
                PeerViews.NONE)
            .await()
            .indefinitely()
            .get(0);

    assertThat(plan.bounds().endOffset()).isEqualTo(2);
  }

  @Test
  void unreadRecordsInTieredStorageAtOrigin_resetFallsBackToMirrorLogStart(@TempDir Path archive)
      throws IOException {
    Path partition = Files.createDirectory(archive.resolve(ORDERS.toString()));
    Files.write(
        SegmentNames.path(partition, 2, SegmentNames.LOG),
        BatchBuilder.batch(2).record(300).build());
    new LeaderEpochCheckpoint(partition.resolve(LeaderEpochCheckpoint.FILE_NAME))
        .write(List.of(new EpochEntry(0, 0)));
    ArchiveLoadOptions rules =
        new ArchiveLoadOptions(
            true, 0L, 3L, 3L, 0, false, null, LogMemory.defaults(), LogEvents.NOOP);
    mirror.log(0, 5, "5:100 6:200 7:300");
    try (TestLogs.Loaded tiered = new TestLogs.Loaded(ArchivedLog.load(partition, rules).log())) {
      origin.source.put(ORDERS, tiered.log(), PlannerLogs.NEW_ID);

      commit(1);
      assertThat(plan().outcome()).isEqualTo(PlanOutcome.FALLBACK);
      assertThat(plan().target().offset()).isEqualTo(5);
      assertThat(plan().reason()).contains("below offset 2", "remote (tiered) storage");

      commit(2);
      assertThat(plan().outcome()).isEqualTo(PlanOutcome.MOVE);
      assertThat(plan().target().offset()).isEqualTo(7);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void partitionMissingFromOriginLogDirectories_resetFallsBackToMirrorLogStart(
      int missing, @TempDir Path directory) {
    Fixtures.unpack("ordered-plain", directory);
    for (int number = 0; number < missing; number++) {
      Directories.delete(directory.resolve("orders-" + number));
    }
    ArchiveSource archive =
        ArchiveSource.open("old", Archives.options(directory), InstantSource.system());
    archive.load(Runnable::run, ArchiveProgress.NOOP).toCompletableFuture().join();
    mirror.log(0, 5, "5:100 6:200").log(1, 0, "0:100").log(2, 0, "0:100");
    origin.offsets.put(
        "a", ORDERS, 1, missing == 1 ? archive.topic("orders").id() : PlannerLogs.NEW_ID);

    PlannedReset plan =
        mirror
            .plan(false, new ResetTarget.OfSourceGroup(archive, origin.group("a")), ORDERS)
            .get(0);

    assertThat(plan.outcome()).isEqualTo(PlanOutcome.FALLBACK);
    assertThat(plan.target().offset()).isEqualTo(5);
    assertThat(plan.reason()).contains("archive 'old' lacks this partition");
  }
}
