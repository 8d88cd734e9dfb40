package io.whence.record;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Encodes format version 2 records into a growing array, after space reserved for the batch header.
 * Not thread-safe.
 */
final class RecordEncoder {
  private static final int MAX_VARINT_BYTES = 5;
  private static final int MAX_ATTRIBUTES_AND_DELTAS_BYTES = 1 + 10 + MAX_VARINT_BYTES;

  private byte[] bytes;
  private int size = BatchFormat.RECORDS;
  private int prefixBytes = 1;

  RecordEncoder(int expectedBytes) {
    bytes = new byte[Math.addExact(expectedBytes, BatchFormat.RECORDS)];
  }

  /** Returns the array; the first 61 bytes are reserved for the header. */
  byte[] array() {
    return bytes;
  }

  /** Returns the number of bytes in use, including the header. */
  int size() {
    return size;
  }

  void append(int offsetDelta, long timestampDelta, SourceRecord record) {
    // The record's length prefix is a varint whose size is not known yet. Reserve as many bytes as
    // the previous record's prefix needed, and move the record body afterwards if the size differs.
    int start = size;
    int bodyStart = start + prefixBytes;
    ensureCapacity(MAX_VARINT_BYTES + MAX_ATTRIBUTES_AND_DELTAS_BYTES);
    size = bodyStart;
    bytes[size++] = 0; // Attributes (unused).
    writeVarlong(timestampDelta);
    writeVarint(offsetDelta);
    writeNullable(record.key());
    writeNullable(record.value());
    writeVarint(record.headers().size());
    for (int i = 0; i < record.headers().size(); i++) {
      SourceRecord.Header header = record.headers().get(i);
      writeNullable(header.key().getBytes(StandardCharsets.UTF_8));
      writeNullable(header.value());
    }
    int bodyLength = size - bodyStart;
    prefixBytes = ByteUtils.sizeOfVarint(bodyLength);
    if (start + prefixBytes != bodyStart) {
      ensureCapacity(MAX_VARINT_BYTES);
      System.arraycopy(bytes, bodyStart, bytes, start + prefixBytes, bodyLength);
    }
    size = start;
    writeVarint(bodyLength);
    size += bodyLength;
  }

  private void writeNullable(byte @Nullable [] field) {
    if (field == null) {
      writeVarint(-1);
      return;
    }
    writeVarint(field.length);
    ensureCapacity(field.length);
    System.arraycopy(field, 0, bytes, size, field.length);
    size += field.length;
  }

  private void writeVarint(int value) {
    writeUnsigned(((value << 1) ^ (value >> 31)) & 0xFFFFFFFFL);
  }

  private void writeVarlong(long value) {
    writeUnsigned((value << 1) ^ (value >> 63));
  }

  private void writeUnsigned(long value) {
    ensureCapacity(10);
    long remainingBits = value;
    while ((remainingBits & ~0x7FL) != 0) {
      bytes[size++] = (byte) ((remainingBits & 0x7F) | 0x80);
      remainingBits >>>= 7;
    }
    bytes[size++] = (byte) remainingBits;
  }

  private void ensureCapacity(int count) {
    int requiredBytes = Math.addExact(size, count);
    if (requiredBytes > bytes.length) {
      long doubled = Math.min(2L * bytes.length, Integer.MAX_VALUE - 8);
      bytes = Arrays.copyOf(bytes, (int) Math.max(doubled, requiredBytes));
    }
  }
}
