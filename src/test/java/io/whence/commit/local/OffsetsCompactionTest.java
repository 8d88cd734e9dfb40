package io.whence.commit.local;

import static io.whence.commit.Entries.allowing;
import static io.whence.commit.Entries.entry;
import static io.whence.commit.Entries.withMetadata;
import static io.whence.commit.GroupsDir.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommitTraffic;
import io.whence.commit.CommittedOffset;
import io.whence.commit.GroupsDir;
import io.whence.commit.OffsetChange;
import io.whence.commit.RecordedOp;
import io.whence.commit.format.OffsetsKey;
import io.whence.commit.format.OffsetsTopic;
import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.source.InternalTopic;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compaction is invisible to clients: groups, offset history and replayed responses match a model
 * that keeps everything. The remaining log size depends only on the live data.
 */
class OffsetsCompactionTest {
  private static final int PARTITIONS = 6;
  private static final int HISTORY = 3;
  private static final Duration WINDOW = Duration.ofMinutes(10);
  private static final int SEGMENT_BYTES = 4_000;

  /** These groups hash to the same offsets partition, so that its log grows. */
  private static final List<String> GROUPS = List.of("b", "test", "polygenelubricants");

  @TempDir private Path path;
  private GroupsDir dir;
  private Random random;

  /** The changes of each offset by group and partition, oldest first. */
  private final Map<String, TreeMap<Integer, List<OffsetChange>>> model = new TreeMap<>();

  private final Map<String, Map<Integer, Long>> commitTimes = new HashMap<>();

  /** A request with its response and response time. */
  private record Response(CommitRequest request, List<RecordedOp.Verdict> verdicts, long atMs) {}

  private final Map<String, Response> responses = new LinkedHashMap<>();
  private int requestCount;

  @Test
  void compactionAfterRandomCommits_offsetsAndHistoryMatchReferenceModel() throws IOException {
    random = Seeds.random();
    long removed = 0;
    try (GroupsDir groups = open()) {
      for (int round = 0; round < 40; round++) {
        for (int i = 0; i < 50; i++) {
          applyRandomOperation();
        }
        if (round % 2 == 0) {
          removed += groups.offsets.compact();
        }
        check();
        if (round % 3 == 0) {
          groups.reopen();
          check();
        }
      }
      assertThat(removed).isGreaterThan(1_000);
    }
  }

  @Test
  void tombstone_isRemovedByCompactionOnlyAfterOneDay() throws IOException {
    try (GroupsDir groups = open()) {
      groups.commit("b", entry(0, 0));
      groups.offsets.deleteGroup("b", Cancellation.NONE).toCompletableFuture().join();
      for (int i = 0; i < 2; i++) {
        fillSegments();
        groups.offsets.compact();
        assertThat(recordsOf("b")).as("after %s days", i).isEqualTo(1 - i);
        groups.clock.advance(OffsetsCompaction.TOMBSTONE_RETENTION_MS + 1);
      }
      groups.reopen();
      assertThat(groups.offsets.group("b")).isEmpty();
    }
  }

  @Test
  void offsetCommittedWhileCompactionIsRunning_isRetained() throws IOException {
    try (GroupsDir groups = open()) {
      groups.commit("b", entry(0, 0));
      OffsetsCompaction keeper = OffsetsCompaction.of(log(), HISTORY, 0, groups.clock.millis());
      groups.commit("b", allowing(entry(0, 7), true, true));
      fillSegments();
      InternalTopic topic = groups.source.internalTopic(OffsetsTopic.NAME).orElseThrow();
      topic.compact(OffsetsTopic.partitionFor("b", topic.partitionCount()), keeper);
      groups.reopen();
      assertThat(groups.committed("b", 0)).isEqualTo(7);
      assertThat(groups.offsets.history("b", new TopicPartition(TOPIC, 0), 10, Cancellation.NONE))
          .hasSize(2);
    }
  }

  /** Commits to the same offsets partition until most of its records are obsolete. */
  private void fillSegments() {
    for (int i = 0; i < 300; i++) {
      dir.clock.advance(1);
      dir.commit("test", allowing(entry(1, i % 2), true, true));
    }
  }

  private int recordsOf(String group) {
    LogSnapshot log = log();
    int[] count = new int[1];
    log.readAll(
        log.logStartOffset(),
        (batch, record) -> {
          boolean belongsToGroup =
              OffsetsKey.parse(record.key()) instanceof OffsetsKey.Offset offset
                  && offset.group().equals(group);
          count[0] += belongsToGroup ? 1 : 0;
          return true;
        },
        Cancellation.NONE);
    return count[0];
  }

  private LogSnapshot log() {
    int partition = OffsetsTopic.partitionFor(GROUPS.get(0), OffsetsTopic.PARTITION_COUNT);
    return dir.source.snapshot(new TopicPartition(OffsetsTopic.NAME, partition));
  }

  private GroupsDir open() {
    dir = GroupsDir.open(path).withTopic(TOPIC, PARTITIONS, 0);
    GroupOptions o = dir.options();
    dir.reopen(
        new GroupOptions(
            o.clock(),
            o.retention(),
            HISTORY,
            WINDOW,
            o.maxRequests(),
            o.metadataMaxChars(),
            SEGMENT_BYTES));
    return dir;
  }

  private void applyRandomOperation() {
    dir.clock.advance(random.nextInt(2_000));
    String group = GROUPS.get(random.nextInt(GROUPS.size()));
    int choice = random.nextInt(20);
    if (choice == 0) {
      TopicPartition deleted = new TopicPartition(TOPIC, random.nextInt(PARTITIONS));
      dir.offsets
          .deleteOffsets(group, List.of(deleted), Cancellation.NONE)
          .toCompletableFuture()
          .join();
      changes(group).remove(deleted.partition());
    } else if (choice == 1 && random.nextInt(4) == 0 && !changes(group).isEmpty()) {
      dir.offsets.deleteGroup(group, Cancellation.NONE).toCompletableFuture().join();
      changes(group).clear();
    } else {
      commit(group, choice < 8);
    }
  }

  private TreeMap<Integer, List<OffsetChange>> changes(String group) {
    return model.computeIfAbsent(group, name -> new TreeMap<>());
  }

  private void commit(String group, boolean withRequestId) {
    List<CommitEntry> entries = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      if (random.nextInt(3) == 0) {
        // Few distinct values, so that many commits repeat the previous offset.
        long offset = random.nextInt(3);
        CommitEntry entry = allowing(entry(partition, offset), true, random.nextInt(10) > 0);
        entries.add(withMetadata(entry, "at " + offset));
      }
    }
    if (entries.isEmpty()) {
      return;
    }
    String id = withRequestId ? "request-" + requestCount++ : "";
    CommitRequest request = GroupsDir.request(group, id, entries.toArray(CommitEntry[]::new));
    CommitReply reply = dir.commit(request);
    long nowMs = dir.clock.millis();
    for (int i = 0; i < entries.size(); i++) {
      CommitResult result = reply.results().get(i);
      updateModel(group, entries.get(i), result, id, nowMs);
    }
    if (withRequestId) {
      responses.put(
          id,
          new Response(
              request, reply.results().stream().map(RecordedOp.Verdict::of).toList(), nowMs));
    }
  }

  private void updateModel(
      String group, CommitEntry entry, CommitResult result, String id, long nowMs) {
    int partition = entry.partition().partition();
    if (result.outcome() == CommitOutcome.FAILED) {
      assertThat(entry.nextOffset()).isPositive();
      return;
    }
    List<OffsetChange> offsetChanges =
        changes(group).computeIfAbsent(partition, p -> new ArrayList<>());
    long before =
        offsetChanges.isEmpty() ? -1 : offsetChanges.get(offsetChanges.size() - 1).newOffset();
    assertThat(result.previousOffset()).isEqualTo(before);
    boolean unchanged = before == entry.nextOffset();
    assertThat(result.outcome())
        .isEqualTo(unchanged ? CommitOutcome.UNCHANGED : CommitOutcome.COMMITTED);
    if (!unchanged) {
      offsetChanges.add(
          new OffsetChange(nowMs, "tester", before, entry.nextOffset(), id, ChangeCause.COMMIT));
    }
    commitTimes.computeIfAbsent(group, name -> new HashMap<>()).put(partition, nowMs);
  }

  private void check() {
    assertThat(dir.offsets.warnings()).isEmpty();
    for (String group : GROUPS) {
      Map<TopicPartition, CommittedOffset> found = CommitTraffic.offsetsOf(dir.offsets, group);
      assertThat(found.keySet())
          .hasSize(changes(group).size())
          .allMatch(partition -> changes(group).containsKey(partition.partition()));
      changes(group)
          .forEach(
              (partition, offsetChanges) -> checkOffset(group, partition, offsetChanges, found));
    }
    checkReplays();
    checkSize();
  }

  private void checkOffset(
      String group,
      int partition,
      List<OffsetChange> offsetChanges,
      Map<TopicPartition, CommittedOffset> found) {
    TopicPartition key = new TopicPartition(TOPIC, partition);
    long offset = offsetChanges.get(offsetChanges.size() - 1).newOffset();
    assertThat(found.get(key).nextOffset()).isEqualTo(offset);
    assertThat(found.get(key).metadata()).isEqualTo("at " + offset);
    assertThat(found.get(key).commitTimeMs()).isEqualTo(commitTimes.get(group).get(partition));
    List<OffsetChange> newestFirst = new ArrayList<>();
    for (int i = offsetChanges.size() - 1; i >= 0 && newestFirst.size() < HISTORY; i--) {
      newestFirst.add(offsetChanges.get(i));
    }
    assertThat(dir.offsets.history(group, key, 100, Cancellation.NONE)).isEqualTo(newestFirst);
  }

  private void checkReplays() {
    long sinceMs = dir.clock.millis() - WINDOW.toMillis();
    responses.values().removeIf(response -> response.atMs() <= sinceMs);
    for (Response response : responses.values()) {
      CommitReply reply = dir.commit(response.request());
      assertThat(reply.replayed()).isTrue();
      assertThat(reply.results().stream().map(RecordedOp.Verdict::of).toList())
          .isEqualTo(response.verdicts());
    }
  }

  /** Asserts that the log size is bounded by the live data, regardless of how much was written. */
  private void checkSize() {
    int live = GROUPS.size() * PARTITIONS;
    // Each live offset keeps its changes, one renewal and one tombstone, and each request keeps its
    // response. Double that, because half of the log may be obsolete before compaction runs, and
    // add the data that is not yet sealed.
    long limit =
        2L * (live * (HISTORY + 2) * 250L + responses.size() * 600L)
            + 2 * SEGMENT_BYTES
            + 50 * 1_000;
    assertThat(log().sizeBytes()).isLessThan(limit);
  }
}
