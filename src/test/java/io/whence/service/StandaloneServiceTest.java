package io.whence.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.smallrye.mutiny.Uni;
import io.whence.grpc.GrpcCalls;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.resolve.LogResolver;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.ManualEventLoop;
import io.whence.service.call.OpenSources;
import io.whence.service.call.Operation;
import io.whence.service.call.RequestContext;
import io.whence.service.encoding.EncodedMessage;
import io.whence.source.BrokerWait;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceCatalog;
import io.whence.testkit.ProbedSource;
import io.whence.testkit.StubLogSource;
import io.whence.v1.AppendRequest;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.LatestPosition;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import io.whence.v1.WindowQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the service layer without Quarkus or gRPC, against a broker whose responses the test
 * controls.
 */
class StandaloneServiceTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final int MAX_BROKER_WAITS = 256;

  private final ManualEventLoop loop = new ManualEventLoop();
  private final CompletableFuture<Void> brokerResponse = new CompletableFuture<>();
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private final Operations operations = GrpcCalls.operations(new LogResolver());
  @TempDir private Path directory;
  private ProbedSource leader;
  private Dispatcher dispatcher;

  @BeforeEach
  void open() throws IOException {
    leader = new ProbedSource(directory, NOW);
    leader.createTopic("t", 1);
    OpenSources sources = new OpenSources(new SourceCatalog(List.of(new Replica())), Map.of());
    dispatcher =
        new Dispatcher(
            loop.threads(),
            () -> Instant.ofEpochMilli(NOW),
            new CallLimits(10, 10, 10, 1000, 1000, Duration.ofHours(1)),
            () -> sources,
            CallListener.NOOP);
  }

  @AfterEach
  void close() throws IOException {
    brokerResponse.complete(null);
    loop.runAll();
    leader.close();
    assertThat(dispatcher.callsInFlight()).isZero();
  }

  @Test
  void everyRpcInProtoFiles_hasAnImplementation() throws IllegalAccessException {
    List<String> names = new ArrayList<>();
    for (var field : Operations.class.getFields()) {
      Object value = field.get(operations);
      names.add(
          value instanceof Operation<?, ?> unary
              ? unary.name()
              : ((Operation.Streaming<?, ?>) value).name());
    }
    assertThat(
            Stream.of(
                    ResolveWindowRequest.getDescriptor(),
                    GetHistogramRequest.getDescriptor(),
                    ListNodesRequest.getDescriptor(),
                    AppendRequest.getDescriptor(),
                    ExportRecordsRequest.getDescriptor(),
                    CommitOffsetRequest.getDescriptor())
                .flatMap(type -> type.getFile().getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .map(method -> method.getName()))
        .containsExactlyInAnyOrderElementsOf(names);
  }

  @Test
  void lookupWaitingForBroker_blocksNoThreadAndReturnsNewlyFetchedRecords() throws IOException {
    var window = window();
    var latest = latest();
    leader.append("t", 0, NOW);

    brokerResponse.complete(null);
    assertThat(window)
        .as(
            "the call must resume on a worker, not on the thread that completes the broker response")
        .isNotDone();
    assertThat(latest).isNotDone();
    loop.runAll();

    assertThat(
            ResolveWindowResponse.parseFrom(window.getNow(null).buffer())
                .getResults(0)
                .getAnswers(0)
                .getRecordCount())
        .isEqualTo(1);
    assertThat(
            ResolveTimestampResponse.parseFrom(latest.getNow(null).buffer())
                .getResults(0)
                .getAnswers(0)
                .getOffset())
        .isEqualTo(1);
  }

  @Test
  void cancellation_endsTheCallBeforeTheBrokerResponds() {
    var calls = List.of(window(), latest());

    cancelled.complete(null);
    loop.runAll();

    calls.forEach(call -> assertFailed(call, ErrorReason.DEADLINE_EXCEEDED));
  }

  @Test
  void workerQueueFullWhenBrokerResponds_windowLookupFailsButLatestOffsetLookupCompletes() {
    var window = window();
    var latest = latest();
    loop.workersAreFull = true;

    brokerResponse.complete(null);
    loop.runLoop();

    assertFailed(window, ErrorReason.OVERLOADED);
    assertThat(latest).isCompleted();
  }

  @Test
  void tooManyCallsWaitingForBroker_newCallsFailAsOverloadedUntilBrokerResponds() {
    for (int i = 0; i < MAX_BROKER_WAITS; i++) {
      assertThat(window()).isNotDone();
    }
    assertFailed(window(), ErrorReason.OVERLOADED);

    brokerResponse.complete(null);

    assertThat(window()).isCompleted();
  }

  private static void assertFailed(CompletableFuture<?> call, ErrorReason reason) {
    assertThatThrownBy(() -> call.getNow(null))
        .cause()
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private CompletableFuture<EncodedMessage> window() {
    return call(
        operations.resolveWindow,
        ResolveWindowRequest.newBuilder()
            .addQueries(
                WindowQuery.newBuilder()
                    .setTopic("t")
                    .setFrom(TimePoint.newBuilder().setEpochMs(NOW))
                    .setTo(TimePoint.newBuilder().setEpochMs(NOW + 1)))
            .build());
  }

  private CompletableFuture<EncodedMessage> latest() {
    return call(
        operations.resolveTimestamp,
        ResolveTimestampRequest.newBuilder()
            .addQueries(
                TimestampQuery.newBuilder()
                    .setTopic("t")
                    .setPosition(
                        Position.newBuilder().setLatest(LatestPosition.getDefaultInstance())))
            .build());
  }

  private <Q, R> CompletableFuture<R> call(Operation<Q, R> operation, Q request) {
    RequestContext context =
        new RequestContext(
            new Caller(null, new Connection()), OptionalLong.empty(), new ManualSignal());
    CompletableFuture<R> response =
        dispatcher.call(operation, request, context).subscribeAsCompletionStage();
    loop.runAll();
    return response;
  }

  private final class ManualSignal implements RequestContext.Signal {
    @Override
    public boolean isCancelled() {
      return cancelled.isDone();
    }

    @Override
    public Runnable onCancel(Runnable action) {
      var registration = cancelled.thenRun(action);
      return () -> registration.cancel(false);
    }
  }

  private final class Replica extends StubLogSource {
    Replica() {
      super("replica");
    }

    @Override
    public boolean isFollower() {
      return true;
    }

    @Override
    public PartitionLogs logs(String topic) {
      return leader.logs(topic);
    }

    @Override
    public Uni<Map<TopicPartition, WhenceException>> catchUp(
        Collection<TopicPartition> partitions, BrokerWait wait) {
      return wait.await(Duration.ofHours(1), () -> brokerResponse, List::of).replaceWith(Map.of());
    }
  }
}
