package io.whence.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.whence.service.call.EventLoop;
import io.whence.service.call.UnreadResponses;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the responses that a stream's client has not read yet. gRPC does not report when a
 * response is read; it only reports through {@code isReady} whether the stream can accept more
 * data. While the stream is not ready, the responses sent so far count against the connection's
 * quota of unread bytes, and a stall timer runs to detect a client that has stopped reading. Only
 * {@link #closed} may be called outside the stream's event loop.
 */
final class SentResponses {
  private final ServerCallStreamObserver<?> client;
  private final UnreadResponses unreadQuota;
  private final EventLoop loop;
  private final Duration stallTimeout;
  private final Runnable onStall;

  private final AtomicLong unreadBytes = new AtomicLong();
  private volatile boolean closed;
  private long unchargedBytes;
  private @Nullable Runnable cancelTimer;

  /**
   * Creates a tracker. {@code onStall} runs on the event loop when responses stay unread for {@code
   * stallTimeout}.
   */
  SentResponses(
      ServerCallStreamObserver<?> client,
      UnreadResponses unreadQuota,
      EventLoop loop,
      Duration stallTimeout,
      Runnable onStall) {
    this.client = client;
    this.unreadQuota = unreadQuota;
    this.loop = loop;
    this.stallTimeout = stallTimeout;
    this.onStall = onStall;
  }

  /**
   * Records that a response was sent. The caller must then call {@link #clientHasCaughtUp} or
   * {@link #end}.
   */
  void recordSent(int bytes) {
    unchargedBytes += bytes;
  }

  /** Returns whether the client has read enough for more responses to be sent. */
  boolean clientHasCaughtUp() {
    if (client.isReady()) {
      unchargedBytes = 0;
      releaseQuota();
      stopTimer();
      return true;
    }
    if (unchargedBytes > 0) {
      chargeQuota();
      startStallTimer();
    }
    return false;
  }

  /**
   * Starts the stall timer, unless it is already running. The timer is cancelled when the client
   * reads its responses.
   */
  void startStallTimer() {
    if (cancelTimer == null) {
      cancelTimer = loop.schedule(this::onStallTimeout, stallTimeout);
    }
  }

  private void onStallTimeout() {
    cancelTimer = null;
    if (!clientHasCaughtUp()) {
      stopTimer(); // The stream is about to be closed.
      onStall.run();
    }
  }

  /**
   * Records that no more responses will be sent. Unread bytes count against the quota until gRPC
   * closes the call.
   */
  void end() {
    chargeQuota();
    stopTimer();
  }

  /** Releases the quota once the client has received all responses or has cancelled the call. */
  void closed() {
    closed = true;
    releaseQuota();
  }

  private void chargeQuota() {
    unreadBytes.addAndGet(unchargedBytes);
    unreadQuota.add(unchargedBytes);
    unchargedBytes = 0;
    if (closed) {
      releaseQuota();
    }
  }

  private void releaseQuota() {
    if (unreadBytes.get() > 0) {
      unreadQuota.add(-unreadBytes.getAndSet(0));
    }
  }

  private void stopTimer() {
    Runnable cancelAction = cancelTimer;
    if (cancelAction != null) {
      cancelAction.run();
      cancelTimer = null;
    }
  }
}
