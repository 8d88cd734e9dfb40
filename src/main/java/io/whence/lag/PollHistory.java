package io.whence.lag;

import java.util.List;
import java.util.function.Function;

/**
 * What {@link LagRules} needs from the earlier polls of one group and topic, in constant space.
 * Only the polling thread uses it.
 */
final class PollHistory {
  /** Shorter growth is usually a burst of traffic. */
  private static final long GROWTH_MS = 300_000;

  /** A better trend or a change of membership must last this long to end an alert. */
  private static final long HOLD_MS = 600_000;

  /**
   * The observations of one poll.
   *
   * @param trend that of the topic's total lag
   * @param hasCommitted whether any poll has seen a commit in the topic
   */
  record Poll(
      long timeMs,
      List<Observation> partitions,
      LagSum sum,
      LagTrend trend,
      boolean isCommitting,
      boolean hasCommitted,
      boolean hasMember,
      Subscription.State subscription) {
    /** Returns the worst verdict of any partition. That of a failed lookup is unknown. */
    Verdict worst(Function<Observation, Verdict> rule) {
      return partitions.stream().map(rule).reduce(failures(), Verdict::worst);
    }

    Verdict failures() {
      return Verdict.unknownIf(sum.count(LagStatus.FAILED) > 0);
    }

    /** Judges the partitions that have a committed offset. */
    Verdict commitOverdue() {
      return worst(each -> each.sample().hasCommit() ? overdue(each) : Verdict.SATISFIED);
    }

    /** Judges the assigned partitions that have none. */
    Verdict firstCommitOverdue() {
      return worst(each -> each.sample().hasCommit() ? Verdict.SATISFIED : overdue(each));
    }

    private Verdict overdue(Observation partition) {
      if (partition.idle().isOverdue()) {
        return Verdict.VIOLATED;
      }
      if (!partition.idle().isExact()) {
        return Verdict.UNKNOWN;
      }
      return partition.hasUncountedRecords() && !hasCommitted
          ? Verdict.UNDECIDABLE
          : Verdict.SATISFIED;
    }
  }

  private final long observedFromMs;
  private final Hold fallingBehind;
  private final Hold improved;
  private final Hold membershipChanged;
  private final Hold subscribed = Hold.elapsed(HOLD_MS);
  private Verdict growth = Verdict.UNKNOWN;
  private long lagBeforeGrowth;
  private boolean wasOverdue;
  private boolean hasMember;
  private Subscription.State subscription = Subscription.State.SUBSCRIBED;

  PollHistory(long observedFromMs, long nowMs) {
    this.observedFromMs = observedFromMs;
    fallingBehind = new Hold(GROWTH_MS, nowMs);
    improved = new Hold(HOLD_MS, nowMs);
    membershipChanged = new Hold(HOLD_MS, nowMs);
  }

  void add(Poll poll) {
    addGrowth(poll);
    addImprovement(poll);
    addMembership(poll);
    addSubscription(poll);
  }

  private void addSubscription(Poll poll) {
    boolean isAway =
        poll.subscription == Subscription.State.LEFT
            || poll.subscription == Subscription.State.UNEXPLAINED;
    if (subscribed.update(!isAway, poll.timeMs) || isAway) {
      subscription = poll.subscription;
    }
  }

  private void addGrowth(Poll poll) {
    boolean isFallingBehind = poll.trend == LagTrend.FALLING_BEHIND;
    if (!isFallingBehind) {
      lagBeforeGrowth = poll.sum.offsetLag();
    }
    if (fallingBehind.update(isFallingBehind, poll.timeMs)
        && coversAllowedDelay(poll)
        && poll.sum.offsetLag() > lagBeforeGrowth) {
      growth = Verdict.VIOLATED;
    }
  }

  private void addImprovement(Poll poll) {
    boolean keepsUp = poll.sum.forecast().keepsUp();
    boolean isBetter =
        switch (poll.trend) {
          case FALLING_BEHIND -> false;
          case UNKNOWN -> keepsUp || !poll.isCommitting;
          case CATCHING_UP, STEADY, STALLED -> true;
        };
    if (improved.update(isBetter, poll.timeMs)
        || (isBetter && keepsUp && growth == Verdict.UNKNOWN)) {
      growth = Verdict.SATISFIED;
    }
  }

  private void addMembership(Poll poll) {
    Verdict overdue = poll.commitOverdue();
    if (overdue == Verdict.UNKNOWN) {
      return;
    }
    boolean isOverdue = overdue == Verdict.VIOLATED;
    boolean hasChanged = membershipChanged.update(poll.hasMember != hasMember, poll.timeMs);
    if (hasChanged || !wasOverdue || !isOverdue) {
      hasMember = poll.hasMember;
      membershipChanged.restart(poll.timeMs);
    }
    wasOverdue = isOverdue;
  }

  /**
   * Until the polls span the allowed delay, old timestamps cannot be distinguished from a long
   * wait.
   */
  boolean coversAllowedDelay(Poll poll) {
    return poll.timeMs >= observedFromMs;
  }

  /**
   * Returns whether the lag has grown for five minutes, and has not had a better trend for ten
   * since.
   */
  Verdict growth() {
    return growth;
  }

  /**
   * While commits are overdue this changes slowly, because the members of a crash loop come and go.
   */
  boolean hasMember() {
    return hasMember;
  }

  /**
   * A return to the topic counts only after a delay, because the group needs time for its first
   * commit.
   */
  Subscription.State subscription() {
    return subscription;
  }
}
