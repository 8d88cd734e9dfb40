package io.whence.log.index;

/**
 * A batch's role in its producer's transaction. Immutable.
 *
 * @param producerId undefined for {@link Kind#NONE}
 * @param offset the batch's base offset; undefined for {@link Kind#NONE}
 */
public record TransactionEvent(Kind kind, long producerId, long offset) {
  /** A non-transactional batch, or a control batch that is not a transaction marker. */
  public static final TransactionEvent NONE = new TransactionEvent(Kind.NONE, 0, 0);

  /** Index files store the ordinals, so the order must not change. */
  public enum Kind {
    /** Not part of a transaction. */
    NONE,
    /** A data batch of the transaction that the same producer's next marker ends. */
    DATA,
    /** A commit marker. */
    COMMIT,
    /** An abort marker. */
    ABORT
  }
}
