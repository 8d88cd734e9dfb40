package io.whence.commit;

/** The compare-and-set condition of a commit entry. */
public sealed interface Expected {
  Expected ANYTHING = new Anything();

  Expected NOTHING = new Nothing();

  /** No condition. */
  record Anything() implements Expected {}

  /**
   * No offset is committed. An offset left over from a deleted topic with the same name is ignored.
   */
  record Nothing() implements Expected {}

  /** The committed offset has this value. */
  record Offset(long offset) implements Expected {}

  /**
   * The given commit is still the latest change. The condition fails even if a later change
   * restored the same offset.
   */
  record Change(CommittedOffset committed) implements Expected {}
}
