package io.whence.commit;

/** How a committed offset was changed. */
public enum ChangeCause {
  /** The cause was not recorded, for example because the offset was committed directly to Kafka. */
  UNKNOWN,
  COMMIT,
  RESET
}
