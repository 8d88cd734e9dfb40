package io.whence.service.call;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the calls that wait or are in work, and says when these are too many: of all, of a lane,
 * of a connection. No lane may take all that there is room for, or the other one starved. Thread
 * safety: thread-safe.
 */
final class CallAdmission {

  private final CallLimits limits;
  private final AtomicInteger lookups = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();

  CallAdmission(CallLimits limits) {
    this.limits = limits;
  }

  /** Counts a call; returns why there is no room for it, if so. It is to leave in either case. */
  Optional<String> enter(WorkerPool lane, Connection connection) {
    int ofConnection = connection.callsInFlight().incrementAndGet();
    int ofLane = count(lane).incrementAndGet();
    if (ofConnection > limits.callsInFlightPerConnection()) {
      return Optional.of(connectionIsFull());
    }
    return ofLane > limits.callsInFlightPerLane() || callsInFlight() > limits.callsInFlight()
        ? Optional.of(Overload.FULL)
        : Optional.empty();
  }

  /** Counts a call no longer. */
  void leave(WorkerPool lane, Connection connection) {
    connection.callsInFlight().decrementAndGet();
    count(lane).decrementAndGet();
  }

  /**
   * Counts an open stream, as a call of its connection alone: it may be idle for long. Returns why
   * there is no room for it, if so. It is to leave in either case.
   */
  Optional<String> enterStream(Connection connection) {
    return connection.callsInFlight().incrementAndGet() > limits.callsInFlightPerConnection()
        ? Optional.of(connectionIsFull())
        : Optional.empty();
  }

  /** Counts a stream no longer. */
  void leaveStream(Connection connection) {
    connection.callsInFlight().decrementAndGet();
  }

  private String connectionIsFull() {
    return "this connection has "
        + limits.callsInFlightPerConnection()
        + " calls in flight, and may not have more";
  }

  int callsInFlight() {
    return lookups.get() + writes.get();
  }

  int callsInFlight(WorkerPool lane) {
    return count(lane).get();
  }

  private AtomicInteger count(WorkerPool lane) {
    return lane == WorkerPool.WRITES ? writes : lookups;
  }
}
