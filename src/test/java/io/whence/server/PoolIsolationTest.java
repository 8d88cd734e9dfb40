package io.whence.server;

import static io.whence.server.ResolverServiceTest.atOrAfter;
import static io.whence.server.ResolverServiceTest.query;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.whence.app.server.GrpcServerHandle;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.WorkerPool;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.CommitEntry;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.RecordData;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TrimEntry;
import io.whence.v1.TrimLogRequest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that, under overload, lookups and writes do not starve each other, and that one connection
 * does not starve the others.
 */
@QuarkusTest
@TestProfile(ServerTestProfile.class)
class PoolIsolationTest {
  private static final int CAPACITY = ServerTestProfile.THREADS + ServerTestProfile.QUEUE;
  private static final String QUIET = "quiet";

  @Inject GrpcServerHandle server;
  @Inject FakeResolver resolver;
  @Inject Dispatcher dispatcher;

  private Client busyClient;
  private Client secondBusyClient;
  private Client quietClient;

  @BeforeEach
  void closeGates() {
    busyClient = new Client(server.port());
    secondBusyClient = new Client(server.port());
    quietClient = new Client(server.port());
    createOnce(FakeResolver.GATE);
    createOnce(FakeSource.GATED_TRIMS);
    createOnce(QUIET);
    resolver.gate.close();
    FakeSource.TRIMS.close();
  }

  @AfterEach
  void openGates() throws InterruptedException {
    resolver.gate.open();
    FakeSource.TRIMS.open();
    await(() -> dispatcher.callsInFlight() == 0);
    busyClient.close();
    secondBusyClient.close();
    quietClient.close();
  }

  @Test
  void lookupThreadPoolFull_writesAreStillServed() {
    List<ListenableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < CAPACITY; i++) {
      calls.add(
          ResolverServiceGrpc.newFutureStub(busyClientFor(i).channel).resolveTimestamp(gated()));
      int waiting = i + 1;
      await(() -> dispatcher.callsInFlight(WorkerPool.LOOKUPS) == waiting);
      int busy = Math.min(waiting, ServerTestProfile.THREADS);
      await(() -> resolver.waiting.get() == busy);
    }

    assertOverloaded(() -> quietClient.resolver.resolveTimestamp(gated()));
    assertThat(
            quietClient
                .log
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .append(append())
                .getResults(0)
                .hasRange())
        .isTrue();
    assertThat(
            quietClient
                .groups
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .commitOffset(commit())
                .getResults(0)
                .hasError())
        .isFalse();
    assertThat(calls).noneMatch(ListenableFuture::isDone);
  }

  @Test
  void writeThreadPoolFull_lookupsAreStillServed() {
    List<ListenableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < CAPACITY; i++) {
      calls.add(LogServiceGrpc.newFutureStub(busyClientFor(i).channel).trimLog(trim()));
      int waiting = i + 1;
      await(() -> dispatcher.callsInFlight(WorkerPool.WRITES) == waiting);
      int busy = Math.min(waiting, ServerTestProfile.THREADS);
      await(() -> FakeSource.TRIMS_WAITING.get() == busy);
    }

    assertOverloaded(() -> quietClient.log.append(append()));
    assertThat(
            quietClient
                .resolver
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .resolveTimestamp(
                    ResolveTimestampRequest.newBuilder()
                        .addQueries(query(QUIET, atOrAfter(ServerTestProfile.NOW_MS), 0))
                        .build())
                .getResultsCount())
        .isEqualTo(1);
    assertThat(calls).noneMatch(ListenableFuture::isDone);
  }

  @Test
  void connectionAtConcurrentCallLimit_newCallsAreRejectedOnlyOnThatConnection() throws Exception {
    for (int i = 0; i < ServerTestProfile.CALLS_PER_CONNECTION; i++) {
      ListenableFuture<?> unused =
          ResolverServiceGrpc.newFutureStub(busyClient.channel).resolveTimestamp(gated());
    }
    await(() -> dispatcher.callsInFlight() == ServerTestProfile.CALLS_PER_CONNECTION);

    assertOverloaded(() -> busyClient.resolver.resolveTimestamp(gated()));
    assertOverloaded(() -> busyClient.log.append(append()));
    ListenableFuture<?> admitted =
        ResolverServiceGrpc.newFutureStub(quietClient.channel).resolveTimestamp(gated());
    await(() -> dispatcher.callsInFlight() == ServerTestProfile.CALLS_PER_CONNECTION + 1);
    resolver.gate.open();

    assertThat(admitted.get(60, TimeUnit.SECONDS)).isNotNull();
  }

  private Client busyClientFor(int number) {
    return number % 2 == 0 ? busyClient : secondBusyClient;
  }

  private static void assertOverloaded(Runnable call) {
    StatusRuntimeException failure = Client.failure(call);
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(Client.reason(failure)).isEqualTo("OVERLOADED");
    assertThat(Client.detail(failure, RetryInfo.class).hasRetryDelay()).isTrue();
  }

  private static ResolveTimestampRequest gated() {
    return ResolveTimestampRequest.newBuilder()
        .addQueries(query(FakeResolver.GATE, atOrAfter(ServerTestProfile.NOW_MS), 0))
        .build();
  }

  private static TrimLogRequest trim() {
    return TrimLogRequest.newBuilder()
        .addEntries(TrimEntry.newBuilder().setTopic(FakeSource.GATED_TRIMS).setBeforeOffset(0))
        .build();
  }

  private static AppendRequest append() {
    return AppendRequest.newBuilder()
        .addEntries(
            AppendEntry.newBuilder()
                .setTopic(QUIET)
                .addRecords(RecordData.newBuilder().setTimestampMs(ServerTestProfile.NOW_MS)))
        .build();
  }

  private static CommitOffsetRequest commit() {
    return CommitOffsetRequest.newBuilder()
        .addEntries(
            CommitEntry.newBuilder().setGroup("pool-isolation").setTopic(QUIET).setNextOffset(0))
        .build();
  }

  private void createOnce(String name) {
    if (busyClient.log.listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsList().stream()
        .noneMatch(topic -> topic.getTopic().equals(name))) {
      busyClient.topic(name, 1);
    }
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(60))
        .until(condition);
  }
}
