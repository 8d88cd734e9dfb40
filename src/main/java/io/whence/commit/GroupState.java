package io.whence.commit;

import java.util.OptionalLong;

/**
 * A summary of a group's membership. Immutable.
 *
 * @param memberCount the number of members when the group's metadata was last written; negative if
 *     unknown
 * @param sinceMs when the group entered this state, in epoch milliseconds; negative if unknown
 */
public record GroupState(GroupKind kind, int memberCount, long sinceMs) {
  /** A group that only stores offsets. */
  public static final GroupState SIMPLE = new GroupState(GroupKind.SIMPLE, 0, -1);

  /** A group whose metadata could not be read. */
  public static final GroupState UNREADABLE = new GroupState(GroupKind.CLASSIC, -1, -1);

  public OptionalLong since() {
    return sinceMs < 0 ? OptionalLong.empty() : OptionalLong.of(sinceMs);
  }
}
