package io.whence.service.call;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of in-flight calls per server, per worker pool and per connection. Neither the
 * lookup pool nor the write pool may use the whole server limit, so that one cannot starve the
 * other. Thread-safe.
 */
final class CallAdmission {

  private final CallLimits limits;
  private final AtomicInteger lookups = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();

  CallAdmission(CallLimits limits) {
    this.limits = limits;
  }

  /**
   * Counts a call as in flight. Returns the reason to reject the call if it exceeds a limit. The
   * caller must call {@link #leave} even after a rejection.
   */
  Optional<String> enter(WorkerPool pool, Connection connection) {
    int connectionCalls = connection.callsInFlight().incrementAndGet();
    int poolCalls = count(pool).incrementAndGet();
    if (connectionCalls > limits.callsInFlightPerConnection()) {
      return Optional.of(connectionLimitMessage());
    }
    return poolCalls > limits.callsInFlightPerPool() || callsInFlight() > limits.callsInFlight()
        ? Optional.of(Overload.QUEUE_FULL)
        : Optional.empty();
  }

  void leave(WorkerPool pool, Connection connection) {
    connection.callsInFlight().decrementAndGet();
    count(pool).decrementAndGet();
  }

  /**
   * Counts a stream against the connection limit only, because a stream may be idle for a long
   * time. Returns the rejection reason, if any. The caller must call {@link #leaveStream} even
   * after a rejection.
   */
  Optional<String> enterStream(Connection connection) {
    return connection.callsInFlight().incrementAndGet() > limits.callsInFlightPerConnection()
        ? Optional.of(connectionLimitMessage())
        : Optional.empty();
  }

  void leaveStream(Connection connection) {
    connection.callsInFlight().decrementAndGet();
  }

  private String connectionLimitMessage() {
    return "this connection has reached its limit of "
        + limits.callsInFlightPerConnection()
        + " calls in flight";
  }

  int callsInFlight() {
    return lookups.get() + writes.get();
  }

  int callsInFlight(WorkerPool pool) {
    return count(pool).get();
  }

  private AtomicInteger count(WorkerPool pool) {
    return pool == WorkerPool.WRITES ? writes : lookups;
  }
}
