package io.whence.log.follower;

import java.io.IOException;

/**
 * Reports which of a replica's records the leader still has. An exception from either method ends
 * the compaction pass. Thread safety: single-writer.
 */
public interface LeaderRecords {
  /**
   * Returns whether the leader has a record with this offset and timestamp. Offsets ascend from
   * call to call.
   */
  boolean has(long offset, long timestampMs);

  /**
   * Returns whether the results so far came from the replicated log, and not from one that replaced
   * it. Called before any record is removed.
   *
   * @throws IOException if that cannot be determined
   */
  boolean isOfSameLog() throws IOException;
}
