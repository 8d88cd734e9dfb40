package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.TimeWindow;
import io.whence.model.TopicPartition;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import io.whence.v1.OffsetAnswer;
import io.whence.v1.Origin;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ScanOptions;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.WindowAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Sends random lookups for one idle partition over gRPC and compares them with brute force. */
final class CoverageOracle {
  private static final int QUERIES = 12;

  private final Client client;
  private final TopicPartition partition;
  private final BruteForce truth;
  private final Random random;
  private final Map<String, Integer> counts;
  private final IsolationLevel isolation;
  private final CoverageTruth expected;
  private final ScanOptions.Builder scan = ScanOptions.newBuilder();

  /** Picks an isolation level and scan options. Results are added to {@code counts} by kind. */
  CoverageOracle(
      Client client,
      TopicPartition partition,
      BruteForce truth,
      Random random,
      Map<String, Integer> counts) {
    this.client = client;
    this.partition = partition;
    this.truth = truth;
    this.random = random;
    this.counts = counts;
    this.isolation =
        random.nextBoolean() ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    this.expected = CoverageTruth.of(truth, isolation);
    if (random.nextBoolean()) {
      scan.setMaxBytes(1L << random.nextInt(18)).setAllowBounded(random.nextInt(4) > 0);
    }
  }

  /**
   * Runs lookups for timestamps and offsets in the newest part of the log. {@code share} is that
   * part's fraction of the records.
   */
  void check(double share) {
    List<OracleRecord> data = truth.visible(IsolationLevel.READ_UNCOMMITTED);
    List<OracleRecord> sample =
        random
            .ints(QUERIES, (int) (data.size() * (1 - share)), data.size())
            .mapToObj(data::get)
            .toList();
    List<Long> times =
        sample.stream().map(record -> record.timestampMs() + random.nextInt(3) - 1).toList();
    checkPositions(times);
    checkWindows(
        times.stream()
            .map(ms -> new TimeWindow(ms, ms + 1 + random.nextInt(1 << random.nextInt(23))))
            .toList());
    checkOffsets(sample.stream().map(record -> record.offset() + random.nextInt(2)).toList());
  }

  private void checkPositions(List<Long> times) {
    var request =
        ResolveTimestampRequest.newBuilder()
            .setAllowUnusualTime(true)
            .setSource("prod")
            .setIsolationLevel(level())
            .setScan(scan);
    List<Position> positions = new ArrayList<>();
    for (long ms : times) {
      positions.addAll(
          List.of(
              new Position.AtOrAfter(ms), new Position.AtOrBefore(ms), new Position.AllAfter(ms)));
      addQuery(request).setAtOrAfter(time(ms));
      addQuery(request).setAtOrBefore(time(ms));
      addQuery(request).setAllAfter(time(ms));
    }
    var response = client.resolver.resolveTimestamp(request.build());
    for (int i = 0; i < positions.size(); i++) {
      checkPosition(positions.get(i), times.get(i / 3), response.getResults(i).getAnswers(0));
    }
  }

  private void checkPosition(Position position, long targetMs, TimestampAnswer actual) {
    if (actual.hasError()) {
      recordFailure(actual.getError());
      return;
    }
    expected.assertPosition(position, targetMs, actual);
    count(actual.getOrigin(), actual.hasBounded());
  }

  private io.whence.v1.Position.Builder addQuery(ResolveTimestampRequest.Builder request) {
    return request
        .addQueriesBuilder()
        .setTopic(partition.topic())
        .addPartitions(partition.partition())
        .getPositionBuilder();
  }

  private void checkWindows(List<TimeWindow> windows) {
    var request =
        ResolveWindowRequest.newBuilder()
            .setAllowUnusualTime(true)
            .setSource("prod")
            .setIsolationLevel(level())
            .setScan(scan);
    for (TimeWindow window : windows) {
      request
          .addQueriesBuilder()
          .setTopic(partition.topic())
          .addPartitions(partition.partition())
          .setFrom(time(window.fromMs()))
          .setTo(time(window.toMs()));
    }
    var response = client.resolver.resolveWindow(request.build());
    for (int i = 0; i < windows.size(); i++) {
      checkWindow(windows.get(i), response.getResults(i).getAnswers(0));
    }
  }

  private void checkWindow(TimeWindow window, WindowAnswer actual) {
    if (actual.hasError()) {
      recordFailure(actual.getError());
      return;
    }
    expected.assertWindow(window, actual);
    count(actual.getOrigin(), actual.hasBounded());
  }

  private void checkOffsets(List<Long> offsets) {
    var request = ResolveOffsetRequest.newBuilder().setSource("prod").setIsolationLevel(level());
    request
        .addQueriesBuilder()
        .setTopic(partition.topic())
        .setPartition(partition.partition())
        .addAllOffsets(offsets);
    var result = client.resolver.resolveOffset(request.build()).getResults(0);
    assertThat(result.getAnswersList()).as("%s", result.getError()).hasSameSizeAs(offsets);
    for (OffsetAnswer actual : result.getAnswersList()) {
      expected.assertOffset(actual);
      count(actual.getOrigin(), false);
    }
  }

  /** Counts a failed lookup, and asserts that a lowered scan limit caused the failure. */
  private void recordFailure(PartitionError error) {
    assertThat(scan.hasMaxBytes()).as("%s", error).isTrue();
    assertThat(error.getReason().name())
        .as("%s", error)
        .isIn("ERROR_REASON_NOT_FOLLOWED", "ERROR_REASON_NOT_READY");
    counts.merge("over budget", 1, Integer::sum);
  }

  private void count(Origin origin, boolean bounded) {
    assertThat(!bounded || scan.getAllowBounded()).as("bounded only on request").isTrue();
    String exact = origin == Origin.ORIGIN_BROKER ? "broker" : "index";
    counts.merge(bounded ? "bounded" : exact, 1, Integer::sum);
    counts.merge("results", 1, Integer::sum);
  }

  private io.whence.v1.IsolationLevel level() {
    return io.whence.v1.IsolationLevel.valueOf("ISOLATION_LEVEL_" + isolation);
  }

  private static TimePoint time(long epochMs) {
    return TimePoint.newBuilder().setEpochMs(epochMs).build();
  }
}
