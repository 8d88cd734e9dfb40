package io.whence.lag;

import com.google.common.primitives.ImmutableIntArray;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a group has left a topic, because Kafka does not report why a member is gone. The
 * group has left once it has been stable without the topic for a minute, unless a member left
 * waiting records without a commit while other members stayed. Thread-safe.
 */
final class Subscription {
  /** A group is also stable, for a few seconds, between the rounds of a cooperative rebalance. */
  private static final long CONFIRMATION_MS = 60_000;

  enum State {
    /** The group reads the topic, or should. */
    SUBSCRIBED,
    /** No member holds the topic, and there are too few recent samples to say more. */
    UNCONFIRMED,
    /** The topic lost its members before the first sample, on purpose or not. */
    UNEXPLAINED,
    LEFT
  }

  @GuardedBy("this")
  private final Hold omitted;

  /** The last sample in which a member held the topic. */
  @GuardedBy("this")
  private long heldAtMs;

  @GuardedBy("this")
  private boolean wasHeld;

  /** A group that was stopped and has returned without the topic has had no eviction. */
  @GuardedBy("this")
  private boolean wasEmpty;

  /**
   * The members of that sample, until they have been compared with those of a stable group without
   * the topic.
   */
  @GuardedBy("this")
  private @Nullable ImmutableIntArray members;

  @GuardedBy("this")
  private boolean lostMember;

  @GuardedBy("this")
  private boolean leftRecordsWaiting;

  @GuardedBy("this")
  private boolean wasOmitted;

  /** Stays set while the group rebalances or is stopped. */
  @GuardedBy("this")
  private boolean isConfirmed;

  /** A short allowed delay shortens the confirmation, so that it ends before an alert can start. */
  Subscription(long toleratedMs) {
    omitted = Hold.elapsed(Math.min(CONFIRMATION_MS, toleratedMs));
  }

  /** Adds a sample. {@code isComplete} is false if some of the topic's partitions are missing. */
  synchronized void add(
      String topic,
      Assignments assignments,
      List<Observation> partitions,
      boolean isComplete,
      long nowMs) {
    if (assignments.topics().contains(topic)) {
      wasHeld = true;
      heldAtMs = nowMs;
      members = assignments.memberHashes();
      isConfirmed = false;
    } else if (members != null && assignments.omits(topic)) {
      lostMember = assignments.hasLostSomeOf(members);
      members = null;
    }
    wasEmpty |= !assignments.mayHaveMembers();
    long lastHeldMs = heldAtMs;
    leftRecordsWaiting =
        (leftRecordsWaiting && !isComplete)
            || partitions.stream().anyMatch(each -> each.idle().startedBy(lastHeldMs));
    isConfirmed |= omitted.update(wasOmitted && assignments.omits(topic), nowMs);
    wasOmitted = assignments.omits(topic);
  }

  synchronized void addCommit() {
    isConfirmed = false;
  }

  /** Returns the state for assignments that may be newer than the last sample. */
  synchronized State state(String topic, Assignments assignments, long nowMs) {
    if (assignments.topics().contains(topic) || wasEvicted(assignments)) {
      return State.SUBSCRIBED;
    }
    if (isConfirmed) {
      return wasHeld || wasEmpty ? State.LEFT : State.UNEXPLAINED;
    }
    boolean wasJustHeld = wasHeld && nowMs - heldAtMs <= LagForecast.TOLERATED_LAG_MS;
    return assignments.omits(topic) && !wasJustHeld ? State.UNCONFIRMED : State.SUBSCRIBED;
  }

  @GuardedBy("this")
  private boolean wasEvicted(Assignments assignments) {
    return leftRecordsWaiting
        && (members == null ? lostMember : assignments.hasLostSomeOf(members));
  }
}
