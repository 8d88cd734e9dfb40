package io.whence.log.index;

import java.nio.ByteBuffer;

/**
 * A short description of a segment's {@linkplain BlockIndex block index}, which allows the index to
 * be checked without loading it. The fields that describe the last block are undefined if the index
 * has no blocks. Immutable.
 *
 * @param crc the checksum of the block index file
 * @param count the number of blocks
 * @param lastBlockPosition the byte position of the last block
 * @param lastBlockRelativeBaseOffset the base offset of the last block's first batch, relative to
 *     the segment's base offset
 * @param lastBlockFirstBatchLastOffset the last offset of the last block's first batch, relative to
 *     the segment's base offset
 */
public record BlocksSummary(
    int crc,
    int count,
    int lastBlockPosition,
    int lastBlockRelativeBaseOffset,
    int lastBlockFirstBatchLastOffset) {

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
    out.putInt(lastBlockPosition)
        .putInt(lastBlockRelativeBaseOffset)
        .putInt(lastBlockFirstBatchLastOffset);
  }

  static BlocksSummary get(ByteBuffer in) {
    return new BlocksSummary(in.getInt(), in.getInt(), in.getInt(), in.getInt(), in.getInt());
  }
}
