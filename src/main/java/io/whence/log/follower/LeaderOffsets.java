package io.whence.log.follower;

/**
 * A partition's log offsets as reported by its leader in a Fetch response. Immutable.
 *
 * @param lastStableOffset may be outdated compared with the high watermark
 */
public record LeaderOffsets(long logStartOffset, long highWatermark, long lastStableOffset) {
  /** Rejects negative offsets, which mean that the leader reported none. */
  public LeaderOffsets {
    if (logStartOffset < 0 || highWatermark < 0 || lastStableOffset < 0) {
      throw new IllegalArgumentException(
          "log start "
              + logStartOffset
              + ", high watermark "
              + highWatermark
              + ", last stable offset "
              + lastStableOffset
              + ": none may be negative");
    }
  }

  /**
   * Returns whether a last stable offset proves that all transactions that began below it have
   * completed. An offset at or below the log start does not: when DeleteRecords removes the
   * beginning of an open transaction, Kafka moves the last stable offset up to the log start, or to
   * the start of the batch that contains the log start.
   */
  boolean provesCompletedBelow(long stableOffset) {
    return logStartOffset == 0 || stableOffset > logStartOffset;
  }
}
