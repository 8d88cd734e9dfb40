package io.whence.service.call;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Creates {@code OVERLOADED} errors with a retry delay. */
public final class Overload {
  public static final String RETRY_AFTER_MS = "retry_after_ms";
  static final String QUEUE_FULL = "server overloaded: too many calls are queued";
  static final String MEMORY_FULL =
      "server overloaded: other calls are using all of whence.limits.call-memory";
  static final String QUEUE_TIME_EXCEEDS_DEADLINE =
      "server overloaded: the deadline would pass before a worker is available";

  private static final long MIN_RETRY_MS = 100;
  private static final long MAX_RETRY_MS = 10_000;

  private Overload() {}

  /** Returns an error whose retry delay grows with the estimated queue time. */
  public static WhenceException error(String message, long queueNanos) {
    long ms =
        Math.min(MAX_RETRY_MS, Math.max(MIN_RETRY_MS, TimeUnit.NANOSECONDS.toMillis(queueNanos)));
    return WhenceException.of(
        ErrorReason.OVERLOADED, message + "; retry after " + ms + " ms", RETRY_AFTER_MS, ms);
  }

  /**
   * Thrown to reject a whole call because of overload. The dispatcher counts the rejection in the
   * metrics, and converts it to an error with a retry delay.
   */
  public static final class Rejection extends RejectedExecutionException {
    private static final long serialVersionUID = 1L;

    Rejection(String reason) {
      super(reason);
    }

    /** Skips the stack trace, because an overloaded server creates many rejections. */
    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }
}
