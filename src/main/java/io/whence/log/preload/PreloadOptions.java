package io.whence.log.preload;

/**
 * Configures how {@linkplain io.whence.timeline.SegmentTimeline timelines} are preloaded into
 * memory. Immutable.
 *
 * @param memoryBytes the memory limit for all timelines, including those of active segments, which
 *     are always loaded
 * @param recentMs defines which segments are recent in mode {@code RECENT}. A segment is recent if
 *     its largest timestamp is at most this many milliseconds older than the largest timestamp
 *     across all segments.
 */
public record PreloadOptions(long memoryBytes, Mode mode, long recentMs) {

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
}
