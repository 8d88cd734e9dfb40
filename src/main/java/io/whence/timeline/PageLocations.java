package io.whence.timeline;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The place and checksum of each page in a timeline file. Because the checksums are kept here, a
 * page from any other file or position fails its check. Immutable.
 *
 * @param positions in words from the start of the file
 * @param lengths in words
 * @param checksums the CRC-32C of each page
 */
@SuppressWarnings("ArrayRecordComponent")
record PageLocations(int[] positions, int[] lengths, int[] checksums) {
  private static final int ENTRY_BYTES = 3 * Integer.BYTES;
  private static final int OVERHEAD_BYTES = 128;

  static int checksumOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }

  int count() {
    return positions.length;
  }

  long position(int page) {
    return (long) positions[page] * Long.BYTES;
  }

  int bytes(int page) {
    return lengths[page] * Long.BYTES;
  }

  /** Verifies the bytes of a page, and copies them to the start of {@code words}. */
  void decode(int page, ByteBuffer bytes, long[] words) {
    if (checksumOf(bytes) != checksums[page]) {
      throw new UnreadablePageException("page " + page + " fails its checksum", null);
    }
    bytes.order(TimelineWriter.BYTE_ORDER).asLongBuffer().get(words, 0, lengths[page]);
  }

  int writtenBytes() {
    return count() * ENTRY_BYTES;
  }

  long sizeInBytes() {
    return (long) OVERHEAD_BYTES + writtenBytes();
  }

  void writeTo(ByteBuffer out) {
    ArrayBytes.put(out, positions);
    ArrayBytes.put(out, lengths);
    ArrayBytes.put(out, checksums);
  }

  /** Reads the locations of pages that must all end at or before a position. */
  static PageLocations readFrom(ByteBuffer in, int count, long endPosition) {
    PageLocations locations =
        new PageLocations(
            ArrayBytes.getInts(in, count),
            ArrayBytes.getInts(in, count),
            ArrayBytes.getInts(in, count));
    for (int page = 0; page < count; page++) {
      int length = locations.lengths[page];
      long position = locations.position(page);
      if (length <= 0 || length > Page.WORDS || position < 0) {
        throw new IllegalArgumentException("page " + page + " has an invalid location");
      }
      if (position + locations.bytes(page) > endPosition) {
        throw new IllegalArgumentException("page " + page + " overlaps the directory");
      }
    }
    return locations;
  }
}
