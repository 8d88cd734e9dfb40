package io.whence.service.request;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;

/** Creates validation errors that name the field and its value. */
public final class BadRequests {
  /** Longer values are truncated, because clients limit trailers to 8 KiB. */
  private static final int MAX_DISPLAY_LENGTH = 100;

  private BadRequests() {}

  /** Returns an {@code INVALID_ARGUMENT} error whose message starts with the field path. */
  public static WhenceException invalid(FieldPath field, Object value, String problem) {
    return failure(ErrorReason.INVALID_ARGUMENT, field, value, problem);
  }

  public static WhenceException missing(FieldPath field, String needed) {
    return failure(ErrorReason.INVALID_ARGUMENT, field, "", needed);
  }

  static WhenceException invalidTime(FieldPath field, Object value, String problem) {
    return failure(ErrorReason.INVALID_TIME, field, value, problem);
  }

  public static WhenceException tooMany(FieldPath field, long value, long limit, String what) {
    return WhenceException.of(
        ErrorReason.LIMIT_EXCEEDED,
        field
            + ": "
            + value
            + " "
            + what
            + " exceed the limit of "
            + limit
            + " per call; split the request",
        "field",
        field,
        "value",
        value,
        "limit",
        limit);
  }

  /** Truncates client text for use in an error. */
  public static String shown(String text) {
    return text.length() <= MAX_DISPLAY_LENGTH
        ? text
        : text.substring(0, MAX_DISPLAY_LENGTH) + "… (" + text.length() + " characters)";
  }

  private static WhenceException failure(
      ErrorReason reason, FieldPath field, Object value, String problem) {
    return WhenceException.of(
        reason, field + ": " + problem, "field", field, "value", shown(String.valueOf(value)));
  }
}
