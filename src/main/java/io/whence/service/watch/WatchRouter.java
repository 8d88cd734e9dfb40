package io.whence.service.watch;

import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.service.peer.Peer;
import io.whence.service.peer.Peers;
import io.whence.source.LogSource;
import io.whence.source.TopicInfo;
import io.whence.v1.Origin;
import io.whence.v1.PartitionError;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WatchTimestampRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each partition of a WatchTimestamp call (a watch) to a Whence node that has a replica of
 * the partition. In a routing round, which runs once a second, the router reassigns the partitions
 * whose node has failed or no longer has the replica. Reassignment cannot change the result,
 * because every replica has the same first record at or after the watched timestamp. Only {@link
 * #tick} and {@link #close} may be called outside the watch's {@link CoalescingTask}.
 */
final class WatchRouter {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The number of failures after which a partition's error is reported. A single failure may be
   * transient, because nodes apply a new replica placement at slightly different times.
   */
  private static final int MAX_FAILURES = 5;

  /** A partition's failure count is reset after this many rounds without a reassignment. */
  private static final int ROUNDS_UNTIL_FAILURE_RESET = 30;

  /** The callbacks of the watch whose partitions are routed. */
  interface Owner {
    /** Schedules a check of the local replica. */
    void scheduleCheck(WatchTarget target);

    void complete(WatchTarget target, TimestampAnswer answer);

    /** Schedules {@link WatchRouter#run}. */
    void scheduleRun();
  }

  /** The node that currently watches a partition, and the retry state of that partition. */
  private static final class Route {
    @Nullable PeerWatch remote;
    boolean local;
    int attempts;
    int failures;
    int stableRounds;
  }

  private final WatchTimestampRequest request;
  private final LogSource source;
  private final Cluster cluster;
  private final Peers peers;
  private final Owner owner;
  private final Map<WatchTarget, Route> routes = new LinkedHashMap<>();
  private final Queue<PeerWatch.Event> events = new ConcurrentLinkedQueue<>();
  private final Set<PeerWatch> streams = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean roundDue = new AtomicBoolean(true);
  private volatile boolean closed;

  // Confined to the timer thread.
  private OptionalLong lastRoundNanos = OptionalLong.empty();

  WatchRouter(WatchTimestampRequest request, WatchPlan plan, Peers peers, Owner owner) {
    this.request = request;
    this.source = plan.source();
    this.cluster = peers.cluster(source).orElseThrow();
    this.peers = peers;
    this.owner = owner;
    plan.targets().forEach(target -> routes.put(target, new Route()));
  }

  /**
   * Asks the nodes that have a replica to start indexing the watched topics, so that any of them
   * can take over the watch.
   */
  void requestIndexes() {
    routes.keySet().stream()
        .filter(target -> target.topic().isPresent())
        .collect(
            Collectors.toMap(
                target -> target.partition().topic(),
                target -> target.lookup().timestampMs(),
                Math::min))
        .forEach((topic, fromMs) -> peers.requestIndex(source, topic, fromMs));
  }

  void tick(long nowNanos) {
    if (lastRoundNanos.isEmpty() || nowNanos - lastRoundNanos.getAsLong() >= INTERVAL_NANOS) {
      lastRoundNanos = OptionalLong.of(nowNanos);
      roundDue.set(true);
      owner.scheduleRun();
    }
  }

  /** Delivers the peers' results, and runs a routing round if one is due. */
  void run() {
    for (PeerWatch.Event event = events.poll(); event != null; event = events.poll()) {
      deliver(event);
    }
    if (roundDue.getAndSet(false)) {
      reroute();
    }
  }

  private void deliver(PeerWatch.Event event) {
    Route route = routes.get(event.target());
    TimestampAnswer answer = event.answer();
    if (route == null || event.target().isClosed()) {
      return;
    }
    if (!answer.hasError()) {
      owner.complete(event.target(), answer.toBuilder().setOrigin(Origin.ORIGIN_PEER).build());
    } else if (event.origin().equals(route.remote) && !retry(event.target(), answer.getError())) {
      owner.complete(event.target(), answer);
    }
  }

  /**
   * Prepares to retry a failed partition on another replica. Returns false if the error must be
   * reported to the client instead.
   */
  boolean retry(WatchTarget target, PartitionError error) {
    Route route = routes.get(target);
    if (route == null || currentTopicId(target).isEmpty()) {
      return false;
    }
    detach(target, route);
    route.attempts++;
    return switch (error.getReason()) {
      // The nodes may briefly have different topic metadata, so retry without a limit.
      case ERROR_REASON_UNKNOWN_TOPIC, ERROR_REASON_UNKNOWN_PARTITION, ERROR_REASON_STALE_TOPIC ->
          true;
      // Keep retrying during an outage, because a watch on a single node also survives outages.
      case ERROR_REASON_LEADER_UNAVAILABLE, ERROR_REASON_NOT_READY, ERROR_REASON_DRAINING -> true;
      default -> ++route.failures < MAX_FAILURES;
    };
  }

  private void reroute() {
    routes.keySet().removeIf(WatchTarget::isClosed);
    Map<Peer, List<WatchTarget>> targetsToForward = new HashMap<>();
    routes.forEach(
        (target, route) -> {
          Optional<TopicId> id = currentTopicId(target);
          if (id.isEmpty()) {
            // The partition no longer exists. Checking it locally produces the matching error.
            owner.scheduleCheck(target);
          } else {
            updateRoute(
                target,
                route,
                cluster.replicas(id.get(), target.partition().partition()),
                targetsToForward);
          }
        });
    targetsToForward.forEach(this::forward);
    Set<PeerWatch> unusedStreams = new HashSet<>(streams);
    routes.values().forEach(route -> unusedStreams.remove(route.remote));
    unusedStreams.forEach(PeerWatch::cancel);
    streams.removeAll(unusedStreams);
    if (closed) {
      close();
    }
  }

  private void updateRoute(
      WatchTarget target,
      Route route,
      List<Member> replicas,
      Map<Peer, List<WatchTarget>> targetsToForward) {
    boolean healthy = target.hasHealthyReplica(source);
    PeerWatch remote = route.remote;
    if (remote == null
        ? route.local && healthy
        : !remote.hasEnded() && replicas.contains(remote.member())) {
      if (++route.stableRounds == ROUNDS_UNTIL_FAILURE_RESET) {
        route.failures = 0;
      }
      return;
    }
    route.attempts += remote == null ? 0 : 1;
    detach(target, route);
    List<Peer> remoteCandidates =
        peers.remotePeers(source, replicas).stream().filter(Peer::isAvailable).toList();
    int localCandidates =
        healthy || (remoteCandidates.isEmpty() && replicas.contains(cluster.self())) ? 1 : 0;
    if (localCandidates + remoteCandidates.size() == 0) {
      return; // No replica is available; retry in the next round.
    }
    int choice = Math.floorMod(route.attempts, localCandidates + remoteCandidates.size());
    if (choice < localCandidates) {
      route.local = true;
      owner.scheduleCheck(target);
    } else {
      targetsToForward
          .computeIfAbsent(
              remoteCandidates.get(choice - localCandidates), peer -> new ArrayList<>())
          .add(target);
    }
  }

  private static void detach(WatchTarget target, Route route) {
    target.unregister();
    route.remote = null;
    route.local = false;
    route.stableRounds = 0;
  }

  private void forward(Peer peer, List<WatchTarget> targets) {
    PeerWatch stream =
        new PeerWatch(
            peer,
            targets,
            request,
            event -> {
              events.add(event);
              owner.scheduleRun();
            });
    streams.add(stream);
    targets.forEach(target -> Objects.requireNonNull(routes.get(target)).remote = stream);
  }

  /**
   * Returns the topic ID, or empty if the partition does not exist or the topic was recreated after
   * the watch started.
   */
  private Optional<TopicId> currentTopicId(WatchTarget target) {
    try {
      TopicInfo currentTopic = source.topic(target.partition().topic());
      return target
          .topic()
          .flatMap(TopicInfo::topicId)
          .filter(
              id ->
                  id.equals(currentTopic.id())
                      && target.partition().partition() < currentTopic.partitionCount());
    } catch (WhenceException e) {
      return Optional.empty();
    }
  }

  void close() {
    closed = true;
    streams.forEach(PeerWatch::cancel);
  }
}
