package io.whence.service.peer;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;

/** A method of the internal peer service, with the default instances of its messages. */
public record PeerMethod<Q extends Message, R extends Message>(String name, Q request, R response) {
  /** The transport responds by itself, so that a busy node is not mistaken for a dead one. */
  public static final PeerMethod<Empty, Empty> PING =
      new PeerMethod<>("PeerPing", Empty.getDefaultInstance(), Empty.getDefaultInstance());
}
