package io.whence.log;

import io.whence.log.file.LeaderEpochs;
import org.jspecify.annotations.Nullable;

/**
 * The offset bounds and leader epochs of a log. Thread safety: immutable.
 *
 * @param head the leader's older offsets that a partial replica does not contain; null for a
 *     complete log
 */
public record LogExtent(
    long logStartOffset, long highWatermark, @Nullable UnfollowedHead head, LeaderEpochs epochs) {
  /** Returns the extent of a complete log. */
  public static LogExtent of(long logStartOffset, long highWatermark) {
    return new LogExtent(logStartOffset, highWatermark, null, LeaderEpochs.NONE);
  }
}
