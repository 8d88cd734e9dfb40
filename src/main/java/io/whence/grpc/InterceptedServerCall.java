package io.whence.grpc;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.whence.model.WhenceException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A server call that an interceptor can close. Writes are dropped once the call is closed. They are
 * also dropped when the deadline is about to pass, because gRPC sends RST_STREAM at the deadline,
 * and HTTP/2 does not allow further frames on a stream that was reset. Thread-safe.
 */
final class InterceptedServerCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  /**
   * The minimum time that must remain until the deadline for a write to be allowed. This is best
   * effort, because the thread may be paused for longer than the margin.
   */
  private static final long WRITE_MARGIN_NANOS = TimeUnit.MICROSECONDS.toNanos(300);

  private final Context context;
  private final @Nullable Deadline deadline;
  private boolean closed;
  private boolean closedByInterceptor;

  /**
   * Wraps a call. {@code deadline} is the time at which gRPC resets the stream, or null if the call
   * has no deadline.
   */
  InterceptedServerCall(ServerCall<Q, R> call, Context context, @Nullable Deadline deadline) {
    super(call);
    this.context = context;
    this.deadline = deadline;
  }

  /**
   * Closes the call with an error, unless it is already closed or gRPC is about to reset the
   * stream.
   */
  synchronized void closeWithError(WhenceException failure) {
    if (isOpen()) {
      closedByInterceptor = true;
      StatusRuntimeException status = GrpcErrors.status(failure);
      Metadata trailers = Status.trailersFromThrowable(status);
      close(status.getStatus(), trailers == null ? new Metadata() : trailers);
    }
  }

  private boolean isOpen() {
    return !closed
        && !context.isCancelled()
        && (deadline == null || deadline.timeRemaining(TimeUnit.NANOSECONDS) > WRITE_MARGIN_NANOS);
  }

  /** Returns whether {@link #closeWithError} closed the call. */
  synchronized boolean isClosedByInterceptor() {
    return closedByInterceptor;
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (isOpen()) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void sendMessage(R message) {
    if (isOpen()) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (isOpen()) {
      closed = true;
      super.close(status, trailers);
    }
  }
}
