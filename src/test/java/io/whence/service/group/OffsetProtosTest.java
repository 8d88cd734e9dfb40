package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.mutiny.Uni;
import io.whence.commit.Commits;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.log.file.LogEvents;
import io.whence.log.follower.FollowedLog;
import io.whence.log.follower.LeaderOffsets;
import io.whence.log.segment.LogConfig;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceKind;
import io.whence.testkit.BatchBuilder;
import io.whence.testkit.LogEnvironments;
import io.whence.testkit.ManualClock;
import io.whence.testkit.StubLogSource;
import io.whence.v1.GroupQuery;
import io.whence.v1.OffsetResult;
import io.whence.v1.OffsetStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetProtosTest {
  private static final int TRUNCATION_OFFSET = 80;
  private static final int NO_EPOCH = -1;

  @TempDir private Path directory;
  private FollowedLog log;
  private boolean ready = true;

  /** A confirmation replicates the records up to this offset. */
  private int leaderEnd;

  /**
   * Writes 100 records in leader epoch 3, and truncates the log to offset 80 in epoch 4
   * (KAFKA-20507).
   */
  @BeforeEach
  void writeTruncatedLog() throws IOException {
    log =
        FollowedLog.open(
            directory,
            new TopicPartition("t", 0),
            LogConfig.of(Map.of()),
            LogEnvironments.of(
                new ManualClock(1), Runnable::run, deletion -> {}, 16 << 20, LogEvents.NOOP),
            "prod",
            0);
    append(0, 100, 3);
    assertThat(status(100, 3).getStatus()).isEqualTo(OffsetStatus.OFFSET_STATUS_CURRENT);
    log.truncateTo(TRUNCATION_OFFSET);
    append(TRUNCATION_OFFSET, 150, 4);
  }

  private void append(int from, int end, int epoch) throws IOException {
    for (int offset = from; offset < end; offset++) {
      byte[] batch = BatchBuilder.batch(offset).leaderEpoch(epoch).record(offset).build();
      log.append(ByteBuffer.wrap(batch), new LeaderOffsets(0, offset + 1, Long.MAX_VALUE));
    }
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  @Test
  void committedOffsetBeyondTruncationPoint_reportsTruncatedStatusAndTruncationOffset() {
    OffsetResult result = status(100, 3);

    assertThat(result.getStatus()).isEqualTo(OffsetStatus.OFFSET_STATUS_TRUNCATED);
    assertThat(result.getSafeNextOffset()).isEqualTo(TRUNCATION_OFFSET);
    assertThat(result.getCommitted().getNextOffset()).isEqualTo(100);
    assertThat(status(TRUNCATION_OFFSET + 1, 3).getStatus())
        .isEqualTo(OffsetStatus.OFFSET_STATUS_TRUNCATED);
  }

  @Test
  void offsetUnaffectedByTruncation_statusIsCurrent() {
    for (OffsetResult result :
        List.of(
            status(TRUNCATION_OFFSET, 3), status(100, 4), status(150, 4), status(100, NO_EPOCH))) {
      assertThat(result.getStatus()).isEqualTo(OffsetStatus.OFFSET_STATUS_CURRENT);
      assertThat(result.hasSafeNextOffset()).isFalse();
    }
  }

  @Test
  void partitionWithoutLocalReplica_committedOffsetIsStillReported() {
    ready = false;

    OffsetResult result = status(100, 3);

    assertThat(result.getStatus()).isEqualTo(OffsetStatus.OFFSET_STATUS_CURRENT);
    assertThat(result.getCommitted().getNextOffset()).isEqualTo(100);
  }

  @Test
  void truncatedPartitionWithoutNewRecords_reportsTruncatedStatus() throws IOException {
    log.truncateTo(TRUNCATION_OFFSET);

    OffsetResult result = status(100, 3);

    assertThat(result.getStatus()).isEqualTo(OffsetStatus.OFFSET_STATUS_TRUNCATED);
    assertThat(result.getSafeNextOffset()).isEqualTo(TRUNCATION_OFFSET);
  }

  @Test
  void commitAheadOfALaggingReplica_statusIsCurrent() {
    leaderEnd = 160;

    assertThat(status(160, 4).getStatus()).isEqualTo(OffsetStatus.OFFSET_STATUS_CURRENT);
  }

  private OffsetResult status(long nextOffset, int leaderEpoch) {
    CommittedOffset committed =
        new CommittedOffset(nextOffset, leaderEpoch, "", 0, -1, null, -1, -1);
    Group group = Commits.group("g", Map.of("t", Map.of(0, committed)));
    ScriptedGroups groups =
        new ScriptedGroups(
            Map.of("g", group),
            request -> {
              throw new UnsupportedOperationException("no test commits");
            });
    CallScope scope = groups.scope("FetchOffset", CallListener.NOOP);
    OneLog source = new OneLog();
    List<GroupQuery> queries = List.of(GroupQuery.newBuilder().setGroup("g").build());
    EpochEndOffsets epochEnds =
        EpochEndOffsets.load(scope, source, queries, groups::group).await().indefinitely();
    return new OffsetProtos(scope, source, groups, 0, epochEnds).of(group, "t", 0);
  }

  /** A source whose only partition is followed. */
  private final class OneLog extends StubLogSource {
    OneLog() {
      super("prod");
    }

    @Override
    public SourceKind kind() {
      return SourceKind.KAFKA;
    }

    @Override
    public boolean isFollower() {
      return true;
    }

    @Override
    public Uni<Map<TopicPartition, WhenceException>> catchUp(
        Collection<TopicPartition> partitions, BrokerWait wait) {
      try {
        append((int) log.snapshot().highWatermark(), leaderEnd, 4);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return Uni.createFrom().item(Map.of());
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public PartitionLogs logs(String topic) {
      return partitions(
          1,
          partition -> {
            if (!ready) {
              throw WhenceException.of(ErrorReason.NOT_READY, "not followed to its end yet");
            }
            return log.snapshot();
          });
    }
  }
}
