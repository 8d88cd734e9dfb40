package io.whence.log.follower;

import java.io.IOException;

/**
 * Checks which of a replica's records still exist on the partition leader. Compaction of the
 * replica uses this interface to remove the records that Kafka has already compacted away. An
 * exception from either method aborts the compaction. Not thread-safe.
 */
public interface LeaderRecords {
  /** Keeps every record, so that compaction only merges segments. */
  LeaderRecords ALL =
      new LeaderRecords() {
        @Override
        public boolean containsRecord(long offset, long timestampMs) {
          return true;
        }

        @Override
        public boolean isStillValid() {
          return true;
        }
      };

  /**
   * Returns whether the leader has a record with this offset and timestamp. Called in ascending
   * offset order.
   */
  boolean containsRecord(long offset, long timestampMs);

  /**
   * Returns whether the earlier calls to {@link #containsRecord} checked the same log that the
   * replica was fetched from. Returns false if that log has been replaced, for example because the
   * topic was recreated. Called before any record is removed.
   *
   * @throws IOException if the identity of the log cannot be determined
   */
  boolean isStillValid() throws IOException;
}
