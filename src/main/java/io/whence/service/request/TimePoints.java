package io.whence.service.request;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.whence.model.WhenceException;
import io.whence.v1.TimePoint;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * Converts the times in a request to epoch milliseconds. Immutable.
 *
 * @param serverTimeMs the server's clock when the request arrived
 * @param skipEpochUnitCheck whether to accept epoch milliseconds that appear to be in another unit,
 *     such as seconds
 */
public record TimePoints(long serverTimeMs, boolean skipEpochUnitCheck) {

  /** Converts a time, or throws {@code INVALID_TIME} if it is invalid. */
  public long epochMs(TimePoint point, Rounding rounding, FieldPath field) {
    return switch (point.getFormCase()) {
      case EPOCH_MS -> requireMilliseconds(point.getEpochMs(), field.child("epoch_ms"));
      case TIMESTAMP -> timestamp(point.getTimestamp(), rounding, field.child("timestamp"));
      case RFC3339 -> parseRfc3339(point.getRfc3339(), rounding, field.child("rfc3339"));
      case LOCAL_TIME ->
          rounding.toEpochMs(LocalTimes.instant(point.getLocalTime(), field.child("local_time")));
      case AGO -> ago(point.getAgo(), rounding, field.child("ago"));
      case FORM_NOT_SET ->
          throw BadRequests.missing(
              field, "specify one of epoch_ms, timestamp, rfc3339, local_time or ago");
    };
  }

  private long requireMilliseconds(long value, FieldPath field) {
    Optional<String> problem = skipEpochUnitCheck ? Optional.empty() : EpochUnits.problem(value);
    if (problem.isPresent()) {
      throw BadRequests.invalidTime(
          field, value, problem.get() + "; or set allow_unusual_time to use it as it is");
    }
    return value;
  }

  private static long timestamp(Timestamp timestamp, Rounding rounding, FieldPath field) {
    if (!Timestamps.isValid(timestamp)) {
      String displayValue = timestamp.getSeconds() + " s and " + timestamp.getNanos() + " ns";
      throw BadRequests.invalidTime(
          field,
          displayValue,
          displayValue + " is outside years 1 to 9999, or has nanoseconds outside 0 to 999999999");
    }
    return rounding.toEpochMs(Instant.ofEpochSecond(timestamp.getSeconds(), timestamp.getNanos()));
  }

  private static long parseRfc3339(String text, Rounding rounding, FieldPath field) {
    try {
      return rounding.toEpochMs(Rfc3339.instant(text));
    } catch (DateTimeException e) {
      throw BadRequests.invalidTime(field, text, String.valueOf(e.getMessage()));
    }
  }

  private long ago(Duration duration, Rounding rounding, FieldPath field) {
    if (!Durations.isValid(duration)) {
      throw invalidAgo(duration, field, " is not a valid duration");
    }
    if (duration.getSeconds() < 0 || duration.getNanos() < 0) {
      throw invalidAgo(duration, field, " is negative, which would be in the future");
    }
    Instant instant =
        Instant.ofEpochMilli(serverTimeMs)
            .minusSeconds(duration.getSeconds())
            .minusNanos(duration.getNanos());
    if (instant.isBefore(Instant.EPOCH)) {
      throw invalidAgo(duration, field, " before now is before 1970; use a shorter duration");
    }
    return rounding.toEpochMs(instant);
  }

  private static WhenceException invalidAgo(Duration duration, FieldPath field, String problem) {
    String displayValue = duration.getSeconds() + " s and " + duration.getNanos() + " ns";
    return BadRequests.invalidTime(field, displayValue, displayValue + problem);
  }
}
