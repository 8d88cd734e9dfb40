package io.whence.client;

import io.whence.v1.PartitionError;

/** A topic, partition or group has no usable result. */
public final class LookupException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String NO_TIMESTAMP = "no record has a timestamp";

  private final PartitionError error;

  LookupException(String where, PartitionError error) {
    super(where + ": " + (error.getMessage().isEmpty() ? NO_TIMESTAMP : error.getMessage()));
    this.error = error;
  }

  /** Returns the server's reason and retry advice. Empty if no record has a timestamp. */
  public PartitionError error() {
    return error;
  }

  /** Returns the server's reason, such as UNKNOWN_TOPIC, or NO_TIMESTAMP. */
  public String reason() {
    return error.getReasonValue() == 0 ? "NO_TIMESTAMP" : Fields.reason(error);
  }
}
