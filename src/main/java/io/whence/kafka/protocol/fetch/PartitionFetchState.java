package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicIds;
import io.whence.kafka.protocol.fetch.PartitionErrors.RetryDelay;
import io.whence.model.WhenceException;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchRequest.PartitionData;
import org.jspecify.annotations.Nullable;

/**
 * A fetcher's state for one partition. Confined to the I/O thread.
 *
 * <p>Invariant: a Fetch response is used only if its request started at the current position.
 * Whenever the position is reset, the <i>generation</i> number is incremented, and responses from
 * earlier generations are no longer delivered to the <i>feed</i>, the {@link PartitionFeed}
 * callback that stores the partition's records.
 */
final class PartitionFetchState {
  /** The number of consecutive transient errors that are tolerated before a fault is reported. */
  private static final int MAX_UNREPORTED_FAILURES = 3;

  private final FeedHandle feed;
  private final TopicPartition partition;
  private final Uuid topicId;
  private final FetcherContext context;

  private int generation;
  private @Nullable FetchPosition position;
  private @Nullable BrokerFetchSession broker;
  private Optional<Integer> epoch = Optional.empty();
  private boolean positionRequested;
  private long notBeforeMs;
  private int failures;
  private @Nullable KafkaFault fault;
  private @Nullable ReadReplica replica;
  private boolean stalled;
  private boolean backlog;
  private long expeditedOffset = -1;

  /**
   * One partition in a Fetch request, with its state when the request was sent. {@code replica} is
   * null if the request was sent to the leader.
   */
  record RequestedPartition(
      PartitionFetchState state,
      int generation,
      FetchPosition position,
      int leaderEpoch,
      @Nullable ReadReplica replica) {

    /** Returns whether the response may still be used. */
    boolean isCurrent() {
      return !state.feed.isRemoved()
          && generation == state.generation
          && (replica == null || replica == state.replica)
          && position.equals(state.position);
    }
  }

  PartitionFetchState(FeedHandle feed, FetcherContext context) {
    this.feed = feed;
    this.context = context;
    partition = new TopicPartition(feed.partition().topic(), feed.partition().partition());
    topicId = TopicIds.toKafka(feed.topicId());
  }

  FeedHandle feed() {
    return feed;
  }

  TopicPartition partition() {
    return partition;
  }

  int generation() {
    return generation;
  }

  Uuid topicId() {
    return topicId;
  }

  void moveTo(BrokerFetchSession leader, Optional<Integer> leaderEpoch, long nowMs) {
    if (leader.equals(broker) && epoch.equals(leaderEpoch)) {
      return;
    }
    unassign();
    leader.add(this);
    broker = leader;
    epoch = leaderEpoch;
    // Cancel any backoff caused by the previous leader's errors.
    notBeforeMs = Math.min(notBeforeMs, nowMs);
    leader
        .backoffCause(nowMs)
        .filter(cause -> !cause.reason().isRetriable())
        .ifPresent(this::report);
  }

  boolean isLedBy(BrokerFetchSession candidate) {
    return candidate == broker;
  }

  /**
   * Switches to the follower that the leader named as the preferred read replica, unless that
   * follower lags too far behind.
   */
  void redirect(BrokerFetchSession follower, FetchedBounds leaderBounds, long nowMs) {
    if (leaderBounds.leaderEpoch() != epoch.orElse(-1)) {
      return;
    }
    unsettle();
    ReadReplica current = replica;
    if (current == null || current.follower() != follower) {
      useLeader();
      current = new ReadReplica(follower, leaderBounds, nowMs);
      replica = current;
      follower.add(this);
    }
    current.onLeaderRedirect(leaderBounds, follower.isPaused(this, nowMs), nowMs);
    if (current.lagMs(nowMs) > context.limits().requestTimeoutMillis()) {
      rejectReplica(nowMs);
    }
  }

  void useLeader() {
    if (replica != null) {
      replica.follower().remove(this);
      replica = null;
    }
  }

  /**
   * Switches back to the leader after a follower fails, and temporarily stops the leader from
   * redirecting fetches to followers.
   */
  void rejectReplica(long nowMs) {
    useLeader();
    if (broker != null) {
      broker.suspendFollowerFetching(nowMs);
    }
  }

  /**
   * Returns the milliseconds until the leader should next be polled for its log bounds. Such
   * periodic polling applies only while a follower serves the records. Returns 0 if no follower is
   * in use or if {@code target} is not the leader.
   */
  long leaderPollInMs(BrokerFetchSession target, long nowMs) {
    return replica != null && isLedBy(target) ? replica.leaderPollInMs(nowMs) : 0;
  }

  /**
   * Returns whether a fetch below the high watermark returned no records, and the partition has not
   * caught up since.
   */
  boolean isStalled() {
    return stalled;
  }

  /**
   * Returns whether the last fetch ended below the high watermark, and the next one can succeed.
   */
  boolean hasBacklog() {
    return backlog && fault == null;
  }

  /** Returns whether a leader's "unchanged" response to {@code requested} leaves nothing to do. */
  boolean canSettle(BrokerFetchSession session, RequestedPartition requested) {
    return isLedBy(session)
        && requested.isCurrent()
        && requested.replica() == null
        && requested.leaderEpoch() == epoch.orElse(-1)
        && replica == null
        && fault == null
        && !backlog
        && feed.canSettle();
  }

  void unsettle() {
    if (broker != null) {
      broker.unsettle(this);
    }
  }

  void unassign() {
    useLeader();
    if (broker != null) {
      broker.remove(this);
      broker = null;
    }
  }

  void requestPosition() {
    feed.requestPosition(markPositionRequested());
  }

  /** Marks the position as requested, and returns the generation of that request. */
  int markPositionRequested() {
    positionRequested = true;
    return generation;
  }

  void onPosition(int requestedGeneration, FetchPosition reported) {
    if (requestedGeneration == generation) {
      positionRequested = false;
      position = reported;
    }
  }

  /** Discards the position and starts a new generation. The feed must supply the new position. */
  void invalidatePosition() {
    unsettle();
    generation++;
    position = null;
    positionRequested = false;
  }

  /** Backs off after the feed threw. Non-retriable errors use the maximum backoff. */
  void feedFailed(
      int failedGeneration, int consecutiveFailures, RuntimeException failure, long nowMs) {
    if (failedGeneration == generation) {
      invalidatePosition();
      boolean permanent =
          failure instanceof WhenceException whenceException
              && !whenceException.reason().isRetriable();
      FetchBackoff backoff = context.limits().backoff();
      long millis = permanent ? backoff.maxDelay().toMillis() : backoff.millis(consecutiveFailures);
      notBeforeMs = nowMs + millis;
    }
  }

  /**
   * Returns the milliseconds until the next fetch. If the position is unknown and the backoff has
   * elapsed, also requests the position from the feed.
   */
  long nextFetchInMs(long nowMs) {
    if (feed.isFinished()) {
      return Long.MAX_VALUE;
    }
    long waitMs = Math.max(0, notBeforeMs - nowMs);
    if (position != null) {
      return waitMs;
    }
    if (waitMs == 0 && !positionRequested) {
      requestPosition();
    }
    return positionRequested ? Long.MAX_VALUE : waitMs;
  }

  /**
   * Returns whether the next fetch should be expedited (sent without the usual pause between
   * requests), because a client's lookup is waiting for an offset beyond the fetch position.
   * Returns true only once for each such offset, so that a leader that returns no records is not
   * polled in a loop.
   */
  boolean shouldExpediteFetch() {
    long awaited = feed.awaitedOffset();
    if (awaited == expeditedOffset) {
      return false;
    }
    expeditedOffset = awaited;
    return replica == null && isAwaited();
  }

  boolean isAwaited() {
    return position != null && position.nextOffset() < feed.awaitedOffset();
  }

  /** Returns this partition's entry for a Fetch request to the leader. */
  RequestedPartition toRequestedPartition() {
    return toRequestedPartition(broker);
  }

  RequestedPartition toRequestedPartition(@Nullable BrokerFetchSession target) {
    if (position == null) {
      throw new IllegalStateException(partition + " has no position");
    }
    return new RequestedPartition(
        this, generation, position, epoch.orElse(-1), target == broker ? null : replica);
  }

  /** Converts a requested partition to Kafka's representation of a Fetch request entry. */
  PartitionData toPartitionData(RequestedPartition requested, int maxBytes) {
    long fetchOffset = requested.position().nextOffset();
    int lastEpoch = requested.position().lastEpoch();
    return new PartitionData(
        topicId,
        fetchOffset,
        FetchRequest.INVALID_LOG_START_OFFSET,
        Math.min(maxBytes, feed.maxFetchBytes(fetchOffset)),
        epoch,
        lastEpoch < 0 ? Optional.empty() : Optional.of(lastEpoch));
  }

  /** Records a successful fetch and clears any fault. */
  void advance(FetchPosition next, long highWatermark) {
    stalled = next.nextOffset() < highWatermark && (stalled || next.equals(position));
    unsettle();
    position = next;
    backlog = next.nextOffset() < highWatermark;
    failures = 0;
    notBeforeMs = 0;
    fault = null;
  }

  /** Backs off and reports the fault. The first few transient faults are not reported. */
  void fail(KafkaFault failure, RetryDelay retryDelay, long nowMs) {
    delay(retryDelay, nowMs);
    if (retryDelay != RetryDelay.QUICK || failures > MAX_UNREPORTED_FAILURES) {
      report(failure);
    }
  }

  /** Delays the next fetch or position request. */
  void delay(RetryDelay retryDelay, long nowMs) {
    useLeader();
    unsettle();
    failures++;

    FetchBackoff backoff = context.limits().backoff();
    long millis =
        switch (retryDelay) {
          case QUICK -> backoff.millis(failures - 1);
          case SLOW -> backoff.millis(failures);
          case SLOWEST -> backoff.maxDelay().toMillis();
          case ACCESS -> backoff.authFailureDelay().toMillis();
        };
    notBeforeMs = nowMs + millis;
  }

  /** Reports a fault to the feed, unless it repeats the current fault. */
  void report(KafkaFault failure) {
    if (!failure.equals(fault)) {
      unsettle();
      fault = failure;
      context.events().partitionFailed(context.name(), feed.partition(), failure);
      feed.failed(failure);
    }
  }

  /**
   * Reports a generic fault, unless the partition already has a fault, which is usually more
   * specific.
   */
  void reportUnlessFailing(KafkaFault failure) {
    if (fault == null) {
      report(failure);
    }
  }
}
