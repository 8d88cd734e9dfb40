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
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The WatchTimestamp calls of the server: admits as many as there may be, sees to what is due, and
 * ends them when the server stops. A watch that has ended leaves nothing behind. Thread safety:
 * thread-safe.
 */
public final class Watches {

  /** Watches end seldom: who is turned away should not come back at once. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Executor workers;
  private final PartitionResolver resolver;
  private final InstantSource clock;

  private final WatchLimits limits;

  private final Set<TimestampWatch> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger partitions = new AtomicInteger();
  private volatile boolean draining;

  public Watches(
      Executor workers, PartitionResolver resolver, InstantSource clock, WatchLimits limits) {
    this.workers = workers;
    this.resolver = resolver;
    this.clock = clock;
    this.limits = limits;
  }

  /** Starts a watch on subscription. Events are created only on demand, so none are buffered. */
  public Multi<WatchTimestampResponse> watch(WatchTimestampRequest request, CallScope scope) {
    return Multi.createFrom()
        .emitter(emitter -> begin(request, scope, emitter), BackPressureStrategy.ERROR);
  }

  private void begin(
      WatchTimestampRequest request,
      CallScope scope,
      MultiEmitter<? super WatchTimestampResponse> emitter) {
    TimestampWatch watch =
        new TimestampWatch(request, new WatchEvents(emitter, clock), this, scope);
    open.add(watch);
    int ofConnection = scope.caller().connection().watches().incrementAndGet();
    emitter.onCancellation(watch::cancelled).onRequest(count -> watch.ready());
    if (draining) {
      watch.fail(draining());
    } else if (ofConnection > limits.watchesPerConnection()) {
      scope.listener().onOverload(scope.rpc());
      watch.fail(connectionIsFull(limits.watchesPerConnection() + " watches"));
    } else if (open.size() > limits.watches() || !watch.begin()) {
      scope.listener().onOverload(scope.rpc());
      watch.fail(Overload.error("there are more watches than this server takes", RETRY_NANOS));
    }
  }

  /** Takes partitions, or fails with {@code OVERLOADED}. */
  void takePartitions(int more, CallScope scope) {
    Connection connection = scope.caller().connection();
    if (connection.watchedPartitions().addAndGet(more) > limits.partitionsPerConnection()) {
      connection.watchedPartitions().addAndGet(-more);
      scope.listener().onOverload(scope.rpc());
      throw connectionIsFull(limits.partitionsPerConnection() + " watched partitions");
    }
    if (partitions.addAndGet(more) > limits.partitions()) {
      partitions.addAndGet(-more);
      connection.watchedPartitions().addAndGet(-more);
      scope.listener().onOverload(scope.rpc());
      throw Overload.error("more partitions are watched than this server takes", RETRY_NANOS);
    }
  }

  /** Gives back what was taken. */
  void givePartitionsBack(int fewer, Connection connection) {
    partitions.addAndGet(-fewer);
    connection.watchedPartitions().addAndGet(-fewer);
  }

  private static WhenceException connectionIsFull(String most) {
    return Overload.error(
        "a connection may have " + most + " of those that this server takes, and not more",
        RETRY_NANOS);
  }

  /** Forgets a watch that has ended. */
  void remove(TimestampWatch watch, Connection connection) {
    if (open.remove(watch)) {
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
   * Sees to what is due: progress, clients that don't read. One thread calls it, some times a
   * second.
   *
   * @param nowNanos a clock that only rises, in nanoseconds
   */
  public void tick(long nowNanos) {
    open.forEach(watch -> watch.tick(nowNanos));
  }

  /** Ends all watches, and refuses new ones: the server stops. */
  public void drain() {
    draining = true;
    open.forEach(watch -> watch.fail(draining()));
  }

  /** Returns how many watches there are. */
  public int watchCount() {
    return open.size();
  }

  /** Returns how many partitions they watch, together. */
  public int partitionCount() {
    return partitions.get();
  }

  private static WhenceException draining() {
    return WhenceException.of(
        ErrorReason.DRAINING, "the server stops; watch again, on another one or after its start");
  }
}
