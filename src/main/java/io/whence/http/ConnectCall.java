package io.whence.http;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.whence.grpc.GrpcErrors;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.Connection;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.EventLoop;
import io.whence.service.call.Overload;
import io.whence.service.call.RequestContext;
import io.whence.service.call.UnreadResponses;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Runs one RPC of the Connect protocol (gRPC-style calls as JSON over HTTP) and writes its
 * response. Confined to the request's event loop, except for JSON conversion, which runs on worker
 * threads.
 */
final class ConnectCall {
  private static final Logger LOG = Logger.getLogger("io.whence");

  private final Dispatcher dispatcher;
  private final Procedure procedure;
  private final RequestContext context;
  private final HttpServerResponse response;
  private final HttpConnection socket;
  private final Duration stallTimeout;
  private final EventLoop loop;
  private Status.Code status = Status.Code.CANCELLED;

  ConnectCall(
      Dispatcher dispatcher,
      Procedure procedure,
      RequestContext context,
      HttpServerRequest request,
      Duration stallTimeout) {
    this.dispatcher = dispatcher;
    this.procedure = procedure;
    this.context = context;
    this.response = request.response();
    this.socket = request.connection();
    this.stallTimeout = stallTimeout;
    this.loop = dispatcher.threads().currentLoop().get();
  }

  /** Returns the status that was sent to the client, or CANCELLED if no status was sent. */
  Status.Code status() {
    return status;
  }

  void run(Uni<Buffer> body) {
    response.putHeader("Content-Type", procedure.contentType());
    Uni<Message> request = body.chain(this::parse).emitOn(loop);
    if (procedure.isStream()) {
      request.subscribe().with(this::stream, this::fail);
    } else {
      request
          .chain(message -> dispatcher.call(procedure.unary(), message, context))
          .chain(this::toJson)
          .emitOn(loop)
          .subscribe()
          .with(this::succeed, this::fail);
    }
  }

  /**
   * Runs a server-streaming RPC. Each response message is requested only after the previous message
   * has been written to the socket.
   */
  private void stream(Message request) {
    response.setChunked(true);
    var subscription =
        dispatcher.stream(procedure.stream(), request, context)
            .onItem()
            .transformToUniAndConcatenate(
                message -> toJson(message).emitOn(loop).chain(this::write))
            .onItem()
            .ignoreAsUni()
            .emitOn(loop)
            .subscribe()
            .with(done -> succeed(Envelopes.success()), this::fail);
    context.onCancel(subscription::cancel);
    if (context.deadlineNanos().isPresent()) {
      context.onCancel(
          loop.schedule(
              () -> fail(CallErrors.deadlineExceeded()),
              Duration.ofNanos(context.remainingNanos())));
    }
  }

  private Uni<Message> parse(Buffer body) {
    return runOnWorker(
            () -> {
              context.check();
              return procedure.parse(body);
            })
        .onFailure(RejectedExecutionException.class)
        .transform(rejection -> Overload.error("server overloaded: the worker queue is full", 0));
  }

  /**
   * Converts a response to JSON on a worker. If the worker queue is full, the conversion runs on
   * the current thread instead of failing. The RPC may already have changed state, so the client
   * must receive its result.
   */
  private Uni<Buffer> toJson(Object message) {
    Supplier<Buffer> json = () -> procedure.serializeResponse(message);
    return runOnWorker(json).onFailure(RejectedExecutionException.class).recoverWithItem(json);
  }

  private <T> Uni<T> runOnWorker(Supplier<T> work) {
    Connection connection = context.caller().connection();
    return Uni.createFrom()
        .item(work)
        .runSubscriptionOn(
            task -> dispatcher.threads().workers().execute(procedure.pool(), connection, task));
  }

  private Uni<Void> write(Buffer bytes) {
    return isOpen()
        ? Uni.createFrom()
            .completionStage(
                trackPendingWrite(response.write(bytes), bytes.length())
                    .otherwiseEmpty()
                    .toCompletionStage())
        : Uni.createFrom().voidItem();
  }

  /**
   * Tracks a pending socket write. Until the write completes, its bytes count toward the
   * connection's limit on responses that the client has not read. If the write takes longer than
   * {@code stallTimeout}, the connection is closed.
   */
  private Future<Void> trackPendingWrite(Future<Void> write, int bytes) {
    UnreadResponses unread = context.caller().connection().unreadResponses();
    unread.add(bytes);
    Runnable cancelTimer = loop.schedule(socket::close, stallTimeout);
    return write.onComplete(
        done -> {
          unread.add(-bytes);
          cancelTimer.run();
        });
  }

  private void succeed(Buffer bytes) {
    if (isOpen()) {
      status = Status.Code.OK;
      trackPendingWrite(response.end(bytes), bytes.length());
    } else if (!procedure.isStream()) {
      dispatcher.recordUndeliveredResponse(procedure.unary());
    }
  }

  private void fail(Throwable cause) {
    if (!(cause instanceof WhenceException)) {
      LOG.errorf(cause, "HTTP call failed: rpc=%s", procedure.name());
    }
    if (!isOpen()) {
      return;
    }
    WhenceException failure =
        cause instanceof WhenceException whenceError ? whenceError : CallErrors.internal();
    status = GrpcErrors.code(failure.reason());
    ConnectErrors.send(response, procedure, failure);
  }

  private boolean isOpen() {
    return !response.ended() && !response.closed();
  }
}
