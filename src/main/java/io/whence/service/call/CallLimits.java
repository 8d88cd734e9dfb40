package io.whence.service.call;

import java.time.Duration;

/**
 * Limits on request size and concurrency. Immutable.
 *
 * @param partitions the maximum number of partitions per call, across all queries
 * @param offsets the maximum number of offsets per ResolveOffset call
 * @param appendRecords the maximum number of records per Append call
 * @param callsInFlight the maximum number of queued and running calls, across all connections
 * @param defaultDeadline the timeout of calls that have no deadline
 * @param requestBytes the maximum size of a request, which the transport enforces
 * @param memoryBytes the heap that all calls in progress may hold
 */
public record CallLimits(
    int partitions,
    int offsets,
    int appendRecords,
    int callsInFlight,
    int callsInFlightPerConnection,
    Duration defaultDeadline,
    int requestBytes,
    long memoryBytes) {
  /** Creates the limits for in-process calls, whose requests can have any size. */
  public CallLimits(
      int partitions,
      int offsets,
      int appendRecords,
      int callsInFlight,
      int callsInFlightPerConnection,
      Duration defaultDeadline) {
    this(
        partitions,
        offsets,
        appendRecords,
        callsInFlight,
        callsInFlightPerConnection,
        defaultDeadline,
        Integer.MAX_VALUE,
        Long.MAX_VALUE);
  }

  public CallLimits {
    if (partitions < 1
        || offsets < 1
        || appendRecords < 1
        || callsInFlight < 1
        || callsInFlightPerConnection < 1) {
      throw new IllegalArgumentException("call limits must be positive");
    }
    if (defaultDeadline.isNegative() || defaultDeadline.isZero()) {
      throw new IllegalArgumentException("the default deadline must be positive");
    }
  }

  /**
   * Returns the limit for each of the two worker pools (lookups and writes). It is three quarters
   * of the total, so that the rest stays available to the other pool.
   */
  int callsInFlightPerPool() {
    return Math.max(1, callsInFlight - callsInFlight / 4);
  }
}
