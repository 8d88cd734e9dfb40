package io.whence.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.whence.model.WhenceException;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.Operation;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches a server-streaming call, and requests one response at a time from the operation
 * whenever gRPC's flow control allows sending. Thread-safe.
 */
final class ServerStreamCall<R> implements Flow.Subscriber<R> {
  private final ServerCallStreamObserver<R> call;
  private final AtomicBoolean responseRequested = new AtomicBoolean();
  private volatile Flow.@Nullable Subscription subscription;

  private ServerStreamCall(ServerCallStreamObserver<R> call) {
    this.call = call;
  }

  /** Starts the call. Must be called from the gRPC service method. */
  static <Q, R> void run(
      Dispatcher dispatcher,
      Operation.Streaming<Q, R> operation,
      Q request,
      StreamObserver<R> observer) {
    dispatcher.stream(operation, request, GrpcContexts.current())
        .subscribe(new ServerStreamCall<>((ServerCallStreamObserver<R>) observer));
  }

  @Override
  public void onSubscribe(Flow.Subscription upstream) {
    subscription = upstream;
    call.setOnCancelHandler(upstream::cancel);
    call.setOnReadyHandler(this::requestIfReady);
    requestIfReady();
  }

  private void requestIfReady() {
    if (call.isReady() && responseRequested.compareAndSet(false, true)) {
      Objects.requireNonNull(subscription).request(1);
    }
  }

  @Override
  public void onNext(R message) {
    call.onNext(message);
    responseRequested.set(false);
    requestIfReady();
  }

  @Override
  public void onError(Throwable failure) {
    call.onError(GrpcErrors.status((WhenceException) failure));
  }

  @Override
  public void onComplete() {
    call.onCompleted();
  }
}
