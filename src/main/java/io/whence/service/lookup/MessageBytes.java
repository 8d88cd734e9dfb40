package io.whence.service.lookup;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes protobuf fields to a reusable, growing buffer. Numeric writes do not check capacity, so
 * call {@link #ensure} first. Thread safety: single-writer.
 */
final class MessageBytes {
  /** The maximum size of a tag and a varint, for field numbers below 16. */
  static final int MAX_NUMBER_BYTES = 1 + 10;

  private static final int INITIAL_BYTES = 4096;
  private static final int LENGTH_BYTES = 5;
  private static final int MORE = 0x80;
  private static final int SEVEN_BITS = 0x7f;
  private static final int TAG_TYPE_BITS = 3;

  private byte[] bytes = new byte[INITIAL_BYTES];
  private int position;

  byte[] array() {
    return bytes;
  }

  int position() {
    return position;
  }

  void moveTo(int newPosition) {
    position = newPosition;
  }

  void ensure(int extraBytes) {
    if (bytes.length - position < extraBytes) {
      int needed = Math.addExact(position, extraBytes);
      // Double, up to the maximum array size.
      long doubled = Math.min(2L * bytes.length, Integer.MAX_VALUE - Long.BYTES);
      bytes = Arrays.copyOf(bytes, (int) Math.max(needed, doubled));
    }
  }

  /** Writes a field with explicit presence. */
  void number(int field, long value) {
    bytes[position++] = (byte) ((field << TAG_TYPE_BITS) | WireFormat.WIRETYPE_VARINT);
    varint(value);
  }

  /** Writes a field with implicit presence. */
  void numberUnlessZero(int field, long value) {
    if (value != 0) {
      number(field, value);
    }
  }

  void flag(int field) {
    number(field, 1);
  }

  /** Writes a string unless it is empty. Grows the buffer. */
  void text(int field, String text) {
    if (!text.isEmpty()) {
      byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
      ensure(1 + LENGTH_BYTES + utf8.length);
      lengthDelimited(field, utf8.length);
      System.arraycopy(utf8, 0, bytes, position, utf8.length);
      position += utf8.length;
    }
  }

  /** Writes a message. Grows the buffer. */
  void message(int field, MessageLite message) {
    int size = message.getSerializedSize();
    ensure(1 + LENGTH_BYTES + size);
    lengthDelimited(field, size);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, position, size));
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    position += size;
  }

  /** Writes a tag and a length prefix. */
  void lengthDelimited(int field, int length) {
    bytes[position++] = (byte) ((field << TAG_TYPE_BITS) | WireFormat.WIRETYPE_LENGTH_DELIMITED);
    varint(length);
  }

  /** Begins a nested message of less than 128 bytes, whose length is one byte. */
  int beginShort(int field) {
    lengthDelimited(field, 0);
    return position;
  }

  void endShort(int begun) {
    bytes[begun - 1] = (byte) (position - begun);
  }

  /** Begins a length-delimited field of any size. Grows the buffer. */
  int beginLong(int field) {
    ensure(1 + LENGTH_BYTES);
    lengthDelimited(field, 0);
    position += LENGTH_BYTES - 1;
    return position;
  }

  /** Writes the length, and moves the content over the reserved bytes that it did not need. */
  void endLong(int begun) {
    int length = position - begun;
    position = begun - LENGTH_BYTES;
    varint(length);
    System.arraycopy(bytes, begun, bytes, position, length);
    position += length;
  }

  /** Writes {@code count} values, {@code stride} apart, as a packed field. Grows the buffer. */
  void packed(int field, long[] values, int first, int stride, int count, boolean zigZag) {
    int begun = beginLong(field);
    ensure(count * MAX_NUMBER_BYTES);
    byte[] to = bytes;
    int at = position;
    for (int i = 0; i < count; i++) {
      long value = values[first + i * stride];
      at = varint(to, at, zigZag ? CodedOutputStream.encodeZigZag64(value) : value);
    }
    position = at;
    endLong(begun);
  }

  private void varint(long value) {
    position = varint(bytes, position, value);
  }

  private static int varint(byte[] to, int start, long value) {
    int at = start;
    long rest = value;
    while ((rest & ~SEVEN_BITS) != 0) {
      to[at++] = (byte) ((rest & SEVEN_BITS) | MORE);
      rest >>>= 7;
    }
    to[at++] = (byte) rest;
    return at;
  }

  /** Returns how many bytes a number takes without its tag. */
  static int varintBytes(long value) {
    return CodedOutputStream.computeUInt64SizeNoTag(value);
  }
}
