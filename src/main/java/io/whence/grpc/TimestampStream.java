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
import io.whence.service.call.UnreadAnswers;
import io.whence.service.lookup.EncodedMessage;
import io.whence.v1.StreamResolveTimestampRequest;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * One StreamResolveTimestamp call. Its requests are answered one after the other, in their order;
 * none is begun while the client leaves answers unread, and then none is read from the connection
 * either. So it holds a few requests and one answer at the most. Each request counts as a call from
 * its arrival on; one that there is no room for is kept no longer than its tag.
 *
 * <p>Everything happens on the event loop of the call, apart from the work of a request that needs
 * a worker; what others tell it is noted and seen to there. Thread safety: thread-safe.
 */
final class TimestampStream implements StreamObserver<StreamResolveTimestampRequest> {

  /** How many requests may be here, the one in work included; the connection holds the others. */
  private static final int WINDOW = 2;

  private final TimestampStreams streams;
  private final Dispatcher dispatcher;
  private final ServerCallStreamObserver<EncodedMessage> client;
  private final EventLoop loop;
  private final RequestContext context = GrpcContexts.current();
  private final Caller caller = context.caller();
  private final SentAnswers sent;

  private final Queue<StreamedRequest> inbox = new ConcurrentLinkedQueue<>();
  private volatile boolean halfClosed;
  private volatile boolean cancelled;
  private volatile boolean draining;

  // Of the event loop alone.
  private boolean inTurn;
  private boolean resting;
  private boolean answering;
  private boolean ended;
  private int toRequest;

  TimestampStream(TimestampStreams streams, ServerCallStreamObserver<EncodedMessage> client) {
    this.streams = streams;
    this.client = client;
    dispatcher = streams.dispatcher();
    loop = dispatcher.threads().currentLoop().get();
    UnreadAnswers unread = caller.connection().unread();
    sent = new SentAnswers(client, unread, loop, streams.stall(), this::stalled);
  }

  /** Asks for the first requests; inside the method of the service. */
  void begin() {
    client.setOnCancelHandler(this::cancel);
    client.setOnCloseHandler(sent::closed);
    client.setOnReadyHandler(this::wake);
    client.disableAutoRequest();
    Optional<WhenceException> refusal = dispatcher.openStream(streams.operation(), caller);
    if (refusal.isPresent()) {
      fail(refusal.get());
    } else {
      client.request(WINDOW);
    }
  }

  @Override
  public void onNext(StreamResolveTimestampRequest message) {
    inbox.add(
        new StreamedRequest(
            message, dispatcher.admit(streams.operation(), caller), caller.connection().held()));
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

  /** Ends the stream after the request that is in work, because the server stops. */
  void drain() {
    draining = true;
    wake();
  }

  private void wake() {
    loop.runOrExecute(this::turn);
  }

  /** Does what can be done now. */
  private void turn() {
    if (inTurn || resting) {
      return; // What is new is seen to there.
    }
    inTurn = true;
    try {
      TimeSlice slice = new TimeSlice(dispatcher.threads().nanoClock());
      boolean goesOn = true;
      while (goesOn && !ended && !answering) {
        goesOn = step(slice);
      }
    } finally {
      inTurn = false;
      requestMore();
    }
    if (ended || cancelled) {
      dropRequests();
    }
    inbox.forEach(StreamedRequest::hold);
  }

  /** Asks for requests in place of those that are answered, once the client has read. */
  private void requestMore() {
    if (toRequest > 0 && !ended && sent.areRead()) {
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

  /** Takes one step; returns whether there may be another one now. */
  private boolean step(TimeSlice slice) {
    boolean allHaveArrived = halfClosed;
    if (cancelled) {
      end();
    } else if (inbox.isEmpty() && allHaveArrived) {
      end();
      client.onCompleted();
    } else if (draining) {
      fail(WhenceException.of(ErrorReason.DRAINING, "the server stops; ask another one"));
    } else if (inbox.isEmpty()) {
      return false;
    } else if (!sent.areRead()) {
      sent.startTimer();
      return false;
    } else if (slice.isOver()) {
      rest();
      return false;
    } else {
      answer(inbox.remove());
    }
    return true;
  }

  private void answer(StreamedRequest arrived) {
    answering = true;
    arrived
        .run(context.within(dispatcher.limits().defaultDeadline()))
        .emitOn(loop::runOrExecute)
        .subscribe()
        .with(this::send);
  }

  /** On the event loop: sends an answer, which makes room for another request. */
  private void send(EncodedMessage message) {
    answering = false;
    if (cancelled || ended) {
      dispatcher.abandoned(streams.operation());
    } else {
      client.onNext(message);
      sent.sent(message.length());
      toRequest++;
    }
    message.close();
    turn();
  }

  /** Lets others have the loop. */
  private void rest() {
    resting = true;
    loop.execute(
        () -> {
          resting = false;
          turn();
        });
  }

  private void stalled() {
    if (!ended && !answering) {
      dispatcher.abandoned(streams.operation());
      fail(streams.stalled());
    }
  }

  private void fail(WhenceException failure) {
    end();
    client.onError(GrpcErrors.status(failure));
  }

  private void end() {
    ended = true;
    dropRequests();
    sent.end();
    dispatcher.closeStream(caller);
    streams.remove(this);
  }
}
