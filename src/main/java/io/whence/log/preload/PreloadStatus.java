package io.whence.log.preload;

/**
 * Statistics about the timelines in memory. Thread safety: immutable.
 *
 * @param settled whether the initial preload has finished
 * @param loadedCount the segments with a timeline in memory, including active ones
 * @param lookupOnlyCount the loaded segments that have only a lookup-only timeline, because the
 *     complete one exceeds the budget
 * @param unloadedCount the segments that do not fit, were not requested, are pending or failed
 * @param failedCount the unloaded segments that are unreadable
 */
public record PreloadStatus(
    boolean settled,
    int loadedCount,
    int lookupOnlyCount,
    int unloadedCount,
    int failedCount,
    long loadedBytes,
    long budgetBytes) {}
