package io.whence.kafka.protocol.fetch;

/**
 * The follower that a leader chose for {@code client.rack}. Records come from the follower, but
 * bounds and freshness come only from the leader, which repeats its redirect at every poll.
 *
 * <p>A redirect does not check the fetch position for divergence, so its bounds are passed on only
 * with a successful response from the follower. Used by the I/O thread only.
 */
final class ReadReplica {
  private static final long LEADER_POLL_MS = 500;

  private final BrokerFetches follower;
  private FetchedBounds latest;

  /**
   * Leader bounds that stay fixed until the follower reaches them, so that a busy log is confirmed
   * too.
   */
  private FetchedBounds awaited;

  private long awaitedSinceMs;
  private long nextPollMs;

  ReadReplica(BrokerFetches follower, FetchedBounds leader, long nowMs) {
    this.follower = follower;
    this.latest = leader;
    this.awaited = leader;
    this.awaitedSinceMs = nowMs;
  }

  BrokerFetches follower() {
    return follower;
  }

  /** Records a redirect. Time spent {@code paused} by the bandwidth limit does not count as lag. */
  void redirected(FetchedBounds leader, boolean paused, long nowMs) {
    latest = leader;
    // Aligned, so that all partitions of a leader share one request.
    nextPollMs = (nowMs / LEADER_POLL_MS + 1) * LEADER_POLL_MS;
    if (paused) {
      awaitedSinceMs = nowMs;
    }
  }

  long leaderPollInMs(long nowMs) {
    return Math.max(0, nextPollMs - nowMs);
  }

  /** Returns how long the follower has been silent or behind the leader. */
  long lagMs(long nowMs) {
    return nowMs - awaitedSinceMs;
  }

  /** Records a follower's response, and returns the leader's bounds to deliver with it. */
  FetchedBounds responded(long highWatermark, long nowMs) {
    FetchedBounds bounds = highWatermark >= latest.highWatermark() ? latest : awaited;
    if (highWatermark >= awaited.highWatermark()) {
      awaited = latest;
      awaitedSinceMs = nowMs;
    }
    return bounds;
  }
}
