package io.whence.lag;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Measures one group's lag in one topic during a poll, and judges it. Not thread-safe. */
final class TopicPoll {
  private final LagSum sum = new LagSum();
  private final TopicSampler.Subject subject;
  private final TopicSampler sampler;
  private final PollHistory history;
  private final long nowMs;

  TopicPoll(TopicSampler.Context context, TopicSampler.Subject subject) {
    this.subject = subject;
    nowMs = context.timeMs();
    sampler = new TopicSampler(context, subject);
    history = sampler.topic().polls(nowMs);
  }

  /** Adds a partition, which must not have been added before, and returns its forecast. */
  LagForecast add(LagLookup lookup, PartitionLag lag) {
    LagForecast forecast =
        sampler.add(lookup, lag).map(sampler::forecast).orElse(LagForecast.UNKNOWN);
    sum.add(lag, forecast, subject.isAssigned(lookup));
    return forecast;
  }

  /** Appends the poll to the history and judges that. Returns empty if nothing could be sampled. */
  Optional<TopicLag> finish() {
    if (sampler.observations().isEmpty()) {
      return Optional.empty();
    }
    if (sum.isComplete()) {
      sum.judgeByTotal(sampler.addTotal());
    }
    TopicProgress topic = sampler.topic();
    Assignments assignments = subject.assignments();
    sampler.addAssignments(sum.isComplete());
    Subscription.State subscription =
        topic.subscription().state(subject.key().topic(), assignments, nowMs);
    var poll =
        new PollHistory.Poll(
            nowMs,
            sampler.observations(),
            sum,
            topic.forecast(nowMs).trend(),
            topic.isCommitting(nowMs),
            topic.pace().hasCommitted(),
            assignments.mayHaveMembers(),
            subscription);
    history.add(poll);
    Map<LagRule, Verdict> verdicts = new LagRules(poll, history, subject.allowedMs()).verdicts();
    return Optional.of(
        result(
            subscription == Subscription.State.SUBSCRIBED ? sum.forecast() : LagForecast.UNKNOWN,
            verdicts));
  }

  private TopicLag result(LagForecast forecast, Map<LagRule, Verdict> verdicts) {
    return new TopicLag(
        subject.key().group(),
        subject.key().topic(),
        valueIf(sum.hasKnownLag(), sum.offsetLag()),
        valueIf(sum.hasKnownLag() && sum.partitionsWithoutRecordLag() == 0, sum.recordLag()),
        sum.maxTimeLagMs(),
        forecast,
        new TopicLag.Assignment(
            valueIf(subject.assignments().memberCount().isPresent(), sum.partitionsAssigned()),
            sum.partitionsUncommitted(),
            sum.uncommittedBacklog()),
        verdicts);
  }

  private static OptionalLong valueIf(boolean isKnown, long value) {
    return isKnown ? OptionalLong.of(value) : OptionalLong.empty();
  }

  LagSum sum() {
    return sum;
  }

  List<LagLookup> possiblyAborted() {
    return sampler.possiblyAborted(partition -> false);
  }
}
