package io.whence.lag;

import io.whence.lag.PartitionProgress.Sample;
import io.whence.model.RecordStamp;
import io.whence.model.TopicPartition;
import io.whence.model.UnreadRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Collects one group's lag in one topic during a poll or call. A call reports the trends that the
 * polls have found, and relies on the samples of earlier calls where there are none. Not
 * thread-safe.
 */
public final class TopicLagSum {
  private final LagSum sum = new LagSum();
  private final List<PartitionProgress> sampled = new ArrayList<>();
  private final List<LagLookup> possiblyAborted = new ArrayList<>();
  private final Context context;
  private final LagForecaster.Key key;
  private final Retention retention;
  private final Assignments assignments;
  private final TopicProgress topic;
  private final @Nullable TopicProgress polled;
  private final boolean unsubscribed;

  /**
   * The state that all topics of a poll or call share.
   *
   * @param samples receives the samples; only a poll passes {@code polls}
   * @param timeMs when the committed offsets were read
   */
  record Context(
      LagForecaster samples, LagForecaster polls, AbortedTails abortedTails, long timeMs) {}

  TopicLagSum(
      Context context,
      LagForecaster.Key key,
      long allowedMs,
      Retention retention,
      Assignments assignments) {
    this.context = context;
    this.key = key;
    this.retention = retention;
    this.assignments = assignments;
    topic = context.samples.track(key, allowedMs, context.timeMs);
    polled = isPoll() ? null : context.polls.find(key, context.timeMs);
    unsubscribed =
        !isPoll() && (polled == null ? topic : polled).isUnsubscribed(key.topic(), assignments);
    if (isPoll()) {
      topic.rules().startPoll();
    }
  }

  private boolean isPoll() {
    return context.samples.equals(context.polls);
  }

  /** Returns, during a call, whether the group no longer subscribes to the topic. */
  public boolean isUnsubscribed() {
    return unsubscribed;
  }

  /** Adds a partition, which must not have been added before, and returns its forecast. */
  public LagForecast add(LagLookup lookup, PartitionLag lag) {
    boolean assigned = assignments.partitions().contains(lookup.partition());
    LagForecast forecast = LagForecast.UNKNOWN;
    if (lag.status().isKnown() || (assigned && lag.status() == LagStatus.NO_OFFSET)) {
      synchronized (topic) {
        forecast = track(lookup, lag);
      }
    }
    forecast = unsubscribed ? LagForecast.UNKNOWN : forecast;
    sum.add(lag, forecast, assigned);
    return forecast;
  }

  private LagForecast track(LagLookup lookup, PartitionLag lag) {
    TopicPartition partition = lookup.partition();
    // Many consumers never commit past a trailing transaction marker.
    boolean mayBeMarker = lag.fetchError() != null && lag.offsetLag().orElse(0) == 1;
    Sample sample = sample(lag, context.abortedTails.end(partition, lag), mayBeMarker);
    var log = new LagForecaster.Log(partition, lag.topicId(), key.isolation());
    PartitionProgress progress = context.samples.track(topic, log, sample);
    progress.add(sample);
    if (lag.status().isKnown()) {
      sampled.add(progress);
    }
    LagForecast forecast = progress.forecast(sample);
    long waitMs = progress.waitMs();
    if (polled != null) {
      synchronized (polled) {
        PartitionProgress known = context.polls.find(polled, log, context.timeMs);
        forecast = known == null ? forecast : known.forecast(sample).orElse(forecast);
        waitMs = known == null ? waitMs : known.waitMs(sample);
      }
    }
    OptionalLong marginMs =
        sample.behind() || sample.belowStart()
            ? retention.marginMs(partition.partition(), lag, waitMs)
            : OptionalLong.empty();
    boolean isAtRisk = Retention.isAtRisk(marginMs, lag, waitMs);
    if (isPoll()) {
      topic.rules().addPartition(lag, progress, isAtRisk);
      boolean isLate = progress.isStalled() || progress.idleMs() > 3 * topic.toleratedMs();
      if (context.abortedTails.needsCheck(
          partition, lag, isLate || (isAtRisk && progress.idleMs() > 0))) {
        possiblyAborted.add(lookup);
      }
    }
    boolean isDoubtful = isAtRisk || (mayBeMarker && !topic.isCommitting(context.timeMs));
    return (isDoubtful && forecast.keepsUp() ? LagForecast.UNKNOWN : forecast)
        .withRetentionMarginMs(marginMs);
  }

  private Sample sample(PartitionLag lag, long abortedEnd, boolean mayBeMarker) {
    RecordStamp next = lag.unread().first();
    long end = lag.bounds().orElseThrow().endOffset();
    // A timestamp far in the future indicates nothing about the lag.
    boolean isFuture =
        next != null && next.timestampMs() > context.timeMs + LagForecast.TOLERATED_LAG_MS;
    return new Sample(
        context.timeMs,
        lag.committed(),
        abortedEnd,
        Math.max(abortedEnd, next == null ? lag.committed() : next.offset()),
        end,
        lag.unread().recordCount() != 0 && abortedEnd < end && !mayBeMarker,
        isFuture ? -1 : lag.timeLagMs().orElse(-1),
        lag.status() == LagStatus.BELOW_START);
  }

  /**
   * Returns the totals. Call it once, after the last partition.
   *
   * @param wholeTopic whether all of the group's partitions were added
   */
  public LagSum finish(boolean wholeTopic) {
    if (wholeTopic && sum.isComplete()) {
      topic.addTotal(sampled, context.timeMs);
      LagForecast total = topic.forecast(context.timeMs);
      sum.judgeByTotal(polled == null ? total : polled.forecast(context.timeMs).orElse(total));
    }
    return sum;
  }

  /** Returns a poll's result. Call it once, after {@link #finish}. */
  TopicLag conclude() {
    boolean hasLeft =
        topic.addAssignments(key.topic(), assignments, sum.forecast().trend() == LagTrend.STALLED);
    return new TopicLag(
        key.group(),
        key.topic(),
        sum.hasKnownLag() ? sum.offsetLag() : -1,
        sum.hasKnownLag() && sum.partitionsWithoutRecordLag() == 0
            ? sum.recordLag()
            : UnreadRecords.UNCOUNTED,
        sum.maxTimeLagMs().orElse(-1),
        hasLeft ? LagForecast.UNKNOWN : sum.forecast(),
        new TopicLag.Assignment(
            assignments.memberCount() < 0 ? -1 : sum.partitionsAssigned(),
            sum.partitionsUncommitted(),
            sum.uncommittedBacklog()),
        topic.rules().finish(topic, sum, assignments.memberCount() != 0, hasLeft, context.timeMs));
  }

  /** Returns the lookups of a poll whose waiting records may be aborted. */
  List<LagLookup> possiblyAborted() {
    return possiblyAborted;
  }
}
