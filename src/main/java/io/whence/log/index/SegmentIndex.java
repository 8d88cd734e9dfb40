package io.whence.log.index;

import io.whence.model.OffsetRange;
import java.util.List;
import java.util.Optional;

/**
 * Summarizes and indexes a segment. Immutable.
 *
 * @param nextOffset the offset after the segment's last batch, or the base offset if the segment is
 *     empty
 * @param sizeBytes the indexed length of the .log file
 * @param blocks the {@linkplain BlockIndex block index}, which for a sealed segment is usually in a
 *     file
 * @param timestamps statistics about the timestamps of the segment's records
 * @param transactions each transaction's first data batch and marker, in offset order; empty once
 *     they are stored in the index files, see {@link #readTransactions}
 * @param headerMaxMs the largest timestamp in a batch header; negative if there is none
 * @param headerMaxOffset the last offset of the first batch with that timestamp
 * @param firstBatchMaxMs the largest timestamp in the first batch's header; negative if there is
 *     none
 */
public record SegmentIndex(
    long baseOffset,
    long nextOffset,
    int sizeBytes,
    BlockSource blocks,
    TimestampHealth timestamps,
    List<TransactionEvent> transactions,
    long headerMaxMs,
    long headerMaxOffset,
    long firstBatchMaxMs) {

  /** The memory of a {@link TransactionEvent} and its list element. */
  private static final int EVENT_BYTES = 40;

  /** Estimates the memory of the blocks and transaction events, which is 0 once they are stored. */
  public long pinnedBytes() {
    return blocks instanceof BlockIndex inMemory
        ? inMemory.sizeInBytes() + (long) EVENT_BYTES * transactions.size()
        : 0;
  }

  /** Returns whether all indexed bytes belong to readable batches. */
  public boolean isIntact() {
    return blocks.isIntact();
  }

  /** Returns the transaction events, which may have to be read from a file. */
  public List<TransactionEvent> readTransactions() {
    return blocks instanceof StoredBlocks stored ? stored.files().readTransactions() : transactions;
  }

  /**
   * Returns the aborted transactions whose marker is in this segment.
   *
   * @param loadedBlocks the result of loading {@link #blocks}
   */
  public AbortedSpans aborts(BlockIndex loadedBlocks) {
    return blocks instanceof StoredBlocks ? loadedBlocks.aborts() : AbortedSpans.of(transactions);
  }

  /** Returns the index files, if the segment is sealed and its indexes are stored. */
  public Optional<IndexFiles> files() {
    return blocks instanceof StoredBlocks stored ? Optional.of(stored.files()) : Optional.empty();
  }

  OffsetRange offsets() {
    return new OffsetRange(baseOffset, nextOffset);
  }

  /**
   * Returns a copy with the given timestamp statistics, which describe a subset of the records,
   * such as the committed records.
   */
  public SegmentIndex withTimestamps(TimestampHealth subsetTimestamps) {
    return new SegmentIndex(
        baseOffset,
        nextOffset,
        sizeBytes,
        blocks,
        subsetTimestamps,
        transactions,
        headerMaxMs,
        headerMaxOffset,
        firstBatchMaxMs);
  }

  SegmentIndex withBlocks(BlockSource newBlocks) {
    return new SegmentIndex(
        baseOffset,
        nextOffset,
        sizeBytes,
        newBlocks,
        timestamps,
        transactions,
        headerMaxMs,
        headerMaxOffset,
        firstBatchMaxMs);
  }

  SegmentIndex withTransactions(List<TransactionEvent> events) {
    return new SegmentIndex(
        baseOffset,
        nextOffset,
        sizeBytes,
        blocks,
        timestamps,
        events,
        headerMaxMs,
        headerMaxOffset,
        firstBatchMaxMs);
  }

  /**
   * Returns whether both indexes have the same offsets, size, timestamp summary and transactions.
   * If they do not, they were built from different file contents.
   */
  public boolean hasSameSummary(SegmentIndex other) {
    return baseOffset == other.baseOffset
        && nextOffset == other.nextOffset
        && sizeBytes == other.sizeBytes
        && timestamps.equals(other.timestamps)
        && transactions.equals(other.transactions);
  }

  /** Returns the exclusive end offset of a block. */
  public long endOffset(BlockIndex blockIndex, int block) {
    return block + 1 < blockIndex.blockCount()
        ? baseOffset + blockIndex.relativeBaseOffset(block + 1)
        : nextOffset;
  }

  public long startOffset(BlockIndex blockIndex, int block) {
    return baseOffset + blockIndex.relativeBaseOffset(block);
  }

  /** Returns the byte position after a block. */
  public int endPosition(BlockIndex blockIndex, int block) {
    return block + 1 < blockIndex.blockCount() ? blockIndex.position(block + 1) : sizeBytes;
  }
}
