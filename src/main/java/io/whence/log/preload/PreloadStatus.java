package io.whence.log.preload;

/**
 * Statistics about the {@linkplain io.whence.timeline.SegmentTimeline timelines} in memory.
 * Immutable.
 *
 * @param initialLoadFinished whether the initial preload has finished
 * @param loadedCount the number of segments with a timeline in memory, including active ones
 * @param lookupOnlyCount the number of loaded segments for which only the data needed for timestamp
 *     lookups is in memory, because the complete timeline does not fit into the memory budget
 * @param unloadedCount the number of segments whose timeline is not in memory because it does not
 *     fit, was not requested, is waiting to be loaded or failed to load
 * @param failedCount the number of unloaded segments whose timeline could not be read
 * @param loadedBytes the memory that counts toward the budget
 * @param summaryBytes see {@link SegmentSummaries}
 */
public record PreloadStatus(
    boolean initialLoadFinished,
    int loadedCount,
    int lookupOnlyCount,
    int unloadedCount,
    int failedCount,
    long loadedBytes,
    long budgetBytes,
    long summaryBytes,
    long summaryLimitBytes) {}
