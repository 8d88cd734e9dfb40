package io.whence.source;

import io.whence.model.TopicPartition;
import java.util.OptionalLong;

/**
 * The state of one local replica of a Kafka partition.
 *
 * @param lagOffsets the number of offsets by which the replica lags the leader's last known high
 *     watermark; empty if the high watermark is unknown
 * @param stalenessMs the time since the replica was last in sync with the leader; empty until it
 *     has caught up
 */
public record ReplicaProgress(
    TopicPartition partition,
    IndexProgress index,
    OptionalLong lagOffsets,
    OptionalLong stalenessMs) {
  /**
   * Returns whether the replica is not indexed yet, or is still catching up or backfilling
   * (downloading older offsets).
   */
  public boolean isWarming() {
    return index.state() != IndexProgress.State.FOLLOWING;
  }

  /** Returns the number of offsets that catch-up and backfill still have to fetch. */
  public long missingOffsets() {
    return lagOffsets.orElse(0)
        + (index.state() == IndexProgress.State.BACKFILLING ? index.remainingOffsets() : 0);
  }
}
