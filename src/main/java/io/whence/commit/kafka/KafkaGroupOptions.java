package io.whence.commit.kafka;

import io.whence.kafka.RetryPolicy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The settings of {@link KafkaGroupOffsets}. Immutable.
 *
 * @param source the source name, for messages
 * @param clientConfig Kafka client settings, which override this package's defaults
 * @param requestTimeout the timeout of each offset read or commit. For a commit, the timeout starts
 *     when the commit leaves its group's queue.
 * @param executor runs blocking broker requests. A server needs {@link #EXECUTOR_THREADS} threads.
 * @param transactionPrefix the prefix that is prepended to a group ID to form a transactional ID.
 *     It must be the same on all servers. An empty prefix disables transactions; conditional
 *     commits are then protected only against other commits made through this server.
 */
public record KafkaGroupOptions(
    String source,
    Map<String, Object> clientConfig,
    Duration requestTimeout,
    InstantSource clock,
    Executor executor,
    String transactionPrefix,
    RequestCacheLimits requestCacheLimits) {
  /** A quarter of them are reserved for groups whose brokers are known to respond. */
  public static final int EXECUTOR_THREADS = 64;

  /**
   * The limits of the cache that stores commit results by request ID, so that retried requests can
   * be deduplicated.
   *
   * @param window how long a result is kept; must be positive
   * @param limit the maximum number of results; must be positive
   * @param minWindow how long a result is kept even if memory is short
   * @param maxBytes the heap that the results may use
   */
  public record RequestCacheLimits(Duration window, int limit, Duration minWindow, long maxBytes) {
    /** Creates limits under which only the number of results counts. */
    public RequestCacheLimits(Duration window, int limit) {
      this(window, limit, window, Long.MAX_VALUE);
    }

    public RequestCacheLimits {
      if (window.isNegative() || window.isZero() || limit < 1) {
        throw new IllegalArgumentException(
            "the request cache limit (" + limit + ") and window (" + window + ") must be positive");
      }
    }
  }

  public KafkaGroupOptions {
    clientConfig = Map.copyOf(clientConfig);
    if (requestTimeout.toMillis() < 1 || requestTimeout.toHours() > 1) {
      throw new IllegalArgumentException(
          "request timeout " + requestTimeout + ": must be 1ms to 1h");
    }
  }

  /** Returns a source's default transactional ID prefix. */
  public static String defaultTransactionPrefix(String source) {
    return "whence-" + source + "-";
  }

  RetryPolicy retries() {
    return new RetryPolicy(requestTimeout);
  }
}
