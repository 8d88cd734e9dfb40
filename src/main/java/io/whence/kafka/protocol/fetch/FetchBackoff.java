package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.Connector;
import java.time.Duration;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;

/**
 * The delays between a fetcher's retries. The delay doubles with each retry, and has jitter so that
 * partitions that failed together do not retry together.
 *
 * @param initialDelay the delay before the first retry
 * @param maxDelay the maximum delay
 * @param authFailureDelay the delay after an authorization failure, and the maximum delay after a
 *     rejected login
 */
public record FetchBackoff(Duration initialDelay, Duration maxDelay, Duration authFailureDelay) {
  public static final FetchBackoff DEFAULT =
      new FetchBackoff(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofMinutes(1));

  private static final double JITTER = 0.1;

  public FetchBackoff {
    if (initialDelay.toMillis() < 1
        || authFailureDelay.toMillis() < 1
        || maxDelay.compareTo(initialDelay) < 0) {
      throw new IllegalArgumentException(
          "invalid backoff: "
              + initialDelay
              + " to "
              + maxDelay
              + ", auth failure delay "
              + authFailureDelay);
    }
  }

  /**
   * Returns the delay before the given retry. The first retry is number 1; if {@code retry} is less
   * than 1, the delay is 0.
   */
  long millis(int retry) {
    return retry <= 0
        ? 0
        : new ExponentialBackoff(initialDelay.toMillis(), 2, maxDelay.toMillis(), JITTER)
            .backoff(retry - 1L);
  }

  /** How often a login backoff checks for new credentials, which end it. */
  static final long CREDENTIALS_POLL_MS = 100;

  /** Returns the delay after the given number of consecutive rejected logins. */
  long loginMillis(int rejections) {
    return Math.min(Connector.LOGIN_BACKOFF.backoff(rejections - 1L), authFailureDelay.toMillis());
  }
}
