package io.whence.lag;

import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Measures one group's lag in one topic during a call. It reports the trends that the polls have
 * found, and relies on the samples of earlier calls where there are none. Not thread-safe.
 */
public final class TopicCall {
  private final LagSum sum = new LagSum();
  private final TopicSampler.Subject subject;
  private final TopicSampler sampler;
  private final LagForecaster polls;
  private final @Nullable TopicProgress polled;
  private final boolean unsubscribed;
  private final long nowMs;

  TopicCall(TopicSampler.Context context, TopicSampler.Subject subject, LagForecaster polls) {
    this.subject = subject;
    this.polls = polls;
    nowMs = context.timeMs();
    sampler = new TopicSampler(context, subject);
    polled = polls.find(subject.key(), nowMs);
    unsubscribed =
        (polled == null ? sampler.topic() : polled)
                .subscription()
                .state(subject.key().topic(), subject.assignments(), nowMs)
            != Subscription.State.SUBSCRIBED;
  }

  public boolean isUnsubscribed() {
    return unsubscribed;
  }

  public boolean isCommitting() {
    return sampler.topic().isCommitting(nowMs) || (polled != null && polled.isCommitting(nowMs));
  }

  /** Adds a partition, which must not have been added before, and returns its forecast. */
  public LagForecast add(LagLookup lookup, PartitionLag lag) {
    Optional<Observation> own = sampler.add(lookup, lag);
    LagForecast forecast =
        own.isEmpty() || unsubscribed
            ? LagForecast.UNKNOWN
            : sampler.forecast(withPolls(own.get()));
    sum.add(lag, forecast, subject.isAssigned(lookup));
    return forecast;
  }

  private Observation withPolls(Observation own) {
    if (polled == null) {
      return own;
    }
    synchronized (polled) {
      PartitionProgress known = polls.find(polled, subject.log(own.lookup(), own.lag()), nowMs);
      return known == null
          ? own
          : own.withProgress(
              polled.forecast(known, own.sample()).orElse(own.progress()),
              known.waitMs(own.sample()));
    }
  }

  /**
   * Returns the totals. Call it once, after the last partition.
   *
   * @param wholeTopic whether all of the group's partitions were added
   */
  public LagSum finish(boolean wholeTopic) {
    if (wholeTopic && sum.isComplete()) {
      LagForecast total = sampler.addTotal();
      sum.judgeByTotal(polled == null ? total : polled.forecast(nowMs).orElse(total));
    }
    if (subject.assignments().memberCount().isPresent()) {
      sampler.addAssignments(wholeTopic && sum.isComplete());
    }
    return sum;
  }

  /**
   * Returns the lookups whose records may be aborted, unless the polls check them.
   *
   * @param alarming the partitions whose status reports a fault. Before they are late, they cost a
   *     request only if their count of unread records reveals a transaction marker or another gap.
   */
  public List<LagLookup> possiblyAborted(Set<TopicPartition> alarming) {
    if (polled != null || subject.key().isolation() == IsolationLevel.READ_COMMITTED) {
      return List.of();
    }
    return sampler.possiblyAborted(
        each -> each.lag().recordLag().isPresent() && alarming.contains(each.lookup().partition()));
  }
}
