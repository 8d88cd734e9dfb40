package io.whence.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.RecordedOp.Request;
import io.whence.commit.RecordedOp.Response;
import io.whence.commit.format.LoggedChange;
import io.whence.commit.format.OffsetsTopic;
import io.whence.commit.local.GroupOptions;
import io.whence.log.LogSnapshot;
import io.whence.model.TopicPartition;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs concurrent commits with random guards, retries and deletions, on a healthy and on a failing
 * disk. The results must equal those of a sequential run in log order. {@link HistoryChecker}
 * explains the check, and {@code HistoryCheckerTest} shows that it detects violations.
 * Linearizability is compositional, so each partition of the offsets topic is checked separately.
 */
@Tag(Tags.SLOW)
class CommitLinearizabilityTest {
  private static final int CALLERS = 32;
  private static final int OPS = Integer.getInteger("whence.linearizability.ops", 10_000);
  private static final int SEGMENT_BYTES = 50_000;

  @TempDir private Path path;
  private final long seed = Seeds.seed();

  @Test
  void concurrentCommitsToOneGroup_areLinearizable() throws Exception {
    check(List.of("billing"), false);
  }

  @Test
  void concurrentCommitsToManyGroups_areLinearizable() throws Exception {
    check(List.of("a", "b", "c", "test", "polygenelubricants"), false);
  }

  @Test
  void commitsToOneGroupOnFailingDisk_areLinearizable() throws Exception {
    check(List.of("billing"), true);
  }

  @Test
  void commitsToManyGroupsOnFailingDisk_areLinearizable() throws Exception {
    // These groups hash to two partitions of the offsets topic, two groups to each.
    check(List.of("group-0", "group-86", "group-1", "group-50"), true);
  }

  private void check(List<String> groups, boolean flaky) throws Exception {
    Random random = new Random(seed);
    FlakyDisk disk = new FlakyDisk(random.nextLong());
    ExecutorService flusher = Executors.newFixedThreadPool(2);
    try (GroupsDir dir = GroupsDir.open(path, flusher, disk)) {
      dir.withTopic(GroupsDir.TOPIC, RandomCommits.PARTITIONS, RandomCommits.RECORDS);
      CommitTraffic traffic = new CommitTraffic(GroupsDir.START_MS, groups);
      dir.reopen(options(traffic));
      // Random calls find a group missing only a few times in a run, depending on their order.
      traffic.call(dir.offsets, new RecordedOp.DeleteGroup(groups.get(0)));
      traffic.call(dir.offsets, new RecordedOp.Commit(first(groups.get(0))));
      disk.setFlaky(flaky);
      run(dir.offsets, traffic, random);
      disk.setFlaky(false);
      checkHistory(dir, traffic, groups);
      assertVariety(traffic.recorded(), flaky);
      dir.reopen();
      replayRequests(dir, traffic);
      checkHistory(dir, traffic, groups);
    } finally {
      flusher.shutdownNow();
    }
  }

  private static CommitRequest first(String group) {
    return GroupsDir.request(group, Entries.entry(0, 0));
  }

  private static GroupOptions options(CommitTraffic clock) {
    return new GroupOptions(
        clock, Duration.ofDays(7), 10, Duration.ofHours(1), 100_000, 4_096, SEGMENT_BYTES);
  }

  private static void run(GroupOffsets offsets, CommitTraffic traffic, Random random)
      throws Exception {
    ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
    try {
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        long seed = random.nextLong();
        running.add(callers.submit(() -> traffic.run(offsets, new Random(seed), OPS)));
      }
      for (Future<?> caller : running) {
        caller.get(2, TimeUnit.MINUTES);
      }
    } finally {
      callers.shutdownNow();
    }
  }

  /** Retries earlier requests, whose IDs must have survived the restart. */
  private static void replayRequests(GroupsDir dir, CommitTraffic traffic) {
    List<Request> retries = new ArrayList<>();
    for (RecordedOp op : traffic.recorded()) {
      boolean hasRequestId =
          op.request() instanceof RecordedOp.Commit commit
              && !commit.request().requestId().isEmpty();
      if (hasRequestId && op.response() instanceof RecordedOp.Results && retries.size() < 500) {
        retries.add(op.request());
      }
    }
    retries.forEach(request -> traffic.call(dir.offsets, request));
    assertThat(retries).isNotEmpty();
  }

  private static void checkHistory(GroupsDir dir, CommitTraffic traffic, List<String> groups) {
    // The final reads are part of the history.
    groups.forEach(group -> traffic.call(dir.offsets, new RecordedOp.Read(group)));
    Map<Integer, List<RecordedOp>> byPartition = new TreeMap<>();
    for (RecordedOp op : traffic.recorded()) {
      int partition = OffsetsTopic.partitionFor(op.request().group(), OffsetsTopic.PARTITION_COUNT);
      byPartition.computeIfAbsent(partition, p -> new ArrayList<>()).add(op);
    }
    SequentialGroups model =
        new SequentialGroups(
            dir.source.topic(GroupsDir.TOPIC).topicId().orElseThrow(),
            RandomCommits.PARTITIONS,
            RandomCommits.RECORDS);
    byPartition.forEach(
        (partition, ops) -> {
          LogSnapshot log = dir.source.snapshot(new TopicPartition(OffsetsTopic.NAME, partition));
          List<LoggedChange> changes = LoggedChange.read(log, GroupsDir.START_MS);
          assertThat(log.segments().size()).isGreaterThan(changes.size() > 1_500 ? 1 : 0);
          assertThat(HistoryChecker.violations(model, GroupsDir.START_MS, ops, changes)).isEmpty();
        });
  }

  /** Checks that every kind of outcome occurred, because a trivial history would always pass. */
  private static void assertVariety(List<RecordedOp> ops, boolean flaky) {
    Map<String, Integer> tally = new TreeMap<>();
    for (RecordedOp op : ops) {
      Response response = op.response();
      if (response instanceof RecordedOp.Results results) {
        tally.merge(results.replayed() ? "replayed" : "executed", 1, Integer::sum);
        results.verdicts().forEach(v -> tally.merge(v.outcome() + v.reason(), 1, Integer::sum));
      } else if (response instanceof RecordedOp.Rejected rejected) {
        tally.merge(rejected.reason().name(), 1, Integer::sum);
      } else {
        tally.merge(response.getClass().getSimpleName(), 1, Integer::sum);
      }
    }
    System.out.println(ops.size() + " calls: " + tally);
    assertThat(ops).hasSizeGreaterThanOrEqualTo(OPS);
    Map<String, Integer> common = new HashMap<>(tally);
    common.values().removeIf(count -> count < OPS / 500);
    assertThat(common)
        .containsKeys("COMMITTED", "UNCHANGED", "NOT_APPLIED", "replayed", "Seen", "Deleted")
        .containsKeys("FAILEDREGRESSION", "FAILEDCONFLICT", "FAILEDFENCED")
        .containsKeys("FAILEDOFFSET_OUT_OF_RANGE", "FAILEDUNKNOWN_PARTITION", "DeletedAll");
    assertThat(tally.containsKey("DiskFailed")).isEqualTo(flaky);
    assertThat(tally).containsKeys("UNKNOWN_GROUP", "REQUEST_ID_REUSED");
  }
}
