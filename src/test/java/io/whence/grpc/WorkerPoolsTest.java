package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Durations;
import com.google.rpc.RetryInfo;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.resolve.LogResolver;
import io.whence.service.Operations;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallThreads;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.ManualWorkers;
import io.whence.service.call.OpenSources;
import io.whence.service.call.Operation;
import io.whence.service.call.WorkerPool;
import io.whence.source.SourceCatalog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on in-flight calls per worker pool, per connection and in total. */
class WorkerPoolsTest {
  private static final CallLimits LIMITS = new CallLimits(1, 1, 1, 8, 5, Duration.ofMinutes(2));
  private static final String LOOKUP = "ResolveTimestamp";
  private static final String WRITE = "CommitOffset";

  private final ManualWorkers workers = new ManualWorkers();
  private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);
  private final List<String> started = new ArrayList<>();
  private final Connection first = new Connection();
  private final Connection second = new Connection();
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

  @AfterEach
  void stopTimer() {
    timer.shutdownNow();
  }

  @ParameterizedTest
  @CsvSource({LOOKUP + ", " + WRITE, WRITE + ", " + LOOKUP})
  void oneWorkerPoolSaturated_callsForTheOtherPoolAreAdmitted(
      String saturatingRpc, String otherRpc) {
    for (int i = 0; i < 3; i++) {
      call(saturatingRpc, first);
      call(saturatingRpc, second);
    }

    RecordingCall<String> rejected = call(saturatingRpc, first);
    RecordingCall<String> admitted = call(otherRpc, first);
    workers.work(pool(otherRpc));

    assertThat(rejected.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(admitted.isCompleted()).isTrue();
    assertThat(started).containsExactly(otherRpc);
    workers.work();
    assertThat(dispatcher.callsInFlight()).isZero();
  }

  @Test
  void totalCallLimitReached_rejectsBothLookupsAndWrites() {
    for (int i = 0; i < 4; i++) {
      call(LOOKUP, first);
      call(WRITE, second);
    }

    assertThat(call(LOOKUP, second).failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(call(WRITE, new Connection()).failureCode())
        .contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(dispatcher.callsInFlight()).isEqualTo(8);
    assertThat(dispatcher.callsInFlight(WorkerPool.WRITES)).isEqualTo(4);
  }

  @Test
  void perConnectionCallLimitReached_rejectsCallsOnlyOnThatConnection() {
    for (int i = 0; i < 5; i++) {
      call(LOOKUP, first);
    }

    RecordingCall<String> sixth = call(LOOKUP, first);
    RecordingCall<String> otherConnectionCall = call(LOOKUP, second);
    workers.work();

    assertThat(sixth.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(sixth.failure().orElseThrow())
        .hasMessageContaining("connection has reached its limit of 5 calls");
    assertThat(otherConnectionCall.isCompleted()).isTrue();
    assertThat(call(LOOKUP, first).failureCode()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CreateTopic",
        "DeleteTopic",
        "Append",
        "TrimLog",
        "StartIndex",
        "DropIndex",
        "CommitOffset",
        "DeleteOffset",
        "DeleteGroup",
        "ApplyReset"
      })
  void mutations_useTheWritePool(String rpc) {
    assertThat(pool(rpc)).isEqualTo(WorkerPool.WRITES);
  }

  @ParameterizedTest
  @CsvSource({"0, 100", "50, 100", "2500, 2500", "60000, 10000"})
  void poolFull_rejectsCallWithRetryDelayBasedOnExpectedQueueTime(long waitMs, long retryMs)
      throws InvalidProtocolBufferException {
    workers.fill(true);
    workers.expectWait(TimeUnit.MILLISECONDS.toNanos(waitMs));

    RecordingCall<String> rejected = call(LOOKUP, first);

    assertThat(retryMs(rejected)).isEqualTo(retryMs);
    assertThat(dispatcher.callsInFlight()).isZero();
  }

  @Test
  void expectedQueueTimeExceedsDeadline_callIsRejectedBeforeQueueing() {
    workers.expectWait(TimeUnit.SECONDS.toNanos(90));

    RecordingCall<String> withoutDeadline = call(LOOKUP, first);
    RecordingCall<String> rejected =
        inContext(context(first).withDeadline(Deadline.after(60, TimeUnit.SECONDS), timer), LOOKUP);
    workers.work();

    assertThat(withoutDeadline.isCompleted()).isTrue();
    assertThat(rejected.failureCode()).contains(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(rejected.failure().orElseThrow()).hasMessageContaining("deadline would pass");
    assertThat(started).hasSize(1);
    assertThat(dispatcher.callsInFlight()).isZero();
  }

  @Test
  void callCancelledInTheQueue_neverStarts() {
    Context.CancellableContext context = context(first).withCancellation();
    RecordingCall<String> cancelled = inContext(context, LOOKUP);

    context.cancel(null);
    workers.work();

    assertThat(cancelled.failureCode()).contains(Status.Code.DEADLINE_EXCEEDED);
    assertThat(started).isEmpty();
  }

  private RecordingCall<String> call(String rpc, Connection connection) {
    return inContext(context(connection), rpc);
  }

  private static WorkerPool pool(String rpc) {
    try {
      String field = Character.toLowerCase(rpc.charAt(0)) + rpc.substring(1);
      return ((Operation<?, ?>)
              Operations.class.getField(field).get(GrpcCalls.operations(new LogResolver())))
          .pool();
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private static Context context(Connection connection) {
    return Context.ROOT.withValue(GrpcCalls.CALLER, new Caller(null, connection));
  }

  private RecordingCall<String> inContext(Context context, String rpc) {
    RecordingCall<String> call = new RecordingCall<>();
    context.run(
        () ->
            UnaryCall.run(
                dispatcher,
                new Operation.Pooled<String, String>(
                    rpc,
                    Permission.LOOKUP,
                    pool(rpc),
                    (request, scope) -> {
                      started.add(rpc);
                      return Uni.createFrom().item("done");
                    },
                    response -> 1),
                "request",
                call));
    return call;
  }

  private static long retryMs(RecordingCall<String> rejected)
      throws InvalidProtocolBufferException {
    for (Any detail :
        StatusProto.fromThrowable(rejected.failure().orElseThrow()).getDetailsList()) {
      if (detail.is(RetryInfo.class)) {
        return Durations.toMillis(detail.unpack(RetryInfo.class).getRetryDelay());
      }
    }
    throw new AssertionError("no RetryInfo in " + rejected.failure());
  }
}
