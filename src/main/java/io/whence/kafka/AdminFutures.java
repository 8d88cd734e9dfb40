package io.whence.kafka;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/** Helpers that wait for the result of an AdminClient call with a timeout. */
public final class AdminFutures {
  /**
   * How long to keep waiting after the deadline. This lets the AdminClient's own timeout expire
   * first, because the AdminClient reports a more specific error.
   */
  public static final int GRACE_MS = 250;

  private AdminFutures() {}

  /** Returns the result without waiting. Throws {@link TimeoutException} if it is still pending. */
  public static <T> T result(KafkaFuture<T> response) {
    return get(response, 0);
  }

  /** Blocks for a response. Throws the broker's error, or {@link TimeoutException}. */
  public static <T> T await(KafkaFuture<T> response, Deadline deadline) {
    return get(response, (long) deadline.remainingMs() + GRACE_MS);
  }

  private static <T> T get(KafkaFuture<T> response, long timeoutMs) {
    try {
      return response.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = KafkaErrors.cause(e);
      if (cause instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      throw new IllegalStateException(cause);
    } catch (java.util.concurrent.TimeoutException e) {
      throw new TimeoutException("request timed out", e);
    } catch (InterruptedException e) {
      // The constructor of InterruptException restores the interrupt flag.
      throw new InterruptException(e);
    }
  }
}
