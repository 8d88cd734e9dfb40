package io.whence.log.preload;

/**
 * Configures how {@linkplain io.whence.timeline.SegmentTimeline timelines} are preloaded into
 * memory. Immutable.
 *
 * @param memoryBytes the memory limit for all timelines, and for the other indexes of active
 *     segments
 * @param recentMs defines which segments are recent in mode {@code RECENT}. A segment is recent if
 *     its largest timestamp is at most this many milliseconds older than the largest timestamp
 *     across all segments.
 * @param summaryBytes the memory limit for {@link SegmentSummaries}
 */
public record PreloadOptions(long memoryBytes, Mode mode, long recentMs, long summaryBytes) {
  private static final int HEADROOM_DIVISOR = 16;

  /** Which timelines are loaded. */
  public enum Mode {
    /** Loads all timelines, newest first, before startup completes. */
    ALL,
    /** Loads all timelines, newest first, but startup waits only for the recent ones. */
    RECENT,
    /** Loads a timeline only after a lookup has needed it. */
    LAZY
  }

  public PreloadOptions {
    if (memoryBytes < 0 || recentMs < 0) {
      throw new IllegalArgumentException(
          "memoryBytes " + memoryBytes + ", recentMs " + recentMs + ": must not be negative");
    }
  }

  /** Sets no limit for the segment summaries. */
  public PreloadOptions(long memoryBytes, Mode mode, long recentMs) {
    this(memoryBytes, mode, recentMs, Long.MAX_VALUE);
  }

  /** Returns the part of the budget that a plan leaves free for growth until the next plan. */
  long headroomBytes() {
    return memoryBytes / HEADROOM_DIVISOR;
  }

  long plannedBytes() {
    return memoryBytes - headroomBytes();
  }

  /** Returns the limit for active segments. The timelines without a file have the same limit. */
  long pinnedLimitBytes() {
    return memoryBytes / 2;
  }
}
