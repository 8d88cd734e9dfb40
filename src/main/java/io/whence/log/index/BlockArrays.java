package io.whence.log.index;

/**
 * The parallel arrays (columns) of a block index, each with one entry per block. A block is closed
 * when the next one begins. Once a published {@link BlockIndex} includes a closed block, that
 * block's entries never change. When the arrays are full, they are replaced by larger copies. Not
 * thread-safe.
 */
final class BlockArrays {
  /**
   * The number of consecutive blocks in a group. Each group has a timestamp range, so that a search
   * can skip all its blocks.
   */
  static final int GROUP_SIZE = 64;

  /** The approximate memory overhead of this object and its array headers. */
  private static final int OVERHEAD_BYTES = 512;

  /** The byte position of the block's first batch in the .log file. */
  final int[] positions;

  /** The base offset of the block's first batch, relative to the segment's base offset. */
  final int[] baseOffsets;

  /**
   * The last offset of the block's first batch, relative to the segment's base offset. Kafka's
   * offset index stores this value.
   */
  final int[] firstBatchLastOffsets;

  /**
   * The largest value of the batch headers' max timestamp field in the segment, up to and including
   * the block's first batch. Negative if there is none.
   */
  final long[] headerMaxMs;

  /**
   * The last offset of the earliest batch whose max timestamp field equals {@link #headerMaxMs},
   * relative to the segment's base offset. Kafka's time index stores this value.
   */
  final int[] headerMaxOffsets;

  /**
   * The block's smallest and largest timestamps. The minimum exceeds the maximum if no record has a
   * timestamp.
   */
  final long[] minMs;

  final long[] maxMs;

  /** The number of data records in the block, and the number of those that have a timestamp. */
  final int[] recordCounts;

  final int[] timestampedCounts;

  /** Whether a batch of the block belongs to a transaction. */
  final boolean[] transactional;

  /** The smallest and largest timestamps of each full group of closed blocks. */
  final long[] groupMinMs;

  final long[] groupMaxMs;

  BlockArrays(int capacity) {
    positions = new int[capacity];
    baseOffsets = new int[capacity];
    firstBatchLastOffsets = new int[capacity];
    headerMaxMs = new long[capacity];
    headerMaxOffsets = new int[capacity];
    minMs = new long[capacity];
    maxMs = new long[capacity];
    recordCounts = new int[capacity];
    timestampedCounts = new int[capacity];
    transactional = new boolean[capacity];
    groupMinMs = new long[capacity / GROUP_SIZE + 1];
    groupMaxMs = new long[capacity / GROUP_SIZE + 1];
  }

  int capacity() {
    return positions.length;
  }

  /** Estimates the memory size. */
  long sizeInBytes() {
    return OVERHEAD_BYTES
        + (long) capacity() * (6 * Integer.BYTES + 3 * Long.BYTES + 1)
        + (long) groupMinMs.length * 2 * Long.BYTES;
  }

  /** Returns a copy with the given capacity, which must be at least the current capacity. */
  BlockArrays copyOf(int capacity) {
    BlockArrays copy = new BlockArrays(capacity);
    int count = capacity();
    System.arraycopy(positions, 0, copy.positions, 0, count);
    System.arraycopy(baseOffsets, 0, copy.baseOffsets, 0, count);
    System.arraycopy(firstBatchLastOffsets, 0, copy.firstBatchLastOffsets, 0, count);
    System.arraycopy(headerMaxMs, 0, copy.headerMaxMs, 0, count);
    System.arraycopy(headerMaxOffsets, 0, copy.headerMaxOffsets, 0, count);
    System.arraycopy(minMs, 0, copy.minMs, 0, count);
    System.arraycopy(maxMs, 0, copy.maxMs, 0, count);
    System.arraycopy(recordCounts, 0, copy.recordCounts, 0, count);
    System.arraycopy(timestampedCounts, 0, copy.timestampedCounts, 0, count);
    System.arraycopy(transactional, 0, copy.transactional, 0, count);
    System.arraycopy(groupMinMs, 0, copy.groupMinMs, 0, groupMinMs.length);
    System.arraycopy(groupMaxMs, 0, copy.groupMaxMs, 0, groupMaxMs.length);
    return copy;
  }

  /** Computes and stores the timestamp range of the group whose last block is {@code lastBlock}. */
  void closeGroup(int lastBlock) {
    int group = lastBlock / GROUP_SIZE;
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int block = group * GROUP_SIZE; block <= lastBlock; block++) {
      min = Math.min(min, minMs[block]);
      max = Math.max(max, maxMs[block]);
    }
    groupMinMs[group] = min;
    groupMaxMs[group] = max;
  }
}
