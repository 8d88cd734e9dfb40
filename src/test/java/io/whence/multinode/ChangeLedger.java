package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.whence.server.CoverageTruth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Collects the results of a {@link ChangeRun} and verifies them afterwards against the history of
 * their topics. A result must have been correct at some time during its request, or earlier by at
 * most the staleness that it reports. Thread-safe.
 */
final class ChangeLedger {
  /**
   * How stale a log start offset may be. The server confirms only the log end with the leader, and
   * receives a new log start offset with the next Fetch response.
   */
  private static final Duration LOG_START_DELAY = Duration.ofSeconds(5);

  /**
   * How long a new replica may report no compaction age, because the server has not yet read the
   * topic's {@code cleanup.policy}.
   */
  private static final Duration POLICY_DELAY = Duration.ofSeconds(3);

  /** The errors that a concurrent topic change or a small scan limit can cause. */
  private static final Set<String> EXPECTED_ERRORS =
      Set.of(
          "STALE_TOPIC",
          "UNKNOWN_TOPIC",
          "UNKNOWN_PARTITION",
          "PARTITION_COUNT_CHANGED",
          "OFFSET_OUT_OF_RANGE",
          "NOT_READY",
          "NOT_FOLLOWED",
          "LEADER_UNAVAILABLE",
          "CONFLICT",
          "PLAN_OUTDATED");

  private static final double MIN_SUCCESS_RATE = 0.6;

  private final long originNanos = System.nanoTime();
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> successes = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> failures = new ConcurrentSkipListMap<>();
  private final Map<String, Integer> notes = new ConcurrentSkipListMap<>();
  private final Map<String, String> errors = new ConcurrentSkipListMap<>();
  private final AtomicInteger results = new AtomicInteger();

  /** One request to one source of one node. */
  record Call(Node node, String source, ChangedTopic topic, long startNanos, long endNanos) {
    /**
     * Returns the earliest time at which data of the given age can have been read. Reported ages
     * are rounded down.
     */
    long before(long ageMs) {
      return startNanos - TimeUnit.MILLISECONDS.toNanos(Math.min(ageMs, Integer.MAX_VALUE) + 1);
    }
  }

  /** The ages that a result reports. {@code compactionMs} is negative if it reports none. */
  record Marks(long stalenessMs, long compactionMs) {
    static final Marks NONE = new Marks(0, -1);
  }

  private record Entry(
      String kind, Call call, Message result, long asOfNanos, Consumer<ChangeHistory> check) {}

  /**
   * The time at which a source first served a topic ID. {@code generation} is the ID's index in the
   * topic's histories.
   */
  private record FirstServed(int generation, long nanos) {}

  int results() {
    return results.get();
  }

  /**
   * Counts an occurrence of a scenario, so that {@link #verify} can require that it was exercised.
   */
  void note(String scenario) {
    notes.merge(scenario, 1, Integer::sum);
  }

  void failed(String kind, String reason, String message) {
    String name = reason.replace("ERROR_REASON_", "");
    if (message.endsWith("the log was closed or deleted")) {
      name = "STALE_TOPIC"; // The topic was deleted while the lookup read its files.
    }
    failures.merge(kind, 1, Integer::sum);
    note("error " + name);
    errors.put(name, kind + ": " + message);
  }

  /** Adds a partition's result. {@code truth} checks its bounds, and {@code check} its content. */
  void add(
      String kind,
      Call call,
      Message result,
      Marks marks,
      BiFunction<ChangeHistory, ChangeHistory.Span, CoverageTruth> truth,
      Consumer<CoverageTruth> check) {
    long asOfNanos = call.before(marks.stalenessMs());
    var span =
        new ChangeHistory.Span(
            asOfNanos,
            asOfNanos - LOG_START_DELAY.toNanos(),
            call.before(marks.compactionMs() < 0 ? POLICY_DELAY.toMillis() : marks.compactionMs()),
            call.endNanos());
    successes.merge(kind, 1, Integer::sum);
    results.incrementAndGet();
    entries.add(
        new Entry(
            kind,
            call,
            result,
            asOfNanos,
            history -> {
              CoverageTruth expected = truth.apply(history, span);
              check.accept(expected);
              note(expected.isExact() ? "compared exactly" : "compared during compaction");
            }));
  }

  /**
   * Records the partition count from a request for a whole topic. The count may be {@code ageMs}
   * old.
   */
  void addPartitionCount(String kind, Call call, Message result, int count, long ageMs) {
    long asOfNanos = call.before(ageMs);
    entries.add(
        new Entry(
            kind + " partition count",
            call,
            result,
            asOfNanos,
            history ->
                assertThat(history.hadPartitions(count, asOfNanos, call.endNanos()))
                    .as("the topic had %d partitions at most %d ms before", count, ageMs)
                    .isTrue()));
  }

  /** Adds an applied reset, with the offsets that Kafka reported right afterwards. */
  void addApplied(
      Call call, Message result, Map<Integer, Long> planned, Map<Integer, Long> committed) {
    long readNanos = System.nanoTime();
    successes.merge("apply", 1, Integer::sum);
    entries.add(
        new Entry(
            "apply",
            call,
            result,
            call.startNanos(),
            history -> {
              // Kafka deletes offsets with their topic.
              if (history.isUndisturbed(call.startNanos(), readNanos)) {
                assertThat(committed).as("committed offsets").containsAllEntriesOf(planned);
              }
            }));
  }

  /**
   * Verifies all recorded results. Must be called after the last request and a final capture of
   * every topic.
   */
  void verify(Set<String> kinds, Set<String> requiredNotes) {
    Map<String, List<String>> wrong = new TreeMap<>();
    Map<List<Object>, List<FirstServed>> firstServed = new HashMap<>();
    entries.stream()
        .sorted(Comparator.comparingLong(entry -> entry.call().startNanos()))
        .forEach(
            entry -> {
              Call call = entry.call();
              List<Object> key = List.of(call.node(), call.source(), call.topic());
              String problem =
                  findMismatch(entry, firstServed.computeIfAbsent(key, k -> new ArrayList<>()));
              if (!problem.isEmpty()) {
                wrong.computeIfAbsent(entry.kind(), kind -> new ArrayList<>()).add(problem);
              }
            });
    System.out.println(results + " results " + successes + ", errors " + failures + ", " + notes);
    errors.forEach((reason, example) -> System.out.println(reason + ", for example " + example));
    wrong.forEach(
        (kind, problems) ->
            problems.stream()
                .limit(5)
                .forEach(
                    each -> System.out.println(problems.size() + " wrong " + kind + ": " + each)));
    assertThat(wrong.values().stream().map(problems -> problems.get(0)))
        .as("wrong results")
        .isEmpty();
    assertThat(EXPECTED_ERRORS).as("%s", errors).containsAll(errors.keySet());
    assertThat(notes.keySet()).containsAll(requiredNotes);
    for (String kind : kinds) {
      double succeeded = successes.getOrDefault(kind, 0);
      assertThat(succeeded / Math.max(1, succeeded + failures.getOrDefault(kind, 0)))
          .as("the share of %s results without an error", kind)
          .isGreaterThan(MIN_SUCCESS_RATE);
    }
  }

  /**
   * Returns why a result matches none of the topic's possible IDs, or an empty string if it matches
   * one. Once a source has served a topic ID, a result from an older ID is wrong regardless of its
   * reported staleness.
   */
  private String findMismatch(Entry entry, List<FirstServed> firstServed) {
    Call call = entry.call();
    int oldest =
        firstServed.stream()
            .filter(served -> served.nanos() < call.startNanos())
            .mapToInt(FirstServed::generation)
            .max()
            .orElse(0);
    List<ChangeHistory> histories = call.topic().histories();
    StringBuilder problems = new StringBuilder();
    for (int generation = oldest; generation < histories.size(); generation++) {
      if (histories.get(generation).existedBetween(entry.asOfNanos(), call.endNanos())) {
        try {
          entry.check().accept(histories.get(generation));
          if (generation > oldest) {
            firstServed.add(new FirstServed(generation, call.endNanos()));
          }
          return "";
        } catch (AssertionError e) {
          problems
              .append("\n  for topic ID #")
              .append(generation)
              .append(": ")
              .append(e.getMessage());
        }
      }
    }
    return "%s, source %s, topic %s, %d to %d ms: %s%s"
        .formatted(
            call.node(),
            call.source(),
            call.topic().name(),
            TimeUnit.NANOSECONDS.toMillis(call.startNanos() - originNanos),
            TimeUnit.NANOSECONDS.toMillis(call.endNanos() - originNanos),
            TextFormat.printer().emittingSingleLine(true).printToString(entry.result()),
            problems.isEmpty() ? "\n  the topic did not exist" : problems);
  }

  /** Logs a topic change, with the same relative time that failure messages use. */
  void log(String change) {
    System.out.println(
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos) + " ms: " + change);
  }
}
