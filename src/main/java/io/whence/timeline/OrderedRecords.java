package io.whence.timeline;

/** Records whose timestamps never decrease, so that they can be counted by binary search. */
interface OrderedRecords {
  long countBefore(long timestampMs);

  long countBelow(long offset);

  /** Returns the timestamp of the first record at or above an offset. That record must exist. */
  long firstMsFrom(long offset);

  long minMs();

  long maxMs();
}
