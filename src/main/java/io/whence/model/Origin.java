package io.whence.model;

/** Where a lookup result came from. */
public enum Origin {
  /** Index data in memory. */
  MEMORY,
  /** Index data on disk, or records read from the log. */
  LOG_SCAN,
  /**
   * A Kafka broker. Unlike results from the index, results from a broker are not guaranteed to be
   * exact.
   */
  BROKER,
  /** The replica on another Whence node. */
  PEER
}
