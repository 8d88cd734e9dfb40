package io.whence.timeline;

/** Records whose timestamps never decrease, so that they can be counted by binary search. */
interface OrderedRecords {
  /** Counts the records whose timestamp is less than {@code timestampMs}. */
  long countBefore(long timestampMs);

  /** Counts the records whose offset is less than {@code offset}. */
  long countBelow(long offset);

  /** Returns the timestamp of the first record at or above an offset. That record must exist. */
  long firstMsFrom(long offset);

  long minMs();

  long maxMs();
}
