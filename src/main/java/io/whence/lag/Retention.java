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
 * @param tiered whether the log has remote segments, whose size brokers do not report
 * @param sizes the known log sizes in bytes, by partition
 */
record Retention(
    boolean mayCompact, long maxAgeMs, long maxBytes, boolean tiered, Map<Integer, Long> sizes) {
  static final Retention UNKNOWN = new Retention(true, -1, -1, false, Map.of());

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
        Boolean.parseBoolean(config.get("remote.storage.enable")),
        Map.of());
  }

  private static long parseLongSetting(Map<String, String> config, String key) {
    Long value = Longs.tryParse(config.getOrDefault(key, ""));
    return value == null ? -1 : value;
  }

  Retention withSizes(Map<Integer, Long> sizesByPartition) {
    return new Retention(mayCompact, maxAgeMs, maxBytes, tiered, sizesByPartition);
  }

  /** If the age limit cannot be evaluated, the size limit alone would overstate the margin. */
  Retention withoutTimestamps() {
    return new Retention(mayCompact, -1, maxAgeMs < 0 ? maxBytes : -1, tiered, sizes);
  }

  /**
   * Returns the least time until Kafka can delete the next unread record. If the size limit cannot
   * be evaluated, that is unknown, or 0 for a record that the age limit alone puts at risk.
   */
  RetentionMargin margin(int partition, PartitionLag lag, long waitMs) {
    if (lag.status() == LagStatus.BELOW_START) {
      return RetentionMargin.of(0);
    }
    OptionalLong ageMs = lag.retentionAgeMs();
    RetentionMargin byAge =
        maxAgeMs < 0 || ageMs.isEmpty()
            ? RetentionMargin.NONE
            : RetentionMargin.of(maxAgeMs - ageMs.getAsLong());
    if (maxBytes < 0) {
      return byAge;
    }
    long sizeBytes = tiered ? 0 : sizes.getOrDefault(partition, 0L);
    long windowMs = Math.min(ageMs.orElse(0), waitMs);
    RetentionMargin unknown =
        LagConditions.isNearRetention(byAge, lag, waitMs)
            ? RetentionMargin.of(0)
            : RetentionMargin.UNKNOWN;
    if (sizeBytes == 0 || windowMs < MIN_RATE_WINDOW_MS) {
      return sizeBytes == 0 ? unknown : RetentionMargin.NONE;
    }
    // Kafka keeps a record until retention.bytes have been written after it.
    LogBounds bounds = lag.bounds().orElseThrow();
    double bytesPerOffset =
        (double) sizeBytes / (double) (bounds.endOffset() - bounds.logStartOffset());
    double unreadBytes = bytesPerOffset * (double) lag.offsetLag().orElseThrow();
    double bySizeMs = (double) windowMs * ((double) maxBytes / unreadBytes - 1);
    RetentionMargin margin = byAge.min(RetentionMargin.of((long) bySizeMs));
    // The size of a log far below its limit may mostly be records below the log start.
    return sizeBytes > maxBytes / 2 || margin.equals(byAge) ? margin : unknown;
  }
}
