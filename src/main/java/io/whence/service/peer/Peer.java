package io.whence.service.peer;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.whence.cluster.Member;
import io.whence.model.ErrorReason;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A client for another Whence node, which also tracks whether that node is reachable. A slow or
 * failed request triggers a ping, which distinguishes a node that is busy or waiting for a broker
 * from a node that is dead or paused. A failed ping fails all outstanding requests, and routing
 * skips the node until a ping succeeds. Thread-safe.
 */
public final class Peer {
  /**
   * The latency after which the peer is pinged and the request is hedged (also sent to another
   * replica).
   */
  public static final Duration SLOW_REQUEST_THRESHOLD = Duration.ofMillis(100);

  private static final Logger LOG = Logger.getLogger("io.whence.cluster");
  private static final String PEER_METADATA_KEY = "peer";

  /** A few failed pings are normal while a node is joining or leaving, so they are not logged. */
  private static final int FAILURES_BEFORE_LOGGING = 5;

  private final String source;
  private final Member member;
  private final PeerChannel channel;
  private final PeerListener listener;
  private final Duration pingTimeout;
  private final AtomicBoolean pinging = new AtomicBoolean();
  private final AtomicInteger failedPings = new AtomicInteger();
  private volatile boolean suspect;

  Peer(
      String source,
      Member member,
      PeerChannel channel,
      PeerListener listener,
      Duration pingTimeout) {
    this.source = source;
    this.member = member;
    this.channel = channel;
    this.listener = listener;
    this.pingTimeout = pingTimeout;
  }

  /**
   * Returns the error for a request that received no response. The peer may still have executed the
   * request.
   */
  public static WhenceException unreachable(Member member, String cause) {
    return WhenceException.of(
        ErrorReason.LEADER_UNAVAILABLE,
        "cannot reach node '%s' at %s: %s".formatted(member.id(), member.address(), cause),
        PEER_METADATA_KEY,
        member.id());
  }

  public static boolean isUnreachable(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof WhenceException whenceException
        && whenceException.metadata().containsKey(PEER_METADATA_KEY);
  }

  public Member member() {
    return member;
  }

  /** Returns false if the last ping failed. */
  public boolean isAvailable() {
    return failedPings.get() == 0;
  }

  /** Returns whether a request has been slow or has failed since the last successful ping. */
  boolean isSuspect() {
    return suspect;
  }

  /** Sends a request. The result completes on a network thread. */
  public <Q extends Message, R extends Message> CompletableFuture<R> call(
      PeerMethod<Q, R> method, Q request, Duration timeout) {
    long startNanos = System.nanoTime();
    CompletableFuture<R> response = channel.call(method, request, timeout);
    whenSlow(response, this::suspect);
    var unused =
        response.whenComplete(
            (ignored, failure) -> onRequestCompleted(failure, System.nanoTime() - startNanos));
    return response;
  }

  /** See {@link PeerChannel#stream}. */
  public <Q extends Message, R extends Message> CompletableFuture<?> stream(
      PeerMethod<Q, R> method, Q request, Consumer<R> onMessage) {
    return channel.stream(method, request, onMessage);
  }

  /**
   * Runs a non-blocking action if a response is still outstanding after {@link
   * #SLOW_REQUEST_THRESHOLD}.
   */
  static void whenSlow(CompletableFuture<?> response, Runnable action) {
    var unused =
        response
            .handle((ignored, failure) -> false)
            .completeOnTimeout(true, SLOW_REQUEST_THRESHOLD.toNanos(), TimeUnit.NANOSECONDS)
            .thenAccept(
                slow -> {
                  if (slow) {
                    action.run();
                  }
                });
  }

  private void onRequestCompleted(@Nullable Throwable failure, long nanos) {
    if (failure != null && isUnreachable(failure)) {
      listener.onRequest(source, "unreachable", nanos);
      suspect();
    } else {
      listener.onRequest(source, failure == null ? "ok" : "rejected", nanos);
    }
  }

  private void suspect() {
    suspect = true;
    if (isAvailable()) {
      ping();
    }
  }

  /** Starts a ping unless one is outstanding. */
  void ping() {
    if (pinging.compareAndSet(false, true)) {
      var unused =
          channel
              .call(PeerMethod.PING, Empty.getDefaultInstance(), pingTimeout)
              .whenComplete((ignored, failure) -> onPingCompleted(failure));
    }
  }

  private void onPingCompleted(@Nullable Throwable failure) {
    if (failure == null) {
      suspect = false;
      if (failedPings.getAndSet(0) >= FAILURES_BEFORE_LOGGING) {
        LOG.infof("node is reachable again: source=%s node=%s", source, member.id());
      }
    } else {
      if (failedPings.incrementAndGet() == FAILURES_BEFORE_LOGGING) {
        LOG.errorf(
            "%s; if it is running, check its whence.cluster.advertise and TLS settings. Lookups use"
                + " other replicas or the brokers: source=%s",
            failure.getMessage(), source);
      }
      channel.disconnect();
    }
    pinging.set(false);
  }

  void close() {
    failedPings.incrementAndGet(); // Calls that fail on disconnect must not trigger a new ping.
    channel.disconnect();
  }
}
