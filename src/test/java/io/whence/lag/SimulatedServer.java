package io.whence.lag;

import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.UnreadRecords;
import java.util.Map;
import java.util.function.BiConsumer;

/** The lag state of one run of a server, for one group on a {@link SimulatedTopic}. */
final class SimulatedServer {
  private final LagForecaster polls = new LagForecaster(10_000);
  private final LagForecaster calls = new LagForecaster(10_000);
  private final AbortedTails abortedTails = new AbortedTails(10_000);
  private final Scenario scenario;
  private final SimulatedTopic topic;
  private final Retention retention;

  SimulatedServer(Scenario scenario, SimulatedTopic topic) {
    this.scenario = scenario;
    this.topic = topic;
    retention = Retention.of(Map.of("retention.ms", Long.toString(scenario.retentionMs())));
  }

  TopicLag poll(long nowMs, Assignments assignments) {
    var sum =
        new TopicPoll(new TopicSampler.Context(polls, abortedTails, nowMs), subject(assignments));
    addPartitions(sum::add, nowMs, assignments);
    TopicLag lag = sum.finish().orElseThrow();
    for (LagLookup lookup : sum.possiblyAborted()) {
      abortedTails.add(lookup.partition(), topic.lag(lookup.partition().partition(), true));
    }
    return lag;
  }

  void call(long nowMs, Assignments assignments) {
    var sum =
        new TopicCall(
            new TopicSampler.Context(calls, abortedTails, nowMs), subject(assignments), polls);
    addPartitions(sum::add, nowMs, assignments);
    var unused = sum.finish(true);
  }

  private TopicSampler.Subject subject(Assignments assignments) {
    var key = new LagForecaster.Key(scenario.name(), "t", IsolationLevel.READ_UNCOMMITTED);
    return new TopicSampler.Subject(key, scenario.allowedMs(), retention, assignments);
  }

  private void addPartitions(
      BiConsumer<LagLookup, PartitionLag> sum, long nowMs, Assignments assignments) {
    for (int partition = 0; partition < scenario.partitions(); partition++) {
      sum.accept(Lags.lookup(partition), topic.lag(partition, false));
    }
    if (scenario.kind() == Scenario.Kind.IDLE_WITHOUT_COMMIT && assignments.mayHaveMembers()) {
      var idle =
          new PartitionLag(
              LagStatus.NO_OFFSET, -1, new LogBounds(0, 500), UnreadRecords.NONE, nowMs);
      sum.accept(Lags.lookup(scenario.partitions()), idle);
    }
  }
}
