package io.whence.service.peer;

import com.google.protobuf.Message;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A mutually authenticated channel to another Whence node. A call fails with the remote handler's
 * {@link WhenceException}, or with {@link Peer#unreachable}. Thread-safe; no method blocks.
 */
public interface PeerChannel {
  /** Creates channels, which connect on first use. */
  interface Factory {
    PeerChannel open(String source, Cluster cluster, Member member);
  }

  <Q extends Message, R extends Message> CompletableFuture<R> call(
      PeerMethod<Q, R> method, Q request, Duration timeout);

  /**
   * Starts a server-streaming call. The returned future completes when the stream ends, and
   * cancelling the future ends the stream.
   */
  <Q extends Message, R extends Message> CompletableFuture<?> stream(
      PeerMethod<Q, R> method, Q request, Consumer<R> onMessage);

  /** Closes the connections and fails their calls. A later call connects again. */
  void disconnect();
}
