package io.whence.log.index;

/**
 * Describes whether a batch is transactional data, a commit marker, an abort marker or none of
 * these. Immutable.
 *
 * @param producerId the batch's producer ID; undefined for {@link Kind#NONE}
 * @param offset the batch's base offset; undefined for {@link Kind#NONE}
 */
public record TransactionEvent(Kind kind, long producerId, long offset) {
  /** A non-transactional batch, or a control batch that is not a transaction marker. */
  public static final TransactionEvent NONE = new TransactionEvent(Kind.NONE, 0, 0);

  /** Index files store the ordinals, so the order must not change. */
  public enum Kind {
    /** Not part of a transaction. */
    NONE,
    /** A transactional data batch. The same producer's next marker commits or aborts it. */
    DATA,
    /** A commit marker. */
    COMMIT,
    /** An abort marker. */
    ABORT
  }
}
