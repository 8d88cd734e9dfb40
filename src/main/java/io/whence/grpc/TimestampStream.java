package io.whence.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.Caller;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.EventLoop;
import io.whence.service.call.RequestContext;
import io.whence.service.call.TimeSlice;
import io.whence.service.call.UnreadResponses;
import io.whence.service.encoding.EncodedMessage;
import io.whence.v1.StreamResolveTimestampRequest;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Handles one bidirectional streaming StreamResolveTimestamp call. Requests run sequentially, in order. While the client has unread
 * responses, the server neither starts nor reads further requests, so the stream buffers at most a
 * few requests and one response. Each request counts against the limit on in-flight calls as soon
 * as it arrives.
 *
 * <p>gRPC callbacks only record events, which the call's event loop then processes. Only lookups
 * that need I/O run on a worker thread. Thread-safe.
 */
final class TimestampStream implements StreamObserver<StreamResolveTimestampRequest> {

  /**
   * The maximum number of buffered requests, including the running one. gRPC flow control delays
   * further requests.
   */
  private static final int WINDOW = 2;

  private final TimestampStreams streams;
  private final Dispatcher dispatcher;
  private final ServerCallStreamObserver<EncodedMessage> client;
  private final EventLoop loop;
  private final RequestContext context = GrpcContexts.current();
  private final Caller caller = context.caller();
  private final SentResponses sent;

  private final Queue<StreamedRequest> inbox = new ConcurrentLinkedQueue<>();
  private volatile boolean halfClosed;
  private volatile boolean cancelled;
  private volatile boolean draining;

  // Confined to the event loop.
  private boolean processing;
  private boolean yielded;
  private boolean requestRunning;
  private boolean ended;
  private int toRequest;
  private Runnable stopAccessChecks = () -> {};

  TimestampStream(TimestampStreams streams, ServerCallStreamObserver<EncodedMessage> client) {
    this.streams = streams;
    this.client = client;
    dispatcher = streams.dispatcher();
    loop = dispatcher.threads().currentLoop().get();
    UnreadResponses unread = caller.connection().unread();
    sent = new SentResponses(client, unread, loop, streams.stall(), this::onStall);
  }

  /**
   * Registers the gRPC callbacks and requests the first messages. Must be called from the gRPC
   * service method.
   */
  void begin() {
    client.setOnCancelHandler(this::cancel);
    client.setOnCloseHandler(sent::closed);
    client.setOnReadyHandler(this::wake);
    client.disableAutoRequest();
    Optional<WhenceException> rejection = dispatcher.openStream(streams.operation(), caller);
    if (rejection.isPresent()) {
      fail(rejection.get());
    } else {
      stopAccessChecks =
          dispatcher.superviseStream(
              streams.operation(), caller, () -> client.request(WINDOW), this::onAccessDenied);
    }
  }

  private void onAccessDenied(WhenceException failure) {
    if (!ended) {
      fail(failure);
    }
  }

  @Override
  public void onNext(StreamResolveTimestampRequest message) {
    inbox.add(
        new StreamedRequest(
            message,
            dispatcher.admit(streams.operation(), caller),
            caller.connection().requestMemory()));
    wake();
  }

  @Override
  public void onCompleted() {
    halfClosed = true;
    wake();
  }

  @Override
  public void onError(Throwable failure) {
    cancel();
  }

  private void cancel() {
    cancelled = true;
    sent.closed();
    wake();
  }

  /** Closes the stream for shutdown, once the running request has completed. */
  void drain() {
    draining = true;
    wake();
  }

  private void wake() {
    loop.runOrExecute(this::process);
  }

  private void process() {
    if (processing || yielded) {
      return; // The running or scheduled process() call handles the event.
    }
    processing = true;
    try {
      TimeSlice slice = new TimeSlice(dispatcher.threads().nanoClock());
      boolean canContinue = true;
      while (canContinue && !ended && !requestRunning) {
        canContinue = step(slice);
      }
    } finally {
      processing = false;
      requestMore();
    }
    if (ended || cancelled) {
      dropRequests();
    }
    inbox.forEach(StreamedRequest::reserveMemory);
  }

  /** Signals gRPC to deliver more requests, once the client has read the pending responses. */
  private void requestMore() {
    if (toRequest > 0 && !ended && sent.clientHasCaughtUp()) {
      int count = toRequest;
      toRequest = 0;
      client.request(count);
    }
  }

  private void dropRequests() {
    for (StreamedRequest next = inbox.poll(); next != null; next = inbox.poll()) {
      next.discard();
    }
  }

  /**
   * Starts the next request or ends the stream. Returns whether this method can be called again
   * immediately.
   */
  private boolean step(TimeSlice slice) {
    boolean inputComplete = halfClosed;
    if (cancelled) {
      end();
    } else if (inbox.isEmpty() && inputComplete) {
      end();
      client.onCompleted();
    } else if (draining) {
      fail(
          WhenceException.of(
              ErrorReason.DRAINING, "the server is shutting down; use another instance"));
    } else if (inbox.isEmpty()) {
      return false;
    } else if (!sent.clientHasCaughtUp()) {
      sent.startTimer();
      return false;
    } else if (slice.isOver()) {
      yieldLoop();
      return false;
    } else {
      startRequest(inbox.remove());
    }
    return true;
  }

  private void startRequest(StreamedRequest request) {
    requestRunning = true;
    request
        .run(context.within(dispatcher.limits().defaultDeadline()))
        .emitOn(loop::runOrExecute)
        .subscribe()
        .with(this::send);
  }

  /** Sends a response, which allows one more request to be read. Runs on the event loop. */
  private void send(EncodedMessage message) {
    requestRunning = false;
    if (cancelled || ended) {
      dispatcher.abandoned(streams.operation());
    } else {
      client.onNext(message);
      sent.sent(message.length());
      toRequest++;
    }
    message.close();
    process();
  }

  /** Reschedules this stream after the loop's other tasks. */
  private void yieldLoop() {
    yielded = true;
    loop.execute(
        () -> {
          yielded = false;
          process();
        });
  }

  private void onStall() {
    if (!ended && !requestRunning) {
      dispatcher.abandoned(streams.operation());
      fail(streams.stallError());
    }
  }

  private void fail(WhenceException failure) {
    end();
    client.onError(GrpcErrors.status(failure));
  }

  private void end() {
    ended = true;
    stopAccessChecks.run();
    dropRequests();
    sent.end();
    dispatcher.closeStream(caller);
    streams.remove(this);
  }
}
