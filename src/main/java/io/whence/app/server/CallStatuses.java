package io.whence.app.server;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.whence.ops.CallMetrics;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Records the status that the client received for each call. It is a stream tracer rather than an
 * interceptor, so that it also observes calls that never reach a service. Thread-safe.
 */
final class CallStatuses extends ServerStreamTracer.Factory {
  private final CallMetrics metrics;

  CallStatuses(CallMetrics metrics) {
    this.metrics = metrics;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
    return new Tracer(fullMethodName, headers);
  }

  private final class Tracer extends ServerStreamTracer {
    private final String fullMethodName;
    private final Metadata headers;
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean closed = new AtomicBoolean();

    Tracer(String fullMethodName, Metadata headers) {
      this.fullMethodName = fullMethodName;
      this.headers = headers;
    }

    @Override
    public void streamClosed(Status status) {
      if (closed.compareAndSet(false, true)) {
        long nanos = System.nanoTime() - startNanos;
        metrics.recordCompletedCall(rpc(), clientStatus(status.getCode(), nanos).name(), nanos);
      }
    }

    private String rpc() {
      return WhenceServices.containsMethod(fullMethodName)
          ? fullMethodName.substring(fullMethodName.indexOf('/') + 1)
          : "";
    }

    /**
     * Returns the status code that the client saw. The server sees CANCELLED both when a client
     * cancels a call and when its deadline expires, so the elapsed time is used to distinguish the
     * two cases.
     */
    private Status.Code clientStatus(Status.Code code, long nanos) {
      return code == Status.Code.CANCELLED && GrpcTimeout.hasExpired(timeout(), nanos)
          ? Status.Code.DEADLINE_EXCEEDED
          : code;
    }

    private @Nullable String timeout() {
      return headers.get(GrpcTimeout.HEADER);
    }
  }
}
