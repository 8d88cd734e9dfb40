package io.whence.kafka.protocol.fetch;

/**
 * Adapts the size and timeout of one broker's Fetch requests to the speed of the network. Used by
 * the I/O thread only.
 */
final class FetchBudget {
  private static final int MIN_BYTES = 64 << 10;
  private static final int MAX_TIMEOUT_FACTOR = 4;

  private final FetchLimits limits;
  private int maxBytes;
  private int timeoutFactor = 1;

  FetchBudget(FetchLimits limits) {
    this.limits = limits;
    this.maxBytes = limits.maxBytes();
  }

  int maxBytes() {
    return maxBytes;
  }

  /** Returns whether a request has timed out since the last fast response. */
  boolean hasTimedOut() {
    return timeoutFactor > 1;
  }

  int timeoutMs() {
    return (int) Math.min(Integer.MAX_VALUE, (long) timeoutFactor * limits.requestTimeoutMillis());
  }

  /**
   * Reduces the fetch size after a timeout. The timeout is also extended, because a broker always
   * returns at least one whole batch.
   */
  void timedOut() {
    maxBytes = Math.max(maxBytes / 4, Math.min(MIN_BYTES, limits.maxBytes()));
    timeoutFactor = Math.min(2 * timeoutFactor, MAX_TIMEOUT_FACTOR);
  }

  /**
   * Restores the timeout after a fast response. The fetch size grows only if the response was also
   * large, because a small response does not measure the available bandwidth.
   */
  void received(long bytes, long latencyMs) {
    if (latencyMs > limits.maxWaitMillis() + limits.timeout().toMillis() / 4) {
      return;
    }
    timeoutFactor = 1;
    if (bytes >= maxBytes / 2) {
      maxBytes = (int) Math.min(2L * maxBytes, limits.maxBytes());
    }
  }
}
