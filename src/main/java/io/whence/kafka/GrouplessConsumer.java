package io.whence.kafka;

import io.whence.model.IsolationLevel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;

/** Settings for a consumer that does not join a group, commit offsets or auto-create topics. */
public final class GrouplessConsumer {
  private GrouplessConsumer() {}

  /**
   * Returns the consumer settings, based on the operator's client settings. The consumer never
   * resets its position, so the caller must seek.
   */
  public static Map<String, Object> settings(
      Map<String, Object> clientSettings,
      IsolationLevel isolation,
      int maxRecords,
      Duration timeout) {
    Map<String, Object> settings = new HashMap<>();
    ClientTimeouts.addDefaults(settings, clientSettings, timeout);
    settings.putAll(clientSettings);
    settings.remove(ConsumerConfig.GROUP_ID_CONFIG);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, maxRecords);
    settings.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, Math.toIntExact(timeout.toMillis()));
    settings.put(
        ConsumerConfig.ISOLATION_LEVEL_CONFIG,
        isolation == IsolationLevel.READ_COMMITTED ? "read_committed" : "read_uncommitted");
    return settings;
  }
}
