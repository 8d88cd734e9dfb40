package io.whence.commit;

/** The outcome of one commit entry. */
public enum CommitOutcome {
  /** The offset was committed. */
  COMMITTED,
  /** The same offset was already committed; only the commit time changed. */
  UNCHANGED,
  /** The entry is valid, but another entry of an atomic request was rejected. */
  NOT_APPLIED,
  /** The entry was rejected. */
  FAILED
}
