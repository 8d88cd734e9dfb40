package io.whence.log.segment;

import io.whence.model.ErrorReason;
import io.whence.model.TimestampType;
import io.whence.model.WhenceException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/** The settings of a topic. Immutable. */
public final class LogConfig {
  private final Map<String, String> overrides;
  private final EnumMap<LogSetting, String> values = new EnumMap<>(LogSetting.class);
  private final boolean allowsLargeBatches;

  private LogConfig(Map<String, String> overrides, boolean allowLargeBatches) {
    this.overrides = Map.copyOf(overrides);
    this.allowsLargeBatches = allowLargeBatches;
    for (LogSetting setting : LogSetting.values()) {
      values.put(setting, overrides.getOrDefault(setting.key(), setting.defaultValue()));
    }
  }

  /**
   * Validates settings and applies the defaults.
   *
   * @param overrides values by their Kafka names
   * @throws WhenceException {@code INVALID_ARGUMENT} for an unknown name or an invalid value
   */
  public static LogConfig of(Map<String, String> overrides) {
    overrides.forEach(LogConfig::validate);
    return new LogConfig(overrides, false);
  }

  private static void validate(String key, String value) {
    LogSetting setting =
        LogSetting.byKey(key)
            .orElseThrow(
                () ->
                    invalid(
                        key,
                        value,
                        "is not a setting; valid settings are "
                            + Arrays.stream(LogSetting.values()).map(LogSetting::key).toList()));
    if (!setting.allows(value)) {
      throw invalid(
          key, value, "has the value '" + value + "'; expected " + setting.describeValidValues());
    }
  }

  private static WhenceException invalid(String key, String value, String problem) {
    return WhenceException.of(
        ErrorReason.INVALID_ARGUMENT,
        "config: '" + key + "' " + problem,
        "field",
        "config." + key,
        "value",
        value);
  }

  /**
   * Returns a copy that allows batches larger than {@code segment.bytes}. Each such batch is stored
   * in its own segment. Kafka rejects these batches when they are appended, but can read a log that
   * contains them.
   */
  public LogConfig withLargeBatches() {
    return new LogConfig(overrides, true);
  }

  /** Returns which setting limits the size of a batch. */
  public LogSetting batchSizeLimitSetting() {
    return !allowsLargeBatches
            && getInt(LogSetting.SEGMENT_BYTES) < getInt(LogSetting.MAX_MESSAGE_BYTES)
        ? LogSetting.SEGMENT_BYTES
        : LogSetting.MAX_MESSAGE_BYTES;
  }

  /** Returns the explicitly configured settings, by name. */
  public Map<String, String> overrides() {
    return overrides;
  }

  public Map<String, String> all() {
    Map<String, String> byName = new TreeMap<>();
    values.forEach((setting, value) -> byName.put(setting.key(), value));
    return byName;
  }

  public TimestampType timestampType() {
    return "LogAppendTime".equals(values.get(LogSetting.MESSAGE_TIMESTAMP_TYPE))
        ? TimestampType.LOG_APPEND_TIME
        : TimestampType.CREATE_TIME;
  }

  public boolean ignoresFutureTimestamps() {
    return "ignore".equals(values.get(LogSetting.RETENTION_FUTURE_TIMESTAMPS));
  }

  public long getLong(LogSetting setting) {
    return Long.parseLong(String.valueOf(values.get(setting)));
  }

  public int getInt(LogSetting setting) {
    return Math.toIntExact(getLong(setting));
  }
}
