package io.whence.service.peer;

import com.google.protobuf.Message;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A mutually authenticated channel to one member. A call fails with the handler's {@link
 * WhenceException}, or with {@link Peer#unreachable}. Thread-safe; no method blocks.
 */
public interface PeerChannel {
  /** Creates channels, which connect on first use. */
  interface Factory {
    PeerChannel open(String source, Cluster cluster, Member member);
  }

  <Q extends Message, R extends Message> CompletableFuture<R> call(
      PeerMethod<Q, R> method, Q request, Duration timeout);

  /** Starts a server stream. The result completes when it ends; cancel the result to end it. */
  <Q extends Message, R extends Message> CompletableFuture<?> stream(
      PeerMethod<Q, R> method, Q request, Consumer<R> onMessage);

  /** Closes the connections and fails their calls. A later call connects again. */
  void disconnect();
}
