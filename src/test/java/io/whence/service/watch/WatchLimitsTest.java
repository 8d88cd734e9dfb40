package io.whence.service.watch;

import static io.whence.service.watch.WatchHarness.NOW;
import static io.whence.service.watch.WatchHarness.query;
import static io.whence.service.watch.WatchHarness.queryOf;
import static io.whence.service.watch.WatchHarness.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import io.grpc.Context;
import io.grpc.Status;
import io.whence.grpc.GrpcCalls;
import io.whence.grpc.RecordingCall;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.v1.ErrorReason;
import io.whence.v1.WatchProgress;
import io.whence.v1.WatchQuery;
import io.whence.v1.WatchTimestampResponse;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the validation, quotas, flow control and cleanup of watches. */
class WatchLimitsTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final WatchHarness harness;

  WatchLimitsTest() throws IOException {
    harness = new WatchHarness();
  }

  @AfterEach
  void close() throws IOException {
    harness.close();
  }

  @Test
  void cancelledWatch_releasesItsResourcesOnAWorkerThread() {
    harness.begin(query(NOW));
    assertThat(harness.watches.watchCount()).isEqualTo(1);
    assertThat(harness.watches.partitionCount()).isEqualTo(3);

    harness.call.cancel();

    assertThat(harness.source.watchCount()).isEqualTo(3);
    harness.workers.work();
    harness.assertNoResourcesLeaked();
    harness.append(0, NOW);
    assertThat(harness.call.messages()).hasSize(1);
  }

  @Test
  void watchCancelledWhileWorkerQueueIsFull_isReleasedOnLaterTimerTick() {
    harness.begin(query(NOW));
    harness.workers.fill(true);
    harness.call.cancel();
    harness.watches.tick(0);
    assertThat(harness.watches.watchCount()).isEqualTo(1);

    harness.workers.fill(false);
    harness.watches.tick(1);
    harness.workers.work();

    harness.assertNoResourcesLeaked();
  }

  @Test
  void watchCancelledBeforeItsFirstRun_releasesAllResources() {
    GrpcCalls.watch(harness.watches, harness.source, request(query(NOW)), harness.call);
    harness.call.cancel();
    harness.workers.work();

    assertThat(harness.call.messages()).isEmpty();
    harness.assertNoResourcesLeaked();
  }

  @Test
  void slowClient_receivesExactlyOneResultPerPartition() {
    harness.source.widen("wide", "t", 1_000);
    harness.call.take(1);
    harness.begin(queryOf("wide", NOW));
    harness.append(0, NOW);
    harness.append(1, NOW);
    harness.append(2, NOW);
    assertThat(harness.call.messages()).hasSize(1);

    for (int i = 0; i < 20; i++) {
      harness.call.take(100);
      harness.workers.work();
    }

    assertThat(harness.call.messages()).hasSize(1_002);
    assertThat(harness.call.messages().subList(1, 1_001))
        .extracting(event -> event.getPartition().getAnswer().getPartition())
        .doesNotHaveDuplicates();
    assertThat(harness.call.isCompleted()).isTrue();
    harness.assertNoResourcesLeaked();
  }

  @Test
  void clientStopsReading_watchFailsWithResourceExhausted() {
    harness.call.take(1);
    harness.begin(query(NOW));
    harness.watches.tick(0);
    harness.watches.tick(100 * SECOND);
    harness.append(0, NOW);
    harness.watches.tick(101 * SECOND);
    harness.watches.tick(130 * SECOND);
    assertThat(harness.call.failureCode()).isEmpty();

    harness.watches.tick(131 * SECOND);

    assertThat(harness.call.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    harness.assertNoResourcesLeaked();
  }

  @Test
  void clientThatKeepsReading_isNotTreatedAsStalled() {
    harness.call.take(1);
    harness.begin(query(NOW));
    harness.append(0, NOW);
    harness.append(1, NOW);
    harness.watches.tick(0);
    harness.call.take(1);
    harness.workers.work();
    harness.watches.tick(29 * SECOND);
    harness.watches.tick(31 * SECOND);

    assertThat(harness.call.failureCode()).isEmpty();
    assertThat(harness.call.messages()).hasSize(2);
  }

  @Test
  void progressEvents_areSentAtRequestedIntervalUntilWatchCompletes() {
    harness.begin(
        request(query(NOW)).toBuilder()
            .setProgressInterval(Duration.newBuilder().setSeconds(2))
            .build(),
        harness.call);
    harness.watches.tick(0);
    harness.append(0, NOW);
    harness.watches.tick(SECOND);
    harness.workers.work();
    assertThat(harness.call.messages()).hasSize(2);
    harness.watches.tick(2 * SECOND);
    harness.workers.work();

    assertThat(harness.call.messages().get(2).getProgress())
        .isEqualTo(WatchProgress.newBuilder().setReachedCount(1).setWaitingCount(2).build());
    harness.append(1, NOW);
    harness.append(2, NOW);
    assertThat(harness.call.isCompleted()).isTrue();
    harness.watches.tick(10 * SECOND);
    assertThat(harness.call.messages()).hasSize(6);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "0, 999999999", "-1, 0", "1, 2000000000"})
  void invalidProgressInterval_isRejected(long seconds, int nanos) {
    harness.begin(
        request(query(NOW)).toBuilder()
            .setProgressInterval(Duration.newBuilder().setSeconds(seconds).setNanos(nanos))
            .build(),
        harness.call);

    assertThat(harness.call.failureCode()).contains(Status.Code.INVALID_ARGUMENT);
    assertThat(harness.call.failure().orElseThrow()).hasMessageContaining("progress_interval: ");
    harness.assertNoResourcesLeaked();
  }

  @Test
  void partitionCountDiffersFromExpectedCount_watchIsRejected() {
    harness.begin(query(NOW, 0).toBuilder().setExpectPartitionCount(4).build());

    assertThat(harness.call.failureCode()).contains(Status.Code.FAILED_PRECONDITION);
    harness.assertNoResourcesLeaked();
  }

  @Test
  void watchOnUnknownTopic_failsWholeCallUnlessPartitionsAreListed() {
    WatchQuery unknown = queryOf("none", NOW);
    harness.begin(unknown);
    assertThat(harness.call.failureCode()).contains(Status.Code.NOT_FOUND);

    RecordingCall<WatchTimestampResponse> other = new RecordingCall<>();
    GrpcCalls.watch(
        harness.watches,
        harness.source,
        request(unknown.toBuilder().addPartitions(3).build()),
        other);
    harness.workers.work();

    assertThat(other.messages().get(1).getPartition().getAnswer().getError().getReason())
        .isEqualTo(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC);
    assertThat(other.isCompleted()).isTrue();
    harness.assertNoResourcesLeaked();
  }

  @Test
  void requestWithoutQueriesOrTargetTime_isRejected() {
    harness.begin();
    assertThat(harness.call.failure().orElseThrow())
        .hasMessageContaining("queries: specify at least one");

    RecordingCall<WatchTimestampResponse> other = new RecordingCall<>();
    GrpcCalls.watch(
        harness.watches,
        harness.source,
        request(WatchQuery.newBuilder().setTopic("t").build()),
        other);
    harness.workers.work();
    assertThat(other.failure().orElseThrow()).hasMessageContaining("queries[0].time: ");
    harness.assertNoResourcesLeaked();
  }

  @Test
  void connectionQuotaExceeded_rejectsOnlyThatConnectionsWatches() throws Exception {
    Context connectionContext =
        Context.current().withValue(GrpcCalls.CALLER, new Caller(null, new Connection()));
    harness.source.widen("wide", "t", 9_998);
    connectionContext.call(() -> startWatch(query(NOW)));
    RecordingCall<WatchTimestampResponse> wide =
        connectionContext.call(() -> startWatch(queryOf("wide", NOW)));
    RecordingCall<WatchTimestampResponse> second =
        connectionContext.call(() -> startWatch(query(NOW)));
    RecordingCall<WatchTimestampResponse> third =
        connectionContext.call(() -> startWatch(query(NOW)));
    RecordingCall<WatchTimestampResponse> other = startWatch(queryOf("wide", NOW));

    assertThat(wide.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(wide.failure().orElseThrow())
        .hasMessageContaining("connection would exceed its limit of 10000 watched partitions");
    assertThat(third.failure().orElseThrow())
        .hasMessageContaining("connection would exceed its limit of 2 watches");
    assertThat(other.failure()).isEmpty();
    second.cancel();
    harness.workers.work();
    assertThat(connectionContext.call(() -> startWatch(query(NOW))).failure()).isEmpty();
  }

  private RecordingCall<WatchTimestampResponse> startWatch(WatchQuery query) {
    RecordingCall<WatchTimestampResponse> call = new RecordingCall<>();
    harness.begin(request(query), call);
    return call;
  }

  @Test
  void serverWatchLimitExceeded_newWatchIsRejected() {
    for (int i = 0; i < 8; i++) {
      harness.begin(query(NOW));
    }
    RecordingCall<WatchTimestampResponse> third = new RecordingCall<>();

    GrpcCalls.watch(harness.watches, harness.source, request(query(NOW)), third);

    assertThat(third.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(harness.watches.watchCount()).isEqualTo(8);
  }

  @Test
  void serverPartitionLimitExceeded_newWatchIsRejected() {
    harness.source.widen("wide", "t", 10_000);
    for (int i = 0; i < 4; i++) {
      harness.begin(i < 3 ? queryOf("wide", NOW) : query(NOW));
    }
    RecordingCall<WatchTimestampResponse> second = new RecordingCall<>();

    GrpcCalls.watch(harness.watches, harness.source, request(queryOf("wide", NOW)), second);
    harness.workers.work();

    assertThat(second.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(harness.watches.partitionCount()).isEqualTo(3 * 10_000 + 3);
    assertThat(harness.source.watchCount()).isEqualTo(3 * 10_000 + 3);
  }

  @Test
  void workerQueueFullAtStart_rejectsTheWatch() {
    harness.workers.fill(true);

    GrpcCalls.watch(harness.watches, harness.source, request(query(NOW)), harness.call);

    assertThat(harness.call.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    harness.assertNoResourcesLeaked();
  }

  @Test
  void workerQueueFullAfterStart_retriesPartitionCheckOnLaterTimerTick() {
    harness.begin(query(NOW, 0));
    harness.workers.fill(true);
    harness.source.append("t", 0, NOW);
    harness.watches.tick(0);
    harness.workers.fill(false);
    assertThat(harness.call.messages()).hasSize(1);

    harness.watches.tick(1);
    harness.workers.work();

    assertThat(harness.call.isCompleted()).isTrue();
  }

  @Test
  void drain_closesAllWatchesAndRejectsNewOnes() {
    harness.begin(query(NOW));

    harness.watches.drain();

    assertThat(harness.call.failureCode()).contains(Status.Code.UNAVAILABLE);
    assertThat(harness.call.failure().orElseThrow())
        .hasMessageContaining("the server is shutting down");
    RecordingCall<WatchTimestampResponse> late = new RecordingCall<>();
    GrpcCalls.watch(harness.watches, harness.source, request(query(NOW)), late);
    assertThat(late.failureCode()).contains(Status.Code.UNAVAILABLE);
    harness.assertNoResourcesLeaked();
  }

  @Test
  void watchOnTenThousandPartitions_reportsEachPartitionOnce() {
    harness.source.widen("wide", "t", 10_000);
    harness.begin(queryOf("wide", NOW));
    assertThat(harness.source.watchCount()).isEqualTo(10_000);

    harness.append(0, NOW - 1);
    harness.append(1, NOW);
    assertThat(harness.call.messages()).hasSize(1 + 3_333);
    harness.append(2, NOW);
    harness.append(0, NOW);

    assertThat(harness.call.messages()).hasSize(10_002);
    assertThat(harness.call.messages().get(10_001).getDone().getReachedCount()).isEqualTo(10_000);
    harness.assertNoResourcesLeaked();
  }
}
