package io.whence.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.whence.model.WhenceException;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.Operation;
import io.whence.service.call.RequestContext;
import io.whence.service.call.UnreadResponses;
import io.whence.service.encoding.EncodedMessage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Dispatches a unary gRPC call. The size of the response counts against the connection's quota of
 * unread bytes until the client has received the response. Thread-safe.
 */
final class UnaryCall<R> {
  private final ServerCallStreamObserver<R> call;
  private final UnreadResponses unreadQuota;
  private final AtomicLong unreadBytes = new AtomicLong();

  private UnaryCall(ServerCallStreamObserver<R> call, UnreadResponses unreadQuota) {
    this.call = call;
    this.unreadQuota = unreadQuota;
    // Without a cancel handler, responding to a cancelled call throws.
    call.setOnCancelHandler(this::releaseQuota);
    call.setOnCloseHandler(this::releaseQuota);
  }

  /** Starts the call. Must be called from the gRPC service method. */
  static <Q, R> void run(
      Dispatcher dispatcher, Operation<Q, R> operation, Q request, StreamObserver<R> observer) {
    RequestContext context = GrpcContexts.current();
    UnaryCall<R> unary =
        new UnaryCall<>(
            (ServerCallStreamObserver<R>) observer,
            context.caller().connection().unreadResponses());
    dispatcher
        .call(operation, request, context)
        .subscribe()
        .with(
            response -> {
              if (unary.call.isCancelled()) {
                dispatcher.recordUndeliveredResponse(operation);
              } else {
                unary.send(response);
              }
              if (response instanceof EncodedMessage encoded) {
                encoded.close();
              }
            },
            failure -> observer.onError(GrpcErrors.status((WhenceException) failure)));
  }

  private void send(R response) {
    long bytes =
        response instanceof EncodedMessage encoded
            ? encoded.length()
            : response instanceof MessageLite message ? message.getSerializedSize() : 0;
    unreadBytes.set(bytes);
    unreadQuota.add(bytes);
    call.onNext(response);
    call.onCompleted();
    if (call.isCancelled()) {
      releaseQuota(); // The cancel handler may have run before the bytes were counted.
    }
  }

  private void releaseQuota() {
    unreadQuota.add(-unreadBytes.getAndSet(0));
  }
}
