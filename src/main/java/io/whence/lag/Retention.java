package io.whence.lag;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The topic settings that determine when Kafka deletes records. Immutable.
 *
 * @param mayCompact false only if {@code cleanup.policy} is known not to include {@code compact}
 * @param maxAgeMs {@code retention.ms}; negative if it is unlimited, unknown or does not apply
 * @param limitsSize whether {@code retention.bytes} is known to apply
 */
record Retention(boolean mayCompact, long maxAgeMs, boolean limitsSize) {
  static final Retention UNKNOWN = new Retention(true, -1, false);

  static Retention of(Map<String, String> config) {
    if (config.isEmpty()) {
      return UNKNOWN;
    }
    String policy =
        config.getOrDefault(
            "cleanup.policy", "delete"); // Unset for topics that Whence itself stores.
    List<String> policies = Splitter.on(',').trimResults().splitToList(policy);
    boolean deletes = policies.contains("delete");
    return new Retention(
        policies.contains("compact"),
        deletes ? parseLongSetting(config, "retention.ms") : -1,
        deletes && parseLongSetting(config, "retention.bytes") >= 0);
  }

  private static long parseLongSetting(Map<String, String> config, String key) {
    Long value = Longs.tryParse(config.getOrDefault(key, ""));
    return value == null ? -1 : value;
  }

  /**
   * Returns the time until a record reaches {@code retention.ms}. The record may be deleted later
   * than that, because Kafka keeps a segment until its newest record has expired.
   */
  OptionalLong timeUntilExpiryMs(long ageMs) {
    return maxAgeMs < 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, maxAgeMs - ageMs));
  }
}
