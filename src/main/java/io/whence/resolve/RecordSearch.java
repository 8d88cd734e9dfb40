package io.whence.resolve;

import io.whence.model.RecordStamp;
import java.util.Optional;

/**
 * Extends {@link RangeSearch} with the timestamp searches that are needed to resolve a {@link
 * io.whence.model.Position}. Each instance serves one lookup.
 */
interface RecordSearch extends RangeSearch {
  /** Returns whether {@code [startOffset, endOffset)} has no corrupt or unindexed part. */
  boolean isReadable(long startOffset, long endOffset);

  /**
   * Finds the first record at or after {@code startOffset} whose timestamp is at or after the given
   * non-negative timestamp.
   */
  Optional<RecordStamp> firstAtOrAfter(long startOffset, long timestampMs);

  Optional<RecordStamp> lastAtOrBefore(long timestampMs);

  /** Finds the record with the largest timestamp. Ties go to the lowest offset. */
  Optional<RecordStamp> firstWithMaxTimestamp();

  @Override
  default boolean hasRecordAtOrAfter(long timestampMs) {
    return firstAtOrAfter(bounds().logStartOffset(), timestampMs).isPresent();
  }
}
