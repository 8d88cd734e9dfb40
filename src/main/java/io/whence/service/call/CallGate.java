package io.whence.service.call;

import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.operators.AbstractMulti;
import io.smallrye.mutiny.operators.multi.MultiOperatorProcessor;
import io.smallrye.mutiny.subscription.MultiSubscriber;
import io.smallrye.mutiny.subscription.SerializedSubscriber;
import io.whence.service.access.AccessControl;
import io.whence.service.access.AccessRequest;
import io.whence.service.access.CallAccess;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the access checks for {@link Dispatcher}: once before each request, and periodically while a
 * stream is open. Thread-safe; never blocks.
 */
final class CallGate {
  private static final Duration REAUTHORIZATION_INTERVAL = Duration.ofSeconds(1);

  private final AccessControl control;
  private final CallThreads threads;
  private final CallListener listener;

  CallGate(AccessControl control, CallThreads threads, CallListener listener) {
    this.control = control;
    this.threads = threads;
    this.listener = listener;
  }

  /**
   * Authorizes a request and counts it against the principal's rate limit. Then runs {@code work}
   * on the calling event loop.
   */
  <R> Uni<R> call(
      AccessRequest request, RequestContext context, Function<CallAccess, Uni<R>> work) {
    CompletableFuture<CallAccess> decision = control.authorize(request);
    if (decision.isDone()) {
      return work.apply(enforceRateLimit(request, decision.join()));
    }
    return Uni.createFrom()
        .completionStage(decision.copy().orTimeout(context.remainingNanos(), TimeUnit.NANOSECONDS))
        .emitOn(threads.currentLoop().get())
        .chain(access -> work.apply(enforceRateLimit(request, access)));
  }

  /**
   * Like {@link #call}, but also fails the stream when its credential expires or a permission that
   * it uses is revoked.
   */
  <R> Multi<R> stream(
      AccessRequest request, RequestContext context, Function<CallAccess, Multi<R>> work) {
    if (!control.hasPolicy()) {
      return work.apply(control.authorize(request).join());
    }
    return call(request, context, access -> Uni.createFrom().item(access))
        .onItem()
        .transformToMulti(access -> withAccessChecks(request, access, work.apply(access)));
  }

  /**
   * Adds periodic access checks to a stream. Unlike Mutiny's merge operator, this method does not
   * prefetch items, so the client's flow control still applies.
   */
  private <R> Multi<R> withAccessChecks(AccessRequest request, CallAccess access, Multi<R> events) {
    return new AbstractMulti<>() {
      @Override
      public void subscribe(MultiSubscriber<? super R> subscriber) {
        InterruptibleStream<R> stream = new InterruptibleStream<>(subscriber);
        PeriodicAccessCheck periodicCheck =
            new PeriodicAccessCheck(
                request, currentAccess -> currentAccess.repeatChecksOf(access), stream::interrupt);
        events.onTermination().invoke(periodicCheck::close).subscribe().withSubscriber(stream);
        periodicCheck.schedule();
      }
    };
  }

  /**
   * Authorizes a client stream immediately and then periodically, and returns an action that stops
   * the checks. See {@link Dispatcher#superviseStream}.
   */
  Runnable supervise(AccessRequest request, Runnable onAllowed, Consumer<Throwable> onDenied) {
    if (!control.hasPolicy()) {
      onAllowed.run();
      return () -> {};
    }
    AtomicBoolean started = new AtomicBoolean();
    PeriodicAccessCheck periodicCheck =
        new PeriodicAccessCheck(
            request,
            currentAccess -> {
              if (!started.getAndSet(true)) {
                onAllowed.run();
              }
            },
            onDenied);
    periodicCheck.reauthorize();
    return periodicCheck::close;
  }

  private CallAccess enforceRateLimit(AccessRequest request, CallAccess access) {
    long waitNanos = access.throttle(threads.nanoClock());
    if (waitNanos > 0) {
      listener.onOverload(request.rpc());
      throw Overload.error("this principal has exceeded its rate limit", waitNanos);
    }
    return access;
  }

  /**
   * Periodically authorizes a stream on its event loop, until authorization fails or {@link #close}
   * is called.
   */
  private final class PeriodicAccessCheck {
    private final EventLoop loop = threads.currentLoop().get();
    private final AccessRequest request;
    private final Consumer<CallAccess> onAuthorized;
    private final Consumer<Throwable> onDenied;
    private volatile boolean closed;
    private volatile Runnable cancelTimer = () -> {};

    PeriodicAccessCheck(
        AccessRequest request, Consumer<CallAccess> onAuthorized, Consumer<Throwable> onDenied) {
      this.request = request;
      this.onAuthorized = onAuthorized;
      this.onDenied = onDenied;
    }

    void reauthorize() {
      if (!closed) {
        Uni.createFrom()
            .completionStage(control.authorize(request))
            .emitOn(loop::runNowOrEnqueue)
            .invoke(onAuthorized)
            .subscribe()
            .with(access -> schedule(), onDenied);
      }
    }

    void schedule() {
      if (!closed) {
        cancelTimer = loop.schedule(this::reauthorize, REAUTHORIZATION_INTERVAL);
      }
    }

    void close() {
      closed = true;
      cancelTimer.run();
    }
  }

  /** Forwards a stream's events, and lets another thread terminate the stream with an error. */
  private static final class InterruptibleStream<R> extends MultiOperatorProcessor<R, R> {
    InterruptibleStream(MultiSubscriber<? super R> subscriber) {
      super(new SerializedSubscriber<>(subscriber));
    }

    void interrupt(Throwable failure) {
      if (!isDone()) {
        cancel();
        downstream.onFailure(failure);
      }
    }
  }
}
