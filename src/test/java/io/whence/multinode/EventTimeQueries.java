package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.server.CoverageTruth;
import io.whence.testkit.BruteForce;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TimePoint;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Compares one node's results for a topic with brute force, and checks that each response reports
 * the event time setting.
 *
 * @param spec the expected event time setting, or empty for record timestamps
 * @param logs the brute-force reference of each partition
 */
record EventTimeQueries(
    Node node,
    String source,
    String topic,
    String spec,
    List<BruteForce> logs,
    IsolationLevel isolation) {

  /**
   * Checks every kind of query. A consumer group named after the topic must have committed an
   * offset in every partition.
   */
  void assertAll(Random random, long fromMs, long toMs) {
    long ms = random.nextLong(fromMs, toMs);
    TimeWindow window = new TimeWindow(ms, ms + 1 + random.nextLong((toMs - fromMs) / 4));
    assertPositions(ms);
    assertWindow(window);
    assertHistogram(window);
    assertOffsets(random);
    assertLag();
    assertPlan(ms);
  }

  private void assertPositions(long ms) {
    var request = ResolveTimestampRequest.newBuilder().setSource(source).setIsolationLevel(level());
    request.addQueriesBuilder().setTopic(topic).getPositionBuilder().setAtOrAfter(at(ms));
    request.addQueriesBuilder().setTopic(topic).getPositionBuilder().setAtOrBefore(at(ms));
    request.addQueriesBuilder().setTopic(topic).getPositionBuilder().setAllAfter(at(ms));
    List<Position> positions =
        List.of(new Position.AtOrAfter(ms), new Position.AtOrBefore(ms), new Position.AllAfter(ms));
    var response = node.resolver().resolveTimestamp(request.build());
    assertThat(response.getEventTimesMap()).isEqualTo(expectedEventTimes());
    for (int i = 0; i < positions.size(); i++) {
      for (int p = 0; p < logs.size(); p++) {
        expected(p).assertPosition(positions.get(i), ms, response.getResults(i).getAnswers(p));
      }
    }
  }

  private void assertWindow(TimeWindow window) {
    var request = ResolveWindowRequest.newBuilder().setSource(source).setIsolationLevel(level());
    request
        .addQueriesBuilder()
        .setTopic(topic)
        .setFrom(at(window.fromMs()))
        .setTo(at(window.toMs()));
    var response = node.resolver().resolveWindow(request.build());
    assertThat(response.getEventTimesMap()).isEqualTo(expectedEventTimes());
    for (int p = 0; p < logs.size(); p++) {
      expected(p).assertWindow(window, response.getResults(0).getAnswers(p));
    }
  }

  private void assertHistogram(TimeWindow window) {
    var response =
        HistogramServiceGrpc.newBlockingStub(node.resolver().getChannel())
            .withDeadlineAfter(1, TimeUnit.MINUTES)
            .getHistogram(
                GetHistogramRequest.newBuilder()
                    .setSource(source)
                    .setIsolationLevel(level())
                    .setTopic(topic)
                    .setFrom(at(window.fromMs()))
                    .setTo(at(window.toMs()))
                    .setMaxBuckets(5)
                    .build());
    assertThat(response.getEventTime()).isEqualTo(spec);
    assertThat(response.getIncompleteBuckets()).isZero();
    TimeBuckets buckets = new TimeBuckets(window.fromMs(), window.toMs(), response.getBucketMs());
    for (int p = 0; p < logs.size(); p++) {
      expected(p).assertHistogram(buckets, response.getPartitions(p));
    }
  }

  private void assertOffsets(Random random) {
    var request = ResolveOffsetRequest.newBuilder().setSource(source).setIsolationLevel(level());
    for (int p = 0; p < logs.size(); p++) {
      long offset = random.nextLong(logs.get(p).bounds(isolation).endOffset());
      request.addQueriesBuilder().setTopic(topic).setPartition(p).addOffsets(offset);
    }
    var response = node.resolver().resolveOffset(request.build());
    assertThat(response.getEventTimesMap()).isEqualTo(expectedEventTimes());
    for (int p = 0; p < logs.size(); p++) {
      expected(p).assertOffset(response.getResults(p).getAnswers(0));
    }
  }

  private void assertLag() {
    var request = GetGroupLagRequest.newBuilder().setSource(source).setIsolationLevel(level());
    request.addQueriesBuilder().setGroup(topic);
    var response = node.groups().getGroupLag(request.build());
    assertThat(response.getEventTimesMap()).isEqualTo(expectedEventTimes());
    for (int p = 0; p < logs.size(); p++) {
      expected(p).assertLag(response.getResults(0).getPartitions(p));
    }
  }

  private void assertPlan(long ms) {
    var request =
        PlanResetRequest.newBuilder().setSource(source).setIsolationLevel(level()).setGroup(topic);
    request.getTargetBuilder().setAtOrAfter(at(ms));
    var response = node.groups().planReset(request.build());
    assertThat(response.getEventTimesMap()).isEqualTo(expectedEventTimes());
    for (int p = 0; p < logs.size(); p++) {
      expected(p).assertPlanned(new Position.AtOrAfter(ms), response.getPartitions(p));
    }
  }

  private Map<String, String> expectedEventTimes() {
    return spec.isEmpty() ? Map.of() : Map.of(topic, spec);
  }

  private CoverageTruth expected(int partition) {
    return CoverageTruth.of(logs.get(partition), isolation);
  }

  private io.whence.v1.IsolationLevel level() {
    return io.whence.v1.IsolationLevel.valueOf("ISOLATION_LEVEL_" + isolation);
  }

  static TimePoint at(long ms) {
    return TimePoint.newBuilder().setEpochMs(ms).build();
  }
}
