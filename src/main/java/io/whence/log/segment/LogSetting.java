package io.whence.log.segment;

import java.util.List;
import java.util.Optional;

/**
 * A topic setting. Settings that also exist in Kafka have the same name and default value as in
 * Kafka. The constants are declared in the order in which the documentation lists them.
 */
public enum LogSetting {
  SEGMENT_BYTES(
      "segment.bytes", 1L << 30, 1024, Integer.MAX_VALUE, "Maximum segment size, in bytes."),
  SEGMENT_MS(
      "segment.ms",
      604_800_000,
      1,
      Long.MAX_VALUE,
      "Maximum timestamp span of a segment before it rolls, in milliseconds."),
  INDEX_INTERVAL_BYTES(
      "index.interval.bytes",
      4096,
      0,
      Integer.MAX_VALUE,
      "Log bytes between index entries. Smaller values read less per lookup but use more "
          + "memory."),
  SEGMENT_INDEX_BYTES(
      "segment.index.bytes",
      10 << 20,
      36,
      Integer.MAX_VALUE,
      "Maximum index file size, in bytes. A full index rolls the segment."),
  RETENTION_MS(
      "retention.ms",
      604_800_000,
      -1,
      Long.MAX_VALUE,
      "How long a segment is retained after its largest timestamp, in milliseconds; -1 "
          + "for no limit."),
  RETENTION_BYTES(
      "retention.bytes", -1, -1, Long.MAX_VALUE, "Bytes retained per partition; -1 for no limit."),
  RETENTION_FUTURE_TIMESTAMPS(
      "retention.future.timestamps",
      "block",
      List.of("block", "ignore"),
      "Whether a future timestamp blocks deletion of its segment, as in Kafka, or is "
          + "ignored in favor of the largest timestamp up to the server time."),
  MESSAGE_TIMESTAMP_TYPE(
      "message.timestamp.type",
      "CreateTime",
      List.of("CreateTime", "LogAppendTime"),
      "Whether records keep the producer's timestamp or get the log append time."),
  MESSAGE_TIMESTAMP_BEFORE_MAX_MS(
      "message.timestamp.before.max.ms",
      Long.MAX_VALUE,
      0,
      Long.MAX_VALUE,
      "How far a record's timestamp may be before the server time, in milliseconds."),
  MESSAGE_TIMESTAMP_AFTER_MAX_MS(
      "message.timestamp.after.max.ms",
      3_600_000,
      0,
      Long.MAX_VALUE,
      "How far a record's timestamp may be after the server time, in milliseconds."),
  MAX_MESSAGE_BYTES(
      "max.message.bytes", 1_048_588, 0, Integer.MAX_VALUE, "Maximum record batch size, in bytes.");

  private final String key;
  private final String defaultValue;
  private final long min;
  private final long max;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> choices;

  private final String description;

  LogSetting(String key, long defaultValue, long min, long max, String description) {
    this.key = key;
    this.defaultValue = Long.toString(defaultValue);
    this.min = min;
    this.max = max;
    this.choices = List.of();
    this.description = description;
  }

  LogSetting(String key, String defaultValue, List<String> choices, String description) {
    this.key = key;
    this.defaultValue = defaultValue;
    this.min = 0;
    this.max = 0;
    this.choices = choices;
    this.description = description;
  }

  public String key() {
    return key;
  }

  public String defaultValue() {
    return defaultValue;
  }

  /** Returns the documentation text, including the unit. */
  public String description() {
    return description;
  }

  /** Describes the valid values. */
  public String describeValidValues() {
    return choices.isEmpty() ? "a whole number from " + min + " to " + max : "one of " + choices;
  }

  boolean allows(String value) {
    if (!choices.isEmpty()) {
      return choices.contains(value);
    }
    try {
      long number = Long.parseLong(value);
      return min <= number && number <= max;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  static Optional<LogSetting> byKey(String key) {
    for (LogSetting setting : values()) {
      if (setting.key.equals(key)) {
        return Optional.of(setting);
      }
    }
    return Optional.empty();
  }
}
