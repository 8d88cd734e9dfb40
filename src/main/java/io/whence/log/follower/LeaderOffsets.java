package io.whence.log.follower;

/**
 * A partition's log offsets as reported by its leader in a Fetch response. Immutable.
 *
 * @param lastStableOffset the last stable offset, which may be less up to date than the high
 *     watermark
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
   * Returns whether all transactions that began below the given last stable offset are guaranteed
   * to have completed.
   *
   * <p>There is no such guarantee if records were deleted and the offset is at or below the log
   * start offset. When DeleteRecords removes the beginning of an open transaction, Kafka advances
   * the last stable offset to the log start offset (or to the start of the batch that contains it),
   * even though the transaction is still open.
   */
  boolean areTransactionsCompleteBelow(long stableOffset) {
    return logStartOffset == 0 || stableOffset > logStartOffset;
  }
}
