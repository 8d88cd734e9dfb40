package io.whence.record;

import java.nio.ByteBuffer;

/**
 * Reads record fields from a byte range of a buffer, called the <i>window</i>. Even if the data
 * contains corrupt lengths, this class never reads outside the window and never allocates more
 * bytes than the window contains. Not thread-safe.
 *
 * <p>Numbers are zig-zag varints: seven bits per byte, least significant first, with the high bit
 * set if more bytes follow and the sign in the lowest bit.
 */
final class RecordInput {
  private ByteBuffer data = ByteBuffer.allocate(0);
  private int position;
  private int end;

  void open(ByteBuffer data, int position, int end) {
    this.data = data;
    setWindow(position, end);
  }

  /** Restricts reads to {@code [position, end)}. */
  void setWindow(int position, int end) {
    this.position = position;
    this.end = end;
  }

  int position() {
    return position;
  }

  int remaining() {
    return end - position;
  }

  byte readByte() {
    if (position >= end) {
      throw new InvalidBatchException("expected another byte, found the end of the record");
    }
    return data.get(position++);
  }

  int readVarint() {
    int firstByte = readByte();
    // Fast path: most varints in a record are one byte long.
    if (firstByte >= 0) {
      return (firstByte >>> 1) ^ -(firstByte & 1);
    }
    long raw = readMultiByteVarint(firstByte, Integer.SIZE);
    return (int) (raw >>> 1) ^ -(int) (raw & 1);
  }

  long readVarlong() {
    int firstByte = readByte();
    if (firstByte >= 0) {
      return (firstByte >>> 1) ^ -(long) (firstByte & 1);
    }
    long raw = readMultiByteVarint(firstByte, Long.SIZE);
    return (raw >>> 1) ^ -(raw & 1);
  }

  private long readMultiByteVarint(int firstByte, int bits) {
    long raw = firstByte & 0x7F;
    for (int shift = 7; shift < bits; shift += 7) {
      byte next = readByte();
      int value = next & 0x7F;
      if (bits - shift < 7 && value >>> (bits - shift) != 0) {
        break;
      }
      raw |= (long) value << shift;
      if (next >= 0) {
        return raw;
      }
    }
    throw new InvalidBatchException("expected a varint of " + bits + " bits, found a longer one");
  }

  /** Reads a length, which must be between 0 and the number of remaining bytes. */
  int readLength(String fieldName) {
    return requireLength(fieldName, readVarint());
  }

  /** Reads a length that may be -1 for null. */
  int readNullableLength(String fieldName) {
    int length = readVarint();
    return length == -1 ? length : requireLength(fieldName, length);
  }

  private int requireLength(String fieldName, int length) {
    if (length < 0 || length > end - position) {
      throw new InvalidBatchException(
          "expected a "
              + fieldName
              + " of 0 to "
              + (end - position)
              + " bytes, found length "
              + length);
    }
    return length;
  }

  byte[] readBytes(int length) {
    byte[] bytes = new byte[length];
    data.get(position, bytes);
    position += length;
    return bytes;
  }

  /** Copies {@code [from, to)} of the buffer without moving the window. */
  void copy(int from, int to, byte[] target, int targetPosition) {
    data.get(from, target, targetPosition, to - from);
  }

  void skip(int length) {
    position += length;
  }
}
