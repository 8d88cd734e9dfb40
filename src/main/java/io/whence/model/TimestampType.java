package io.whence.model;

/** The source of a record's timestamp: bit 3 of its batch's attributes. */
public enum TimestampType {
  /** Set by the producer. */
  CREATE_TIME,
  /** Set by the leader when it appended the batch. */
  LOG_APPEND_TIME,
  /**
   * The timestamp type was not reported along with the record. This value is never stored in a
   * batch.
   */
  UNKNOWN
}
