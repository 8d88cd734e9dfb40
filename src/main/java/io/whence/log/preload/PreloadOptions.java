package io.whence.log.preload;

/**
 * Configures the preload. Thread safety: immutable.
 *
 * @param memoryBytes the budget, including the active segments, which are always loaded
 * @param recentMs in mode {@code RECENT}, startup waits for segments whose newest record is this
 *     close to the newest of all
 */
public record PreloadOptions(long memoryBytes, Mode mode, long recentMs) {

  /** Which timelines are loaded. */
  public enum Mode {
    /** All, newest first, before startup completes. */
    ALL,
    /** All, newest first; startup waits only for the recent ones. */
    RECENT,
    /** Only those that a lookup has missed. */
    LAZY
  }

  public PreloadOptions {
    if (memoryBytes < 0 || recentMs < 0) {
      throw new IllegalArgumentException(
          "memoryBytes " + memoryBytes + ", recentMs " + recentMs + ": must not be negative");
    }
  }
}
