package io.whence.log;

import io.whence.log.file.LeaderEpochs;
import org.jspecify.annotations.Nullable;

/**
 * The offset bounds and leader epochs of a log. Immutable.
 *
 * @param unreplicatedPrefix the range of the leader's oldest offsets that this replica has not
 *     copied; null if the local log is complete
 */
public record LogExtent(
    long logStartOffset,
    long highWatermark,
    @Nullable UnreplicatedPrefix unreplicatedPrefix,
    LeaderEpochs epochs) {
  /** Returns the extent of a complete log. */
  public static LogExtent of(long logStartOffset, long highWatermark) {
    return new LogExtent(logStartOffset, highWatermark, null, LeaderEpochs.NONE);
  }
}
