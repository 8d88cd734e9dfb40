package io.whence.client;

import io.whence.v1.ErrorReason;
import io.whence.v1.PartitionError;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimePoint;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts between protobuf fields and Java's types. */
final class Fields {
  private Fields() {}

  static OptionalLong number(boolean present, long value) {
    return present ? OptionalLong.of(value) : OptionalLong.empty();
  }

  static Optional<Duration> duration(boolean present, long ms) {
    return present ? Optional.of(Duration.ofMillis(ms)) : Optional.empty();
  }

  static Optional<Instant> time(boolean present, long epochMs) {
    return present ? Optional.of(Instant.ofEpochMilli(epochMs)) : Optional.empty();
  }

  static Optional<Instant> time(RecordInfo record) {
    return time(record.hasTimestampMs(), record.getTimestampMs());
  }

  static TimePoint point(Instant time) {
    return TimePoint.newBuilder().setRfc3339(time.toString()).build();
  }

  /** Returns the name without its prefix, or the number if it is newer than this library. */
  static String reason(PartitionError error) {
    return error.getReason() == ErrorReason.UNRECOGNIZED
        ? Integer.toString(error.getReasonValue())
        : error.getReason().name().replace("ERROR_REASON_", "");
  }

  static void check(Object where, boolean failed, PartitionError error) {
    if (failed) {
      throw new LookupException(where.toString(), error);
    }
  }
}
