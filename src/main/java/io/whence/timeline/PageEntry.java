package io.whence.timeline;

/**
 * The entry of one page in the {@link PageDirectory}.
 *
 * @param firstOffset the lowest offset
 * @param endOffset an exclusive upper bound of the offsets
 * @param core the records that are not {@link Outliers}. It includes every record of the page that
 *     is within its time range.
 */
record PageEntry(
    long firstOffset, long endOffset, int recordCount, TimeRange times, TimeRange core) {
  PageEntry withCore(TimeRange newCore) {
    return new PageEntry(firstOffset, endOffset, recordCount, times, newCore);
  }
}
