package io.whence.cli.serverless;

import com.google.protobuf.MessageLite;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.helpers.Subscriptions;
import io.whence.grpc.GrpcErrors;
import io.whence.model.WhenceException;
import io.whence.service.call.RequestContext;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An in-process gRPC call that connects a blocking stub to the request dispatcher without
 * serializing messages. Listener callbacks are submitted under a lock to keep them in order.
 * Holding the lock is safe because a blocking stub's executor only queues the callbacks.
 *
 * <p>A stream reads a few responses ahead of the client, as a socket buffer would. Otherwise the
 * handler would be idle while each response is handed over to the client's thread.
 */
final class LocalCall<Q, R> extends ClientCall<Q, R> implements RequestContext.Signal {
  private static final int READ_AHEAD_RESPONSES = 8;
  private static final int READ_AHEAD_BYTES = 2 << 20;

  private final BiFunction<Q, RequestContext.Signal, Multi<R>> operation;
  private final Executor callbacks;
  private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
  private final DeferredDemand subscriber = new DeferredDemand();
  private final Queue<R> undelivered = new ArrayDeque<>();
  private @Nullable Listener<R> listener;
  private long undeliveredBytes;
  private long clientDemand;
  private boolean awaitingResponse;

  /** Notifies the listener of the call's status, once all responses have been delivered. */
  private @Nullable Runnable pendingClose;

  private boolean closed;

  LocalCall(BiFunction<Q, RequestContext.Signal, Multi<R>> operation, Executor callbacks) {
    this.operation = operation;
    this.callbacks = callbacks;
  }

  @Override
  public void start(Listener<R> responseListener, Metadata headers) {
    listener = responseListener;
  }

  @Override
  public void sendMessage(Q request) {
    operation.apply(request, this).subscribe(subscriber);
  }

  @Override
  public void halfClose() {}

  @Override
  public void request(int count) {
    synchronized (this) {
      clientDemand += count;
      deliverPending();
    }
    readAhead();
  }

  /** Requests the next response from the handler, unless enough responses are waiting. */
  private void readAhead() {
    synchronized (this) {
      if (awaitingResponse
          || undelivered.size() >= READ_AHEAD_RESPONSES
          || undeliveredBytes >= READ_AHEAD_BYTES) {
        return;
      }
      awaitingResponse = true;
    }
    subscriber.demand.request(1);
  }

  private static int sizeOf(Object response) {
    return response instanceof MessageLite message ? message.getSerializedSize() : 0;
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    cancelled.complete(true);
    subscriber.demand.cancel();
    synchronized (this) {
      undelivered.clear();
      close(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
    }
  }

  @Override
  public boolean isCancelled() {
    return cancelled.isDone();
  }

  @Override
  public Runnable onCancel(Runnable action) {
    CompletableFuture<Void> registration = cancelled.thenRun(action);
    return () -> registration.cancel(false);
  }

  private synchronized void deliver(R response) {
    if (!closed) {
      awaitingResponse = false;
      undelivered.add(response);
      undeliveredBytes += sizeOf(response);
      deliverPending();
    }
  }

  private synchronized void close(Status status, Metadata trailers) {
    if (!closed) {
      pendingClose = () -> Objects.requireNonNull(listener).onClose(status, trailers);
      deliverPending();
    }
  }

  private synchronized void deliverPending() {
    for (; clientDemand > 0 && !undelivered.isEmpty(); clientDemand--) {
      R response = undelivered.remove();
      undeliveredBytes -= sizeOf(response);
      callbacks.execute(() -> Objects.requireNonNull(listener).onMessage(response));
    }
    if (pendingClose != null && undelivered.isEmpty() && !closed) {
      closed = true;
      callbacks.execute(pendingClose);
    }
  }

  /**
   * Subscribes to the responses. A gRPC stub calls {@code request(n)} before it sends the request
   * message, when no subscription exists yet, so this class stores that demand until the
   * subscription starts.
   */
  private final class DeferredDemand implements Flow.Subscriber<R> {
    private final Subscriptions.DeferredSubscription demand =
        new Subscriptions.DeferredSubscription();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      demand.set(subscription);
    }

    @Override
    public void onNext(R response) {
      deliver(response);
      readAhead();
    }

    @Override
    public void onError(Throwable failure) {
      Throwable error =
          failure instanceof WhenceException whenceException
              ? GrpcErrors.status(whenceException)
              : failure;
      close(
          Status.fromThrowable(error),
          Objects.requireNonNullElseGet(Status.trailersFromThrowable(error), Metadata::new));
    }

    @Override
    public void onComplete() {
      close(Status.OK, new Metadata());
    }
  }
}
