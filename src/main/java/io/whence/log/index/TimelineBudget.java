package io.whence.log.index;

import io.whence.timeline.SegmentTimeline;
import java.util.Optional;

/**
 * Limits the memory used by the {@linkplain SegmentTimeline timelines} of all logs. Implementations
 * are thread-safe.
 */
public interface TimelineBudget {
  /** A budget without a limit, which reports no events. */
  TimelineBudget UNLIMITED = memoryBytes -> true;

  /**
   * Reserves memory for the timeline of a segment that is being opened, and returns whether the
   * timeline may be loaded immediately.
   */
  boolean tryReserveAtOpen(long memoryBytes);

  /** Reserves memory for the timeline of a file that has a layout. */
  default boolean tryReserveAtOpen(TimelineFile.Summary stored) {
    return tryReserveAtOpen(stored.layout().orElseThrow().memoryBytes());
  }

  /**
   * Returns the size of the largest timeline that opening a segment may build or load. The timeline
   * of a larger segment is written to its file later, in parts.
   */
  default long maxTimelineBytesAtOpen() {
    return Math.max(2 << 20, budgetBytes() / 8);
  }

  /**
   * Tries to reserve memory for a timeline that has no file and is therefore never evicted. An
   * example is the timeline of an archive without a cache directory.
   */
  default boolean reserve(long memoryBytes) {
    return tryReserveAtOpen(memoryBytes);
  }

  /** Reserves memory for a timeline and returns it, or returns empty if it does not fit. */
  default Optional<SegmentTimeline> reserve(SegmentTimeline timeline) {
    return reserve(timeline.sizeInBytes()) ? Optional.of(timeline) : Optional.empty();
  }

  /** Returns a sealer that keeps the indexes of active segments within this budget. */
  default SegmentSealer sealer() {
    return SegmentSealer.unlimited();
  }

  default long budgetBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns whether there is memory for the segment summaries that a backfill would add. */
  default boolean allowsBackfill() {
    return true;
  }

  /** Returns whether replicas should merge their small segments to save memory. */
  default boolean needsFewerSegments() {
    return false;
  }

  default PreloadEvents events() {
    return PreloadEvents.NOOP;
  }

  /** Returns a note for the operator if some timelines are not in memory. */
  default Optional<String> warning() {
    return Optional.empty();
  }
}
