package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallThreads;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.ManualWorkers;
import io.whence.service.call.OpenSources;
import io.whence.service.call.Operation;
import io.whence.service.call.WorkerPool;
import io.whence.source.SourceCatalog;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DispatcherTest {
  private static final CallLimits LIMITS = new CallLimits(1, 1, 1, 1, 1, Duration.ofMinutes(2));

  private final ManualWorkers workers = new ManualWorkers();
  private final CompletableFuture<String> handlerResult = new CompletableFuture<>();
  private final RecordingCall<String> call = new RecordingCall<>();
  private final Dispatcher dispatcher =
      new Dispatcher(
          new CallThreads(
              workers,
              () -> {
                throw new IllegalStateException("no event loop in this test");
              },
              () -> 0),
          () -> Instant.EPOCH,
          LIMITS,
          () -> new OpenSources(new SourceCatalog(List.of()), Map.of()),
          CallListener.NOOP);

  @ParameterizedTest
  @CsvSource({"0, 0", "64, 0", "65, 1", "10000, 1"})
  void asyncResponseWithMoreThan64Results_isSentFromWorkerThread(int results, int queued) {
    start(results);

    handlerResult.complete("done");

    assertThat(workers.waiting(WorkerPool.LOOKUPS)).isEqualTo(queued);
    assertThat(call.isCompleted()).isEqualTo(queued == 0);
    workers.work();
    assertResponded();
    assertThat(dispatcher.callsInFlight()).isZero();
  }

  @Test
  void largeResponseWhenWorkerPoolIsFull_isSentFromThreadThatCompletedTheFuture() {
    start(65);
    workers.fill(true);

    handlerResult.complete("done");

    assertResponded();
    assertThat(dispatcher.callsInFlight()).isZero();
  }

  @Test
  void largeResponseCompletedOnWorkerThread_isSentFromTheSameThread() {
    handlerResult.complete("done");

    start(10_000);

    assertThat(workers.waiting(WorkerPool.LOOKUPS)).isZero();
    assertResponded();
  }

  @Test
  void asyncHandlerFailure_isSentWithoutUsingTheWorkerPool() {
    start(10_000);

    handlerResult.completeExceptionally(CallErrors.internal());

    assertThat(workers.waiting(WorkerPool.LOOKUPS)).isZero();
    assertThat(call.failureCode()).contains(Status.Code.INTERNAL);
  }

  private void start(int results) {
    UnaryCall.run(
        dispatcher,
        new Operation.Pooled<String, String>(
            "Test",
            Permission.LOOKUP,
            WorkerPool.LOOKUPS,
            (request, scope) -> Uni.createFrom().completionStage(handlerResult),
            response -> results),
        "request",
        call);
    workers.work();
  }

  private void assertResponded() {
    assertThat(call.messages()).containsExactly("done");
    assertThat(call.isCompleted()).isTrue();
  }
}
