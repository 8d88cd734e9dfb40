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
 * A call that an interceptor can close. Writes are dropped after that, and also when they would
 * follow gRPC's RST_STREAM at the deadline. Thread safety: thread-safe.
 */
final class EndableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  /** Covers the time between checking the deadline and writing, unless the thread is paused. */
  private static final long WRITE_MARGIN_NANOS = TimeUnit.MICROSECONDS.toNanos(300);

  private final Context context;
  private final @Nullable Deadline deadline;
  private boolean closed;
  private boolean endedByOthers;

  /** {@code deadline} is when gRPC resets the stream, or null for never. */
  EndableCall(ServerCall<Q, R> call, Context context, @Nullable Deadline deadline) {
    super(call);
    this.context = context;
    this.deadline = deadline;
  }

  /** Fails the call, unless it is closed or about to be reset. */
  synchronized void end(WhenceException failure) {
    if (isOpen()) {
      endedByOthers = true;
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

  /** Returns whether {@link #end} closed the call. */
  synchronized boolean isEndedByOthers() {
    return endedByOthers;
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
