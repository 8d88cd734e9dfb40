package io.whence.source.kafka.compaction;

/**
 * Computes the delay between rereads of a compacted partition. A reread fetches the partition again
 * to find the records that compaction removed. The delay doubles after each reread that finds none.
 * All delays are multiples of the interval at which Whence checks for compaction. Not thread-safe.
 */
public final class RereadBackoff {
  /**
   * The maximum delay. With the default check interval, this limit allows nine rereads on the first
   * day and five per day afterwards.
   */
  public static final int MAX_INTERVALS = 64;

  /**
   * The initial delay for a busy partition, which is a partition that is being written to. It
   * applies when the partition's size on the leader suggests that compaction removed nothing.
   */
  private static final int BUSY_INTERVALS = 12;

  private int delayIntervals = 1;
  private int failureDelayIntervals;

  /**
   * Records a failed reread and returns the delay until the next attempt. The delay also grows
   * after failures, because a failed reread may have downloaded most of the partition.
   */
  int recordFailure() {
    failureDelayIntervals = Math.min(Math.max(1, 2 * failureDelayIntervals), MAX_INTERVALS);
    return failureDelayIntervals;
  }

  void recordSuccess(boolean removedRecords) {
    failureDelayIntervals = 0;
    delayIntervals = removedRecords ? 1 : Math.min(2 * delayIntervals, MAX_INTERVALS);
  }

  /** Returns the delay until the next reread if the partition's size is unknown. */
  int intervals() {
    return delayIntervals;
  }

  /** Returns the delay until the next reread of a busy partition. */
  int intervalsDuringWrites() {
    return Math.min(MAX_INTERVALS, BUSY_INTERVALS * Math.max(1, delayIntervals / 2));
  }
}
