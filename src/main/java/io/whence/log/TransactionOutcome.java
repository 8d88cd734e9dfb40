package io.whence.log;

/** The outcome of a batch's transaction. */
public enum TransactionOutcome {
  /** The batch is not transactional. */
  NONE,
  /** A commit marker ended the transaction. */
  COMMITTED,
  /** An abort marker ended the transaction. */
  ABORTED,
  /** There is no marker yet. */
  OPEN
}
