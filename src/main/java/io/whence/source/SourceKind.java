package io.whence.source;

/** Where a source's logs come from. */
public enum SourceKind {
  /** Logs that this server owns and writes. */
  EMBEDDED,
  /** A Kafka data directory, opened read-only. */
  ARCHIVE,
  /** A Kafka cluster whose offsets and timestamps this server replicates. */
  KAFKA
}
