package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicIds;
import io.whence.kafka.protocol.fetch.PartitionErrors.Pace;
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
 * <p>Invariant: a response is used only if it is for the current position. Any change of position
 * other than by a response starts a new generation, after which nothing from an older one reaches
 * the feed.
 */
final class PartitionFetchState {
  /** The consecutive transient errors that are tolerated before a fault is reported. */
  private static final int QUIET_FAILURES = 3;

  private final FeedHandle feed;
  private final TopicPartition partition;
  private final Uuid topicId;
  private final FetcherContext context;

  private int generation;
  private @Nullable FetchPosition position;
  private @Nullable BrokerFetches broker;
  private Optional<Integer> epoch = Optional.empty();
  private boolean positionRequested;
  private long notBeforeMs;
  private int failures;
  private @Nullable KafkaFault fault;
  private @Nullable ReadReplica replica;
  private boolean stalled;
  private long expeditedOffset = -1;

  /** This partition's part of a Fetch request; {@code replica} is null if it went to the leader. */
  record Ticket(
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

  void moveTo(BrokerFetches leader, Optional<Integer> leaderEpoch, long nowMs) {
    if (leader.equals(broker) && epoch.equals(leaderEpoch)) {
      return;
    }
    leave();
    leader.add(this);
    broker = leader;
    epoch = leaderEpoch;
    // The former leader's errors do not apply to this one.
    notBeforeMs = Math.min(notBeforeMs, nowMs);
  }

  boolean isLedBy(BrokerFetches candidate) {
    return candidate == broker;
  }

  /** Follows the leader's redirect, unless the follower has stopped keeping up. */
  void redirect(BrokerFetches follower, FetchedBounds leader, long nowMs) {
    if (leader.leaderEpoch() != epoch.orElse(-1)) {
      return;
    }
    ReadReplica current = replica;
    if (current == null || current.follower() != follower) {
      useLeader();
      current = new ReadReplica(follower, leader, nowMs);
      replica = current;
      follower.add(this);
    }
    current.redirected(leader, follower.isPaused(this, nowMs), nowMs);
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

  /** Returns to the leader after a follower's failure, and keeps it from redirecting again. */
  void rejectReplica(long nowMs) {
    useLeader();
    if (broker != null) {
      broker.suspendRack(nowMs);
    }
  }

  /**
   * Returns the milliseconds until a leader that only supplies bounds should be polled; otherwise
   * 0.
   */
  long pollInMs(BrokerFetches target, long nowMs) {
    return replica != null && isLedBy(target) ? replica.leaderPollInMs(nowMs) : 0;
  }

  /**
   * Returns whether a fetch below the high watermark was empty, and the partition is still behind.
   */
  boolean isStalled() {
    return stalled;
  }

  void leave() {
    useLeader();
    if (broker != null) {
      broker.remove(this);
      broker = null;
    }
  }

  void requestPosition() {
    feed.requestPosition(expectPosition());
  }

  /** Marks the position as requested, and returns the generation of that request. */
  int expectPosition() {
    positionRequested = true;
    return generation;
  }

  void positioned(int requestedGeneration, FetchPosition reported) {
    if (requestedGeneration == generation) {
      positionRequested = false;
      position = reported;
    }
  }

  /** Starts a new generation, whose position must be read from the feed. */
  void forgetPosition() {
    generation++;
    position = null;
    positionRequested = false;
  }

  /** Backs off after the feed threw. Non-retriable errors use the maximum backoff. */
  void feedFailed(int failed, int inRow, RuntimeException failure, long nowMs) {
    if (failed == generation) {
      forgetPosition();
      boolean permanent = failure instanceof WhenceException known && !known.reason().isRetriable();
      FetchBackoff backoff = context.limits().backoff();
      long millis = permanent ? backoff.longest().toMillis() : backoff.millis(inRow);
      notBeforeMs = nowMs + millis;
    }
  }

  /** Returns the milliseconds until the next fetch, and requests the position if that is due. */
  long fetchableIn(long nowMs) {
    if (feed.isFinished()) {
      return Long.MAX_VALUE;
    }
    long wait = Math.max(0, notBeforeMs - nowMs);
    if (position != null) {
      return wait;
    }
    if (wait == 0 && !positionRequested) {
      requestPosition();
    }
    return positionRequested ? Long.MAX_VALUE : wait;
  }

  /**
   * Returns whether a request waits for records that the leader should serve now. It is true only
   * once for each awaited offset, so a leader that returns nothing is not polled in a loop.
   */
  boolean takeExpedite() {
    long awaited = feed.awaitedOffset();
    if (awaited == expeditedOffset) {
      return false;
    }
    expeditedOffset = awaited;
    return replica == null && position != null && position.nextOffset() < awaited;
  }

  /** Returns the ticket for a request to the leader. */
  Ticket ticket() {
    return ticket(broker);
  }

  Ticket ticket(@Nullable BrokerFetches target) {
    if (position == null) {
      throw new IllegalStateException(partition + " has no position");
    }
    return new Ticket(
        this, generation, position, epoch.orElse(-1), target == broker ? null : replica);
  }

  PartitionData request(Ticket ticket, int maxBytes) {
    int last = ticket.position().lastEpoch();
    return new PartitionData(
        topicId,
        ticket.position().nextOffset(),
        FetchRequest.INVALID_LOG_START_OFFSET,
        maxBytes,
        epoch,
        last < 0 ? Optional.empty() : Optional.of(last));
  }

  /** Records a successful fetch and clears any fault. */
  void advance(FetchPosition next, long highWatermark) {
    stalled = next.nextOffset() < highWatermark && (stalled || next.equals(position));
    position = next;
    failures = 0;
    notBeforeMs = 0;
    fault = null;
  }

  /** Backs off and reports the fault, except for the first few transient ones. */
  void fail(KafkaFault failure, Pace pace, long nowMs) {
    delay(pace, nowMs);
    if (pace != Pace.QUICK || failures > QUIET_FAILURES) {
      report(failure);
    }
  }

  /** Delays the next fetch or position request. */
  void delay(Pace pace, long nowMs) {
    useLeader();
    failures++;

    FetchBackoff backoff = context.limits().backoff();
    long millis =
        switch (pace) {
          case QUICK -> backoff.millis(failures - 1);
          case SLOW -> backoff.millis(failures);
          case SLOWEST -> backoff.longest().toMillis();
          case ACCESS -> backoff.access().toMillis();
        };
    notBeforeMs = nowMs + millis;
  }

  /** Reports a fault to the feed, unless it is the current one. */
  void report(KafkaFault failure) {
    if (!failure.equals(fault)) {
      fault = failure;
      context.events().partitionFailed(context.name(), feed.partition(), failure);
      feed.failed(failure);
    }
  }

  /** Reports a general fault without replacing a more specific one. */
  void reportUnlessFailing(KafkaFault failure) {
    if (fault == null) {
      report(failure);
    }
  }
}
