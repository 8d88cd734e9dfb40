package io.whence.bench.ondemand;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.GroupQuery;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.Position;
import io.whence.v1.ResetTarget;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.ScanOptions;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Queries over all partitions of a topic with one record per millisecond. Each query verifies its
 * result. A consumer group named after the topic has consumed half of it.
 *
 * @param records the records per partition
 */
record Queries(String topic, long records) {
  static final int PARTITIONS = 64;
  static final long FIRST_MS = 1_700_000_000_000L;

  private static final int WINDOW_RECORDS = 200;

  long committed() {
    return records / 2;
  }

  private long target() {
    return records / 10;
  }

  private static TimePoint timeOf(long offset) {
    return TimePoint.newBuilder().setEpochMs(FIRST_MS + offset).build();
  }

  Map<String, Consumer<ManagedChannel>> all() {
    return new TreeMap<>(
        Map.<String, Consumer<ManagedChannel>>of(
            "resolve",
            this::resolve,
            "offset-time",
            this::offsetTime,
            "window",
            this::window,
            "lag",
            this::lag,
            "reset plan",
            this::plan));
  }

  private void resolve(ManagedChannel channel) {
    var query =
        TimestampQuery.newBuilder()
            .setTopic(topic)
            .setPosition(Position.newBuilder().setAtOrAfter(timeOf(target())));
    assertThat(
            ResolverServiceGrpc.newBlockingStub(channel)
                .resolveTimestamp(ResolveTimestampRequest.newBuilder().addQueries(query).build())
                .getResults(0)
                .getAnswersList())
        .hasSize(PARTITIONS)
        .allMatch(result -> result.getOffset() == target());
  }

  private void offsetTime(ManagedChannel channel) {
    var request = ResolveOffsetRequest.newBuilder();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      request.addQueriesBuilder().setTopic(topic).setPartition(partition).addOffsets(target());
    }
    assertThat(
            ResolverServiceGrpc.newBlockingStub(channel)
                .resolveOffset(request.build())
                .getResultsList())
        .hasSize(PARTITIONS)
        .allMatch(
            result -> result.getAnswers(0).getRecord().getTimestampMs() == FIRST_MS + target());
  }

  private void window(ManagedChannel channel) {
    var request =
        ResolveWindowRequest.newBuilder().setScan(ScanOptions.newBuilder().setAllowBounded(true));
    request
        .addQueriesBuilder()
        .setTopic(topic)
        .setFrom(timeOf(target()))
        .setTo(timeOf(target() + WINDOW_RECORDS));
    assertThat(
            ResolverServiceGrpc.newBlockingStub(channel)
                .resolveWindow(request.build())
                .getResults(0)
                .getAnswersList())
        .hasSize(PARTITIONS)
        .allMatch(
            result ->
                result.getRange().getStartOffset() == target()
                    && result.getRecordCount() == WINDOW_RECORDS);
  }

  private void lag(ManagedChannel channel) {
    var request =
        GetGroupLagRequest.newBuilder().addQueries(GroupQuery.newBuilder().setGroup(topic));
    long unread = records - committed();
    assertThat(
            GroupOffsetsServiceGrpc.newBlockingStub(channel)
                .getGroupLag(request.build())
                .getResults(0)
                .getPartitionsList())
        .hasSize(PARTITIONS)
        .allMatch(lag -> lag.getOffsetLag() == unread && lag.getSpanMs() == unread - 1);
  }

  private void plan(ManagedChannel channel) {
    var request =
        PlanResetRequest.newBuilder()
            .setGroup(topic)
            .setTarget(ResetTarget.newBuilder().setAtOrAfter(timeOf(target())));
    assertThat(
            GroupOffsetsServiceGrpc.newBlockingStub(channel)
                .planReset(request.build())
                .getPartitionsList())
        .hasSize(PARTITIONS)
        .allMatch(plan -> plan.getPlannedOffset() == target());
  }
}
