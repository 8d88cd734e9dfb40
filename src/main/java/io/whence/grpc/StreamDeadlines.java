package io.whence.grpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.whence.service.call.CallErrors;
import io.whence.service.call.EventLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Closes streams with a status just before their deadline. gRPC would reset a stream that has
 * started responding, which proxies report as their own error. No call, unary included, sends after
 * its deadline: frames after RST_STREAM make HAProxy close the whole connection. Thread safety:
 * immutable.
 */
public final class StreamDeadlines implements ServerInterceptor {
  /** Time for the status to reach the connection before gRPC's reset, allowing for a GC pause. */
  private static final long MAX_LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int LEAD_DIVISOR = 10;

  /** Capped at half of a short deadline. */
  private static final long MIN_LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Supplier<EventLoop> currentLoop;

  public StreamDeadlines(Supplier<EventLoop> currentLoop) {
    this.currentLoop = currentLoop;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return next.startCall(call, headers);
    }
    EndableCall<Q, R> endable = new EndableCall<>(call, Context.current(), deadline);
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(endable, headers);
    }
    Runnable cancelTimer =
        currentLoop
            .get()
            .schedule(
                () -> endable.end(CallErrors.deadlineExceeded()), untilShortlyBefore(deadline));
    return new SimpleForwardingServerCallListener<>(next.startCall(endable, headers)) {
      @Override
      public void onCancel() {
        cancelTimer.run();
        super.onCancel();
      }

      @Override
      public void onComplete() {
        cancelTimer.run();
        if (endable.isEndedByOthers()) {
          super.onCancel(); // So the service stops its work.
        } else {
          super.onComplete();
        }
      }
    };
  }

  private static Duration untilShortlyBefore(Deadline deadline) {
    long remaining = deadline.timeRemaining(TimeUnit.NANOSECONDS);
    long ahead = Math.max(remaining / LEAD_DIVISOR, Math.min(MIN_LEAD_NANOS, remaining / 2));
    return Duration.ofNanos(remaining - Math.min(MAX_LEAD_NANOS, ahead));
  }
}
