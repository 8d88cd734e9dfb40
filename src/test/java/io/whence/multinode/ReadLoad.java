package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.whence.v1.ErrorReason;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupLag;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.PartitionLag;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WindowAnswer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends lookups, windows, lag requests and watches, and keeps the results for {@link #verify}.
 * Thread-safe.
 */
final class ReadLoad {
  private static final List<String> ROUTED_KINDS =
      List.of(
          "timestamp ORIGIN_PEER",
          "timestamp ORIGIN_MEMORY",
          "window ORIGIN_PEER",
          "watch ORIGIN_PEER",
          "lag LAG_STATUS_BEHIND");

  private final WriteLoad writes;
  private final Queue<Consumer<List<long[]>>> checks = new ConcurrentLinkedQueue<>();
  private final Queue<String> outages = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
  private final Map<Node, Integer> cleanRounds = new ConcurrentHashMap<>();

  ReadLoad(WriteLoad writes) {
    this.writes = writes;
  }

  /** Returns how many rounds a node has served without any error. */
  int cleanRounds(Node node) {
    return cleanRounds.getOrDefault(node, 0);
  }

  /** Sends one round of requests: two timestamp lookups, a window lookup and a lag request. */
  void round(Node node, Random random) {
    long nowMs = writes.clockMs();
    long timeMs =
        random.nextBoolean()
            ? random.nextLong(WriteLoad.START_MS - 1000, nowMs)
            : nowMs + random.nextLong(-1000, 300);
    boolean clean = new Call(node).run(call -> call.timestamp(nowMs, false));
    clean &= new Call(node).run(call -> call.timestamp(timeMs, true));
    clean &= new Call(node).run(call -> call.window(timeMs, timeMs + random.nextLong(1, 3000)));
    clean &= new Call(node).run(Call::lag);
    cleanRounds.merge(node, clean ? 1 : 0, Integer::sum);
  }

  /** Starts concurrent reads that depend on the newest records. */
  void probe(Node node, Clients clients) {
    long nowMs = writes.clockMs();
    List<Consumer<Call>> requests =
        List.of(
            call -> call.timestamp(nowMs, false),
            call -> call.window(nowMs - 1000, nowMs),
            Call::lag);
    requests.forEach(request -> clients.once(random -> new Call(node).run(request)));
  }

  /** Runs a watch for a timestamp that no partition has reached yet. */
  void watch(Node node) {
    watch(node, writes.clockMs() + 3 * WriteLoad.TICK_MS);
  }

  void watch(Node node, long timeMs) {
    new Call(node).run(call -> call.watch(timeMs));
  }

  boolean hasRoutedEveryKind() {
    return counts.keySet().containsAll(ROUTED_KINDS);
  }

  /** Checks every result against the final timestamps of each partition. */
  void verifyResults(List<long[]> logs) {
    System.out.println("checking " + checks.size() + " partition results: " + counts);
    checks.forEach(check -> check.accept(logs));
  }

  /**
   * Runs {@link #verifyResults}, and also checks that no call to a healthy node failed and that the
   * run covered every kind of call.
   */
  void verify(List<long[]> logs) {
    System.out.println(outages.size() + " failed calls to healthy nodes");
    verifyResults(logs);
    assertThat(outages.stream().limit(20))
        .as("%d failed calls to healthy nodes", outages.size())
        .isEmpty();
    assertThat(counts.keySet()).containsAll(ROUTED_KINDS).contains("failed calls to faulty nodes");
  }

  private static TimePoint time(long epochMs) {
    return TimePoint.newBuilder().setEpochMs(epochMs).build();
  }

  /** One request, and the writes that were acknowledged before it. */
  private final class Call {
    private final Node node;
    private final Map<Integer, Long> ends = writes.ends();
    private final List<Integer> partitions =
        IntStream.range(0, writes.partitions()).boxed().toList();
    private final List<Integer> returnedPartitions = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    Call(Node node) {
      this.node = node;
    }

    boolean run(Consumer<Call> request) {
      BooleanSupplier healthy = node.staysHealthy();
      try {
        request.accept(this);
      } catch (StatusRuntimeException e) {
        errors.add(e.getMessage());
      }
      if (errors.isEmpty()) {
        assertThat(returnedPartitions).as("partitions from %s", node).isEqualTo(partitions);
      } else if (healthy.getAsBoolean()) {
        outages.add(Instant.now() + " " + node + " " + errors.get(0));
      } else {
        counts.merge("failed calls to faulty nodes", 1, Integer::sum);
      }
      return errors.isEmpty();
    }

    void timestamp(long timeMs, boolean forward) {
      Position.Builder position =
          forward
              ? Position.newBuilder().setAtOrAfter(time(timeMs))
              : Position.newBuilder().setAtOrBefore(time(timeMs));
      var request = ResolveTimestampRequest.newBuilder();
      request
          .addQueriesBuilder()
          .setTopic(WriteLoad.TOPIC)
          .addAllPartitions(partitions)
          .setPosition(position);
      for (TimestampAnswer result :
          node.resolver().resolveTimestamp(request.build()).getResults(0).getAnswersList()) {
        recordResult(
            "timestamp " + result.getOrigin(),
            result.getPartition(),
            result.getError(),
            result,
            forward ? log -> log.atOrAfter(timeMs, result) : log -> log.atOrBefore(timeMs, result));
      }
    }

    void window(long fromMs, long toMs) {
      var request = ResolveWindowRequest.newBuilder();
      request
          .addQueriesBuilder()
          .setTopic(WriteLoad.TOPIC)
          .addAllPartitions(partitions)
          .setFrom(time(fromMs))
          .setTo(time(toMs));
      for (WindowAnswer result :
          node.resolver().resolveWindow(request.build()).getResults(0).getAnswersList()) {
        recordResult(
            "window " + result.getOrigin(),
            result.getPartition(),
            result.getError(),
            result,
            log -> log.window(fromMs, toMs, result));
      }
    }

    void lag() {
      Map<Integer, Long> committed = writes.committed();
      var request = GetGroupLagRequest.newBuilder();
      request
          .addQueriesBuilder()
          .setGroup(WriteLoad.GROUP)
          .addTopicsBuilder()
          .setTopic(WriteLoad.TOPIC)
          .addAllPartitions(partitions);
      GroupLag group = node.groups().getGroupLag(request.build()).getResults(0);
      if (group.hasError()) {
        errors.add("lag: " + group.getError().getMessage());
      }
      for (PartitionLag result : group.getPartitionsList()) {
        recordResult(
            "lag " + result.getStatus(),
            result.getPartition(),
            result.getError(),
            result,
            log -> log.lag(committed.getOrDefault(result.getPartition(), 0L), result));
      }
    }

    void watch(long timeMs) {
      var request = WatchTimestampRequest.newBuilder();
      request
          .addQueriesBuilder()
          .setTopic(WriteLoad.TOPIC)
          .addAllPartitions(partitions)
          .setTime(time(timeMs));
      node.resolver()
          .watchTimestamp(request.build())
          .forEachRemaining(
              event -> {
                if (event.hasPartition()) {
                  TimestampAnswer result = event.getPartition().getAnswer();
                  assertThat(result.getOutcome())
                      .isIn(Outcome.OUTCOME_FOUND, Outcome.OUTCOME_FAILED);
                  recordResult(
                      "watch " + result.getOrigin(),
                      result.getPartition(),
                      result.getError(),
                      result,
                      log -> log.atOrAfter(timeMs, result));
                }
              });
      Collections.sort(returnedPartitions);
    }

    private void recordResult(
        String kind,
        int partition,
        PartitionError error,
        Message result,
        Consumer<LogOracle> check) {
      returnedPartitions.add(partition);
      if (error.getReason() != ErrorReason.ERROR_REASON_UNSPECIFIED) {
        errors.add(kind + ": " + error.getMessage());
        return;
      }
      counts.merge(kind, 1, Integer::sum);
      checks.add(
          logs -> {
            try {
              check.accept(new LogOracle(logs.get(partition), ends.getOrDefault(partition, 0L)));
            } catch (AssertionError e) {
              throw new AssertionError("wrong " + kind + " from " + node + ": " + result, e);
            }
          });
    }
  }
}
