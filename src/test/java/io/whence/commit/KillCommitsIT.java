package io.whence.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.local.CommittingServer;
import io.whence.commit.local.EmbeddedGroupOffsets;
import io.whence.model.Cancellation;
import io.whence.testkit.Directories;
import io.whence.testkit.KillHarness;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills a committing server; use {@code -Dwhence.kill.rounds=200} for a long run. After
 * each kill, a group's offsets must reflect every acknowledged call, and the call in flight either
 * completely or not at all. The IDs of acknowledged requests must survive.
 */
@Tag(Tags.SLOW)
class KillCommitsIT {
  private static final int ROUNDS = Integer.getInteger("whence.kill.rounds", 5);
  private static final int ROUNDS_PER_DIRECTORY = 10;
  private static final int MAX_LINES = 2_000;
  private static final long MAX_DELAY_NANOS = Duration.ofMillis(200).toNanos();
  private static final int REPLAYS = 100;

  @TempDir private Path directory;
  private final Random random = Seeds.random();
  private final Map<String, SortedMap<Integer, Long>> acknowledged = new TreeMap<>();
  private final Map<String, GroupOp> open = new HashMap<>();

  /** The acknowledged requests and their results. */
  private final Map<GroupOp, String> responses = new LinkedHashMap<>();

  /**
   * The largest offset used so far. It starts above 1, so that an entry that expects 1 always
   * fails.
   */
  private long largestOffset = 10;

  private int acknowledgements;
  private int replays;
  private int applied;
  private int notApplied;

  @Test
  void serverKilledDuringCommits_acknowledgedCommitsSurvive() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      Path data = directory.resolve("data-" + round / ROUNDS_PER_DIRECTORY);
      if (round % ROUNDS_PER_DIRECTORY == 0) {
        acknowledged.clear();
        responses.clear();
        Directories.delete(directory.resolve("data-" + (round / ROUNDS_PER_DIRECTORY - 1)));
      }
      List<String> args =
          List.of(
              data.toString(), String.valueOf(random.nextLong()), String.valueOf(largestOffset));
      KillHarness child =
          new KillHarness(CommittingServer.class, args, directory.resolve("errors"));
      KillHarness.Round killed =
          child.killAfterLines(
              1 + random.nextInt(MAX_LINES), Duration.ofNanos(random.nextLong(MAX_DELAY_NANOS)));
      assertThat(killed.killed()).isTrue();
      killed.lines().forEach(this::recordOutputLine);
      check(data);
    }
    System.out.printf(
        "%d kills, %d acknowledged, %d in flight of which %d were applied; %d requests retried%n",
        ROUNDS, acknowledgements, applied + notApplied, applied, replays);
    assertThat(acknowledgements).isGreaterThan(10 * ROUNDS);
    assertThat(replays).isGreaterThan(ROUNDS);
  }

  private void recordOutputLine(String line) {
    String[] words = line.split(" ", 3);
    if (words[0].equals("begin")) {
      GroupOp op = GroupOp.parse(line.substring("begin ".length()));
      largestOffset = Math.max(largestOffset, op.offset());
      assertThat(open.put(op.group(), op)).as("concurrent calls for one group: %s", line).isNull();
    } else if (words[0].equals("end")) {
      GroupOp op = open.remove(words[1]);
      acknowledged.put(op.group(), op.appliedTo(acknowledgedOffsets(op.group())));
      acknowledgements++;
      if (op.hasId()) {
        responses.put(op, words[2]);
      }
    }
  }

  private SortedMap<Integer, Long> acknowledgedOffsets(String group) {
    return acknowledged.getOrDefault(group, new TreeMap<>());
  }

  /**
   * Verifies a copy of the data, so that the next process must itself recover the original files.
   */
  private void check(Path data) throws IOException {
    Path copy = directory.resolve("copy");
    Directories.copy(data, copy);
    ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);
    try (CommittingServer server = CommittingServer.open(copy, Runnable::run, scheduler)) {
      assertThat(server.source.warnings()).isEmpty();
      assertThat(server.offsets.warnings()).isEmpty();
      for (int thread = 0; thread < CommittingServer.THREADS; thread++) {
        GroupOp.groupsOf(thread).forEach(group -> checkRetainedGroup(server.offsets, group));
        checkExpiringGroup(server.offsets, CommittingServer.EXPIRED_GROUP_PREFIX + thread);
      }
      checkReplays(server.offsets);
      for (GroupOp op : List.copyOf(open.values())) {
        retryInFlight(server.offsets, op);
      }
      open.clear();
    } finally {
      scheduler.shutdownNow();
      Directories.delete(copy);
    }
  }

  private void checkRetainedGroup(GroupOffsets offsets, String name) {
    SortedMap<Integer, Long> found = offsetsOf(offsets, name);
    SortedMap<Integer, Long> expected = acknowledgedOffsets(name);
    GroupOp inFlight = open.get(name);
    if (inFlight == null || found.equals(expected)) {
      assertThat(found).as(name).isEqualTo(expected);
      notApplied += inFlight == null ? 0 : 1;
    } else {
      assertThat(found).as("%s after %s", name, inFlight).isEqualTo(inFlight.appliedTo(expected));
      applied++;
    }
    acknowledged.put(name, found);
    found.forEach((partition, offset) -> checkHistory(offsets, name, partition, offset));
  }

  private static SortedMap<Integer, Long> offsetsOf(GroupOffsets offsets, String name) {
    SortedMap<Integer, Long> found = new TreeMap<>();
    offsets
        .group(name)
        .ifPresent(
            group ->
                group.forEach(
                    (topic, partition, offset) -> {
                      assertThat(topic).isEqualTo(GroupOp.TOPIC);
                      assertThat(offset.metadata()).isEqualTo("offset " + offset.nextOffset());
                      assertThat(offset.leaderEpoch()).hasValue(7);
                      found.put(partition, offset.nextOffset());
                    }));
    return found;
  }

  private static void checkHistory(GroupOffsets offsets, String name, int partition, long newest) {
    List<Long> changes =
        offsets.history(name, GroupOp.partition(partition), 10, Cancellation.NONE).stream()
            .map(OffsetChange::newOffset)
            .toList();
    assertThat(changes).isNotEmpty().first().isEqualTo(newest);
    assertThat(changes).isSortedAccordingTo((one, two) -> Long.compare(two, one));
  }

  /**
   * Checks a group with a short retention. Its offsets may have expired, but must not move
   * backwards.
   */
  private void checkExpiringGroup(GroupOffsets offsets, String name) {
    SortedMap<Integer, Long> found = offsetsOf(offsets, name);
    SortedMap<Integer, Long> last = acknowledgedOffsets(name);
    GroupOp inFlight = open.get(name);
    if (!found.isEmpty() && !found.equals(last)) {
      assertThat(inFlight).as("%s is %s and not %s", name, found, last).isNotNull();
      assertThat(found).isEqualTo(inFlight.appliedTo(last));
    }
  }

  private void checkReplays(EmbeddedGroupOffsets offsets) {
    List<GroupOp> recent = new ArrayList<>(responses.keySet());
    for (int i = 0; i < REPLAYS && !recent.isEmpty(); i++) {
      // Picks an old request or one of the latest.
      int index =
          i % 2 == 0
              ? random.nextInt(recent.size())
              : Math.max(0, recent.size() - 1 - random.nextInt(10));
      GroupOp op = recent.get(index);
      CommitReply reply = offsets.commit(op.request(), Cancellation.NONE);
      reply.durable().toCompletableFuture().join();
      assertThat(reply.replayed()).as(op.toLine()).isTrue();
      assertThat(GroupOp.textOf(reply)).as(op.toLine()).isEqualTo(responses.get(op));
      replays++;
    }
    acknowledged.forEach(
        (name, expected) -> {
          if (!name.startsWith(CommittingServer.EXPIRED_GROUP_PREFIX)) {
            assertThat(offsetsOf(offsets, name)).as(name).isEqualTo(expected);
          }
        });
  }

  /** Retries a call that got no response, and checks that its commit is applied exactly once. */
  private void retryInFlight(EmbeddedGroupOffsets offsets, GroupOp op) {
    if (op.hasId()) {
      SortedMap<Integer, Long> before = offsetsOf(offsets, op.group());
      offsets.commit(op.request(), Cancellation.NONE).durable().toCompletableFuture().join();
      assertThat(offsetsOf(offsets, op.group())).isEqualTo(op.appliedTo(before));
      assertThat(offsets.commit(op.request(), Cancellation.NONE).replayed()).isTrue();
    }
  }
}
