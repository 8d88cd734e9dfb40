package io.whence.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.quarkus.grpc.ExceptionHandler;
import io.quarkus.grpc.ExceptionHandlerProvider;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import jakarta.enterprise.context.ApplicationScoped;
import org.jboss.logging.Logger;

/**
 * Converts exceptions from listeners and interceptors into documented statuses, so that server
 * class names never reach a client. Thread-safe.
 */
@ApplicationScoped
class GrpcExceptionHandlers implements ExceptionHandlerProvider {
  private static final Logger LOG = Logger.getLogger(GrpcExceptionHandlers.class);

  @Override
  public <Q, R> ExceptionHandler<Q, R> createHandler(
      ServerCall.Listener<Q> listener, ServerCall<Q, R> call, Metadata metadata) {
    return new ClosingHandler<>(listener, call, metadata);
  }

  @Override
  public Throwable transform(Throwable failure) {
    if (failure instanceof StatusRuntimeException || failure instanceof StatusException) {
      return failure;
    }
    if (failure instanceof WhenceException whenceException) {
      return GrpcErrors.status(whenceException);
    }
    LOG.error("a call failed outside its handler", failure);
    return GrpcErrors.status(CallErrors.internal());
  }

  private final class ClosingHandler<Q, R> extends ExceptionHandler<Q, R> {
    ClosingHandler(ServerCall.Listener<Q> listener, ServerCall<Q, R> call, Metadata metadata) {
      super(listener, call, metadata);
    }

    @Override
    protected void handleException(Throwable failure, ServerCall<Q, R> call, Metadata metadata) {
      Throwable status = transform(failure);
      Metadata trailers = Status.trailersFromThrowable(status);
      call.close(Status.fromThrowable(status), trailers == null ? new Metadata() : trailers);
    }
  }
}
