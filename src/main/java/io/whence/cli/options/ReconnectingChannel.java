package io.whence.cli.options;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Retries a call once if it failed before a connection was open. grpc-okhttp abandons a connection
 * whose threads take more than a second to start (a slow start), which happens on a busy machine.
 * Nothing has been sent by then, so writes are retried too. Thread-safe.
 */
final class ReconnectingChannel extends Channel {
  private static final String SLOW_START = "Timed out waiting for second handshake thread";

  private final ManagedChannelBuilder<?> builder;
  private volatile ManagedChannel current;

  @GuardedBy("this")
  private boolean closed;

  ReconnectingChannel(ManagedChannelBuilder<?> builder) {
    this.builder = builder;
    current = builder.build();
  }

  @Override
  public String authority() {
    return current.authority();
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new RepeatableCall<>(method, options);
  }

  synchronized void close() {
    closed = true;
    current.shutdownNow();
  }

  /**
   * A failed channel rejects every call until it has reconnected, so the repeat needs a new one.
   */
  private synchronized Channel replace(ManagedChannel failed) {
    if (current == failed && !closed) {
      current = builder.build();
      failed.shutdown();
    }
    return current;
  }

  /**
   * gRPC reports only the failure of a host's last address, so a socket error at {@code ::1} can
   * hide a slow start at {@code 127.0.0.1}.
   */
  private static boolean mayBeSlowStart(Status status) {
    return status.getCode() == Status.Code.UNAVAILABLE
        && (String.valueOf(status.getDescription()).startsWith(SLOW_START)
            || status.getCause() instanceof SocketException);
  }

  /** Records whether a call reached an open connection, after which it may have been sent. */
  private static final class SendDetector extends ClientStreamTracer.Factory {
    private volatile boolean connected;

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata streamHeaders) {
          connected = true;
        }
      };
    }
  }

  private final class RepeatableCall<Q, R> extends ClientCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final ManagedChannel firstChannel = current;
    private final SendDetector sendDetector = new SendDetector();

    @GuardedBy("this")
    private ClientCall<Q, R> attempt;

    /** The operations to replay on a retry, or null once the call cannot be retried. */
    @GuardedBy("this")
    private @Nullable List<Consumer<ClientCall<Q, R>>> steps = new ArrayList<>();

    RepeatableCall(MethodDescriptor<Q, R> method, CallOptions options) {
      this.method = method;
      this.options = options;
      attempt = firstChannel.newCall(method, options.withStreamTracerFactory(sendDetector));
    }

    @Override
    public synchronized void start(Listener<R> listener, Metadata headers) {
      // Starting a call modifies its headers.
      Metadata firstHeaders = new Metadata();
      firstHeaders.merge(headers);
      attempt.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onHeaders(Metadata responseHeaders) {
              preventRepeat(); // Releases the recorded requests.
              super.onHeaders(responseHeaders);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (sendDetector.connected || !mayBeSlowStart(status) || !repeat(listener, headers)) {
                super.onClose(status, trailers);
              }
            }
          },
          firstHeaders);
    }

    @Override
    public void request(int count) {
      perform(call -> call.request(count));
    }

    @Override
    public void sendMessage(Q message) {
      perform(call -> call.sendMessage(message));
    }

    @Override
    public void halfClose() {
      perform(ClientCall::halfClose);
    }

    @Override
    public synchronized void cancel(@Nullable String message, @Nullable Throwable cause) {
      preventRepeat();
      attempt.cancel(message, cause);
    }

    private synchronized void perform(Consumer<ClientCall<Q, R>> step) {
      if (steps != null) {
        steps.add(step);
      }
      step.accept(attempt);
    }

    private synchronized void preventRepeat() {
      steps = null;
    }

    private synchronized boolean repeat(Listener<R> listener, Metadata headers) {
      if (steps == null) {
        return false;
      }
      attempt = replace(firstChannel).newCall(method, options);
      attempt.start(listener, headers);
      for (Consumer<ClientCall<Q, R>> step : steps) {
        step.accept(attempt);
      }
      preventRepeat();
      return true;
    }
  }
}
