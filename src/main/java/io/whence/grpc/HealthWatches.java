package io.whence.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Closes the streaming Watch calls of the gRPC health service at shutdown. A client with health
 * checking enabled keeps such a call open for as long as it is connected, which would otherwise
 * block a graceful shutdown. Thread-safe.
 */
public final class HealthWatches implements ServerInterceptor {
  private static final String WATCH = "grpc.health.v1.Health/Watch";

  private final Set<InterceptedServerCall<?, ?>> openWatches = ConcurrentHashMap.newKeySet();
  private volatile boolean draining;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!call.getMethodDescriptor().getFullMethodName().equals(WATCH)) {
      return next.startCall(call, headers);
    }
    InterceptedServerCall<Q, R> watch =
        new InterceptedServerCall<>(call, Context.current(), Context.current().getDeadline());
    openWatches.add(watch);
    ServerCall.Listener<Q> listener = next.startCall(watch, headers);
    if (draining) {
      watch.closeWithError(draining()); // The watch was opened after drain().
    }
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onCancel() {
        openWatches.remove(watch);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        openWatches.remove(watch);
        super.onComplete();
      }
    };
  }

  /** Closes current and future watches. Their clients have already been sent NOT_SERVING. */
  public void drain() {
    draining = true;
    openWatches.forEach(watch -> watch.closeWithError(draining()));
  }

  private static WhenceException draining() {
    return WhenceException.of(
        ErrorReason.DRAINING, "the server is shutting down; use another instance");
  }
}
