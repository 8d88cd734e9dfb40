package io.whence.source.kafka.replica;

import static io.whence.source.kafka.replica.CompactionStatus.BEFORE_STARTUP;
import static io.whence.source.kafka.replica.CompactionStatus.NOT_COMPACTED;
import static io.whence.source.kafka.replica.CompactionStatus.UNCHECKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.file.LogEvents;
import io.whence.log.follower.BackfillLog;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderOffsets;
import io.whence.log.segment.LogConfig;
import io.whence.model.TopicPartition;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.LogEnvironments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In every test, the leader has offsets 0 and 1, and the replica starts at offset 1. */
class CompactionStatusTest {
  private static final LeaderOffsets ENDS = new LeaderOffsets(0, 2, 2);

  @TempDir private Path directory;
  private final long originNanos = System.nanoTime();
  private FollowedLog log;
  private CompactionStatus status;

  @BeforeEach
  void fetch() throws IOException {
    open();
    log.append(batch(1), ENDS);
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  @Test
  void newCompactedReplica_timeSinceCompactionCheckIsMeasuredFromReplicaCreation()
      throws IOException {
    assertThat(status.ageMs(at(0))).isEqualTo(NOT_COMPACTED);
    status.markPolicyCompacted();
    assertThat(status.ageMs(at(3_600))).isBetween(3_000_000L, 3_600_000L);
  }

  @Test
  void compactionEnabledLater_checkAgeStartsWhenTopicWasLastSeenWithCompactionDisabled()
      throws IOException {
    status.markPolicyNotCompacted(at(10));
    status.markPolicyCompacted();
    assertThat(status.ageMs(at(40))).isEqualTo(30_000);
  }

  @Test
  void compactionDisabledAfterRestart_statusStaysUncheckedUntilOneMoreCheckCompletes()
      throws IOException {
    status.markPolicyCompacted();
    status.recordCheck(at(10), 1);
    restart();
    assertThat(status.ageMs(at(20))).isEqualTo(UNCHECKED);
    status.markPolicyNotCompacted(at(20));
    assertThat(status.ageMs(at(20))).isEqualTo(UNCHECKED);

    status.recordFinalCheck(at(30), 1);
    assertThat(status.ageMs(at(30))).isEqualTo(NOT_COMPACTED);
    restart();
    assertThat(status.ageMs(at(40))).isEqualTo(NOT_COMPACTED);
  }

  @Test
  void olderRecordsPrepended_compactionCheckCountsOnlyIfItCoversThem() throws IOException {
    status.markPolicyCompacted();
    status.recordCheck(at(20), 1);
    backfill(at(10));
    assertThat(status.ageMs(at(30))).isEqualTo(20_000);

    assertThat(status.recordCheck(at(25), 1)).isFalse();
    assertThat(status.ageMs(at(30))).isEqualTo(20_000);
    assertThat(status.recordCheck(at(25), 0)).isTrue();
    assertThat(status.ageMs(at(30))).isEqualTo(5_000);
  }

  @Test
  void prependingRecordsDownloadedBeforeRestart_requiresAnotherCompactionCheck()
      throws IOException {
    status.markPolicyCompacted();
    status.recordFinalCheck(at(20), 1);
    backfill(BEFORE_STARTUP);
    assertThat(status.ageMs(at(30))).isEqualTo(UNCHECKED);
    assertThat(status.needsChecks()).isTrue();
  }

  private long at(long seconds) {
    return originNanos + TimeUnit.SECONDS.toNanos(seconds);
  }

  private void backfill(long fetchedSinceNanos) throws IOException {
    BackfillLog older = BackfillLog.open(log, 0, 1);
    older.append(batch(0), ENDS);
    assertThat(status.prepend(older, fetchedSinceNanos)).isTrue();
  }

  private static ByteBuffer batch(long offset) {
    return ByteBuffer.wrap(BatchBuilder.batch(offset).record(1_000 + offset).build());
  }

  private void restart() throws IOException {
    log.close();
    open();
  }

  private void open() throws IOException {
    var environment =
        LogEnvironments.of(
            InstantSource.system(), Runnable::run, deletion -> {}, 1 << 20, LogEvents.NOOP);
    log =
        FollowedLog.open(
            directory.resolve("t-0"),
            new TopicPartition("t", 0),
            LogConfig.of(Map.of()),
            environment,
            "prod",
            1);
    status = new CompactionStatus(log, new ReplicaState(log.snapshot(), Duration.ofSeconds(30)));
    status.restore();
  }
}
