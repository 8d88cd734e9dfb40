package io.whence.record;

import java.nio.ByteBuffer;

/**
 * Validates the lengths declared in snappy data, because the codec allocates buffers of those
 * lengths without checking them. Once the data is validated, the codec's allocations are bounded by
 * the input size and the decompression limit. Stateless.
 *
 * <p>Producers use two snappy formats. Java clients write frames with this layout:
 *
 * <pre>
 *   0  8 bytes  0x82 "SNAPPY" 0
 *   8  int32    version
 *  12  int32    minimum compatible version
 *  16  chunks   int32 size, then a snappy block of that size
 * </pre>
 *
 * Some other clients write a single snappy block without a frame. A block starts with its
 * decompressed length as an unsigned varint. Frames may be concatenated. The codec recurses on each
 * frame header, so consecutive headers could overflow the stack. This class therefore rejects a
 * frame header that directly follows another frame header.
 */
final class SnappyFrames {
  private static final long FRAME_MAGIC = 0x82_53_4E_41_50_50_59_00L;
  private static final int HEADER_BYTES = 16;
  private static final int FRAME_MAGIC_START = (int) (FRAME_MAGIC >>> Integer.SIZE);

  private SnappyFrames() {}

  /**
   * Checks the declared lengths.
   *
   * @param data the compressed bytes, from position to limit; the position and limit are not
   *     changed
   * @param maxBytes the maximum decompressed size of a block
   * @throws InvalidBatchException if a length is impossible or exceeds the limit
   */
  static void check(ByteBuffer data, int maxBytes) {
    int position = data.position();
    if (data.remaining() < HEADER_BYTES || data.getLong(position) != FRAME_MAGIC) {
      checkBlock(data, position, data.limit(), maxBytes);
      return;
    }
    position += HEADER_BYTES;
    boolean previousWasHeader = true;
    // The codec treats fewer than four trailing bytes as the end of the stream.
    while (data.limit() - position >= Integer.BYTES) {
      int size = data.getInt(position);
      if (size == FRAME_MAGIC_START && !previousWasHeader) {
        position += HEADER_BYTES;
        previousWasHeader = true;
        continue;
      }
      position += Integer.BYTES;
      if (size < 0 || size > data.limit() - position) {
        throw new InvalidBatchException(
            "expected a snappy chunk of at most "
                + (data.limit() - position)
                + " bytes, found one of "
                + size);
      }
      checkBlock(data, position, position + size, maxBytes);
      position += size;
      previousWasHeader = false;
    }
  }

  private static void checkBlock(ByteBuffer data, int start, int end, int maxBytes) {
    long length = 0;
    int position = start;
    for (int shift = 0; position < end && shift < 5 * 7; shift += 7) {
      byte next = data.get(position++);
      length |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        break;
      }
    }
    if (length > maxBytes) {
      throw new InvalidBatchException(
          "expected at most "
              + maxBytes
              + " bytes of decompressed records, found a snappy block of "
              + length);
    }
  }
}
