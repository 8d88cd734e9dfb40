package io.whence.commit;

/** The compare-and-set condition of a commit entry. */
public sealed interface Expected {
  Expected ANYTHING = new Anything();

  Expected NOTHING = new Nothing();

  /** No condition. */
  record Anything() implements Expected {}

  /** No offset is committed, or only one for a deleted topic with the same name. */
  record Nothing() implements Expected {}

  /** The committed offset has this value. */
  record Offset(long offset) implements Expected {}

  /** The offset has not changed since this commit, not even to the same value. */
  record Change(CommittedOffset committed) implements Expected {}
}
