package io.whence.service.watch;

import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.subscription.BackPressureStrategy;
import io.smallrye.mutiny.subscription.MultiEmitter;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.resolve.PartitionResolver;
import io.whence.service.call.CallScope;
import io.whence.service.call.Connection;
import io.whence.service.call.Overload;
import io.whence.service.routing.PeerProtos;
import io.whence.source.LogSource;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import io.whence.v1.peer.ForwardedWatch;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Manages the open WatchTimestamp calls (watches): enforces their limits, runs their timers and
 * closes them at shutdown. No state is retained for a watch that has ended. Thread-safe.
 */
public final class Watches {

  /**
   * The retry delay for a rejected watch. Watches are long-lived, so an immediate retry would fail
   * again.
   */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Executor workers;
  private final PartitionResolver resolver;
  private final InstantSource clock;

  private final WatchLimits limits;

  private final Set<TimestampWatch> openWatches = ConcurrentHashMap.newKeySet();
  private final AtomicInteger partitions = new AtomicInteger();
  private volatile boolean draining;

  public Watches(
      Executor workers, PartitionResolver resolver, InstantSource clock, WatchLimits limits) {
    this.workers = workers;
    this.resolver = resolver;
    this.clock = clock;
    this.limits = limits;
  }

  /**
   * Returns a stream that starts a watch when it is subscribed to. Events are created only when the
   * subscriber requests them, so the stream needs no buffer.
   */
  public Multi<WatchTimestampResponse> watch(WatchTimestampRequest request, CallScope scope) {
    return Multi.createFrom()
        .emitter(emitter -> begin(request, scope, emitter), BackPressureStrategy.ERROR);
  }

  /**
   * Runs a watch that another Whence node forwarded. Fails if the two nodes have different IDs for
   * a topic.
   */
  public Multi<WatchTimestampResponse> watchForPeer(ForwardedWatch forwarded, CallScope scope) {
    LogSource source = scope.source("");
    PeerProtos.requireSameTopics(source, forwarded.getTopicsList());
    return watch(forwarded.getRequest(), scope)
        .invoke(
            event -> {
              if (event.hasStarted()) {
                // Compare again, in case a topic was recreated before the watch read the topic IDs.
                PeerProtos.requireSameTopics(source, forwarded.getTopicsList());
              }
            });
  }

  private void begin(
      WatchTimestampRequest request,
      CallScope scope,
      MultiEmitter<? super WatchTimestampResponse> emitter) {
    TimestampWatch watch =
        new TimestampWatch(request, new WatchEvents(emitter, clock), this, scope);
    openWatches.add(watch);
    int connectionWatches = scope.caller().connection().watches().incrementAndGet();
    emitter.onCancellation(watch::onCancelled).onRequest(count -> watch.scheduleRun());
    if (draining) {
      watch.fail(draining());
    } else if (connectionWatches > limits.watchesPerConnection()) {
      scope.listener().onOverload(scope.rpc());
      watch.fail(connectionLimitError(limits.watchesPerConnection() + " watches"));
    } else if (openWatches.size() > limits.maxWatches() || !watch.begin()) {
      scope.listener().onOverload(scope.rpc());
      watch.fail(Overload.error("server overloaded: too many watches", RETRY_NANOS));
    }
  }

  /**
   * Counts partitions against the per-connection and server-wide limits, or fails with {@code
   * OVERLOADED} if a limit would be exceeded.
   */
  void reservePartitions(int count, CallScope scope) {
    Connection connection = scope.caller().connection();
    if (connection.watchedPartitions().addAndGet(count) > limits.partitionsPerConnection()) {
      connection.watchedPartitions().addAndGet(-count);
      scope.listener().onOverload(scope.rpc());
      throw connectionLimitError(limits.partitionsPerConnection() + " watched partitions");
    }
    if (partitions.addAndGet(count) > limits.maxPartitions()) {
      partitions.addAndGet(-count);
      connection.watchedPartitions().addAndGet(-count);
      scope.listener().onOverload(scope.rpc());
      throw Overload.error("server overloaded: too many watched partitions", RETRY_NANOS);
    }
  }

  void releasePartitions(int count, Connection connection) {
    partitions.addAndGet(-count);
    connection.watchedPartitions().addAndGet(-count);
  }

  private static WhenceException connectionLimitError(String limit) {
    return Overload.error("this connection would exceed its limit of " + limit, RETRY_NANOS);
  }

  void remove(TimestampWatch watch, Connection connection) {
    if (openWatches.remove(watch)) {
      connection.watches().decrementAndGet();
    }
  }

  Executor workers() {
    return workers;
  }

  PartitionResolver resolver() {
    return resolver;
  }

  InstantSource clock() {
    return clock;
  }

  WatchLimits limits() {
    return limits;
  }

  /**
   * Schedules progress events and detects clients that have stopped reading. A single thread calls
   * this method several times a second and passes the current time from a monotonic clock.
   */
  public void tick(long nowNanos) {
    openWatches.forEach(watch -> watch.tick(nowNanos));
  }

  /** Closes all watches for shutdown, and rejects new ones. */
  public void drain() {
    draining = true;
    openWatches.forEach(watch -> watch.fail(draining()));
  }

  public int watchCount() {
    return openWatches.size();
  }

  public int partitionCount() {
    return partitions.get();
  }

  private static WhenceException draining() {
    return WhenceException.of(
        ErrorReason.DRAINING,
        "the server is shutting down; retry on another instance or after the restart");
  }
}
