package io.whence.commit;

import io.whence.commit.RecordedOp.Request;
import io.whence.commit.RecordedOp.Response;
import io.whence.commit.format.LoggedChange;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks that the calls to the groups of one offsets partition are linearizable with respect to
 * {@link SequentialGroups}.
 *
 * <p>In general this needs an exponential search (Wing and Gong). Here the offsets log determines
 * the order of all writes, because a restart replays it. The n writes define states 0 to n, and
 * every other call must be linearized at one of these states. The checker visits the calls by start
 * time. It assigns each call the earliest state that produces its response and does not precede the
 * state of any call that had already returned. All constraints are lower bounds, so if this greedy
 * assignment fails, no valid assignment exists. A history that needs an order other than the log's
 * is rejected.
 *
 * <p>Calls whose write failed must be absent from the log. Thread safety: single-writer.
 */
final class HistoryChecker {
  private final SequentialGroups model;
  private final long startMs;
  private final Map<Long, RecordedOp> ops;
  private final Map<Long, Integer> places = new HashMap<>();
  private final Map<String, TreeMap<Integer, Map<TopicPartition, CommittedOffset>>> states =
      new HashMap<>();
  private final Map<List<String>, Applied> requests = new HashMap<>();
  private final Map<List<String>, List<RecordedOp>> uses = new HashMap<>();
  private final List<String> violations = new ArrayList<>();

  /** A stored request, and the first state that contains it. */
  private record Applied(int since, CommitRequest request, RecordedOp.Results results) {}

  private HistoryChecker(SequentialGroups model, long startMs, List<RecordedOp> ops) {
    this.model = model;
    this.startMs = startMs;
    this.ops = ops.stream().collect(Collectors.toMap(RecordedOp::id, Function.identity()));
    for (RecordedOp op : ops) {
      if (op.request() instanceof RecordedOp.Commit commit) {
        uses.computeIfAbsent(key(commit.request()), k -> new ArrayList<>()).add(op);
      }
    }
  }

  /**
   * Returns the linearizability violations in a history, if any.
   *
   * @param startMs the time of a call whose id is 0
   * @param log the changes in the offsets log, in log order
   */
  static List<String> violations(
      SequentialGroups model, long startMs, List<RecordedOp> ops, List<LoggedChange> log) {
    HistoryChecker checker = new HistoryChecker(model, startMs, ops);
    for (int i = 0; i < log.size() && checker.violations.isEmpty(); i++) {
      checker.replay(i, log.get(i));
    }
    if (checker.violations.isEmpty()) {
      checker.order(ops, log.size());
    }
    return checker.violations;
  }

  private static List<String> key(CommitRequest request) {
    return List.of(request.group(), request.requestId());
  }

  private Map<TopicPartition, CommittedOffset> state(String group, int stateIndex) {
    TreeMap<Integer, Map<TopicPartition, CommittedOffset>> byIndex = states.get(group);
    return byIndex == null || byIndex.floorKey(stateIndex) == null
        ? Map.of()
        : byIndex.floorEntry(stateIndex).getValue();
  }

  private void replay(int place, LoggedChange change) {
    RecordedOp op = ops.get(change.op());
    if (op == null || places.putIfAbsent(change.op(), place) != null) {
      violations.add((op == null ? "no call wrote " : "written twice: ") + change);
      return;
    }
    SequentialGroups.Step step =
        model.apply(
            op.request(), state(op.request().group(), place), startMs + op.id(), change.position());
    String requestId =
        op.request() instanceof RecordedOp.Commit commit ? commit.request().requestId() : "";
    boolean matches =
        change.group().equals(op.request().group())
            && change.requestId().equals(requestId)
            && sorted(change.offsets()).equals(sorted(step.writes()))
            && op.response().equals(step.response());
    if (!matches || isDryRun(op.request())) {
      violations.add(op + " wrote " + change + ", but the model expects " + step);
      return;
    }
    states
        .computeIfAbsent(op.request().group(), g -> new TreeMap<>(Map.of(0, Map.of())))
        .put(place + 1, step.after());
    if (!requestId.isEmpty()) {
      remember(op, place);
    }
  }

  /** The order of partitions within a deletion is unspecified. */
  private static List<SequentialGroups.Write> sorted(List<SequentialGroups.Write> writes) {
    return writes.stream()
        .sorted(Comparator.comparing(write -> write.partition().toString()))
        .toList();
  }

  private static boolean isDryRun(Request request) {
    return request instanceof RecordedOp.Commit commit && commit.request().dryRun();
  }

  private void remember(RecordedOp op, int place) {
    CommitRequest request = ((RecordedOp.Commit) op.request()).request();
    Applied applied = new Applied(place + 1, request, (RecordedOp.Results) op.response());
    Applied earlier = requests.putIfAbsent(key(request), applied);
    if (earlier != null) {
      violations.add("a request is in the log twice: " + earlier + " and " + applied);
    }
  }

  /** Assigns a state to each call, in order of start time. */
  private void order(List<RecordedOp> all, int last) {
    PriorityQueue<Placed> inFlight = new PriorityQueue<>(Comparator.comparingLong(Placed::end));
    Deque<RecordedOp> calls =
        new ArrayDeque<>(all.stream().sorted(Comparator.comparingLong(RecordedOp::call)).toList());
    int earliest = 0;
    while (!calls.isEmpty() && violations.isEmpty()) {
      RecordedOp op = calls.remove();
      while (!inFlight.isEmpty() && inFlight.peek().end() < op.call()) {
        earliest = Math.max(earliest, inFlight.remove().after());
      }
      if (!(op.response() instanceof RecordedOp.DiskFailed)) {
        inFlight.add(new Placed(op.end(), place(op, earliest, last)));
      }
    }
  }

  /**
   * A call with an assigned state. Calls that start after it ends must get that state or a later
   * one.
   */
  private record Placed(long end, int after) {}

  private int place(RecordedOp op, int earliest, int last) {
    Integer place = places.get(op.id());
    if (place != null) {
      if (place < earliest) {
        violations.add(op + " is change " + place + ", but began at state " + earliest);
      }
      return place + 1;
    }
    if (op.response().equals(new RecordedOp.Rejected(ErrorReason.REQUEST_ID_REUSED))) {
      requireOtherUse(op); // This response reveals no offsets, so it fits any state.
      return earliest;
    }
    for (int stateIndex = earliest; stateIndex <= last; stateIndex++) {
      if (producesResponse(stateIndex, op.request(), op.response())) {
        return stateIndex;
      }
    }
    violations.add("no state from " + earliest + " onwards produces " + op + related(op));
    return earliest;
  }

  /** The writer and cause are not part of a request's identity. */
  private static boolean isSame(CommitRequest first, CommitRequest other) {
    return first.entries().equals(other.entries()) && first.atomic() == other.atomic();
  }

  private String related(RecordedOp op) {
    return op.request() instanceof RecordedOp.Commit commit
            && !commit.request().requestId().isEmpty()
        ? "; logged request: "
            + requests.get(key(commit.request()))
            + "; all uses: "
            + uses.get(key(commit.request()))
        : "; final state: " + state(op.request().group(), Integer.MAX_VALUE);
  }

  private void requireOtherUse(RecordedOp op) {
    CommitRequest request = ((RecordedOp.Commit) op.request()).request();
    boolean used =
        uses.get(key(request)).stream()
            .anyMatch(
                other ->
                    other.call() < op.end()
                        && !isSame(((RecordedOp.Commit) other.request()).request(), request));
    if (!used) {
      violations.add("no other request used the ID of " + op);
    }
  }

  private boolean producesResponse(int stateIndex, Request request, Response response) {
    if (request instanceof RecordedOp.Commit commit
        && !commit.request().requestId().isEmpty()
        && !commit.request().dryRun()) {
      Applied applied = requests.get(key(commit.request()));
      return applied != null
          && applied.since() <= stateIndex
          && isSame(applied.request(), commit.request())
          && response.equals(new RecordedOp.Results(applied.results().verdicts(), true));
    }
    SequentialGroups.Step step =
        model.apply(request, state(request.group(), stateIndex), -1, Long.MAX_VALUE / 2);
    return step.response().equals(response) && (step.writes().isEmpty() || isDryRun(request));
  }
}
