package io.whence.commit.reset;

import java.util.List;

/**
 * Where a target leads in one partition. Thread safety: immutable.
 *
 * @param kind how well the target is met
 * @param offset the offset; meaningless when {@code NOWHERE}
 * @param reason why, for people
 * @param warnings what to look at, for people
 */
record TargetOffset(Kind kind, long offset, String reason, List<String> warnings) {
  /** How well a target is met. */
  enum Kind {
    /** There is such a place. */
    HIT,
    /** There is none; the offset is the nearest place. */
    NEAREST,
    /** There is none, and none is near. */
    NOWHERE
  }

  static TargetOffset hit(long offset, String reason) {
    return new TargetOffset(Kind.HIT, offset, reason, List.of());
  }

  static TargetOffset nearest(long offset, String reason) {
    return new TargetOffset(Kind.NEAREST, offset, reason, List.of());
  }

  static TargetOffset nowhere(String reason, String... warnings) {
    return new TargetOffset(Kind.NOWHERE, 0, reason, List.of(warnings));
  }

  TargetOffset warning(String warning) {
    return new TargetOffset(kind, offset, reason, List.of(warning));
  }
}
