package io.whence.source.kafka;

import io.whence.cluster.Cluster;
import io.whence.cluster.Placement;
import io.whence.kafka.BackgroundTask;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.client.ClientFactory;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.source.IndexProgress;
import io.whence.source.SourceHealth;
import io.whence.source.kafka.index.IndexDemand;
import io.whence.source.kafka.index.Indexer;
import io.whence.source.kafka.membership.ClusterMembership;
import io.whence.source.kafka.membership.ClusterOptions;
import io.whence.source.kafka.membership.RosterFile;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.StartPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this node's membership in a Whence cluster, and opens and releases replicas whenever
 * the placement (the assignment of partitions to nodes) changes. The nodes coordinate through a
 * Kafka group. Membership and placement run on separate threads, because opening logs can take
 * longer than the group's rebalance timeout. Thread-safe.
 *
 * <p>The roster is the member list from the last rebalance. A node is warm once all its replicas
 * have caught up.
 */
final class Rebalancer {
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final String source;
  private final KafkaOptions options;
  private final Duration drainTime;
  private final SourceComponents sourceComponents;
  private final ClusterMembership cluster;
  private final Optional<RosterFile> rosterFile;
  private final BackgroundTask membershipTask;
  private final BackgroundTask placementTask;
  private final CompletableFuture<Void> firstPlacement = new CompletableFuture<>();
  private volatile @Nullable Placement appliedPlacement;
  private volatile boolean hasServed;

  private Map<TopicId, Long> mergedIndexStartTimes = Map.of();

  /** When to next delete unassigned replicas and store the roster; null if neither is needed. */
  private @Nullable Deadline nextCleanup;

  /**
   * The components of the source that are involved in applying a placement. {@link IndexDemand}
   * tracks which topics should be indexed, and from which time.
   */
  record SourceComponents(
      KafkaTopicCache topics, TopicRefresh refresh, Indexer indexer, IndexDemand indexDemand) {}

  Rebalancer(
      String source,
      KafkaOptions options,
      ClientFactory clients,
      ClusterOptions membership,
      SourceComponents components) {
    this.source = source;
    this.options = options;
    // Released replicas stay open for this long. With the default settings, running requests and
    // the log snapshots that they use have expired by then.
    this.drainTime = membership.sessionTimeout().multipliedBy(3);
    this.sourceComponents = components;
    KafkaOptions.Resources resources = options.resources();
    this.cluster =
        new ClusterMembership(
            source,
            membership,
            clients::settings,
            resources.clock(),
            () -> components.indexDemand().export(components.topics().all().values()),
            resources.events());
    this.rosterFile =
        options.start() instanceof StartPoint.Never
            ? Optional.empty()
            : Optional.of(new RosterFile(options.directory(), membership.name()));
    this.membershipTask = new BackgroundTask(resources.threads(), this::runMembership);
    this.placementTask = new BackgroundTask(resources.threads(), this::runPlacement);
  }

  /**
   * Starts both threads. Must be called before the first topic refresh. Otherwise, the refresh
   * would open replicas for all partitions, including those assigned to other nodes.
   */
  void start() {
    rosterFile.ifPresent(stored -> cluster.restore(stored.read()));
    sourceComponents.topics().assign(cluster.placement()::role, placementTask::isStopped);
    membershipTask.start();
    placementTask.start();
  }

  Cluster cluster() {
    return cluster;
  }

  Optional<String> warning() {
    return cluster.failure();
  }

  /** Returns whether this node has been admitted to the cluster and has opened its replicas. */
  boolean hasAppliedPlacement() {
    Placement placement = appliedPlacement;
    return placement != null && !placement.members().isEmpty();
  }

  /** Completes when {@link #hasAppliedPlacement} first becomes true. */
  CompletionStage<Void> firstPlacement() {
    return firstPlacement;
  }

  /**
   * Returns the source's health. Once the source has served requests, replicas that are still
   * catching up no longer affect its health. They affect it before then only if the source is
   * eager, which means that it indexes all topics from startup.
   */
  SourceHealth health(FollowingHealth health) {
    TopicRefresh refresh = sourceComponents.refresh();
    if (!hasAppliedPlacement()) {
      String reason =
          Optional.ofNullable(refresh.problem())
              .or(cluster::problem)
              .orElse("opening local replicas");
      return SourceHealth.of(
          hasServed ? SourceHealth.State.NOT_SERVING : SourceHealth.State.LOADING, reason);
    }
    String problem = cluster.problem().orElse(refresh.problem());
    List<FollowedPartition> replicas = sourceComponents.topics().supportedPartitions();
    SourceHealth result =
        hasServed || cluster.isWarm() || !options.start().isEager()
            ? health.evaluateWithBrokerFallback(refresh.isReachable(), problem, replicas)
            : health.evaluate(true, true, problem, replicas);
    SourceHealth.Partitions counts = result.partitions();
    if (options.start().isEager()
        && counts.caughtUp() > 0
        && counts.serving() == 0
        && replicas.stream().noneMatch(FollowedPartition::isBypassed)) {
      return new SourceHealth(SourceHealth.State.NOT_SERVING, counts, result.reason());
    }
    if (result.isServing()) {
      hasServed = true;
    }
    return result;
  }

  private void runMembership() throws InterruptedException {
    cluster.run(membershipTask);
  }

  private void runPlacement() throws InterruptedException {
    while (placementTask.pause(INTERVAL)) {
      try {
        if (sourceComponents.refresh().isInitialized()) {
          update();
        }
      } catch (IOException e) {
        options.resources().events().taskFailed(source, new UncheckedIOException(e));
      } catch (RuntimeException e) {
        options.resources().events().taskFailed(source, e);
      }
    }
  }

  private void update() throws IOException {
    KafkaTopicCache topics = sourceComponents.topics();
    Placement placement = cluster.placement();
    if (!placement.equals(appliedPlacement)) {
      mergeOnDemandIndexes();
      topics.assign(placement::role, placementTask::isStopped);
      appliedPlacement = placement;
      if (hasAppliedPlacement()) {
        firstPlacement.complete(null);
      }
      nextCleanup = Deadline.in(Duration.ZERO);
    }
    placement.retain(
        topics.all().values().stream().map(FollowedTopic::id).collect(Collectors.toSet()));
    if (topics.closeReleased(drainTime)) {
      nextCleanup = Deadline.in(Duration.ZERO);
    }
    if (rosterFile.isPresent()
        && hasAppliedPlacement()
        && nextCleanup != null
        && nextCleanup.isExpired()) {
      nextCleanup = Deadline.in(RETRY_DELAY);
      // Delete replicas before writing the roster file, in case the disk is full.
      topics.deleteUnassigned(placementTask::isStopped);
      rosterFile.get().write(placement.nodes());
      nextCleanup = null;
    }
    if (!cluster.isWarm() && isCaughtUp()) {
      cluster.markWarm(placement);
    }
  }

  /**
   * Starts the on-demand indexes (indexes that were created for queried topics) that other nodes
   * reported in the roster. Each roster is merged only once, because merging it again could restore
   * an index that has since been dropped.
   */
  @SuppressWarnings("ReferenceEquality")
  private void mergeOnDemandIndexes() {
    Map<TopicId, Long> indexStartTimes = cluster.indexStartTimes();
    if (indexStartTimes != mergedIndexStartTimes) {
      sourceComponents
          .indexDemand()
          .merge(sourceComponents.topics().all().values(), indexStartTimes);
      mergedIndexStartTimes = indexStartTimes;
    }
  }

  private boolean isCaughtUp() {
    List<FollowedPartition> replicas = sourceComponents.topics().supportedPartitions();
    List<FollowedPartition> fetchable =
        replicas.stream().filter(replica -> !isUnfetchable(replica)).toList();
    return sourceComponents.topics().failures().isEmpty()
        && (replicas.isEmpty() || !fetchable.isEmpty())
        && fetchable.stream()
            .allMatch(
                replica ->
                    sourceComponents.indexer().progress(replica).state()
                        == IndexProgress.State.FOLLOWING);
  }

  /**
   * Returns whether the partition has a fault that affects every node. The partition's previous
   * owner cannot fetch it either, so this node does not wait for the partition to catch up before
   * taking over its assigned partitions.
   */
  private static boolean isUnfetchable(FollowedPartition replica) {
    return replica
        .fault()
        .map(KafkaFault::reason)
        .filter(
            reason ->
                reason == ErrorReason.NOT_AUTHORIZED || reason == ErrorReason.UNSUPPORTED_FORMAT)
        .isPresent();
  }

  /**
   * Signals both threads to stop, which makes this node leave the group. Does not wait for the
   * threads.
   */
  void stop() {
    placementTask.stop();
    membershipTask.stop();
  }

  /** Waits briefly after {@link #stop}; returns whether both threads have ended. */
  boolean awaitStop() {
    Deadline deadline = Deadline.in(STOP_TIMEOUT);
    boolean membershipStopped = membershipTask.awaitStop(deadline);
    return placementTask.awaitStop(deadline) && membershipStopped;
  }
}
