package io.whence.lag;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.whence.model.LogBounds;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The topic settings that determine when Kafka deletes records. Immutable.
 *
 * @param mayCompact false only if {@code cleanup.policy} is known not to include {@code compact}
 * @param maxAgeMs {@code retention.ms}; negative if it is unlimited, unknown or does not apply
 * @param maxBytes {@code retention.bytes}; negative in the same cases
 * @param sizes the known log sizes in bytes, by partition
 */
record Retention(boolean mayCompact, long maxAgeMs, long maxBytes, Map<Integer, Long> sizes) {
  static final Retention UNKNOWN = new Retention(true, -1, -1, Map.of());

  /** The unread records must span this long to show the rate at which a log grows. */
  private static final long MIN_RATE_WINDOW_MS = 60_000;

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
        deletes ? parseLongSetting(config, "retention.bytes") : -1,
        Map.of());
  }

  private static long parseLongSetting(Map<String, String> config, String key) {
    Long value = Longs.tryParse(config.getOrDefault(key, ""));
    return value == null ? -1 : value;
  }

  Retention withSizes(Map<Integer, Long> sizesByPartition) {
    return new Retention(mayCompact, maxAgeMs, maxBytes, sizesByPartition);
  }

  Retention withoutMaxAge() {
    return new Retention(mayCompact, -1, maxBytes, sizes);
  }

  /** Returns the least time until Kafka can delete the next unread record. */
  OptionalLong marginMs(int partition, PartitionLag lag) {
    if (lag.timeLagMs().isEmpty()) {
      return OptionalLong.empty();
    }
    long ageMs = Math.min(lag.timeLagMs().getAsLong(), lag.segmentAgeMs());
    return LagForecast.min(
        maxAgeMs < 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(0, maxAgeMs - ageMs)),
        sizeMarginMs(sizes.getOrDefault(partition, 0L), lag, ageMs));
  }

  /**
   * Kafka keeps a record until {@code retention.bytes} have been written after it. A log far below
   * that limit gives no estimate, because its size may mostly be records below the log start.
   */
  private OptionalLong sizeMarginMs(long sizeBytes, PartitionLag lag, long ageMs) {
    if (maxBytes < 0 || sizeBytes <= maxBytes / 2 || ageMs < MIN_RATE_WINDOW_MS) {
      return OptionalLong.empty();
    }
    LogBounds bounds = lag.bounds().orElseThrow();
    double unreadShare =
        (double) lag.offsetLag().orElseThrow()
            / (double) (bounds.endOffset() - bounds.logStartOffset());
    double unreadBytes = unreadShare * (double) sizeBytes;
    return OptionalLong.of(
        (long) Math.max(0, (double) ageMs * ((double) maxBytes / unreadBytes - 1)));
  }
}
