package io.whence.commit.local;

import static io.whence.commit.Entries.allowing;
import static io.whence.commit.Entries.entry;
import static io.whence.commit.GroupsDir.TOPIC;
import static io.whence.commit.GroupsDir.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.GroupsDir;
import io.whence.commit.format.OffsetsTopic;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.source.InternalTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests offset expiry and compaction with concurrent commits, and with more offsets than fit into
 * one batch.
 */
class OffsetsMaintenanceTest {
  private static final String GROUP = "billing";
  private static final int OFFSETS_PARTITION = OffsetsTopic.partitionFor(GROUP, 50);

  @TempDir private Path path;

  private static GroupOptions smallSegments(GroupsDir dir) {
    GroupOptions options = dir.options();
    return new GroupOptions(
        options.clock(),
        options.retention(),
        options.historyLimit(),
        options.requestWindow(),
        options.maxRequests(),
        options.metadataMaxChars(),
        2_000);
  }

  @Test
  void commitBetweenCompactionScanAndRewrite_isRetained() throws IOException {
    try (GroupsDir dir = GroupsDir.open(path).withTopic(TOPIC, 1, 1_000)) {
      dir.reopen(smallSegments(dir));
      dir.commit(GROUP, entry(0, 1));
      InternalTopic topic = dir.source.internalTopic(OffsetsTopic.NAME).orElseThrow();
      OffsetsCompaction keeper =
          OffsetsCompaction.of(topic.snapshot(OFFSETS_PARTITION), 10, 1_000, dir.clock.millis());
      for (int i = 2; i <= 100; i++) {
        dir.commit(GROUP, entry(0, i));
      }
      assertThat(topic.snapshot(OFFSETS_PARTITION).segments().size()).isGreaterThan(3);
      topic.compact(OFFSETS_PARTITION, keeper);
      dir.reopen();
      assertThat(dir.committed(GROUP, 0)).isEqualTo(100);
    }
  }

  @Test
  void commitAwaitingFsync_preventsOffsetFromExpiring() {
    Deque<Runnable> flushes = new ArrayDeque<>();
    boolean[] flushesPaused = {false};
    try (GroupsDir dir =
        GroupsDir.open(
            path,
            flush -> {
              if (flushesPaused[0]) {
                flushes.add(flush);
              } else {
                flush.run();
              }
            })) {
      dir.withTopic(TOPIC, 1, 1_000);
      dir.commit(GROUP, entry(0, 5));
      dir.clock.advance(Duration.ofDays(7).toMillis());
      flushesPaused[0] = true;
      CommitReply reply = dir.offsets.commit(request(GROUP, entry(0, 5)), Cancellation.NONE);
      CompletionStage<Integer> expired = dir.offsets.expire();
      assertThat(reply.durable().toCompletableFuture()).isNotDone();
      flushesPaused[0] = false;
      while (!flushes.isEmpty()) {
        flushes.remove().run();
      }
      assertThat(reply.durable().toCompletableFuture()).isCompleted();
      assertThat(expired.toCompletableFuture().join()).isZero();
      assertThat(dir.committed(GROUP, 0)).isEqualTo(5);
    }
  }

  @Test
  void groupOffsetsExceedOneLogSegment_canBeCommittedExpiredAndDeleted() {
    try (GroupsDir dir = GroupsDir.open(path).withTopic(TOPIC, 3_000, 0)) {
      dir.reopen(smallSegments(dir));
      List<CommitEntry> entries = new ArrayList<>();
      List<TopicPartition> partitions = new ArrayList<>();
      for (int i = 0; i < 3_000; i++) {
        entries.add(allowing(entry(i, 1), false, true));
        partitions.add(new TopicPartition(TOPIC, i));
      }
      CommitRequest commitAll = request(GROUP, entries.toArray(CommitEntry[]::new));
      dir.commit(commitAll);
      assertThat(dir.offsets.group(GROUP).orElseThrow().partitions()).isEqualTo(partitions);
      dir.clock.advance(Duration.ofDays(7).toMillis());
      assertThat(dir.offsets.expire().toCompletableFuture().join()).isEqualTo(3_000);
      assertThat(dir.offsets.group(GROUP)).isEmpty();
      dir.commit(commitAll);
      assertThat(dir.offsets.deleteGroup(GROUP, Cancellation.NONE).toCompletableFuture().join())
          .isEqualTo(3_000);
      assertThat(dir.offsets.groups()).isEmpty();
    }
  }

  @Test
  void clockMovesBackwards_commitRequestIdsStillExpireAfterDeduplicationWindow() {
    try (GroupsDir dir = GroupsDir.open(path).withTopic(TOPIC, 1, 1_000)) {
      dir.clock.advance(Duration.ofDays(365).toMillis());
      dir.commit(request(GROUP, "future", entry(0, 1)));
      dir.clock.advance(-Duration.ofDays(365).toMillis());
      dir.commit(request(GROUP, "now", entry(0, 2)));
      assertThat(dir.commit(request(GROUP, "future", entry(0, 1))).replayed()).isTrue();
      assertThat(dir.commit(request(GROUP, "now", entry(0, 2))).replayed()).isTrue();
      dir.clock.advance(Duration.ofMinutes(15).toMillis());
      dir.offsets.expire().toCompletableFuture().join();
      assertThat(dir.offsets.offsetCounts().requests()).isZero();
    }
  }

  @Test
  void dryRunCommit_doesNotCreateOffsetsTopic() {
    try (GroupsDir dir = GroupsDir.open(path).withTopic(TOPIC, 1, 10)) {
      CommitRequest dryRun =
          new CommitRequest(
              GROUP, List.of(entry(0, 5)), "", false, true, "tester", ChangeCause.COMMIT);
      assertThat(dir.commit(dryRun).results().get(0).currentOffset()).isEqualTo(5);
      assertThat(dir.source.internalTopic(OffsetsTopic.NAME)).isEmpty();
    }
  }
}
