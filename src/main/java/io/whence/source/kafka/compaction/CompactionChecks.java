package io.whence.source.kafka.compaction;

import com.google.common.collect.Maps;
import io.whence.kafka.AdminResults;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFailureText;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TopicPartition;
import io.whence.source.kafka.admin.CleanupPolicies;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.admin.KafkaAdmin.LeaderSize;
import io.whence.source.kafka.replica.FetchProgress;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.LeaderOffset;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Periodically checks the replicas of compacted topics for records that Kafka's log cleaner has
 * removed. The checks run in rounds, normally one per interval. A round first requests the leader's
 * log size for every partition that is due for a check. If the size does not rule out that records
 * were removed, the partition is reread: it is fetched from the leader again and compared with the
 * replica.
 *
 * <p>Only one thread may run the rounds; any thread may read the warnings.
 */
public final class CompactionChecks {
  /**
   * How long to wait for the replicas to fetch the records that were produced while the log sizes
   * were being measured.
   */
  private static final long IN_FLIGHT_WAIT_MS = 200;

  private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(10);
  private static final long UNKNOWN_SIZE_FETCH_BYTES = 64 << 10;
  private static final long UNKNOWN_END = -1;

  private final KafkaAdmin admin;
  private final CleanupPolicies policies;
  private final CompactionFetcher fetcher;
  private final Duration interval;
  private final ObjLongConsumer<TopicPartition> onRemoved;
  private final long originNanos = System.nanoTime();
  private final Map<FollowedPartition, State> states = new ConcurrentHashMap<>();

  /** The error message if DescribeLogDirs failed in the last round, otherwise null. */
  private volatile @Nullable String sizeFailure;

  /** The schedule and the previous results of the checks of one replica. */
  private static final class State {
    private long dueNanos = System.nanoTime();
    private long firstOffset;

    /**
     * The bytes that {@link #previousSize} may include but that the replica had not fetched at that
     * time.
     */
    private long inFlightBytes;

    /** The number of consecutive rounds in which the reread was postponed. */
    private int deferrals;

    private final RereadBackoff backoff = new RereadBackoff();
    private boolean retrying;

    /** Whether the topic had compaction disabled at the time of the last successful check. */
    private boolean compactionDisabled;

    /** The log size measured at the start of the last successful check. */
    private @Nullable SizeMeasurement previousSize;

    private volatile @Nullable String failure;
  }

  /** The check of one partition in the current round. */
  private record Check(
      State state, SizeMeasurement measurement, long inFlightBytes, long roundNanos) {
    long expectedBytes() {
      return measurement.size().map(LeaderSize::sizeBytes).orElse(UNKNOWN_SIZE_FETCH_BYTES);
    }
  }

  public CompactionChecks(
      KafkaAdmin admin,
      CleanupPolicies policies,
      CompactionFetcher fetcher,
      Duration interval,
      ObjLongConsumer<TopicPartition> onRemoved) {
    this.admin = admin;
    this.policies = policies;
    this.fetcher = fetcher;
    this.interval = interval;
    this.onRemoved = onRemoved;
  }

  /** Checks the replicas that are due. */
  public void run(List<FollowedPartition> replicas) throws InterruptedException {
    List<FollowedPartition> due = dueReplicas(replicas);
    if (due.isEmpty()) {
      return;
    }
    Map<FollowedPartition, Check> checks = measureSizes(due);
    Map<FollowedPartition, Long> offsetCounts = new HashMap<>();
    checks.forEach(
        (replica, check) -> {
          if (!canSkipReread(replica, check)) {
            offsetCounts.put(
                replica, replica.log().snapshot().highWatermark() - check.state().firstOffset);
          }
        });
    // Reread the smallest partitions first, so that a large partition does not delay the others.
    Queue<FollowedPartition> queue =
        new ArrayDeque<>(
            offsetCounts.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList());
    while (!queue.isEmpty()) {
      for (CompactionPass pass :
          fetcher.startNextBatch(queue, each -> requireValue(checks, each).expectedBytes())) {
        fetcher.cancellation().check();
        reread(pass, requireValue(checks, pass.replica()));
      }
    }
  }

  private static <V> V requireValue(Map<FollowedPartition, V> values, FollowedPartition replica) {
    return Objects.requireNonNull(values.get(replica), "a replica in this round");
  }

  private List<FollowedPartition> dueReplicas(List<FollowedPartition> replicas) {
    List<FollowedPartition> compacted =
        replicas.stream().filter(replica -> replica.compaction().needsChecks()).toList();
    states.keySet().retainAll(new HashSet<>(compacted));
    List<FollowedPartition> due = new ArrayList<>();
    for (FollowedPartition replica : compacted) {
      State state = states.computeIfAbsent(replica, unused -> new State());
      // Skip failing replicas, because a partition without a leader would delay the batched
      // requests for all other partitions.
      if (replica.isCaughtUp()
          && replica.fault().isEmpty()
          && System.nanoTime() - state.dueNanos >= 0) {
        due.add(replica);
      }
    }
    return due;
  }

  private Map<FollowedPartition, Check> measureSizes(List<FollowedPartition> due)
      throws InterruptedException {
    long roundNanos = System.nanoTime();
    Map<FollowedPartition, FetchProgress> fetched = new HashMap<>();
    Map<TopicPartition, Position> latestPositions = new HashMap<>();
    for (FollowedPartition replica : due) {
      requireValue(states, replica).dueNanos = nextRound(roundNanos);
      fetched.put(replica, replica.fetchProgress());
      latestPositions.put(replica.partition(), new Position.Latest());
    }
    var sizes = admin.awaitSizes(latestPositions.keySet());
    sizeFailure =
        sizes.failures().values().stream().findAny().map(KafkaFailureText::of).orElse(null);
    Map<TopicPartition, Long> ends = awaitOffsets(latestPositions);
    Map<FollowedPartition, SizeMeasurement> measurements = new HashMap<>();
    for (FollowedPartition replica : due) {
      measurements.put(
          replica,
          new SizeMeasurement(
              Optional.ofNullable(sizes.values().get(replica.partition())),
              requireValue(fetched, replica),
              ends.getOrDefault(replica.partition(), UNKNOWN_END)));
    }
    boolean hadConcurrentWrites =
        measurements.values().stream().anyMatch(SizeMeasurement::hadConcurrentWrites);
    fetcher.sleep(hadConcurrentWrites ? IN_FLIGHT_WAIT_MS : 0);
    Map<FollowedPartition, Check> checks = new HashMap<>();
    measurements.forEach(
        (replica, measurement) -> {
          long inFlight =
              hadConcurrentWrites
                  ? replica.fetchProgress().bytes() - measurement.fetched().bytes()
                  : 0;
          checks.put(
              replica, new Check(requireValue(states, replica), measurement, inFlight, roundNanos));
        });
    return checks;
  }

  /**
   * Returns the start of the next round. Rounds are aligned to multiples of the interval, so that
   * all partitions are due together and can be batched.
   */
  private long nextRound(long afterNanos) {
    long intervalNanos = interval.toNanos();
    return originNanos + ((afterNanos - originNanos) / intervalNanos + 1) * intervalNanos;
  }

  private Map<TopicPartition, Long> awaitOffsets(Map<TopicPartition, Position> positions)
      throws InterruptedException {
    var responses =
        admin.listOffsets(positions, IsolationLevel.READ_UNCOMMITTED, fetcher.timeout());
    return Maps.transformValues(
        AdminResults.await(responses, Deadline.in(fetcher.timeout())).values(),
        LeaderOffset::offset);
  }

  /** Returns whether the partition's size makes a reread unnecessary in this round. */
  private boolean canSkipReread(FollowedPartition replica, Check check) {
    State state = check.state();
    long firstOffset = replica.log().firstOffset();
    if (firstOffset < state.firstOffset) {
      // The replica has been extended to older offsets that the last reread did not cover, and
      // those records may have been compacted since they were fetched.
      state.previousSize = null;
    }
    state.firstOffset = firstOffset;
    if (state.deferrals + 1 < state.backoff.intervalsDuringWrites()
        && check
            .measurement()
            .suggestsNothingRemovedSince(state.previousSize, state.inFlightBytes)) {
      // The size suggests, but does not prove, that no records were removed. Postpone the reread
      // without recording a successful check.
      state.deferrals++;
      return true;
    }
    if (!check.measurement().provesNothingRemovedSince(state.previousSize)) {
      return false;
    }
    recordSuccess(replica, check, check.roundNanos(), firstOffset);
    return true;
  }

  private void reread(CompactionPass pass, Check check) {
    FollowedPartition replica = pass.replica();
    State state = check.state();
    OptionalLong removed;
    try {
      removed = replica.log().removeCompactedRecords(pass);
    } catch (IOException | RuntimeException e) {
      fetcher.cancellation().check();
      state.failure = String.valueOf(e.getMessage());
      removed = OptionalLong.empty();
    }
    if (removed.isEmpty()) {
      if (state.failure != null && state.retrying) {
        state.dueNanos += (state.backoff.recordFailure() - 1) * interval.toNanos();
      }
      scheduleRetry(state);
      return;
    }
    if (removed.getAsLong() > 0) {
      onRemoved.accept(replica.partition(), removed.getAsLong());
    }
    state.backoff.recordSuccess(removed.getAsLong() > 0);
    if (check.measurement().size().isEmpty()) {
      state.dueNanos += (state.backoff.intervals() - 1) * interval.toNanos();
    }
    state.firstOffset = pass.firstOffset();
    recordSuccess(replica, check, pass.startNanos(), pass.firstOffset());
  }

  /**
   * Schedules a retry of a failed check. The first retry runs after a short delay. Later retries
   * wait for a regular round, because each failed reread may have downloaded most of the partition.
   */
  private static void scheduleRetry(State state) {
    long retryNanos = System.nanoTime() + FIRST_RETRY_DELAY.toNanos();
    if (!state.retrying && retryNanos - state.dueNanos < 0) {
      state.dueNanos = retryNanos;
    }
    state.retrying = true;
    state.previousSize = null;
  }

  private void recordSuccess(FollowedPartition replica, Check check, long nanos, long firstOffset) {
    State state = check.state();
    state.previousSize = check.measurement();
    state.inFlightBytes = check.inFlightBytes();
    state.deferrals = 0;
    state.retrying = false;
    state.failure = null;
    // Stop checking only after two checks with compaction disabled, because the log cleaner may
    // still have been running during the first one.
    boolean wasDisabled = state.compactionDisabled;
    state.compactionDisabled = policies.isCompactionDisabled(replica);
    try {
      if (wasDisabled && state.compactionDisabled) {
        replica.compaction().recordFinalCheck(nanos, firstOffset);
      } else if (!replica.compaction().recordCheck(nanos, firstOffset)) {
        scheduleRetry(state);
      }
    } catch (IOException e) {
      state.failure = e.toString();
    }
  }

  /**
   * Returns the error message of the last DescribeLogDirs request. Returns empty if the request
   * succeeded or there are no compacted partitions.
   */
  public Optional<String> sizeFailure() {
    return states.isEmpty() ? Optional.empty() : Optional.ofNullable(sizeFailure);
  }

  public List<String> warnings() {
    List<String> all = new ArrayList<>();
    states.forEach(
        (replica, state) -> {
          String failure = state.failure;
          if (failure != null) {
            all.add(
                replica.partition()
                    + ": lookups may return records removed by compaction: "
                    + failure);
          }
        });
    return all;
  }
}
