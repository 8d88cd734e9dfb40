package io.whence.kafka;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * Default timeouts for Kafka's admin, consumer and producer clients. A request may use the whole
 * request timeout, because it often cannot be retried on a different broker. A connection attempt
 * has a shorter timeout, which leaves time to try another broker.
 */
public final class ClientTimeouts {
  private static final String REQUEST_TIMEOUT_KEY = CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
  private static final String CONNECTION_TIMEOUT_KEY =
      CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG;
  private static final String MAX_CONNECTION_TIMEOUT_KEY =
      CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG;
  private static final int CONNECTION_ATTEMPTS_PER_REQUEST = 3;

  /** The minimum connection timeout, unless the request timeout is shorter. */
  private static final int MIN_CONNECTION_TIMEOUT_MS = 1_000;

  private ClientTimeouts() {}

  /**
   * Adds the default timeouts to {@code settings}. {@code configured} contains the operator's
   * settings. The caller must add those to {@code settings} afterwards, so that they override the
   * defaults.
   */
  public static void addDefaults(
      Map<String, Object> settings, Map<String, Object> configured, Duration requestTimeout) {
    settings.put(REQUEST_TIMEOUT_KEY, Math.toIntExact(requestTimeout.toMillis()));
    if (!configured.containsKey(CONNECTION_TIMEOUT_KEY)
        && !configured.containsKey(MAX_CONNECTION_TIMEOUT_KEY)) {
      long attemptMs = perBrokerTimeout(requestTimeout).toMillis();
      settings.put(CONNECTION_TIMEOUT_KEY, attemptMs);
      settings.put(MAX_CONNECTION_TIMEOUT_KEY, attemptMs);
    }
  }

  /** Returns how long to wait for one broker before trying another. */
  public static Duration perBrokerTimeout(Duration requestTimeout) {
    long timeoutMs = requestTimeout.toMillis();
    return Duration.ofMillis(
        Math.min(
            timeoutMs,
            Math.max(timeoutMs / CONNECTION_ATTEMPTS_PER_REQUEST, MIN_CONNECTION_TIMEOUT_MS)));
  }
}
