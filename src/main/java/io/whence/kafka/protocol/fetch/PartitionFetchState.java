package io.whence.kafka.protocol.fetch;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicIds;
import io.whence.kafka.protocol.fetch.PartitionErrors.Pace;
import io.whence.model.WhenceException;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest.PartitionData;
import org.jspecify.annotations.Nullable;

/**
 * What a lane knows of one followed partition. Invariant: an answer counts only if it is to the
 * position that is current when it comes; each move of the position other than by an answer begins
 * a new generation, and nothing of an older one gets to the feed behind the move. Thread safety:
 * single-writer, the I/O thread.
 */
final class PartitionFetchState {
  /** So often a leader may be wrong, or away for a moment, before anybody is told. */
  private static final int QUIET_FAILURES = 3;

  private final FeedHandle feed;
  private final TopicPartition partition;
  private final Uuid topicId;
  private final FetcherContext parts;

  private int generation;
  private @Nullable FetchPosition position;
  private @Nullable BrokerFetches broker;
  private Optional<Integer> epoch = Optional.empty();
  private boolean positionAsked;
  private long notBeforeMs;
  private int failures;
  private @Nullable KafkaFault fault;
  private @Nullable ReadReplica replica;
  private boolean stalled;

  /** This partition's part of a Fetch request; {@code replica} is null if it went to the leader. */
  record Ticket(
      PartitionFetchState followed,
      int generation,
      FetchPosition position,
      int leaderEpoch,
      @Nullable ReadReplica replica) {

    /** Returns whether an answer still counts. */
    boolean isCurrent() {
      return !followed.feed.isRemoved()
          && generation == followed.generation
          && (replica == null || replica == followed.replica)
          && position.equals(followed.position);
    }
  }

  PartitionFetchState(FeedHandle feed, FetcherContext parts) {
    this.feed = feed;
    this.parts = parts;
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
    // What a former leader has refused says nothing of this one.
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
    if (current.lagMs(nowMs) > parts.limits().requestTimeoutMillis()) {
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

  void askPosition() {
    feed.askPosition(expectPosition());
  }

  /** Expects that the feed is asked; returns for which generation. */
  int expectPosition() {
    positionAsked = true;
    return generation;
  }

  void positioned(int asked, FetchPosition answer) {
    if (asked == generation) {
      positionAsked = false;
      position = answer;
    }
  }

  /** Forgets the position, so that the feed is asked for it. Answers under way don't count. */
  void forgetPosition() {
    generation++;
    position = null;
    positionAsked = false;
  }

  /**
   * The feed has thrown when it was given something of a generation.
   *
   * @param inRow for which time in a row
   * @param failure what it has thrown; nothing is won by haste if that doesn't pass by itself
   */
  void feedFailed(int failed, int inRow, RuntimeException failure, long nowMs) {
    if (failed == generation) {
      forgetPosition();
      boolean lasts = failure instanceof WhenceException known && !known.reason().isRetriable();
      FetchBackoff backoff = parts.limits().backoff();
      long millis = lasts ? backoff.longest().toMillis() : backoff.millis(inRow);
      notBeforeMs = nowMs + millis;
    }
  }

  /** Returns in how many ms it may be fetched; 0 for now. Asks for the position if that is due. */
  long fetchableIn(long nowMs) {
    if (feed.isFinished()) {
      return Long.MAX_VALUE;
    }
    long wait = Math.max(0, notBeforeMs - nowMs);
    if (position != null) {
      return wait;
    }
    if (wait == 0 && !positionAsked) {
      askPosition();
    }
    return positionAsked ? Long.MAX_VALUE : wait;
  }

  /** Makes a ticket for a question that is sent now. */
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

  PartitionData question(Ticket ticket, int maxBytes) {
    int last = ticket.position().lastEpoch();
    return new PartitionData(
        topicId,
        ticket.position().nextOffset(),
        -1, // Only replicas have a start to tell of.
        maxBytes,
        epoch,
        last < 0 ? Optional.empty() : Optional.of(last));
  }

  /** All is well, and fetching goes on from there. */
  void advance(FetchPosition next, long highWatermark) {
    stalled = next.nextOffset() < highWatermark && (stalled || next.equals(position));
    position = next;
    failures = 0;
    notBeforeMs = 0;
    fault = null;
  }

  /** Delays the next fetch after a failure, which is told unless it is the first of a quick one. */
  void fail(KafkaFault failure, Pace pace, long nowMs) {
    delay(pace, nowMs);
    if (pace != Pace.QUICK || failures > QUIET_FAILURES) {
      report(failure);
    }
  }

  /** Delays the next fetch, or the next question for the position. */
  void delay(Pace pace, long nowMs) {
    useLeader();
    failures++;

    FetchBackoff backoff = parts.limits().backoff();
    long millis =
        switch (pace) {
          case QUICK -> backoff.millis(failures - 1);
          case SLOW -> backoff.millis(failures);
          case SLOWEST -> backoff.longest().toMillis();
          case ACCESS -> backoff.access().toMillis();
        };
    notBeforeMs = nowMs + millis;
  }

  /** Tells the feed why nothing comes, unless it knows. */
  void report(KafkaFault failure) {
    if (!failure.equals(fault)) {
      fault = failure;
      parts.events().partitionFailed(parts.name(), feed.partition(), failure);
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
