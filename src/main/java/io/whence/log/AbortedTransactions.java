package io.whence.log;

import io.whence.log.file.Damage;
import io.whence.log.index.SegmentIndex;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The aborted and open transactions of a log, derived from its batches and markers. The outcome of
 * a transactional batch is determined by the next marker from the same producer. Immutable, except
 * that the offset ranges of the aborted transactions ({@link AbortedSpans}) are shared with newer
 * snapshots, so they may include transactions that are aborted later.
 */
public final class AbortedTransactions {
  /** The state of a log without transactions. */
  public static final AbortedTransactions NONE =
      new AbortedTransactions(new AbortedSpans(), Map.of(), OptionalLong.empty(), List.of());

  private final AbortedSpans abortedSpans;

  /** The first offset of each producer's open transaction. */
  private final Map<Long, Long> openTransactionStartOffsets;

  private final OptionalLong firstOpenOffset;
  private final List<Damage> unknownOutcomes;

  /**
   * Creates the transaction state of a log.
   *
   * @param firstOpenOffset the first offset that is not known to be stable
   * @param unknownOutcomes the ranges whose transaction outcome is unknown
   */
  AbortedTransactions(
      AbortedSpans abortedSpans,
      Map<Long, Long> openTransactionStartOffsets,
      OptionalLong firstOpenOffset,
      List<Damage> unknownOutcomes) {
    this.abortedSpans = abortedSpans;
    this.openTransactionStartOffsets = Map.copyOf(openTransactionStartOffsets);
    this.firstOpenOffset = firstOpenOffset;
    this.unknownOutcomes = List.copyOf(unknownOutcomes);
  }

  /**
   * Builds the transaction state of a log by replaying the transactional batches and markers
   * recorded in its segment indexes.
   *
   * @param initiallyOpenTransactions the first offset of each producer's transaction that was open
   *     before the first segment
   * @param corruptRanges the corrupt ranges in offset order; transaction markers in them are
   *     unreadable
   */
  public static AbortedTransactions of(
      List<SegmentIndex> segments,
      Map<Long, Long> initiallyOpenTransactions,
      List<Damage> corruptRanges) {
    TransactionTracker tracker = new TransactionTracker(initiallyOpenTransactions, corruptRanges);
    segments.forEach(segment -> segment.readTransactions().forEach(tracker::add));
    return tracker.transactions();
  }

  /** Returns the first offset of the earliest open transaction. */
  OptionalLong firstOpenOffset() {
    return firstOpenOffset;
  }

  /**
   * Returns the offset ranges whose transaction outcome is unknown, because the commit or abort
   * marker may be in a corrupt part of the log.
   */
  List<Damage> unknownOutcomes() {
    return unknownOutcomes;
  }

  /**
   * Returns whether a transactional batch is committed, aborted or still open. This method does not
   * check {@link #unknownOutcomes}.
   */
  TransactionOutcome transactionOutcome(long producerId, long baseOffset) {
    Long openStartOffset = openTransactionStartOffsets.get(producerId);
    if (openStartOffset != null && openStartOffset <= baseOffset) {
      return TransactionOutcome.OPEN;
    }
    return isAborted(producerId, baseOffset)
        ? TransactionOutcome.ABORTED
        : TransactionOutcome.COMMITTED;
  }

  /** Returns whether any record in an offset range may belong to an aborted transaction. */
  boolean mayContainAborted(long startOffset, long endOffset) {
    return abortedSpans.overlaps(startOffset, endOffset);
  }

  /** Returns a hash of the aborted transactions within an offset range. */
  long hashOfAbortedTransactions(long startOffset, long endOffset) {
    return abortedSpans.hashOfRange(startOffset, endOffset);
  }

  /** Returns whether a transactional batch belongs to an aborted transaction. */
  boolean isAborted(long producerId, long baseOffset) {
    return abortedSpans.contains(producerId, baseOffset);
  }

  /** Estimates the memory that the offset ranges of the aborted transactions use. */
  public long sizeInBytes() {
    return abortedSpans.sizeInBytes();
  }
}
