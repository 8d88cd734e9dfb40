package io.whence.source.kafka.replica;

import com.google.common.collect.Comparators;
import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.kafka.protocol.logend.LogEndBatch;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that replicas have reached their leaders' high watermarks. It gets the high watermarks
 * with one ListOffsets request per leader, which concurrent callers share. It then waits for the
 * replica fetchers to reach those offsets. It never blocks. Not thread-safe.
 */
public final class CatchUp {
  static final String FETCH_FAILURE_PREFIX = "cannot be fetched: ";

  private final Deadline deadline;
  private final BrokerWait wait;
  private final long startNanos = System.nanoTime();
  private final Consumer<List<LogEndBatch>> highWatermarkLookup;
  private final Leaders leaders;
  private final AdminLogEnds adminLogEnds;
  private final List<PendingTopic> topics = new ArrayList<>();

  /** The leader's high watermark for each replica that has not reached it yet. */
  private final Map<FollowedPartition, Target> targets = new HashMap<>();

  private final Map<FollowedPartition, Target> earlierTargets;

  private final Map<TopicPartition, WhenceException> failures = new HashMap<>();

  /** A leader's high watermark, and when the check that found it began. */
  private record Target(LeaderOffset end, long asOfNanos, TopicStatus status) {}

  /**
   * The partitions of one topic that are being checked. Each partition is an entry of {@code
   * batch}, and the arrays use the same indexes as those entries.
   *
   * @param replicas finds a replica by partition number
   * @param fetchedHighWatermarks the high watermarks last fetched before ListOffsets was sent
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record PendingTopic(
      LogEndBatch batch,
      TopicStatus status,
      IntFunction<FollowedPartition> replicas,
      ReplicaState[] states,
      long[] fetchedHighWatermarks) {
    FollowedPartition replica(int entry) {
      return replicas.apply(batch.partition(entry));
    }
  }

  /**
   * Creates an empty check.
   *
   * @param highWatermarkLookup starts the high watermark lookups of the given batches
   * @param leaders looks up high watermarks with the admin client when {@code highWatermarkLookup}
   *     cannot get them quickly
   */
  public CatchUp(
      Consumer<List<LogEndBatch>> highWatermarkLookup,
      Leaders leaders,
      Duration timeout,
      BrokerWait wait) {
    this(highWatermarkLookup, leaders, timeout, wait, Map.of());
  }

  private CatchUp(
      Consumer<List<LogEndBatch>> highWatermarkLookup,
      Leaders leaders,
      Duration timeout,
      BrokerWait wait,
      Map<FollowedPartition, Target> earlierTargets) {
    this.earlierTargets = earlierTargets;
    this.leaders = leaders;
    this.highWatermarkLookup = highWatermarkLookup;
    this.deadline = Deadline.in(timeout);
    this.wait = wait;
    this.adminLogEnds = new AdminLogEnds(leaders, deadline, wait.executor());
  }

  /**
   * Returns an empty check for another attempt of the same call. It keeps the high watermarks that
   * this one waited for, because a throttled replica may never reach a moving log end.
   */
  public CatchUp retry(Duration timeout) {
    return new CatchUp(highWatermarkLookup, leaders, timeout, wait, targets);
  }

  /** Adds a replica that this node no longer hosts, but that is still open for running requests. */
  public void add(FollowedPartition replica) {
    PendingTopic pending =
        newPendingTopic(
            replica.partition().topic(),
            replica.topicId(),
            new TopicStatus(startNanos),
            1,
            number -> replica);
    add(pending, replica.state(), replica.partition().partition());
    addIfNotEmpty(pending);
  }

  /**
   * Adds partitions of a topic to the check. The array must not contain duplicates. A partition
   * without a local replica fails with {@code NOT_FOLLOWED}, and a partition that does not exist is
   * ignored.
   */
  public void add(FollowedTopic topic, int[] partitions) {
    PendingTopic pending =
        newPendingTopic(
            topic.name(), topic.id(), topic.status(), partitions.length, topic::partition);
    for (int partition : partitions) {
      if (topic.hasReplica(partition)) {
        add(pending, topic.state(partition), partition);
      } else if (partition < topic.count()) {
        failures.put(new TopicPartition(topic.name(), partition), topic.notIndexedError(partition));
      }
    }
    addIfNotEmpty(pending);
  }

  private PendingTopic newPendingTopic(
      String topic,
      TopicId id,
      TopicStatus status,
      int capacity,
      IntFunction<FollowedPartition> replicas) {
    // The admin client retries a deleted topic until its timeout.
    BiConsumer<LogEndBatch, int[]> fallback =
        (batch, entries) -> {
          status.endOnInvalidation(batch.done());
          adminLogEnds.list(batch, entries);
        };
    return new PendingTopic(
        new LogEndBatch(topic, id, capacity, fallback),
        status,
        replicas,
        new ReplicaState[capacity],
        new long[capacity]);
  }

  private void addIfNotEmpty(PendingTopic pending) {
    if (pending.batch.size() > 0) {
      topics.add(pending);
    }
  }

  /**
   * Adds a replica to the ListOffsets batch. If replication is failing or has not caught up since
   * startup, an error is recorded instead.
   */
  private void add(PendingTopic pending, ReplicaState state, int partition) {
    KafkaFault fault = state.fault;
    if (fault != null) {
      fail(
          pending.replicas.apply(partition),
          fault.reason(),
          FETCH_FAILURE_PREFIX + fault.message());
    } else if (state.isCaughtUp()) {
      FetchedBounds bounds = Objects.requireNonNull(state.bounds(), "a Fetch response");
      int entry = pending.batch.add(partition, bounds.leaderEpoch());
      pending.states[entry] = state;
      pending.fetchedHighWatermarks[entry] = bounds.highWatermark();
    } else {
      fail(
          pending.replicas.apply(partition),
          ErrorReason.NOT_READY,
          "has not caught up with its leader yet; retry later");
    }
  }

  /**
   * Runs the check, and emits an error for each partition whose replica could not be confirmed as
   * up to date.
   */
  public Uni<Map<TopicPartition, WhenceException>> confirm() {
    if (topics.isEmpty()) {
      return Uni.createFrom().item(failures);
    }
    return wait.await(deadline.remaining(), this::listOffsets, responses -> responses)
        .invoke(() -> topics.forEach(this::compareWithHighWatermarks))
        .chain(this::awaitFetchers)
        .invoke(() -> targets.forEach(this::confirmOrFail))
        .replaceWith(failures)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(overload -> failAll((WhenceException) overload));
  }

  private Map<TopicPartition, WhenceException> failAll(WhenceException failure) {
    for (PendingTopic pending : topics) {
      for (int entry = 0; entry < pending.batch.size(); entry++) {
        failures.putIfAbsent(pending.replica(entry).partition(), failure);
      }
    }
    return failures;
  }

  private List<CompletableFuture<?>> listOffsets() {
    List<LogEndBatch> batches = new ArrayList<>(topics.size());
    List<CompletableFuture<?>> responses = new ArrayList<>(topics.size());
    for (PendingTopic pending : topics) {
      batches.add(pending.batch);
      responses.add(pending.batch.done());
    }
    highWatermarkLookup.accept(batches);
    return responses;
  }

  private void compareWithHighWatermarks(PendingTopic pending) {
    BitSet reached = new BitSet(pending.batch.size());
    for (int entry = 0; entry < pending.batch.size(); entry++) {
      reached.set(entry, hasReached(pending, entry));
    }
    // The loop above only compares offsets, so the CPU can load the states of several replicas from
    // memory in parallel. Atomic writes would prevent that, so they are done in a separate loop.
    long oldestSyncNanos = startNanos;
    for (int entry = reached.nextSetBit(0); entry >= 0; entry = reached.nextSetBit(entry + 1)) {
      long previousSyncNanos = pending.states[entry].confirm(startNanos);
      oldestSyncNanos =
          previousSyncNanos - oldestSyncNanos < 0 ? previousSyncNanos : oldestSyncNanos;
    }
    // Notify the watchers, because they may have rejected one of these replicas as too stale.
    if (pending.states[0].wasTooStale(oldestSyncNanos, System.nanoTime())) {
      reached.stream().forEach(entry -> pending.replica(entry).log().notifyWatchers());
    }
  }

  /**
   * Returns whether a replica has reached its leader's high watermark. If it has not, this method
   * records the replica as failed or lagging.
   */
  private boolean hasReached(PendingTopic pending, int entry) {
    LogEndBatch batch = pending.batch;
    if (!batch.hasResult(entry)) {
      fail(pending.replica(entry), batch.failure(entry));
      return false;
    }
    long offset = batch.offset(entry);
    int epoch = batch.leaderEpoch(entry);
    int knownEpoch = batch.knownEpoch(entry);
    // The leader epoch never decreases, and the high watermark never decreases within an epoch.
    if (epoch >= 0
        && (epoch < knownEpoch
            || (epoch == knownEpoch && offset < pending.fetchedHighWatermarks[entry]))) {
      fail(
          pending.replica(entry),
          ErrorReason.LEADER_UNAVAILABLE,
          "has an older log end than previously observed, because its leader changed or the topic was recreated; retry");
      return false;
    }
    boolean reached = pending.states[entry].hasReached(offset, epoch);
    if (!reached) {
      FollowedPartition replica = pending.replica(entry);
      Target earlier = earlierTargets.get(replica);
      boolean isSameLog =
          earlier != null && earlier.end.leaderEpoch() == epoch && earlier.end.offset() <= offset;
      targets.put(
          replica,
          isSameLog
              ? earlier
              : new Target(new LeaderOffset(offset, -1, epoch), startNanos, pending.status));
    }
    return reached;
  }

  private Uni<?> awaitFetchers() {
    if (targets.isEmpty()) {
      return Uni.createFrom().voidItem();
    }
    List<CompletableFuture<?>> fetches = new ArrayList<>();
    targets.forEach(
        (partition, target) -> {
          if (!partition.prefersBrokers(false)) {
            CompletableFuture<Void> reached = partition.whenReached(target.end);
            target.status.endOnInvalidation(reached);
            fetches.add(reached);
          }
        });
    // Wake the fetchers only after all target offsets are registered, so that one Fetch request
    // covers all lagging partitions.
    targets.keySet().forEach(FollowedPartition::wakeFetcher);
    return wait.await(fetchTimeout(), () -> fetches, futures -> futures)
        // If the server is too overloaded to wait, skip the wait. Only the partitions that are
        // still lagging will then fail.
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithNull()
        .eventually(() -> fetches.forEach(future -> future.complete(null)));
  }

  /** Leaves the call time to use the brokers, if they can stand in for the replicas. */
  private Duration fetchTimeout() {
    return targets.keySet().stream().anyMatch(FollowedPartition::hasRecordTimestamps)
        ? Comparators.min(
            deadline.remaining(), Duration.ofNanos(wait.cancellation().remainingNanos() / 2))
        : deadline.remaining();
  }

  private void confirmOrFail(FollowedPartition partition, Target target) {
    LeaderOffset end = target.end;
    ReplicaState state = partition.state();
    WhenceException invalidation = target.status.invalidation();
    KafkaFault fault = state.fault;
    if (state.hasReached(end.offset(), end.leaderEpoch())) {
      if (state.wasTooStale(state.confirm(target.asOfNanos), System.nanoTime())) {
        partition.log().notifyWatchers();
      }
    } else if (invalidation != null) {
      failures.put(partition.partition(), invalidation);
    } else if (fault != null) {
      fail(partition, fault.reason(), FETCH_FAILURE_PREFIX + fault.message());
    } else {
      fail(
          partition,
          ErrorReason.LEADER_UNAVAILABLE,
          "did not reach the leader's offset "
              + end.offset()
              + " in time"
              + (partition.faults().isThrottled()
                  ? ": " + ReplicaFaults.THROTTLED
                  : "; retry, or check the fetch rate"));
      if (partition.hasRecordTimestamps()) {
        // The leader has just responded, so it can serve the lookup.
        partition.faults().recordMissedEnd(end);
        failures.computeIfPresent(partition.partition(), (key, error) -> error.asReplicaFailure());
      }
    }
  }

  /**
   * Fails a partition whose ListOffsets request failed. A null cause means that the request timed
   * out.
   */
  private void fail(FollowedPartition partition, @Nullable Throwable cause) {
    failures.put(
        partition.partition(),
        cause == null
            ? LeaderResponses.timedOut(partition.id(), "ListOffsets")
            : BrokerWait.isOverloaded(cause)
                ? (WhenceException) cause
                : LeaderResponses.failed(partition.id(), "ListOffsets", cause));
  }

  private void fail(FollowedPartition partition, ErrorReason reason, String problem) {
    failures.put(partition.partition(), partition.failure(reason, problem));
  }
}
