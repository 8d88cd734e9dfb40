package io.whence.grpc;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import io.whence.reset.PlanLimits;
import io.whence.reset.ResetPlans;
import io.whence.resolve.PartitionResolver;
import io.whence.service.Operations;
import io.whence.service.access.AccessControl;
import io.whence.service.access.AccessRequest;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.CallThreads;
import io.whence.service.call.CallWorkers;
import io.whence.service.call.Caller;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.ManualEventLoop;
import io.whence.service.call.OpenSources;
import io.whence.service.call.Operation;
import io.whence.service.call.RequestContext;
import io.whence.service.call.SlicedTask;
import io.whence.service.call.WorkerPool;
import io.whence.service.encoding.EncodedMessage;
import io.whence.service.peer.Peers;
import io.whence.service.watch.WatchHarness;
import io.whence.service.watch.WatchLimits;
import io.whence.service.watch.Watches;
import io.whence.source.LogSource;
import io.whence.source.SourceCatalog;
import io.whence.testkit.BrokerWaits;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/** Drives the service layer through the gRPC adapters, without a server. */
public final class GrpcCalls {
  private static final CallWorkers NO_WORKERS =
      new CallWorkers() {
        @Override
        public void execute(WorkerPool pool, Object owner, Runnable task) {
          throw new RejectedExecutionException();
        }

        @Override
        public long expectedWaitNanos(WorkerPool pool, Object owner) {
          return 0;
        }
      };

  public static final Context.Key<Caller> CALLER = GrpcContexts.CALLER;

  private GrpcCalls() {}

  public static <R> void sliced(
      Dispatcher dispatcher, StreamObserver<R> observer, Function<CallScope, SlicedTask<R>> task) {
    UnaryCall.run(
        dispatcher,
        new Operation.Sliced<>("Test", Permission.LOOKUP, (request, scope) -> task.apply(scope)),
        "request",
        observer);
  }

  public static void watch(
      Watches watches,
      LogSource source,
      WatchTimestampRequest request,
      StreamObserver<WatchTimestampResponse> observer) {
    ServerStreamCall.run(
        dispatcher(new ManualEventLoop(), source),
        new Operation.Streaming<>("WatchTimestamp", Permission.LOOKUP, watches::watch),
        request,
        observer);
  }

  public static Dispatcher dispatcher(ManualEventLoop loop, LogSource source) {
    return new Dispatcher(
        loop.threads(),
        () -> Instant.ofEpochMilli(WatchHarness.NOW),
        new CallLimits(20_000, 1, 1, 1, 1, Duration.ofMinutes(2)),
        () -> new OpenSources(new SourceCatalog(List.of(source)), Map.of()),
        CallListener.NOOP);
  }

  public static RequestContext context() {
    return GrpcContexts.current();
  }

  public static Operations operations(PartitionResolver resolver) {
    InstantSource clock = InstantSource.system();
    return new Operations(
        resolver,
        new Watches(Runnable::run, resolver, clock, new WatchLimits(8, 8, Duration.ofMinutes(1))),
        new ResetPlans(new PlanLimits(Duration.ofMinutes(1), 1, 1), clock, new SecureRandom()),
        clock);
  }

  public static CallScope scope(
      String rpc, long nowMs, OpenSources sources, CallLimits limits, CallListener listener) {
    RequestContext context = GrpcContexts.current().withTimeout(limits.defaultDeadline());
    AccessRequest request =
        new AccessRequest(
            rpc, Permission.LOOKUP, AccessRequest.Kind.QUERY, Credentials.NONE, () -> "", "");
    return new CallScope(
        rpc,
        nowMs,
        context,
        sources,
        BrokerWaits.inline(context),
        limits,
        listener,
        AccessControl.NONE.authorize(request).join(),
        Peers.NONE,
        new CallThreads(NO_WORKERS, ManualEventLoop::new, System::nanoTime));
  }

  public static InputStream bytes(EncodedMessage message) {
    return new EncodedResponses.Marshaller().stream(message);
  }
}
