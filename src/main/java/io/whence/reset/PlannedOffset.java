package io.whence.reset;

import io.whence.model.RecordStamp;
import org.jspecify.annotations.Nullable;

/**
 * The offset that a reset commits. Immutable.
 *
 * @param record the first record at or after the offset; null if there is none
 */
public record PlannedOffset(long offset, @Nullable RecordStamp record) {
  /** Returns the leader epoch of the record at exactly this offset, or -1. */
  int leaderEpoch() {
    return record == null || record.offset() != offset ? -1 : record.leaderEpoch().orElse(-1);
  }
}
