package io.whence.lag;

import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.UnreadRecords;
import java.util.Map;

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
    TopicLagSum sum = sample(polls, nowMs, assignments);
    for (LagLookup lookup : sum.possiblyAborted()) {
      abortedTails.add(lookup.partition(), topic.lag(lookup.partition().partition(), true));
    }
    return sum.conclude();
  }

  void call(long nowMs, Assignments assignments) {
    var unused = sample(calls, nowMs, assignments);
  }

  private TopicLagSum sample(LagForecaster samples, long nowMs, Assignments assignments) {
    var context = new TopicLagSum.Context(samples, polls, abortedTails, nowMs);
    var key = new LagForecaster.Key(scenario.name(), "t", IsolationLevel.READ_UNCOMMITTED);
    var sum = new TopicLagSum(context, key, scenario.allowedMs(), retention, assignments);
    for (int partition = 0; partition < scenario.partitions(); partition++) {
      var unused = sum.add(Lags.lookup(partition), topic.lag(partition, false));
    }
    if (scenario.kind() == Scenario.Kind.IDLE_WITHOUT_COMMIT && assignments.memberCount() > 0) {
      var idle =
          new PartitionLag(
              LagStatus.NO_OFFSET, -1, new LogBounds(0, 500), UnreadRecords.NONE, nowMs);
      var unused = sum.add(Lags.lookup(scenario.partitions()), idle);
    }
    var unused = sum.finish(true);
    return sum;
  }
}
