package io.whence.resolve;

import io.whence.model.RecordStamp;
import java.util.Optional;

/** Adds the searches that positions need. An instance serves one lookup. */
interface RecordSearch extends RangeSearch {
  boolean isReadable(long startOffset, long endOffset);

  /** Finds the first record from an offset that is at or after a non-negative timestamp. */
  Optional<RecordStamp> firstAtOrAfter(long startOffset, long timestampMs);

  Optional<RecordStamp> lastAtOrBefore(long timestampMs);

  /** Finds the first of the records with the largest timestamp. */
  Optional<RecordStamp> firstOfLargest();

  @Override
  default boolean hasRecordAtOrAfter(long timestampMs) {
    return firstAtOrAfter(bounds().logStartOffset(), timestampMs).isPresent();
  }
}
