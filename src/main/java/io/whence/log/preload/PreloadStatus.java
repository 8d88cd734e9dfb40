package io.whence.log.preload;

/**
 * Statistics about the timelines in memory. Immutable.
 *
 * <p>A <i>timeline</i> is a segment's exact timestamp-to-offset index.
 *
 * @param initialLoadFinished whether the initial preload has finished
 * @param loadedCount the segments with a timeline in memory, including active ones
 * @param lookupOnlyCount the loaded segments whose timeline is reduced to the data for timestamp
 *     lookups, because the complete one exceeds the memory budget
 * @param unloadedCount the segments whose timeline is not in memory because it does not fit, was
 *     not requested, is waiting to be loaded or failed to load
 * @param failedCount the unloaded segments that are unreadable
 */
public record PreloadStatus(
    boolean initialLoadFinished,
    int loadedCount,
    int lookupOnlyCount,
    int unloadedCount,
    int failedCount,
    long loadedBytes,
    long budgetBytes) {}
