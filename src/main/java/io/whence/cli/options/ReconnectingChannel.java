package io.whence.cli.options;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Connects before a call starts, and tries once more if that fails. grpc-okhttp abandons a
 * connection whose threads take more than a second to start, which happens on a busy machine. The
 * call itself is never repeated. {@link #newCall} blocks for at most half of the timeout, and
 * leaves a slower connection to the call, which reports its own deadline. Thread-safe.
 */
final class ReconnectingChannel extends Channel {
  private final ManagedChannelBuilder<?> builder;
  private final Duration timeout;
  private volatile ManagedChannel current;

  @GuardedBy("this")
  private boolean closed;

  ReconnectingChannel(ManagedChannelBuilder<?> builder, Duration timeout) {
    this.builder = builder;
    this.timeout = timeout;
    current = builder.build();
  }

  @Override
  public String authority() {
    return current.authority();
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    long nanos = timeout.toNanos();
    if (options.getDeadline() != null) {
      nanos = Math.min(nanos, options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS));
    }
    Deadline deadline = Deadline.after(nanos / 2, TimeUnit.NANOSECONDS);
    ManagedChannel channel = current;
    awaitChange(channel, ConnectivityState.IDLE, deadline);
    awaitChange(channel, ConnectivityState.CONNECTING, deadline);
    boolean failed = channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
    return (failed ? replace(channel) : channel).newCall(method, options);
  }

  synchronized void close() {
    closed = true;
    current.shutdownNow();
  }

  /** A failed channel rejects every call until it has reconnected, so the retry needs a new one. */
  private synchronized Channel replace(ManagedChannel failed) {
    if (current == failed && !closed) {
      current = builder.build();
      failed.shutdown();
    }
    return current;
  }

  /** Waits until the channel leaves a state. The call reports a timeout or an interrupt itself. */
  private static void awaitChange(
      ManagedChannel channel, ConnectivityState state, Deadline deadline) {
    CountDownLatch changed = new CountDownLatch(1);
    channel.notifyWhenStateChanged(state, changed::countDown);
    channel.getState(/* requestConnection= */ true);
    try {
      boolean unused =
          changed.await(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
