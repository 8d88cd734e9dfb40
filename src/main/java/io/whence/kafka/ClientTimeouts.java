package io.whence.kafka;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * Timeouts for Kafka's standard clients. A request gets the full request timeout, because often
 * only one broker can serve it. A connection attempt has a shorter timeout, which leaves time to
 * try another broker.
 */
public final class ClientTimeouts {
  private static final String REQUEST = CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG;
  private static final String CONNECTION =
      CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG;
  private static final String MAX_CONNECTION =
      CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG;
  private static final int ATTEMPTS = 3;

  /** The minimum connection timeout, unless the request timeout is shorter. */
  private static final int MIN_ATTEMPT_MS = 1_000;

  private ClientTimeouts() {}

  /**
   * Adds the default timeouts to {@code settings}. The caller must then add the operator's
   * settings, {@code configured}, which take precedence.
   */
  public static void put(
      Map<String, Object> settings, Map<String, Object> configured, Duration requestTimeout) {
    settings.put(REQUEST, Math.toIntExact(requestTimeout.toMillis()));
    if (!configured.containsKey(CONNECTION) && !configured.containsKey(MAX_CONNECTION)) {
      long attemptMs = attempt(requestTimeout).toMillis();
      settings.put(CONNECTION, attemptMs);
      settings.put(MAX_CONNECTION, attemptMs);
    }
  }

  /** Returns how long to wait for one broker before trying another. */
  public static Duration attempt(Duration requestTimeout) {
    long timeoutMs = requestTimeout.toMillis();
    return Duration.ofMillis(Math.min(timeoutMs, Math.max(timeoutMs / ATTEMPTS, MIN_ATTEMPT_MS)));
  }
}
