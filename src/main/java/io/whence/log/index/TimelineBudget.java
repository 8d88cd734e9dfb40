package io.whence.log.index;

import io.whence.timeline.SegmentTimeline;
import java.util.Optional;

/** Limits the memory used by the timelines of all logs. Implementations are thread-safe. */
public interface TimelineBudget {
  /** Admits every timeline and reports no events. */
  TimelineBudget UNLIMITED = memoryBytes -> true;

  /** Returns whether a segment that is being opened may load its timeline immediately. */
  boolean takesAtStart(long memoryBytes);

  /** Tries to reserve memory for a timeline that no segment owns and that is never evicted. */
  default boolean reserve(long memoryBytes) {
    return takesAtStart(memoryBytes);
  }

  /** Reserves memory for a timeline, or else for its lookup form, and returns the one that fits. */
  default Optional<SegmentTimeline> reserve(SegmentTimeline timeline) {
    if (reserve(timeline.sizeInBytes())) {
      return Optional.of(timeline);
    }
    return reserve(timeline.lookupSizeInBytes())
        ? Optional.of(timeline.forLookups())
        : Optional.empty();
  }

  default PreloadEvents events() {
    return PreloadEvents.NOOP;
  }

  /** Returns a warning for the operator if some timelines are not in memory. */
  default Optional<String> warning() {
    return Optional.empty();
  }
}
