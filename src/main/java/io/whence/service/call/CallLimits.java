package io.whence.service.call;

import java.time.Duration;

/**
 * Limits on request size and concurrency. Thread safety: immutable.
 *
 * @param partitions per call, across all queries
 * @param offsets per ResolveOffset call
 * @param appendRecords per Append call
 * @param callsInFlight queued and running calls, across all connections
 * @param defaultDeadline applies to calls without a deadline
 */
public record CallLimits(
    int partitions,
    int offsets,
    int appendRecords,
    int callsInFlight,
    int callsInFlightPerConnection,
    Duration defaultDeadline) {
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

  /** Reserves a quarter of the limit for the other pool. */
  int callsInFlightPerPool() {
    return Math.max(1, callsInFlight - callsInFlight / 4);
  }
}
