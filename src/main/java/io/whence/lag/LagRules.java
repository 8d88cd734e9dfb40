package io.whence.lag;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Predicate;

/** The alert table of docs/lag.md, with one method for each row. It changes no state. */
record LagRules(PollHistory.Poll poll, PollHistory history, long allowedMs) {
  /** A steady delay below an hour is not worth an alert. */
  private static final long BEHIND_MS = 3_600_000;

  Map<LagRule, Verdict> verdicts() {
    Map<LagRule, Verdict> verdicts = new EnumMap<>(LagRule.class);
    for (LagRule rule : LagRule.values()) {
      boolean isDisabled = allowedMs == AllowedDelays.UNLIMITED && rule != LagRule.NEAR_RETENTION;
      verdicts.put(rule, isDisabled ? Verdict.SATISFIED : unlessUnsubscribed(evaluate(rule)));
    }
    return verdicts;
  }

  /** Records that wait in a topic which the group may have left neither start nor end an alert. */
  private Verdict unlessUnsubscribed(Verdict verdict) {
    return switch (history.subscription()) {
      case SUBSCRIBED -> verdict;
      case LEFT -> Verdict.SATISFIED;
      case UNCONFIRMED, UNEXPLAINED ->
          verdict.worst(poll.commitOverdue()) == Verdict.SATISFIED
              ? Verdict.SATISFIED
              : Verdict.UNDECIDABLE;
    };
  }

  private Verdict evaluate(LagRule rule) {
    return switch (rule) {
      case STALLED -> stalled();
      case STOPPED -> stopped();
      case NO_COMMIT -> noCommit();
      case GROWING -> growing();
      case BEHIND -> behind();
      case NEAR_RETENTION -> nearRetention();
    };
  }

  private Verdict stalled() {
    return poll.commitOverdue().onlyIf(history.hasMember());
  }

  private Verdict stopped() {
    return poll.commitOverdue().onlyIf(!history.hasMember());
  }

  /** Without assignments, as in a crash loop, the partitions that lack a commit are unknown. */
  private Verdict noCommit() {
    return poll.sum().partitionsAssigned() == 0 ? Verdict.UNKNOWN : poll.firstCommitOverdue();
  }

  private Verdict growing() {
    return history.growth().worst(poll.failures());
  }

  private Verdict behind() {
    LagForecast forecast = poll.sum().forecast();
    boolean staysBehind = !forecast.keepsUp() && forecast.trend() != LagTrend.CATCHING_UP;
    Verdict verdict =
        byTimeLag(each -> staysBehind && each.delayMs() > Math.max(BEHIND_MS, allowedMs));
    return verdict == Verdict.VIOLATED && !history.coversAllowedDelay(poll)
        ? Verdict.UNKNOWN
        : verdict;
  }

  private Verdict nearRetention() {
    return byTimeLag(Observation::isNearRetention);
  }

  /** Tests each partition for a violation that an unknown time lag could hide. */
  private Verdict byTimeLag(Predicate<Observation> violation) {
    return poll.worst(
        each ->
            violation.test(each)
                ? Verdict.VIOLATED
                : Verdict.unknownIf(each.lag().isTimeLagUnknown()));
  }
}
