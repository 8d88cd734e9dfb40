package io.whence.commit.kafka;

import io.whence.kafka.ClientTimeouts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Builds the settings of the Kafka clients that read and commit group offsets. Client properties
 * that the operator has configured override the defaults in this class.
 */
final class ClientSettings {
  /**
   * The transaction timeout. If a Whence server crashes during a transactional commit, the open
   * transaction blocks the group's OffsetFetch requests for at most this long.
   */
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(10);

  private static final String REQUEST_TIMEOUT_CONFIG = "request.timeout.ms";
  private static final int ADMIN_RETRY_BACKOFF_MS = 10;

  private ClientSettings() {}

  /** Returns the settings of an admin client, whose client ID ends with {@code role}. */
  static Map<String, Object> admin(KafkaGroupOptions options, String role) {
    Map<String, Object> settings = common(options, role);
    // To describe a group, AdminClient tries one group protocol after another and waits for the
    // retry backoff between attempts. A short backoff keeps these calls fast.
    settings.put("retry.backoff.ms", ADMIN_RETRY_BACKOFF_MS);
    if (!options.clientConfig().containsKey(REQUEST_TIMEOUT_CONFIG)) {
      // AdminClient requires default.api.timeout.ms to be at least request.timeout.ms.
      settings.put("default.api.timeout.ms", timeoutMs(options));
    }
    settings.putAll(options.clientConfig());
    return settings;
  }

  /** Returns the settings of the broker connections that are used to commit offsets. */
  static Map<String, Object> commits(KafkaGroupOptions options) {
    Map<String, Object> settings = common(options, "transactions");
    settings.put("transaction.timeout.ms", (int) TRANSACTION_TIMEOUT.toMillis());
    settings.putAll(options.clientConfig());

    return settings;
  }

  private static Map<String, Object> common(KafkaGroupOptions options, String role) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("client.id", "whence-" + options.source() + "-" + role);
    ClientTimeouts.addDefaults(settings, options.clientConfig(), options.requestTimeout());
    settings.put("reconnect.backoff.max.ms", 1_000);
    settings.put("enable.metrics.push", false);
    return settings;
  }

  private static int timeoutMs(KafkaGroupOptions options) {
    return (int) options.requestTimeout().toMillis();
  }
}
