package io.whence.lag;

import io.whence.lag.PartitionProgress.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Appends the samples of one poll or call to a group's progress in a topic. Not thread-safe. */
final class TopicSampler {
  /**
   * Aborted records are ruled out after three fifths of the allowed delay, in time for an alert.
   */
  private static final int TOLERANCES_BEFORE_ABORT_CHECK = 3;

  private final List<PartitionProgress> committed = new ArrayList<>();
  private final List<Observation> observations = new ArrayList<>();
  private final Context context;
  private final Subject subject;
  private final TopicProgress topic;

  /**
   * The state that all topics of a poll or call share.
   *
   * @param timeMs when the committed offsets were read
   */
  record Context(LagForecaster samples, AbortedTails abortedTails, long timeMs) {}

  /** The group and topic to sample, with their current settings and members. */
  record Subject(
      LagForecaster.Key key, long allowedMs, Retention retention, Assignments assignments) {
    boolean isAssigned(LagLookup lookup) {
      return assignments.partitions().contains(lookup.partition());
    }

    LagForecaster.Log log(LagLookup lookup, PartitionLag lag) {
      return new LagForecaster.Log(lookup.partition(), lag.topicId(), key.isolation());
    }
  }

  TopicSampler(Context context, Subject subject) {
    this.context = context;
    this.subject = subject;
    topic = context.samples.track(subject.key, subject.allowedMs, context.timeMs);
  }

  TopicProgress topic() {
    return topic;
  }

  List<Observation> observations() {
    return observations;
  }

  /** Samples a partition if its lag is known, or if a member has yet to commit it. */
  Optional<Observation> add(LagLookup lookup, PartitionLag lag) {
    boolean awaitsCommit = lag.status() == LagStatus.NO_OFFSET && subject.isAssigned(lookup);
    if (!lag.status().isKnown() && !awaitsCommit) {
      return Optional.empty();
    }
    Sample sample =
        Sample.of(lag, context.abortedTails.end(lookup.partition(), lag), context.timeMs);
    synchronized (topic) {
      PartitionProgress progress = context.samples.track(topic, subject.log(lookup, lag), sample);
      topic.add(progress, sample);
      if (!awaitsCommit) {
        committed.add(progress);
      }
      LagForecast forecast = topic.forecast(progress, sample);
      var observation =
          new Observation(
              lookup, lag, sample, subject.retention, progress.idle(), forecast, progress.waitMs());
      observations.add(observation);
      return Optional.of(observation);
    }
  }

  /**
   * Samples the sum of the partitions, all of which must have been added, and returns its forecast.
   */
  LagForecast addTotal() {
    topic.addTotal(committed, context.timeMs);
    return topic.forecast(context.timeMs);
  }

  /**
   * Samples the members, after the partitions. {@code isComplete} is false if some of those are
   * missing.
   */
  void addAssignments(boolean isComplete) {
    topic
        .subscription()
        .add(subject.key.topic(), subject.assignments, observations, isComplete, context.timeMs);
  }

  /**
   * Returns the forecast to report, which claims that the group keeps up only if nothing suggests
   * otherwise.
   */
  LagForecast forecast(Observation partition) {
    boolean isDoubtful =
        partition.isNearRetention()
            || (partition.lag().mayBeMarker() && !topic.isCommitting(context.timeMs));
    LagForecast progress = partition.progress();
    return (isDoubtful && progress.keepsUp() ? LagForecast.UNKNOWN : progress)
        .withMargin(partition.margin());
  }

  /**
   * Returns the lookups whose records may be aborted, among the late partitions and the given ones.
   */
  List<LagLookup> possiblyAborted(Predicate<Observation> isSuspect) {
    return observations.stream()
        .filter(
            each ->
                context.abortedTails.needsCheck(
                    each.lookup().partition(), each.lag(), isLate(each) || isSuspect.test(each)))
        .map(Observation::lookup)
        .toList();
  }

  private boolean isLate(Observation partition) {
    long idleMs = partition.idle().ms();
    return partition.idle().isStuck()
        || idleMs > TOLERANCES_BEFORE_ABORT_CHECK * topic.pace().toleratedMs()
        || (idleMs > 0 && partition.isNearRetention());
  }
}
