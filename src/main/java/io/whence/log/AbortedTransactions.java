package io.whence.log;

import io.whence.log.file.Damage;
import io.whence.log.index.AbortedSpans;
import io.whence.log.index.CommittedScope;
import io.whence.log.index.SegmentIndex;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The aborted and open transactions of a log, derived from its batches and markers. The outcome of
 * a transactional batch is determined by the next marker from the same producer.
 *
 * <p>An aborted transaction that lies within one stored segment is only summarized here, as {@link
 * StoredAborts}. The others have their offset range in memory. Immutable, except that those ranges
 * are shared with newer snapshots, so they may include transactions that are aborted later.
 */
public final class AbortedTransactions {
  /** The state of a log without transactions. */
  public static final AbortedTransactions NONE =
      new AbortedTransactions(
          AbortedSpans.NONE, StoredAborts.NONE, 0, Map.of(), OptionalLong.empty(), List.of());

  private final AbortedSpans abortedSpans;
  private final StoredAborts storedAborts;
  private final long crossingBytes;

  /** The first offset of each producer's open transaction. */
  private final Map<Long, Long> openTransactionStartOffsets;

  private final OptionalLong firstOpenOffset;
  private final List<Damage> unknownOutcomes;

  /**
   * Creates the transaction state of a log.
   *
   * @param crossingBytes the memory of the ranges that extend beyond a stored segment
   * @param firstOpenOffset the first offset that is not known to be stable
   * @param unknownOutcomes the ranges whose transaction outcome is unknown
   */
  AbortedTransactions(
      AbortedSpans abortedSpans,
      StoredAborts storedAborts,
      long crossingBytes,
      Map<Long, Long> openTransactionStartOffsets,
      OptionalLong firstOpenOffset,
      List<Damage> unknownOutcomes) {
    this.abortedSpans = abortedSpans;
    this.storedAborts = storedAborts;
    this.crossingBytes = crossingBytes;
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
    segments.forEach(tracker::addSegment);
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

  /** Fails with {@code DAMAGED_LOG} if corruption hides the outcome of an offset range. */
  void requireKnownOutcome(long startOffset, long endOffset) {
    for (Damage unknownOutcome : unknownOutcomes) {
      if (unknownOutcome.range().intersects(startOffset, endOffset)) {
        throw unknownOutcome.toException();
      }
    }
  }

  /** Returns whether a transactional batch has no marker yet. */
  boolean isOpen(long producerId, long baseOffset) {
    Long openStartOffset = openTransactionStartOffsets.get(producerId);
    return openStartOffset != null && openStartOffset <= baseOffset;
  }

  /** Returns whether any record in an offset range may belong to an aborted transaction. */
  boolean mayContainAborted(long startOffset, long endOffset) {
    return storedAborts.overlaps(startOffset, endOffset)
        || abortedSpans.overlaps(startOffset, endOffset);
  }

  /** Returns the scope of a stored segment's READ_COMMITTED timeline. */
  CommittedScope scopeOf(SegmentIndex segment, long startOffset) {
    long base = segment.baseOffset();
    long end = segment.nextOffset();
    long hash = abortedSpans.hashOfRange(base, end) + storedAborts.hashOfRange(base, end);
    AbortedSpans crossing =
        abortedSpans.overlaps(base, end)
            ? abortedSpans.filter((producerId, start, marker) -> start < end && marker > base)
            : AbortedSpans.NONE;
    return new CommittedScope(startOffset, hash, crossing);
  }

  /** Returns whether a segment may have aborted batches that {@link #isAborted} does not know. */
  boolean hasStoredAborts(SegmentIndex segment) {
    return storedAborts.overlaps(segment.baseOffset(), segment.nextOffset());
  }

  /** Returns whether a batch belongs to an aborted transaction whose range is in memory. */
  boolean isAborted(long producerId, long baseOffset) {
    return abortedSpans.contains(producerId, baseOffset);
  }

  /** Estimates the memory that the aborted transactions of stored segments use. */
  public long sizeInBytes() {
    return crossingBytes + storedAborts.sizeInBytes();
  }
}
