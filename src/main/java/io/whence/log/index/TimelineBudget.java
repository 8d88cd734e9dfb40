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

  /**
   * Tries to reserve memory for a timeline that has no file and is therefore never evicted. An
   * example is the timeline that serves read_committed lookups in an archived log.
   */
  default boolean reserve(long memoryBytes) {
    return tryReserveAtOpen(memoryBytes);
  }

  /**
   * Reserves memory for a timeline and returns the timeline. If it does not fit in the budget,
   * tries the smaller version that supports only timestamp lookups ({@link
   * SegmentTimeline#forLookups}). Returns empty if neither fits.
   */
  default Optional<SegmentTimeline> reserve(SegmentTimeline timeline) {
    if (reserve(timeline.sizeInBytes())) {
      return Optional.of(timeline);
    }
    return reserve(timeline.lookupSizeInBytes())
        ? Optional.of(timeline.forLookups())
        : Optional.empty();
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
