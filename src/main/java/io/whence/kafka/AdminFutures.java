package io.whence.kafka;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/** Bounded blocking reads of AdminClient results. */
public final class AdminFutures {
  /**
   * Extra waiting time that lets the AdminClient time out first, because its error is more
   * specific.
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
      // The constructor restores the interrupt flag.
      throw new InterruptException(e);
    }
  }
}
