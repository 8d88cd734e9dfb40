package io.whence.cli.options;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.whence.cli.output.OutputOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows what a command is doing once it has waited two seconds, for one call or for several in a
 * row. The line is erased before the caller receives a response. Thread-safe.
 */
final class WaitNotice implements ClientInterceptor {
  private static final long QUIET_SECONDS = 2;

  /** A longer pause between calls, as with {@code --watch}, starts a new wait. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final OutputOptions output;
  private final LongSupplier nanoTime;

  /** Runs a task after the interval between two updates of the line. */
  private final Executor ticker;

  /** The activity of each call that has no response yet. */
  @GuardedBy("this")
  private final Map<Object, String> waiting = new LinkedHashMap<>();

  @GuardedBy("this")
  private long startNanos;

  @GuardedBy("this")
  private long lastResponseNanos;

  @GuardedBy("this")
  private boolean ticking;

  @GuardedBy("this")
  private String shown = "";

  WaitNotice(OutputOptions output, LongSupplier nanoTime, Executor ticker) {
    this.output = output;
    this.nanoTime = nanoTime;
    this.ticker = ticker;
    startNanos = nanoTime.getAsLong();
    lastResponseNanos = startNanos;
  }

  private static String activity(String rpc) {
    return switch (rpc) {
      case "ListTopics", "DescribeTopic" -> "reading topic metadata";
      case "ResolveTimestamp", "ResolveWindow", "ResolveOffset" -> "looking up offsets";
      case "WatchTimestamp" -> "starting the watch";
      case "GetHistogram" -> "counting records";
      case "Read", "ExportRecords" -> "fetching records";
      case "Append" -> "writing records";
      case "ListGroups" -> "listing groups";
      case "GetGroupLag" -> "measuring lag";
      case "PlanReset" -> "planning the reset";
      case "ApplyReset", "CommitOffset" -> "committing offsets";
      default -> "waiting for " + rpc;
    };
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new TrackedCall<>(
        next.newCall(method, options), activity(String.valueOf(method.getBareMethodName())));
  }

  private synchronized void begin(Object call, String activity) {
    if (waiting.isEmpty() && nanoTime.getAsLong() - lastResponseNanos > MAX_PAUSE_NANOS) {
      startNanos = nanoTime.getAsLong();
    }
    waiting.put(call, activity);
    if (!ticking) {
      tick();
    }
  }

  private synchronized void tick() {
    ticking = !waiting.isEmpty();
    if (ticking) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - startNanos);
      if (seconds >= QUIET_SECONDS) {
        show(waiting.values().iterator().next() + " (" + seconds + "s)");
      }
      ticker.execute(this::tick);
    }
  }

  private synchronized void end(Object call) {
    lastResponseNanos = nanoTime.getAsLong();
    if (waiting.remove(call) != null) {
      show("");
    }
  }

  private synchronized void show(String text) {
    output.replaceProgress(shown, text);
    shown = text;
  }

  private final class TrackedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private final String activity;

    TrackedCall(ClientCall<Q, R> call, String activity) {
      super(call);
      this.activity = activity;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(R message) {
              end(TrackedCall.this);
              super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              end(TrackedCall.this);
              super.onClose(status, trailers);
            }
          },
          headers);
      begin(this, activity);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      end(this);
      super.cancel(message, cause);
    }
  }
}
