package io.whence.source.kafka.replica;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.log.UnfollowedHead;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.ClusterAnswer;
import io.whence.source.ClusterQuestion;
import io.whence.source.kafka.fetch.FetchFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves one batch of lookups that replicas cannot serve. It queries the leaders for log bounds,
 * then timestamps, then topic ids. In this order, a client that falls back to the log end skips
 * nothing, because the search covers every record before that end. Requests are batched per leader,
 * and partitions fail independently. Thread safety: single-writer.
 */
public final class BrokerAnswers {
  private static final int STEPS = 3;

  /** Timestamps per partition and call. Each needs its own ListOffsets and delays other calls. */
  static final int MAX_TIMES = 64;

  /** Faults that rule out ListOffsets: no leader would respond, or read access is missing. */
  private static final Set<ErrorReason> BLOCKING_FAULTS =
      Set.of(
          ErrorReason.NOT_AUTHORIZED,
          ErrorReason.LEADER_UNAVAILABLE,
          ErrorReason.UNKNOWN_PARTITION,
          ErrorReason.STALE_TOPIC);

  private final Leaders leaders;
  private final Duration stepLimit;
  private final IsolationLevel isolation;
  private final BrokerWait wait;
  private final Executor executor;
  private final Map<TopicPartition, FollowedPartition> partitions = new LinkedHashMap<>();

  /** Each replica's truncation count before the first request. */
  private final Map<TopicPartition, Integer> truncations = new HashMap<>();

  private final Map<TopicPartition, LogBounds> bounds = new HashMap<>();
  private final Map<TopicPartition, WhenceException> failures = new HashMap<>();
  private final Map<ClusterQuestion, CompletableFuture<LeaderOffset>> hits = new HashMap<>();

  /** Maximum timestamps read before the search, which can disprove a "not found". */
  private final Map<TopicPartition, LeaderOffset> maxima = new HashMap<>();

  /** Snapshots of caught-up replicas, taken before the search. */
  private final Map<TopicPartition, LogSnapshot> replicas = new HashMap<>();

  private final List<Proof> proofs = new ArrayList<>();

  /** A leader's match shows that no record before {@code offset} is at or after {@code ms}. */
  private record Proof(TopicPartition partition, long ms, long offset) {}

  /** {@code limit} bounds all steps together. {@code executor} runs follow-up disk writes. */
  public BrokerAnswers(
      Leaders leaders,
      Duration limit,
      IsolationLevel isolation,
      BrokerWait wait,
      Executor executor) {
    this.leaders = leaders;
    this.stepLimit = limit.dividedBy(STEPS);
    this.isolation = isolation;
    this.wait = wait;
    this.executor = executor;
  }

  /** Emits one result per lookup, in order. {@code find} returns a partition or throws. */
  public Uni<List<ClusterAnswer>> answer(
      List<ClusterQuestion> lookups, Function<TopicPartition, FollowedPartition> find) {
    lookups.stream().map(ClusterQuestion::partition).distinct().forEach(name -> add(name, find));
    return wait.await(stepLimit, () -> requestBounds(lookups), BoundsResponses::all)
        .invoke(this::readBounds)
        .invoke(this::snapshotReplicas)
        .chain(() -> wait.await(stepLimit, () -> requestPositions(lookups), Map::values))
        .chain(() -> results(lookups))
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(
            overload ->
                Collections.nCopies(
                    lookups.size(), ClusterAnswer.failed((WhenceException) overload)));
  }

  private Uni<List<ClusterAnswer>> results(List<ClusterQuestion> lookups) {
    List<ClusterAnswer> answers = new ArrayList<>(lookups.size());
    Set<TopicPartition> answered = new LinkedHashSet<>();
    for (ClusterQuestion lookup : lookups) {
      try {
        answers.add(ClusterAnswer.of(resolution(lookup)));
        answered.add(lookup.partition());
      } catch (WhenceException e) {
        answers.add(ClusterAnswer.failed(e));
      }
    }
    if (answered.isEmpty()) {
      return Uni.createFrom().item(answers);
    }
    Set<String> topics = answered.stream().map(this::topic).collect(Collectors.toSet());
    return wait.await(stepLimit, () -> leaders.ids(topics), Map::values)
        .invoke(ids -> verifyTopics(lookups, answered, ids, answers))
        .replaceWith(answers);
  }

  /** ListOffsets addresses topics by name, so results may belong to a recreated topic. */
  private void verifyTopics(
      List<ClusterQuestion> lookups,
      Set<TopicPartition> answered,
      Map<String, CompletableFuture<TopicId>> ids,
      List<ClusterAnswer> answers) {
    for (int i = 0; i < answers.size(); i++) {
      TopicPartition name = lookups.get(i).partition();
      try {
        if (answered.contains(name)) {
          LeaderResponses.requireSameTopic(partition(name).id(), ids);
        }
      } catch (WhenceException e) {
        answers.set(i, ClusterAnswer.failed(e));
        failures.put(name, e);
      }
    }
    proofs.stream().filter(proof -> !failures.containsKey(proof.partition())).forEach(this::prove);
  }

  private String topic(TopicPartition name) {
    return partition(name).partition().topic();
  }

  /** Applies a proof within the replicated range, unless the replica was truncated since. */
  private void prove(Proof proof) {
    FollowedPartition partition = partition(proof.partition());
    int before = Objects.requireNonNull(truncations.get(proof.partition()), "truncation count");
    UnfollowedHead head = partition.log().snapshot().head();
    if (head != null && proof.offset() >= head.endOffset() && proof.ms() < head.belowMs()) {
      executor.execute(
          () -> {
            if (partition.cuts() == before) {
              partition.log().proveHead(head.endOffset(), proof.ms());
            }
          });
    }
  }

  private void add(TopicPartition name, Function<TopicPartition, FollowedPartition> find) {
    try {
      FollowedPartition partition = find.apply(name);
      partitions.put(name, partition);
      truncations.put(name, partition.cuts());
    } catch (WhenceException e) {
      failures.put(name, e);
    }
  }

  /** Requests the log bounds of eligible partitions. */
  private BoundsResponses requestBounds(List<ClusterQuestion> lookups) {
    Map<TopicPartition, Position> starts = new HashMap<>();
    Map<TopicPartition, Position> ends = new HashMap<>();
    Map<TopicPartition, Position> largest = new HashMap<>();
    for (ClusterQuestion lookup : lookups) {
      FollowedPartition partition = partitions.get(lookup.partition());
      if (partition != null && lookup.position().isKnownToBrokers() && mayQuery(partition)) {
        starts.put(lookup.partition(), new Position.Earliest());
        ends.put(lookup.partition(), new Position.Latest());
        if (lookup.position() instanceof Position.AtOrAfter) {
          largest.put(lookup.partition(), new Position.MaxTimestamp());
        }
      }
    }
    if (starts.isEmpty()) {
      return new BoundsResponses(Map.of(), Map.of(), Map.of());
    }
    return new BoundsResponses(
        leaders.ask(starts, IsolationLevel.READ_UNCOMMITTED, stepLimit),
        leaders.ask(ends, isolation, stepLimit),
        leaders.ask(largest, IsolationLevel.READ_UNCOMMITTED, stepLimit));
  }

  private void readBounds(BoundsResponses responses) {
    for (TopicPartition name : responses.starts().keySet()) {
      try {
        FollowedPartition partition = partition(name);
        long start = offset(partition, responses.starts().get(name)).offset();
        long end = offset(partition, responses.ends().get(name)).offset();
        if (responses.maxima().containsKey(name)) {
          maxima.put(name, offset(partition, responses.maxima().get(name)));
        }
        bounds.put(name, new LogBounds(start, Math.max(start, end)));
      } catch (WhenceException e) {
        failures.put(name, e);
      }
    }
  }

  private static LeaderOffset offset(
      FollowedPartition partition, @Nullable CompletableFuture<LeaderOffset> response) {
    return LeaderResponses.get(partition, "ListOffsets", response);
  }

  private record BoundsResponses(
      Map<TopicPartition, CompletableFuture<LeaderOffset>> starts,
      Map<TopicPartition, CompletableFuture<LeaderOffset>> ends,
      Map<TopicPartition, CompletableFuture<LeaderOffset>> maxima) {
    List<CompletableFuture<LeaderOffset>> all() {
      return Stream.of(starts, ends, maxima)
          .flatMap(responses -> responses.values().stream())
          .toList();
    }
  }

  private boolean mayQuery(FollowedPartition partition) {
    FetchFault fault = partition.fault().orElse(null);
    if (fault == null || !BLOCKING_FAULTS.contains(fault.reason())) {
      return true;
    }
    failures.put(
        partition.partition(),
        partition.failure(fault.reason(), CatchUp.NOT_NOW + fault.message()));
    return false;
  }

  /** Runs before the search, which need not find records appended later. */
  private void snapshotReplicas() {
    for (TopicPartition name : bounds.keySet()) {
      FollowedPartition partition = partition(name);
      if (partition.isCaughtUp()) {
        replicas.put(name, partition.log().snapshot());
      }
    }
  }

  private static boolean isLookup(Position position) {
    return position instanceof Position.AtOrAfter || position instanceof Position.MaxTimestamp;
  }

  /** ListOffsets takes one position per partition, so several positions need several rounds. */
  private Map<ClusterQuestion, CompletableFuture<LeaderOffset>> requestPositions(
      List<ClusterQuestion> lookups) {
    Map<TopicPartition, Integer> depths = new HashMap<>();
    List<Map<TopicPartition, Position>> rounds = new ArrayList<>();
    for (ClusterQuestion lookup : new LinkedHashSet<>(lookups)) {
      TopicPartition name = lookup.partition();
      if (bounds.containsKey(name) && isLookup(lookup.position())) {
        int depth = depths.merge(name, 1, Integer::sum);
        if (depth > MAX_TIMES) {
          continue; // resolution() reports LIMIT_EXCEEDED.
        }
        if (depth > rounds.size()) {
          rounds.add(new HashMap<>());
        }
        rounds.get(depth - 1).put(name, lookup.position());
      }
    }
    for (Map<TopicPartition, Position> round : rounds) {
      Map<TopicPartition, Position> requested = new HashMap<>();
      round.forEach((name, position) -> requested.put(name, clampTimestamp(position)));
      leaders
          .ask(requested, isolation, stepLimit)
          .forEach(
              (name, hit) ->
                  hits.put(
                      new ClusterQuestion(
                          name, Objects.requireNonNull(round.get(name), "requested position")),
                      hit));
    }
    return hits;
  }

  private static Position clampTimestamp(Position position) {
    return position instanceof Position.AtOrAfter p
        ? new Position.AtOrAfter(Math.max(0, p.targetTimestampMs()))
        : position;
  }

  private Resolution resolution(ClusterQuestion lookup) {
    WhenceException failure = failures.get(lookup.partition());
    if (failure != null) {
      throw failure;
    }
    FollowedPartition partition = partition(lookup.partition());
    if (!lookup.position().isKnownToBrokers()) {
      throw partition.notKnown(isolation);
    }
    BrokerAnswer answer =
        new BrokerAnswer(
            Objects.requireNonNull(bounds.get(lookup.partition()), "bounds or a failure"));
    Position position = lookup.position();
    if (position instanceof Position.Earliest) {
      return answer.earliest();
    } else if (position instanceof Position.Latest) {
      return answer.latest();
    }
    CompletableFuture<LeaderOffset> requested = hits.get(lookup);
    if (requested == null) {
      throw tooMany(partition);
    }
    LeaderOffset hit = offset(partition, requested);
    if (clampTimestamp(position) instanceof Position.AtOrAfter p) {
      if (hit.isFound()) {
        proofs.add(new Proof(lookup.partition(), p.targetTimestampMs(), hit.offset()));
      }
      Resolution found = answer.atOrAfter(hit);
      if (found.outcome() == Outcome.AFTER_END) {
        verifyNotFound(partition, p.targetTimestampMs());
      }
      return found;
    }
    return answer.maxTimestamp(hit).orElseThrow(() -> partition.notKnown(isolation));
  }

  private static WhenceException tooMany(FollowedPartition partition) {
    return partition.failure(
        ErrorReason.LIMIT_EXCEEDED,
        "needs ListOffsets for more than "
            + MAX_TIMES
            + " timestamps that precede the followed range;"
            + " request fewer per call, or follow the partition from its log start");
  }

  /** A leader can miss a matching record, which a fallback to the log end would skip. */
  private void verifyNotFound(FollowedPartition partition, long targetMs) {
    LogSnapshot replica = replicas.get(partition.partition());
    LeaderOffset largest = maxima.get(partition.partition());
    // The leader returns no maximum timestamp if that record is not yet visible.
    boolean isRefuted =
        largest == null
            || !largest.isFound()
            || largest.timestampMs() >= targetMs
            || (replica != null && replica.largestTimestampMs(replica.firstOffset()) >= targetMs);
    if (isRefuted) {
      throw partition.failure(
          ErrorReason.NOT_FOLLOWED,
          "may have records at or after "
              + targetMs
              + ", but its leader found none: ListOffsets searches only one segment and skips records"
              + " that are not yet visible; retry, or follow the partition from its log start");
    }
  }

  private FollowedPartition partition(TopicPartition name) {
    return Objects.requireNonNull(partitions.get(name), "a partition or a failure");
  }
}
