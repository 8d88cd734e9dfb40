package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.whence.v1.CommitEntry;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import io.whence.v1.CommitResult;
import io.whence.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;

/**
 * Sends competing compare-and-set commits and checks their history. Every commit proposes a unique
 * offset and is retried under its request ID until it has a result. The successful commits of a
 * group must therefore form one chain that ends at the offset stored in Kafka. Thread-safe.
 */
final class CommitHistory {
  static final long NO_OFFSET = 0;
  private static final String TOPIC = "guarded";
  private static final int LOG_END = 20_000;
  private static final int BATCH_RECORDS = 5_000;

  private final Nodes nodes;
  private final AtomicLongArray observed;
  private final AtomicLong offsets = new AtomicLong();
  private final AtomicInteger retries = new AtomicInteger();
  private final AtomicInteger replays = new AtomicInteger();
  private final Queue<Commit> commits = new LinkedBlockingQueue<>();

  /** {@code expected} is the newest offset that any client had observed when the commit began. */
  record Commit(int group, long expected, long proposed, boolean applied, long offsetNow) {}

  CommitHistory(Nodes nodes, int groups) {
    this.nodes = nodes;
    this.observed = new AtomicLongArray(groups);
    nodes.get(0).calls().ok("CreateTopic", "topic: '" + TOPIC + "'");
    for (int end = 0; end < LOG_END; end += BATCH_RECORDS) {
      nodes
          .get(0)
          .calls()
          .ok(
              "Append",
              "entries {topic: '" + TOPIC + "'" + " records {}".repeat(BATCH_RECORDS) + "}");
    }
  }

  void commit(Random random) {
    commit(nodes.pick(random), random);
  }

  /** Sends the first attempt to the given node. */
  void commit(Node first, Random random) {
    commit(random.nextInt(observed.length()), first, random);
  }

  /** Returns once a new commit has been applied to every group. */
  void advanceAll(Random random) {
    for (int group : IntStream.range(0, observed.length()).toArray()) {
      Nodes.await("a commit is applied").until(() -> commit(group, nodes.pick(random), random));
    }
  }

  private boolean commit(int group, Node first, Random random) {
    long expected = observed.get(group);
    long proposed = offsets.incrementAndGet();
    // Allow rewinds, so that only the expected offset can reject the commit.
    CommitEntry.Builder entry =
        CommitEntry.newBuilder()
            .setTopic(TOPIC)
            .setNextOffset(proposed)
            .setAllowOutOfRange(group % 2 == 1 || proposed > LOG_END)
            .setAllowRewind(true);
    CommitOffsetRequest request =
        CommitOffsetRequest.newBuilder()
            .setGroup("guarded-" + group)
            .setRequestId("commit-" + proposed)
            .addEntries(
                expected == NO_OFFSET
                    ? entry.setExpectNoOffset(true)
                    : entry.setExpectedOffset(expected))
            .build();
    CommitResult result =
        attempt(request, first).orElseGet(() -> send(request, random)).getResults(0);
    boolean applied = result.getOutcome() == CommitOutcome.COMMIT_OUTCOME_COMMITTED;
    if (!applied) {
      assertThat(result.getError().getReason())
          .as("%s", result)
          .isEqualTo(ErrorReason.ERROR_REASON_CONFLICT);
    }
    observed.accumulateAndGet(group, result.getOffsetNow(), Math::max);
    commits.add(new Commit(group, expected, proposed, applied, result.getOffsetNow()));
    if (proposed % 10 == 1) {
      CommitOffsetResponse replay = send(request, random);
      assertThat(replay.getResultsList()).as("replay of %s", request).containsExactly(result);
      assertThat(replay.getReplayed()).as("%s", replay).isTrue();
      replays.incrementAndGet();
    }
    return applied;
  }

  private CommitOffsetResponse send(CommitOffsetRequest request, Random random) {
    return Nodes.await("a result for " + request.getRequestId())
        .until(() -> attempt(request, nodes.pick(random)), Optional::isPresent)
        .orElseThrow();
  }

  private Optional<CommitOffsetResponse> attempt(CommitOffsetRequest request, Node node) {
    try {
      CommitOffsetResponse response = node.groups().commitOffset(request);
      if (!response.getResults(0).getError().getRetriable()) {
        return Optional.of(response);
      }
    } catch (StatusRuntimeException e) {
      WriteLoad.requireRetriable(e);
    }
    retries.incrementAndGet();
    return Optional.empty();
  }

  int size() {
    return commits.size();
  }

  int retries() {
    return retries.get();
  }

  long conflicts() {
    return commits.stream().filter(commit -> !commit.applied()).count();
  }

  /**
   * Verifies the commit history against the offsets in Kafka. Must be called after the clients have
   * stopped.
   */
  void verify(Admin admin) throws Exception {
    for (int group : IntStream.range(0, observed.length()).toArray()) {
      verifyChain(
          commits.stream().filter(commit -> commit.group() == group).toList(),
          stored(admin, "guarded-" + group).getOrDefault(0, NO_OFFSET));
    }
    assertThat(replays).hasPositiveValue();
    System.out.printf(
        "%d guarded commits checked: %d conflicts, %d retries after errors, %d replays%n",
        size(), conflicts(), retries(), replays.get());
  }

  /** Returns a group's offsets in Kafka, by partition. */
  static Map<Integer, Long> stored(Admin admin, String group) throws Exception {
    return admin
        .listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().requireStable(true))
        .partitionsToOffsetAndMetadata()
        .get()
        .entrySet()
        .stream()
        .collect(
            Collectors.toMap(
                entry -> entry.getKey().partition(), entry -> entry.getValue().offset()));
  }

  static void verifyChain(List<Commit> commits, long stored) {
    NavigableSet<Long> chain = new TreeSet<>(List.of(NO_OFFSET));
    commits.stream().filter(Commit::applied).forEach(commit -> chain.add(commit.proposed()));
    assertThat(stored).as("the offset in Kafka").isEqualTo(chain.last());
    for (Commit commit : commits) {
      if (commit.applied()) {
        assertThat(chain.lower(commit.proposed()))
            .as("predecessor of %s", commit)
            .isEqualTo(commit.expected());
      } else {
        assertThat(commit.offsetNow())
            .as("%s", commit)
            .isGreaterThan(commit.expected())
            .matches(chain::contains, "an applied offset");
      }
    }
  }
}
