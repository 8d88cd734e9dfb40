package io.whence.commit;

/**
 * The compare-and-set condition of an offset commit: what the group's currently committed offset
 * must be for the commit to succeed.
 */
public sealed interface Expected {
  Expected ANYTHING = new Anything();

  Expected NOTHING = new Nothing();

  /** The commit is unconditional. */
  record Anything() implements Expected {}

  /**
   * The group must have no committed offset for the partition. An offset left over from a deleted
   * topic with the same name is ignored.
   */
  record Nothing() implements Expected {}

  /** The committed offset must equal {@code offset}. */
  record Offset(long offset) implements Expected {}

  /**
   * The committed offset must not have changed since {@code committed} was read. The condition also
   * fails if the offset was changed and then set back to the same value.
   */
  record UnchangedSince(CommittedOffset committed) implements Expected {}
}
