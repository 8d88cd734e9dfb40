package io.whence.service.call;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The caller, deadline and cancellation signal of a request. A transport, such as gRPC or HTTP,
 * passes this context to the dispatcher together with the request message. Thread-safe.
 *
 * @param deadlineNanos the deadline on the {@link System#nanoTime} clock, if there is one
 */
public record RequestContext(Caller caller, OptionalLong deadlineNanos, Signal signal)
    implements Cancellation {
  /** Reports that the client cancelled or disconnected. */
  public interface Signal {
    boolean isCancelled();

    /** See {@link Cancellation#onCancel}. */
    Runnable onCancel(Runnable action);
  }

  /** Returns a context whose deadline is at most {@code timeout} from now. */
  public RequestContext withTimeout(Duration timeout) {
    long nanos = TimeUnit.NANOSECONDS.convert(timeout);
    return remainingNanos() <= nanos
        ? this
        : new RequestContext(caller, OptionalLong.of(System.nanoTime() + nanos), signal);
  }

  @Override
  public void check() {
    if (remainingNanos() <= 0) {
      throw CallErrors.deadlineExceeded();
    }
    if (signal.isCancelled()) {
      throw WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "the client cancelled the call");
    }
  }

  @Override
  public long remainingNanos() {
    return deadlineNanos.isEmpty() ? Long.MAX_VALUE : deadlineNanos.getAsLong() - System.nanoTime();
  }

  @Override
  public Runnable onCancel(Runnable action) {
    return signal.onCancel(action);
  }
}
