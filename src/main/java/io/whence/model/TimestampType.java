package io.whence.model;

/** The source of a record's timestamp: bit 3 of its batch's attributes. */
public enum TimestampType {
  /** Set by the producer. */
  CREATE_TIME,
  /** Set by the leader when it appended the batch. */
  LOG_APPEND_TIME,
  /** Not reported by the source of the record. Never stored in a batch. */
  UNKNOWN
}
