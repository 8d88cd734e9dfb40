package io.whence.reset;

import java.util.List;
import java.util.stream.Stream;

/**
 * The offset that the target of a consumer group reset resolves to in one partition. Immutable.
 *
 * @param offset the resolved offset; undefined if the kind is {@code NONE}
 * @param reason a human-readable explanation
 */
record TargetOffset(Kind kind, long offset, String reason, List<String> warnings) {
  enum Kind {
    /** The requested target exists in the partition. */
    HIT,
    /** The requested target does not exist, and the nearest valid offset is used instead. */
    FALLBACK,
    /** The requested target does not exist, and no other offset can be used instead. */
    NONE
  }

  static TargetOffset hit(long offset, String reason) {
    return new TargetOffset(Kind.HIT, offset, reason, List.of());
  }

  static TargetOffset fallback(long offset, String reason) {
    return new TargetOffset(Kind.FALLBACK, offset, reason, List.of());
  }

  static TargetOffset none(String reason, String... warnings) {
    return new TargetOffset(Kind.NONE, 0, reason, List.of(warnings));
  }

  TargetOffset withWarning(String warning) {
    return new TargetOffset(
        kind, offset, reason, Stream.concat(warnings.stream(), Stream.of(warning)).toList());
  }
}
