package io.whence.kafka.protocol.fetch;

/**
 * The preferred read replica that a leader chose for {@code client.rack} (KIP-392). Records are
 * fetched from this follower. The log start offset and high watermark are taken only from the
 * leader, which is polled regularly and names the preferred replica again (a <i>redirect</i>) in
 * each response.
 *
 * <p>The leader does not check for divergence when it redirects, so its bounds are delivered only
 * together with a successful response from the follower. Used by the I/O thread only.
 */
final class ReadReplica {
  private static final long LEADER_POLL_MS = 500;

  private final BrokerFetches follower;
  private FetchedBounds latestLeaderBounds;

  /**
   * An earlier copy of the leader's bounds, kept until the follower reaches its high watermark. Lag
   * is measured against this copy, because on a busy partition the follower might never reach the
   * latest high watermark.
   */
  private FetchedBounds targetBounds;

  private long targetSetMs;
  private long nextPollMs;

  ReadReplica(BrokerFetches follower, FetchedBounds leaderBounds, long nowMs) {
    this.follower = follower;
    this.latestLeaderBounds = leaderBounds;
    this.targetBounds = leaderBounds;
    this.targetSetMs = nowMs;
  }

  BrokerFetches follower() {
    return follower;
  }

  /** Records a redirect. Time spent {@code paused} by the bandwidth limit does not count as lag. */
  void redirected(FetchedBounds leaderBounds, boolean paused, long nowMs) {
    latestLeaderBounds = leaderBounds;
    // Align the polls to the interval, so that all partitions of a leader share one request.
    nextPollMs = (nowMs / LEADER_POLL_MS + 1) * LEADER_POLL_MS;
    if (paused) {
      targetSetMs = nowMs;
    }
  }

  long leaderPollInMs(long nowMs) {
    return Math.max(0, nextPollMs - nowMs);
  }

  /** Returns how long the follower has been unresponsive or lagging behind the leader. */
  long lagMs(long nowMs) {
    return nowMs - targetSetMs;
  }

  /** Records a follower's response, and returns the leader's bounds to deliver with it. */
  FetchedBounds responded(long highWatermark, long nowMs) {
    FetchedBounds bounds =
        highWatermark >= latestLeaderBounds.highWatermark() ? latestLeaderBounds : targetBounds;
    if (highWatermark >= targetBounds.highWatermark()) {
      targetBounds = latestLeaderBounds;
      targetSetMs = nowMs;
    }
    return bounds;
  }
}
