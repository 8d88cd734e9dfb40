package io.whence.source.kafka.index;

import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.model.ScanInterval;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.IndexProgress;
import io.whence.source.ReplicaProgress;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the replicas consistent with the {@link IndexDemand}, which specifies the topics to index
 * and the timestamp from which to index each one. The indexer opens replicas for queried topics,
 * extends them to older offsets (backfill) and applies index retention. Thread-safe; one background
 * thread does all I/O.
 */
public final class Indexer {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** How many times per retention period a replica is checked for expired records. */
  private static final int CHECKS_PER_RETENTION = 8;

  /** How long running requests can still read a dropped index. */
  private static final Duration DRAIN_TIME = Duration.ofSeconds(10);

  private final String source;
  private final IndexDemand demand;
  private final Topics topics;
  private final Backfills backfills;
  private final Runnable onOpened;
  private final Consumer<RuntimeException> onFailure;
  private final BackgroundTask task;
  private final OnDemandTopics onDemand;
  private final OnDemandWatches watches = new OnDemandWatches();
  private final Map<FollowedPartition, DownloadMeter> catchUpMeters = new ConcurrentHashMap<>();

  /** The retention cutoff last applied to each partition. */
  private final Map<FollowedPartition, Long> cutoffs = new HashMap<>();

  /** The inputs of the last scan, if it left nothing to do. */
  private @Nullable ScanInputs finishedInputs;

  /** A routine scan applies retention and notices truncations. */
  private Deadline nextRoutineScan = Deadline.in(Duration.ZERO);

  private record ScanInputs(
      List<FollowedPartition> replicas, List<IndexDemand.BackfillTarget> targets) {}

  /** The topics of a source. */
  public interface Topics {
    Optional<FollowedTopic> find(String name);

    /** Returns the topics, by name. */
    Map<String, FollowedTopic> all();

    /** Returns the partitions that have replicas. */
    List<FollowedPartition> partitions();

    /** Returns whether a partition is assigned to this Whence node. */
    boolean owns(TopicId topic, int partition);

    /**
     * Opens the replicas that the {@link IndexDemand} requires for a topic, and releases those that
     * it no longer requires.
     */
    void updateReplicas(String name, BooleanSupplier closed) throws IOException;

    /** Closes the released replicas of a topic and deletes its directory. */
    void deleteIndex(String name, TopicId topic) throws IOException;
  }

  /** Creates an indexer that runs {@code onOpened} whenever it has opened new replicas. */
  public Indexer(
      String source,
      IndexDemand demand,
      Topics topics,
      Backfills backfills,
      Runnable onOpened,
      ThreadFactory threads,
      Consumer<RuntimeException> onFailure) {
    this.demand = demand;
    this.topics = topics;
    this.backfills = backfills;
    this.onOpened = onOpened;
    this.onFailure = onFailure;
    this.task = new BackgroundTask(threads, this::run);
    this.source = source;
    this.onDemand = new OnDemandTopics(source, demand, topics, DRAIN_TIME, task::wakeUp);
  }

  /**
   * Restores the saved state of on-demand indexing and starts the indexer thread. Call it before
   * the first query.
   */
  public void start() {
    if (demand.isOnDemand()) {
      onDemand.restore();
    }
    task.start();
  }

  public OnDemandTopics onDemand() {
    return onDemand;
  }

  /**
   * Registers a watch, which notifies the listener when the partition has a record at or after the
   * target time. Also requests that the topic be indexed from the watch's target time.
   */
  public LogWatch watch(FollowedTopic topic, int partition, long targetMs, Runnable listener) {
    topic.partitionIdentifier(partition);
    onDemand.queries().request(topic, targetMs);
    boolean willHaveReplica = topics.owns(topic.id(), partition) && demand.canExtendTo(targetMs);
    return demand.isOnDemand() && (topic.hasReplica(partition) || willHaveReplica)
        ? watches.add(topic, partition, targetMs, listener)
        : topic.partition(partition).log().watch(targetMs, listener);
  }

  private void run() throws InterruptedException {
    try {
      do {
        runAndReportFailure(this::update);
      } while (task.pause(INTERVAL));
    } finally {
      runAndReportFailure(backfills::close);
    }
  }

  private void update() {
    if (demand.isOnDemand()) {
      if (onDemand.update(this::runAndReportFailure, task::isStopped)) {
        onOpened.run();
      }
      watches.update(topics, demand, onDemand.queries());
    }
    ScanInputs inputs = new ScanInputs(topics.partitions(), demand.backfillTargets());
    if (!inputs.equals(finishedInputs) || nextRoutineScan.isExpired()) {
      finishedInputs = null;
      nextRoutineScan = Deadline.in(ScanInterval.of(Duration.ZERO, inputs.replicas.size()));
      scan(new LinkedHashSet<>(inputs.replicas));
      if (inputs.replicas.stream().allMatch(backfills::isFinished)) {
        finishedInputs = inputs;
      }
    }
  }

  private void scan(Set<FollowedPartition> partitions) {
    catchUpMeters
        .keySet()
        .removeIf(partition -> partition.isCaughtUp() || !partitions.contains(partition));
    cutoffs.keySet().retainAll(partitions);
    for (FollowedPartition partition : partitions) {
      if (partition.isCaughtUp()) {
        demand.retention().ifPresent(age -> expire(partition, age));
      } else if (partition.bounds().isPresent()) {
        catchUpMeters.putIfAbsent(
            partition,
            new DownloadMeter(partition.log().snapshot().highWatermark(), System.nanoTime()));
      }
    }
    backfills.update(partitions, task::wakeUp, task::isStopped);
  }

  private void expire(FollowedPartition partition, Duration retention) {
    long cutoffMs = demand.cutoffMs();
    long elapsedMs = cutoffMs - cutoffs.getOrDefault(partition, 0L);
    if (!task.isStopped()
        && elapsedMs >= retention.toMillis() / CHECKS_PER_RETENTION
        && !backfills.isActive(partition)) {
      cutoffs.put(partition, cutoffMs);
      runAndReportFailure(
          () -> {
            long firstOffset = partition.log().firstOffset();
            partition.log().expireBefore(cutoffMs);
            if (partition.log().firstOffset() > firstOffset) {
              RetentionFloor.save(partition.log(), retention);
              backfills.planner().replan(partition);
            }
          });
    }
  }

  @FunctionalInterface
  interface IndexerAction {
    void run() throws IOException;
  }

  private void runAndReportFailure(IndexerAction action) {
    try {
      action.run();
    } catch (IOException e) {
      onFailure.accept(new UncheckedIOException(e));
    } catch (RuntimeException e) {
      if (!task.isStopped()) {
        onFailure.accept(e);
      }
    }
  }

  /** Returns the state of a partition's index without blocking. */
  public IndexProgress progress(FollowedTopic topic, int partitionNumber) {
    if (!topic.hasReplica(partitionNumber)) {
      return IndexProgress.of(IndexProgress.State.NOT_INDEXED)
          .withProblem(
              Optional.ofNullable(topic.status().openFailure()).map(WhenceException::getMessage));
    }
    FollowedPartition replica = topic.partition(partitionNumber);
    return progress(replica).withProblem(replica.fault().map(KafkaFault::message));
  }

  public IndexProgress progress(FollowedPartition partition) {
    if (partition.isUnsupported()) {
      return IndexProgress.of(IndexProgress.State.NOT_INDEXED);
    }
    if (partition.isCaughtUp()) {
      return backfills.progress(partition);
    }
    LogSnapshot log = partition.log().snapshot();
    long end = partition.bounds().map(FetchedBounds::highWatermark).orElse(0L);
    return catchUpMeters
        .getOrDefault(partition, new DownloadMeter(log.highWatermark(), System.nanoTime()))
        .progress(IndexProgress.State.CATCHING_UP, log.firstOffset(), log.highWatermark(), end);
  }

  /** Returns whether every replica without a fault has finished its catch-up and backfill. */
  public boolean isComplete() {
    return topics.partitions().stream()
        .allMatch(
            replica ->
                replica.fault().isPresent()
                    || progress(replica).state() == IndexProgress.State.FOLLOWING);
  }

  /** Returns a replica's progress, lag and staleness. */
  public ReplicaProgress describe(FollowedPartition replica) {
    OptionalLong lag =
        replica.bounds().stream()
            .mapToLong(
                leader ->
                    Math.max(0, leader.highWatermark() - replica.log().snapshot().highWatermark()))
            .findFirst();
    return new ReplicaProgress(
        replica.partition(),
        progress(replica),
        lag,
        replica.isCaughtUp() ? OptionalLong.of(replica.stalenessMs()) : OptionalLong.empty());
  }

  /** See {@link io.whence.source.LogSource#isBackfillBlocked}. */
  public boolean isBackfillBlocked(FollowedPartition partition) {
    return partition.isUnsupported() || backfills.planner().isBlocked(partition);
  }

  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(backfills.warnings());
    topics.partitions().stream()
        .filter(
            replica ->
                demand.isBackfillLimitReached(replica.topicId()) && isBackfillBlocked(replica))
        .map(replica -> replica.partition().topic())
        .distinct()
        .forEach(
            topic ->
                warnings.add(
                    ("%s: the backfill stopped at whence.kafka.%s.max-backfill, so the brokers serve"
                            + " older times; to index them, run whence index start")
                        .formatted(topic, source)));
    if (topics.partitions().stream()
        .anyMatch(
            replica ->
                !replica.log().hasMemoryForBackfill() && backfills.planner().isBlocked(replica))) {
      warnings.add(
          ("the heap is too small for more index segments, so the brokers serve older times; add"
                  + " heap or nodes, or lower whence.kafka.%s.index-retention")
              .formatted(source));
    }
    return warnings;
  }

  /** Signals the indexer thread to stop, and returns without waiting for it. */
  public void stop() {
    task.stop();
  }

  /**
   * Waits briefly for the indexer thread to end after {@link #stop}. Returns whether it has ended,
   * in which case it no longer accesses any files.
   */
  public boolean awaitStop() {
    return task.awaitStop();
  }
}
