package io.whence.service;

import com.google.protobuf.Message;
import io.whence.service.call.Operation;
import io.whence.service.peer.PeerMethod;

/**
 * Binds a method of the peer service, the internal gRPC service through which Whence nodes call
 * each other, to the operation that handles it.
 */
public sealed interface PeerRoute {
  /** A method with one response. */
  record Unary<Q extends Message, R extends Message>(
      PeerMethod<Q, R> method, Operation<Q, R> operation) implements PeerRoute {}

  /** A method with a stream of responses. */
  record Streaming<Q extends Message, R extends Message>(
      PeerMethod<Q, R> method, Operation.Streaming<Q, R> operation) implements PeerRoute {}
}
