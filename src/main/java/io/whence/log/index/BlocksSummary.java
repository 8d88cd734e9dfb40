package io.whence.log.index;

import java.nio.ByteBuffer;

/**
 * Identifies a segment's block index without loading it. The fields that describe the last block
 * are undefined if the index has no blocks. Immutable.
 *
 * <p>A <i>block</i> is a run of consecutive batches, about 4 KiB by default, that is indexed and
 * read as a unit.
 *
 * @param crc the checksum of the block index file
 * @param lastPosition the byte position of the last block
 * @param lastRelativeBase the relative base offset of that block's first batch
 * @param lastRelativeEnd the relative last offset of that batch, inclusive
 */
public record BlocksSummary(
    int crc, int count, int lastPosition, int lastRelativeBase, int lastRelativeEnd) {

  public static BlocksSummary of(BlockIndex blocks, int crc) {
    int last = blocks.blockCount() - 1;
    return last < 0
        ? new BlocksSummary(crc, 0, 0, 0, 0)
        : new BlocksSummary(
            crc,
            blocks.blockCount(),
            blocks.position(last),
            blocks.relativeBaseOffset(last),
            blocks.firstBatchRelativeLastOffset(last));
  }

  void put(ByteBuffer out) {
    out.putInt(crc).putInt(count);
    out.putInt(lastPosition).putInt(lastRelativeBase).putInt(lastRelativeEnd);
  }

  static BlocksSummary get(ByteBuffer in) {
    return new BlocksSummary(in.getInt(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
  }
}
