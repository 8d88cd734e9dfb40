package io.whence.log.index;

import io.whence.timeline.SegmentTimeline;

/**
 * The size and loading state of a {@linkplain SegmentTimeline timeline} that can be evicted and
 * loaded again. Thread-safe.
 */
public abstract class StoredTimeline {
  /**
   * The size of a timeline that has not been read is estimated as this many bytes per record, plus
   * {@link #ESTIMATED_OVERHEAD_BYTES}.
   */
  private static final int ESTIMATED_RECORD_BYTES = 2;

  private static final int ESTIMATED_OVERHEAD_BYTES = 1024;

  private final long estimatedBytes;
  private volatile long timelineMemoryBytes;
  private volatile long lookupMemoryBytes;

  /** Whether {@link #timelineMemoryBytes} is known to be the size of the complete timeline. */
  private volatile boolean isCompleteSizeKnown;

  private volatile boolean upgradeFailed;
  private volatile boolean hasTimelineFile;
  private volatile boolean timelineUnreadable;
  private volatile long suspendedUntilPass;

  protected StoredTimeline(long recordCount) {
    estimatedBytes = ESTIMATED_OVERHEAD_BYTES + ESTIMATED_RECORD_BYTES * recordCount;
    timelineMemoryBytes = estimatedBytes;
    lookupMemoryBytes = estimatedBytes;
  }

  /** Records that the timeline's file exists, and the memory sizes of its two forms. */
  protected void setStored(long memoryBytes, long lookupBytes) {
    timelineMemoryBytes = memoryBytes;
    lookupMemoryBytes = lookupBytes;
    hasTimelineFile = true;
  }

  protected SegmentTimeline updateMemorySizes(SegmentTimeline timeline) {
    timelineMemoryBytes = timeline.sizeInBytes();
    lookupMemoryBytes = timeline.lookupSizeInBytes();
    isCompleteSizeKnown = timeline.isComplete();
    return timeline;
  }

  /** Returns the memory size of the stored timeline, or an estimate. */
  public long timelineMemoryBytes() {
    return timelineMemoryBytes;
  }

  /**
   * Returns the memory size of the smaller, lookup-only timeline ({@link
   * SegmentTimeline#forLookups}), or an estimate.
   */
  public long lookupMemoryBytes() {
    return lookupMemoryBytes;
  }

  /** Returns the memory size of the complete timeline, or an estimate. */
  public long completeMemoryBytes() {
    return isCompleteSizeKnown || timelineMemoryBytes > lookupMemoryBytes
        ? timelineMemoryBytes
        : estimatedBytes;
  }

  /**
   * Returns whether corruption prevented upgrading an incomplete stored timeline (one that omits
   * some records) to a complete one. The upgrade is then not retried.
   */
  public boolean hasUpgradeFailed() {
    return upgradeFailed;
  }

  public void setUpgradeFailed() {
    upgradeFailed = true;
  }

  /** Returns whether the timeline file is known to exist. Otherwise, loading needs a log scan. */
  public boolean hasTimelineFile() {
    return hasTimelineFile;
  }

  /** Returns whether loading has failed permanently, for example because the log is corrupt. */
  public boolean isTimelineUnreadable() {
    return timelineUnreadable;
  }

  public void setTimelineUnreadable() {
    timelineUnreadable = true;
  }

  /**
   * Suspends loading of the timeline after a transient failure. The background task that preloads
   * timelines numbers its passes over the segments, and tries again in pass {@code untilPass}.
   */
  public void suspendTimelineLoading(long untilPass) {
    suspendedUntilPass = untilPass;
  }

  public boolean isTimelineLoadingSuspended(long pass) {
    return pass < suspendedUntilPass;
  }
}
