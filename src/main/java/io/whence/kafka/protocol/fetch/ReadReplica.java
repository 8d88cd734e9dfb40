package io.whence.kafka.protocol.fetch;

/**
 * The preferred read replica that a leader chose for {@code client.rack} (KIP-392). Records are
 * fetched from this follower. The log bounds (log start offset and high watermark) are taken only
 * from the leader, which is polled regularly. The leader responds to each poll with a
 * <i>redirect</i>: a response that contains its bounds and the preferred replica, but no records.
 *
 * <p>The leader does not check for divergence when it redirects, so its bounds are delivered only
 * together with a successful response from the follower. Used by the I/O thread only.
 */
final class ReadReplica {
  private static final long LEADER_POLL_MS = 500;

  private final BrokerFetchSession follower;
  private FetchedBounds latestLeaderBounds;

  /**
   * The leader's bounds that the follower must catch up to. They are replaced with the latest
   * bounds only when the follower reaches their high watermark. Lag is measured against this fixed
   * target, because on a busy partition the follower might never reach the latest high watermark.
   */
  private FetchedBounds targetBounds;

  private long targetSetMs;
  private long nextPollMs;

  ReadReplica(BrokerFetchSession follower, FetchedBounds leaderBounds, long nowMs) {
    this.follower = follower;
    this.latestLeaderBounds = leaderBounds;
    this.targetBounds = leaderBounds;
    this.targetSetMs = nowMs;
  }

  BrokerFetchSession follower() {
    return follower;
  }

  /**
   * Records a redirect from the leader. {@code paused} is true if the bandwidth limit has paused
   * fetching, in which case the elapsed time does not count as lag.
   */
  void onLeaderRedirect(FetchedBounds leaderBounds, boolean paused, long nowMs) {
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
  FetchedBounds onFollowerResponse(long highWatermark, long nowMs) {
    FetchedBounds bounds =
        highWatermark >= latestLeaderBounds.highWatermark() ? latestLeaderBounds : targetBounds;
    if (highWatermark >= targetBounds.highWatermark()) {
      targetBounds = latestLeaderBounds;
      targetSetMs = nowMs;
    }
    return bounds;
  }
}
