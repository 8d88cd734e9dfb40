package io.whence.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.Operation;
import io.whence.service.encoding.EncodedMessage;
import io.whence.v1.StreamResolveTimestampRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks open StreamResolveTimestamp calls and closes them at shutdown. Thread-safe. */
public final class TimestampStreams {
  private final Dispatcher dispatcher;
  private final Operation<StreamResolveTimestampRequest, EncodedMessage> operation;
  private final Duration stallTimeout;

  private final Set<TimestampStream> openStreams = ConcurrentHashMap.newKeySet();
  private volatile boolean draining;

  /**
   * Creates an empty registry. {@code stallTimeout} is how long a client may leave responses unread
   * before its stream fails.
   */
  public TimestampStreams(
      Dispatcher dispatcher,
      Operation<StreamResolveTimestampRequest, EncodedMessage> operation,
      Duration stallTimeout) {
    if (stallTimeout.isNegative() || stallTimeout.isZero()) {
      throw new IllegalArgumentException("the stall timeout must be positive");
    }
    this.dispatcher = dispatcher;
    this.operation = operation;
    this.stallTimeout = stallTimeout;
  }

  /** Opens a stream. Must be called on the event loop, from the gRPC service method. */
  StreamObserver<StreamResolveTimestampRequest> begin(StreamObserver<EncodedMessage> observer) {
    TimestampStream stream =
        new TimestampStream(this, (ServerCallStreamObserver<EncodedMessage>) observer);
    openStreams.add(stream);
    stream.begin();
    if (draining) {
      stream.drain();
    }
    return stream;
  }

  /** Closes each stream once its running request has completed, and rejects new streams. */
  public void drain() {
    draining = true;
    openStreams.forEach(TimestampStream::drain);
  }

  public int openCount() {
    return openStreams.size();
  }

  void remove(TimestampStream stream) {
    openStreams.remove(stream);
  }

  Operation<StreamResolveTimestampRequest, EncodedMessage> operation() {
    return operation;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  /** Returns the error for a client that stopped reading. */
  WhenceException stallError() {
    return WhenceException.of(
        ErrorReason.OVERLOADED,
        "responses were not read for "
            + stallTimeout.toSeconds()
            + " s; read responses while sending requests");
  }

  Duration stallTimeout() {
    return stallTimeout;
  }
}
