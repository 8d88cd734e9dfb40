package io.whence.log.preload;

/**
 * Configures the preload. Thread safety: immutable.
 *
 * @param memoryBytes the budget, including the active segments, which are always loaded
 * @param recentMs in mode {@code RECENT}, startup waits for segments whose largest timestamp is
 *     within this many milliseconds of the largest timestamp of any segment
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
