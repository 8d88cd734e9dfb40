package io.whence.kafka.protocol.fetch;

/** Adapts the size and timeout of one broker's fetches to the link. Used by the I/O thread only. */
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

  int timeoutMs() {
    return (int) Math.min(Integer.MAX_VALUE, (long) timeoutFactor * limits.requestTimeoutMillis());
  }

  /** Shrinks fetches, and extends the timeout because a broker always sends one whole batch. */
  void timedOut() {
    maxBytes = Math.max(maxBytes / 4, Math.min(MIN_BYTES, limits.maxBytes()));
    timeoutFactor = Math.min(2 * timeoutFactor, MAX_TIMEOUT_FACTOR);
  }

  /** Recovers after a fast response. Only a large one shows that the link can carry more. */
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
