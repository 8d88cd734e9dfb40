package io.whence.log.index;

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

  default PreloadEvents events() {
    return PreloadEvents.NOOP;
  }

  /** Returns a warning for the operator if some timelines are not in memory. */
  default Optional<String> warning() {
    return Optional.empty();
  }
}
