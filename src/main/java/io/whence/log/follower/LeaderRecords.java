package io.whence.log.follower;

import java.io.IOException;

/**
 * Reports which of a replica's records the leader still has. An exception from either method ends
 * the compaction pass. Not thread-safe.
 */
public interface LeaderRecords {
  /**
   * Returns whether the leader has a record with this offset and timestamp. Called in ascending
   * offset order.
   */
  boolean has(long offset, long timestampMs);

  /**
   * Returns whether the results so far came from the log that was replicated, and not from a log
   * that replaced it, such as that of a recreated topic. Called before any record is removed.
   *
   * @throws IOException if the identity of the log cannot be determined
   */
  boolean isFromReplicatedLog() throws IOException;
}
