package io.whence.kafka.protocol.commit;

import io.whence.kafka.Deadline;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;

/**
 * Pauses the calling thread for a growing interval between the retries of one blocking operation.
 * Not thread-safe.
 */
public final class Backoff {
  private static final long MAX_NANOS = 100_000_000;
  private static final ExponentialBackoff FAILURES =
      new ExponentialBackoff(10_000_000, 2, MAX_NANOS, 0.2);
  private static final ExponentialBackoff FENCING =
      new ExponentialBackoff(3_000_000, 2, MAX_NANOS, 1);

  private final LongUnaryOperator pauseNanosForAttempt;
  private long attempts;

  private Backoff(LongUnaryOperator pauseNanosForAttempt) {
    this.pauseNanosForAttempt = pauseNanosForAttempt;
  }

  /**
   * Returns a slowly growing backoff for waiting on transaction markers. Writing the markers takes
   * about a millisecond, so doubling the pause would add unnecessary latency to commits.
   */
  public static Backoff forTransactionMarkers() {
    return new Backoff(
        attempt -> (long) Math.min(MAX_NANOS, 150_000 * Math.pow(1.5, (double) attempt)));
  }

  public static Backoff forFailures() {
    return new Backoff(FAILURES::backoff);
  }

  /** Returns a backoff with full jitter, so that two servers do not keep fencing each other. */
  public static Backoff forFencing() {
    return new Backoff(FENCING::backoff);
  }

  public void pause(Deadline deadline) {
    deadline.pause(pauseNanosForAttempt.applyAsLong(attempts++));
  }
}
