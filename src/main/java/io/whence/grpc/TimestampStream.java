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
 * Handles one bidirectional streaming StreamResolveTimestamp call. Requests run sequentially, in
 * order. While the client has unread responses, the server neither starts nor reads further
 * requests, so the stream buffers at most a few requests and one response. Each request counts
 * against the limit on in-flight calls as soon as it arrives.
 *
 * <p>gRPC callbacks only record events, which the call's event loop then processes. Only lookups
 * that need I/O run on a worker thread. Thread-safe.
 */
final class TimestampStream implements StreamObserver<StreamResolveTimestampRequest> {

  /**
   * The maximum number of buffered requests, including the running one. gRPC flow control delays
   * further requests.
   */
  private static final int MAX_BUFFERED_REQUESTS = 2;

  private final TimestampStreams streams;
  private final Dispatcher dispatcher;
  private final ServerCallStreamObserver<EncodedMessage> client;
  private final EventLoop loop;
  private final RequestContext context = GrpcContexts.current();
  private final Caller caller = context.caller();
  private final SentResponses sentResponses;

  private final Queue<StreamedRequest> queuedRequests = new ConcurrentLinkedQueue<>();
  private volatile boolean halfClosed;
  private volatile boolean cancelled;
  private volatile boolean draining;

  // Confined to the event loop.
  private boolean processing;
  private boolean rescheduled;
  private boolean requestRunning;
  private boolean ended;
  private int pendingDemand;
  private Runnable stopAccessChecks = () -> {};

  TimestampStream(TimestampStreams streams, ServerCallStreamObserver<EncodedMessage> client) {
    this.streams = streams;
    this.client = client;
    dispatcher = streams.dispatcher();
    loop = dispatcher.threads().currentLoop().get();
    UnreadResponses unread = caller.connection().unreadResponses();
    sentResponses = new SentResponses(client, unread, loop, streams.stallTimeout(), this::onStall);
  }

  /**
   * Registers the gRPC callbacks and requests the first messages. Must be called from the gRPC
   * service method.
   */
  void begin() {
    client.setOnCancelHandler(this::cancel);
    client.setOnCloseHandler(sentResponses::closed);
    client.setOnReadyHandler(this::triggerProcessing);
    client.disableAutoRequest();
    Optional<WhenceException> rejection = dispatcher.openStream(streams.operation(), caller);
    if (rejection.isPresent()) {
      fail(rejection.get());
    } else {
      stopAccessChecks =
          dispatcher.superviseStream(
              streams.operation(),
              caller,
              () -> client.request(MAX_BUFFERED_REQUESTS),
              this::onAccessDenied);
    }
  }

  private void onAccessDenied(WhenceException failure) {
    if (!ended) {
      fail(failure);
    }
  }

  @Override
  public void onNext(StreamResolveTimestampRequest message) {
    queuedRequests.add(
        new StreamedRequest(
            message,
            dispatcher.admit(streams.operation(), caller),
            caller.connection().requestMemory()));
    triggerProcessing();
  }

  @Override
  public void onCompleted() {
    halfClosed = true;
    triggerProcessing();
  }

  @Override
  public void onError(Throwable failure) {
    cancel();
  }

  private void cancel() {
    cancelled = true;
    sentResponses.closed();
    triggerProcessing();
  }

  /** Closes the stream for shutdown, once the running request has completed. */
  void drain() {
    draining = true;
    triggerProcessing();
  }

  private void triggerProcessing() {
    loop.runNowOrEnqueue(this::process);
  }

  private void process() {
    if (processing || rescheduled) {
      return; // The running or scheduled process() call handles the event.
    }
    processing = true;
    try {
      TimeSlice slice = new TimeSlice(dispatcher.threads().nanoClock());
      boolean canContinue = true;
      while (canContinue && !ended && !requestRunning) {
        canContinue = processNextEvent(slice);
      }
    } finally {
      processing = false;
      requestMore();
    }
    if (ended || cancelled) {
      dropRequests();
    }
    queuedRequests.forEach(StreamedRequest::reserveMemory);
  }

  /** Signals gRPC to deliver more requests, once the client has read the pending responses. */
  private void requestMore() {
    if (pendingDemand > 0 && !ended && sentResponses.clientHasCaughtUp()) {
      int count = pendingDemand;
      pendingDemand = 0;
      client.request(count);
    }
  }

  private void dropRequests() {
    for (StreamedRequest next = queuedRequests.poll(); next != null; next = queuedRequests.poll()) {
      next.discard();
    }
  }

  /**
   * Starts the next request or ends the stream. Returns whether this method can be called again
   * immediately.
   */
  private boolean processNextEvent(TimeSlice slice) {
    boolean inputComplete = halfClosed;
    if (cancelled) {
      end();
    } else if (queuedRequests.isEmpty() && inputComplete) {
      end();
      client.onCompleted();
    } else if (draining) {
      fail(
          WhenceException.of(
              ErrorReason.DRAINING, "the server is shutting down; use another instance"));
    } else if (queuedRequests.isEmpty()) {
      return false;
    } else if (!sentResponses.clientHasCaughtUp()) {
      sentResponses.startStallTimer();
      return false;
    } else if (slice.hasElapsed()) {
      yieldEventLoop();
      return false;
    } else {
      startRequest(queuedRequests.remove());
    }
    return true;
  }

  private void startRequest(StreamedRequest request) {
    requestRunning = true;
    request
        .run(context.withTimeout(dispatcher.limits().defaultDeadline()))
        .emitOn(loop::runNowOrEnqueue)
        .subscribe()
        .with(this::send);
  }

  /** Sends a response, which allows one more request to be read. Runs on the event loop. */
  private void send(EncodedMessage message) {
    requestRunning = false;
    if (cancelled || ended) {
      dispatcher.recordUndeliveredResponse(streams.operation());
    } else {
      client.onNext(message);
      sentResponses.recordSent(message.length());
      pendingDemand++;
    }
    message.close();
    process();
  }

  /** Reschedules this stream after the loop's other tasks. */
  private void yieldEventLoop() {
    rescheduled = true;
    loop.execute(
        () -> {
          rescheduled = false;
          process();
        });
  }

  private void onStall() {
    if (!ended && !requestRunning) {
      dispatcher.recordUndeliveredResponse(streams.operation());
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
    sentResponses.end();
    dispatcher.closeStream(caller);
    streams.remove(this);
  }
}
