package io.whence.log.preload;

/**
 * Statistics about the {@linkplain io.whence.timeline.SegmentTimeline timelines} in memory.
 * Immutable.
 *
 * @param initialLoadFinished whether the initial preload has finished
 * @param loadedCount the number of segments with a timeline in memory, including active ones
 * @param unloadedCount the number of segments whose timeline is not in memory because it does not
 *     fit, was not requested, is waiting to be loaded or failed to load
 * @param failedCount the number of unloaded segments whose timeline cannot be rebuilt
 * @param loadedBytes the memory that counts toward the budget
 * @param summaryBytes see {@link SegmentSummaries}
 */
public record PreloadStatus(
    boolean initialLoadFinished,
    int loadedCount,
    int unloadedCount,
    int failedCount,
    long loadedBytes,
    long budgetBytes,
    long summaryBytes,
    long summaryLimitBytes,
    Files files) {

  /**
   * Statistics about the timeline files.
   *
   * @param pendingRebuilds the number of files that are outdated, missing or corrupt
   * @param directoryBytes the memory of the page directories
   * @param unloadedDirectories the number of readable files that have nothing in memory
   */
  public record Files(int pendingRebuilds, long directoryBytes, int unloadedDirectories) {}
}
