package io.whence.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.whence.service.call.EventLoop;
import io.whence.service.call.UnreadResponses;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a stream's unread responses. gRPC exposes only readiness, so responses count as unread,
 * and the stall timer runs, until the stream is ready again or closes. Thread safety: confined to
 * the stream's event loop, except for {@link #closed}.
 */
final class SentResponses {
  private final ServerCallStreamObserver<?> client;
  private final UnreadResponses unread;
  private final EventLoop loop;
  private final Duration stall;
  private final Runnable onStall;

  private final AtomicLong unreadBytes = new AtomicLong();
  private volatile boolean closed;
  private long newBytes;
  private @Nullable Runnable timer;

  /** {@code onStall} runs on the loop when responses stay unread for {@code stall}. */
  SentResponses(
      ServerCallStreamObserver<?> client,
      UnreadResponses unread,
      EventLoop loop,
      Duration stall,
      Runnable onStall) {
    this.client = client;
    this.unread = unread;
    this.loop = loop;
    this.stall = stall;
    this.onStall = onStall;
  }

  /** Records a sent response. Follow it with {@link #areRead} or {@link #end}. */
  void sent(int bytes) {
    newBytes += bytes;
  }

  /** Returns whether the client has read enough for more responses to be sent. */
  boolean areRead() {
    if (client.isReady()) {
      newBytes = 0;
      releaseQuota();
      stopTimer();
      return true;
    }
    if (newBytes > 0) {
      count();
      startTimer();
    }
    return false;
  }

  /** Starts the stall timer, which runs until the client reads. */
  void startTimer() {
    if (timer == null) {
      timer = loop.schedule(this::stalled, stall);
    }
  }

  private void stalled() {
    timer = null;
    if (!areRead()) {
      stopTimer(); // Nothing is sent from here on.
      onStall.run();
    }
  }

  /** Ends sending. Unread bytes stay charged until gRPC closes the call. */
  void end() {
    count();
    stopTimer();
  }

  /** Releases the quota once the client has received everything or cancelled. */
  void closed() {
    closed = true;
    releaseQuota();
  }

  private void count() {
    unreadBytes.addAndGet(newBytes);
    unread.add(newBytes);
    newBytes = 0;
    if (closed) {
      releaseQuota();
    }
  }

  private void releaseQuota() {
    if (unreadBytes.get() > 0) {
      unread.add(-unreadBytes.getAndSet(0));
    }
  }

  private void stopTimer() {
    Runnable running = timer;
    if (running != null) {
      running.run();
      timer = null;
    }
  }
}
