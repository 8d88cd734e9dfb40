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
 * Runs a source's membership and applies each placement to its replicas. The two have separate
 * threads, because opening logs can outlast the group's rebalance timeout. Thread-safe.
 */
final class Rebalancer {
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final String source;
  private final KafkaOptions options;
  private final Duration drainTime;
  private final Parts parts;
  private final ClusterMembership cluster;
  private final Optional<RosterFile> file;
  private final BackgroundTask membershipTask;
  private final BackgroundTask placementTask;
  private final CompletableFuture<Void> firstPlacement = new CompletableFuture<>();
  private volatile @Nullable Placement applied;
  private volatile boolean served;

  private Map<TopicId, Long> mergedDemand = Map.of();

  /** When the directory must next be updated; null while it is current. */
  private @Nullable Deadline cleanUp;

  /** The parts of the source that a placement affects. */
  record Parts(KafkaTopicCache topics, TopicRefresh refresh, Indexer indexer, IndexDemand demand) {}

  Rebalancer(
      String source,
      KafkaOptions options,
      ClientFactory clients,
      ClusterOptions membership,
      Parts parts) {
    this.source = source;
    this.options = options;
    // With the default settings, this covers a request deadline and a pinned snapshot.
    this.drainTime = membership.sessionTimeout().multipliedBy(3);
    this.parts = parts;
    KafkaOptions.Resources resources = options.resources();
    this.cluster =
        new ClusterMembership(
            source,
            membership,
            clients::settings,
            resources.clock(),
            () -> parts.demand().export(parts.topics().all().values()),
            resources.events());
    this.file =
        options.start() instanceof StartPoint.Never
            ? Optional.empty()
            : Optional.of(new RosterFile(options.directory(), membership.name()));
    this.membershipTask = new BackgroundTask(resources.threads(), this::participate);
    this.placementTask = new BackgroundTask(resources.threads(), this::run);
  }

  /** Must precede the first topic refresh, which would otherwise open every partition. */
  void start() {
    file.ifPresent(stored -> cluster.restore(stored.read()));
    parts.topics().assign(cluster.placement()::role, placementTask::isStopped);
    membershipTask.start();
    placementTask.start();
  }

  Cluster cluster() {
    return cluster;
  }

  Optional<String> warning() {
    return cluster.failure();
  }

  /** Returns whether this node is admitted and has opened its replicas. */
  boolean isPlaced() {
    Placement placement = applied;
    return placement != null && !placement.members().isEmpty();
  }

  /** Completes when {@link #isPlaced} first becomes true. */
  CompletionStage<Void> firstPlacement() {
    return firstPlacement;
  }

  /**
   * Returns the source's health. Once it has served, warming up more replicas does not affect it.
   */
  SourceHealth health(FollowingHealth health) {
    TopicRefresh refresh = parts.refresh();
    if (!isPlaced()) {
      String reason =
          Optional.ofNullable(refresh.problem())
              .or(cluster::problem)
              .orElse("opening local replicas");
      return SourceHealth.of(
          served ? SourceHealth.State.NOT_SERVING : SourceHealth.State.LOADING, reason);
    }
    String problem = cluster.problem().orElse(refresh.problem());
    List<FollowedPartition> replicas = parts.topics().supportedPartitions();
    SourceHealth result =
        served || cluster.isWarm() || !options.start().isEager()
            ? health.withOptionalIndex(refresh.isReachable(), problem, replicas)
            : health.evaluate(true, true, problem, replicas);
    SourceHealth.Partitions counts = result.partitions();
    if (options.start().isEager() && counts.caughtUp() > 0 && counts.serving() == 0) {
      return new SourceHealth(SourceHealth.State.NOT_SERVING, counts, result.reason());
    }
    if (result.isServing()) {
      served = true;
    }
    return result;
  }

  private void participate() throws InterruptedException {
    cluster.run(membershipTask);
  }

  private void run() throws InterruptedException {
    while (placementTask.pause(INTERVAL)) {
      try {
        if (parts.refresh().isListed()) {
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
    KafkaTopicCache topics = parts.topics();
    Placement placement = cluster.placement();
    if (!placement.equals(applied)) {
      mergeDemand();
      topics.assign(placement::role, placementTask::isStopped);
      applied = placement;
      if (isPlaced()) {
        firstPlacement.complete(null);
      }
      cleanUp = Deadline.in(Duration.ZERO);
    }
    placement.retain(
        topics.all().values().stream().map(FollowedTopic::id).collect(Collectors.toSet()));
    if (topics.closeReleased(drainTime)) {
      cleanUp = Deadline.in(Duration.ZERO);
    }
    if (file.isPresent() && isPlaced() && cleanUp != null && cleanUp.isOver()) {
      cleanUp = Deadline.in(RETRY_DELAY);
      topics.deleteUnassigned(
          placementTask::isStopped); // First, because it frees space on a full disk.
      file.get().write(placement.nodes());
      cleanUp = null;
    }
    if (!cluster.isWarm() && isCaughtUp()) {
      cluster.markWarm(placement);
    }
  }

  /** Merges each roster once, because it may list an index that has been dropped since. */
  @SuppressWarnings("ReferenceEquality")
  private void mergeDemand() {
    Map<TopicId, Long> demand = cluster.demand();
    if (demand != mergedDemand) {
      parts.demand().merge(parts.topics().all().values(), demand);
      mergedDemand = demand;
    }
  }

  private boolean isCaughtUp() {
    List<FollowedPartition> replicas = parts.topics().supportedPartitions();
    List<FollowedPartition> readable =
        replicas.stream().filter(replica -> !isUnreadable(replica)).toList();
    return parts.topics().failures().isEmpty()
        && (replicas.isEmpty() || !readable.isEmpty())
        && readable.stream()
            .allMatch(
                replica ->
                    parts.indexer().progress(replica).state() == IndexProgress.State.FOLLOWING);
  }

  /** Such a partition fails on its previous owner too, so it must not block the handover. */
  private static boolean isUnreadable(FollowedPartition replica) {
    return replica
        .fault()
        .map(KafkaFault::reason)
        .filter(
            reason ->
                reason == ErrorReason.NOT_AUTHORIZED || reason == ErrorReason.UNSUPPORTED_FORMAT)
        .isPresent();
  }

  /** Begins to leave the group without waiting. */
  void stop() {
    placementTask.stop();
    membershipTask.stop();
  }

  /** Waits briefly after {@link #stop}; returns whether both threads have ended. */
  boolean awaitStop() {
    Deadline deadline = Deadline.in(STOP_TIMEOUT);
    boolean left = membershipTask.awaitStop(deadline);
    return placementTask.awaitStop(deadline) && left;
  }
}
