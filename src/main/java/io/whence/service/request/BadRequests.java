package io.whence.service.request;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;

/** Creates validation errors that name the field and its value. */
public final class BadRequests {
  /**
   * Longer values are truncated, because errors are sent in gRPC trailers, which clients limit to 8
   * KiB.
   */
  private static final int MAX_DISPLAY_LENGTH = 100;

  private BadRequests() {}

  /** Returns an {@code INVALID_ARGUMENT} error whose message starts with the field path. */
  public static WhenceException invalid(FieldPath field, Object value, String problem) {
    return failure(ErrorReason.INVALID_ARGUMENT, field, value, problem);
  }

  public static WhenceException missing(FieldPath field, String hint) {
    return failure(ErrorReason.INVALID_ARGUMENT, field, "", hint);
  }

  static WhenceException invalidTime(FieldPath field, Object value, String problem) {
    return failure(ErrorReason.INVALID_TIME, field, value, problem);
  }

  public static WhenceException tooMany(FieldPath field, long value, long limit, String unit) {
    return WhenceException.of(
        ErrorReason.LIMIT_EXCEEDED,
        field
            + ": "
            + value
            + " "
            + unit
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

  /** Truncates text supplied by the client, so that it can be included in an error message. */
  public static String truncateForDisplay(String text) {
    return text.length() <= MAX_DISPLAY_LENGTH
        ? text
        : text.substring(0, MAX_DISPLAY_LENGTH) + "… (" + text.length() + " characters)";
  }

  private static WhenceException failure(
      ErrorReason reason, FieldPath field, Object value, String problem) {
    return WhenceException.of(
        reason,
        field + ": " + problem,
        "field",
        field,
        "value",
        truncateForDisplay(String.valueOf(value)));
  }
}
