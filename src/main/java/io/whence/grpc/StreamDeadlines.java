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
 * Closes a streaming call with DEADLINE_EXCEEDED just before its deadline. Otherwise gRPC sends
 * RST_STREAM, which proxies report as their own error.
 *
 * <p>This interceptor also prevents every call, including a unary call, from sending anything after
 * its deadline, because HAProxy closes the whole connection when a frame follows RST_STREAM.
 * Immutable.
 */
public final class StreamDeadlines implements ServerInterceptor {
  /**
   * The upper limit on the lead time, which is how long before its deadline a stream is closed. The
   * lead time allows for a GC pause before the status is written.
   */
  private static final long MAX_LEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The lead time is normally the remaining time divided by this number. */
  private static final int LEAD_DIVISOR = 10;

  /**
   * The lower limit on the lead time. For very short deadlines, the lead time is half of the
   * remaining time instead.
   */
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
    InterceptedServerCall<Q, R> closableCall =
        new InterceptedServerCall<>(call, Context.current(), deadline);
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(closableCall, headers);
    }
    Runnable cancelTimer =
        currentLoop
            .get()
            .schedule(
                () -> closableCall.closeWithError(CallErrors.deadlineExceeded()),
                delayUntilClose(deadline));
    return new SimpleForwardingServerCallListener<>(next.startCall(closableCall, headers)) {
      @Override
      public void onCancel() {
        cancelTimer.run();
        super.onCancel();
      }

      @Override
      public void onComplete() {
        cancelTimer.run();
        if (closableCall.isClosedByInterceptor()) {
          super.onCancel(); // Makes the service stop its work.
        } else {
          super.onComplete();
        }
      }
    };
  }

  private static Duration delayUntilClose(Deadline deadline) {
    long remaining = deadline.timeRemaining(TimeUnit.NANOSECONDS);
    long leadNanos = Math.max(remaining / LEAD_DIVISOR, Math.min(MIN_LEAD_NANOS, remaining / 2));
    return Duration.ofNanos(remaining - Math.min(MAX_LEAD_NANOS, leadNanos));
  }
}
