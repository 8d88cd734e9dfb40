package io.whence.commit;

/** How a committed offset was changed. */
public enum ChangeCause {
  /** Unknown, as for offsets that Kafka wrote. */
  UNKNOWN,
  COMMIT,
  RESET
}
