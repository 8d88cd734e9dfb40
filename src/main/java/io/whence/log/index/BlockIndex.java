package io.whence.log.index;

import io.whence.model.TimeWindow;

/**
 * An index of the blocks of a segment. A <i>block</i> is a run of whole batches, about 4 KiB by
 * default, that is read as a unit and starts where Kafka would add an index entry. The index stores
 * the exact timestamp range of each block's data records, so a search reads only the blocks that
 * can contain the result. Immutable.
 *
 * <p>Successive versions of the index share their columns, which are parallel arrays with one entry
 * per block ({@link BlockArrays}). The last block is still open for appends, so each version stores
 * that block's summary separately.
 */
public final class BlockIndex implements BlockSource {
  /** The index of an empty segment. */
  public static final BlockIndex NONE = new BlockIndex(new BlockArrays(0), 0, OpenBlock.NEW);

  /** Returned by a search that finds no block. */
  public static final int NO_BLOCK = -1;

  /**
   * The value of {@link #firstBatchRelativeLastOffset} for a block that consists of unreadable
   * bytes.
   */
  static final int NOT_A_BATCH = -1;

  private final BlockArrays columns;
  private final int blockCount;
  private final OpenBlock open;
  private final AbortedSpans aborts;

  /** The summary of the last block. */
  record OpenBlock(
      long minMs, long maxMs, int recordCount, int timestampedCount, boolean transactional) {
    static final OpenBlock NEW = new OpenBlock(Long.MAX_VALUE, Long.MIN_VALUE, 0, 0, false);

    OpenBlock plus(BatchStats batch) {
      return new OpenBlock(
          Math.min(minMs, batch.minMs()),
          Math.max(maxMs, batch.maxMs()),
          recordCount + batch.recordCount(),
          timestampedCount + batch.timestampedCount(),
          transactional || batch.transaction().kind() == TransactionEvent.Kind.DATA);
    }
  }

  BlockIndex(BlockArrays columns, int blockCount, OpenBlock open) {
    this(columns, blockCount, open, AbortedSpans.NONE);
  }

  private BlockIndex(BlockArrays columns, int blockCount, OpenBlock open, AbortedSpans aborts) {
    this.columns = columns;
    this.blockCount = blockCount;
    this.open = open;
    this.aborts = aborts;
  }

  /** Attaches a stored segment's aborted transactions, so that they are cached with its blocks. */
  BlockIndex withAborts(AbortedSpans segmentAborts) {
    return new BlockIndex(columns, blockCount, open, segmentAborts);
  }

  AbortedSpans aborts() {
    return aborts;
  }

  OpenBlock open() {
    return open;
  }

  /** Copies the columns, with a capacity of at least {@code capacity} blocks. */
  BlockArrays copyColumns(int capacity) {
    return columns.copyOf(Math.max(capacity, columns.capacity()));
  }

  @Override
  public BlockIndex load() {
    return this;
  }

  @Override
  public int blockCount() {
    return blockCount;
  }

  @Override
  public boolean isIntact() {
    for (int block = 0; block < blockCount; block++) {
      if (firstBatchRelativeLastOffset(block) == NOT_A_BATCH) {
        return false;
      }
    }
    return true;
  }

  /** Estimates the memory size. */
  long sizeInBytes() {
    return columns.sizeInBytes() + aborts.sizeInBytes();
  }

  public int position(int block) {
    return columns.positions[block];
  }

  /** Returns the base offset of the block's first batch, relative to the segment's base offset. */
  int relativeBaseOffset(int block) {
    return columns.baseOffsets[block];
  }

  /** Returns the last offset of the block's first batch, relative to the segment's base offset. */
  int firstBatchRelativeLastOffset(int block) {
    return columns.firstBatchLastOffsets[block];
  }

  /**
   * Returns the largest maxTimestamp in the batch headers up to and including the block's first
   * batch, or a negative value if there is none.
   */
  long headerMaxMs(int block) {
    return columns.headerMaxMs[block];
  }

  /**
   * Returns the last offset of the earliest batch whose maxTimestamp equals {@link #headerMaxMs},
   * relative to the segment's base offset.
   */
  int relativeHeaderMaxOffset(int block) {
    return columns.headerMaxOffsets[block];
  }

  public long minMs(int block) {
    return isOpen(block) ? open.minMs() : columns.minMs[block];
  }

  public long maxMs(int block) {
    return isOpen(block) ? open.maxMs() : columns.maxMs[block];
  }

  public int recordCount(int block) {
    return isOpen(block) ? open.recordCount() : columns.recordCounts[block];
  }

  public int timestampedCount(int block) {
    return isOpen(block) ? open.timestampedCount() : columns.timestampedCounts[block];
  }

  public boolean isTransactional(int block) {
    return isOpen(block) ? open.transactional() : columns.transactional[block];
  }

  /**
   * Returns the last block that begins at or below an offset, or the first block if there is none.
   */
  public int floorBlock(long relativeOffset) {
    int low = 0;
    int high = blockCount - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (columns.baseOffsets[middle] <= relativeOffset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return blockCount == 0 ? NO_BLOCK : low;
  }

  /** Returns the first block, starting at {@code from}, that has a record at or after a time. */
  public int firstAtOrAfter(int from, long timestampMs) {
    for (int block = from; block < blockCount; block++) {
      if (startsClosedGroup(block)
          && columns.groupMaxMs[block / BlockArrays.GROUP_SIZE] < timestampMs) {
        block += BlockArrays.GROUP_SIZE - 1;
      } else if (hasTimestamps(block) && maxMs(block) >= timestampMs) {
        return block;
      }
    }
    return NO_BLOCK;
  }

  /** Returns the last block up to {@code from} with a record at or before a time. */
  public int lastAtOrBefore(int from, long timestampMs) {
    for (int block = from; block >= 0; block--) {
      if (endsClosedGroup(block)
          && columns.groupMinMs[block / BlockArrays.GROUP_SIZE] > timestampMs) {
        block -= BlockArrays.GROUP_SIZE - 1;
      } else if (hasTimestamps(block) && minMs(block) <= timestampMs) {
        return block;
      }
    }
    return NO_BLOCK;
  }

  /** Returns the first block, starting at {@code from}, whose timestamp range overlaps a window. */
  public int firstOverlapping(int from, TimeWindow window) {
    for (int block = firstAtOrAfter(from, window.fromMs());
        block != NO_BLOCK;
        block = firstAtOrAfter(block + 1, window.fromMs())) {
      if (minMs(block) < window.toMs()) {
        return block;
      }
    }
    return NO_BLOCK;
  }

  /** Returns the last block up to {@code from} whose timestamp range overlaps a window. */
  public int lastOverlapping(int from, TimeWindow window) {
    for (int block = from; block >= 0; block--) {
      if (hasTimestamps(block) && minMs(block) < window.toMs() && maxMs(block) >= window.fromMs()) {
        return block;
      }
    }
    return NO_BLOCK;
  }

  boolean hasTimestamps(int block) {
    return timestampedCount(block) > 0;
  }

  private boolean isOpen(int block) {
    return block == blockCount - 1;
  }

  /**
   * Returns whether a block is the first of a closed group. A group is a fixed number of
   * consecutive blocks that a search can skip together. It is closed if it does not include the
   * last block.
   */
  private boolean startsClosedGroup(int block) {
    return block % BlockArrays.GROUP_SIZE == 0 && block + BlockArrays.GROUP_SIZE < blockCount;
  }

  private boolean endsClosedGroup(int block) {
    return block % BlockArrays.GROUP_SIZE == BlockArrays.GROUP_SIZE - 1 && block < blockCount - 1;
  }
}
