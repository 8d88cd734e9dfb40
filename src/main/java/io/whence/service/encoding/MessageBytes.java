package io.whence.service.encoding;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes protobuf fields to a reusable, growing buffer. A method grows the buffer only if its
 * documentation states this. Before calling any other write method, reserve space with {@link
 * #ensureCapacity}. Not thread-safe.
 */
public final class MessageBytes {
  private static final int MAX_TAG_BYTES = 5;

  /** The maximum size of a tag and a varint. */
  public static final int MAX_VARINT_FIELD_BYTES = MAX_TAG_BYTES + 10;

  private static final int INITIAL_BYTES = 4096;
  private static final int LENGTH_BYTES = 5;
  private static final int CONTINUATION_BIT = 0x80;
  private static final int SEVEN_BITS = 0x7f;
  private static final int TAG_TYPE_BITS = 3;

  private static final VarHandle LONG_VIEW =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private byte[] bytes = new byte[INITIAL_BYTES];
  private int position;

  public byte[] array() {
    return bytes;
  }

  public int position() {
    return position;
  }

  public void moveTo(int newPosition) {
    position = newPosition;
  }

  /** Wraps everything written so far, without a copy. */
  public EncodedMessage toMessage() {
    return new EncodedMessage(bytes, 0, position);
  }

  public void ensureCapacity(int extraBytes) {
    if (bytes.length - position < extraBytes) {
      int requiredBytes = Math.addExact(position, extraBytes);
      // Double the capacity, up to the maximum array size.
      long doubled = Math.min(2L * bytes.length, Integer.MAX_VALUE - Long.BYTES);
      bytes = Arrays.copyOf(bytes, (int) Math.max(requiredBytes, doubled));
    }
  }

  /** Writes a varint field even if it is zero, for fields with explicit presence. */
  public void writeVarintField(int field, long value) {
    position = writeVarintField(bytes, position, field, value);
  }

  /** Writes a varint field unless it is zero, for fields with implicit presence. */
  public void writeVarintFieldUnlessZero(int field, long value) {
    if (value != 0) {
      writeVarintField(field, value);
    }
  }

  /**
   * Writes a varint field at the given position and returns the next position. This static form
   * lets a hot loop keep the position in a local variable.
   */
  public static int writeVarintField(byte[] target, int index, int field, long value) {
    return writeVarint(target, writeTag(target, index, field, WireFormat.WIRETYPE_VARINT), value);
  }

  public static int writeVarintFieldUnlessZero(byte[] target, int index, int field, long value) {
    return value == 0 ? index : writeVarintField(target, index, field, value);
  }

  /**
   * Like {@link #writeVarintFieldUnlessZero}, but leaves the bytes after the field untouched. The
   * faster encoding used by that method may overwrite them.
   */
  public void insertVarintFieldUnlessZero(int field, long value) {
    if (value != 0) {
      position = writeTag(bytes, position, field, WireFormat.WIRETYPE_VARINT);
      position = writeVarintBytewise(bytes, position, value);
    }
  }

  /** Writes a string field unless it is empty. Grows the buffer if needed. */
  public void writeString(int field, String text) {
    if (!text.isEmpty()) {
      byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
      ensureCapacity(MAX_TAG_BYTES + LENGTH_BYTES + utf8.length);
      writeTagAndLength(field, utf8.length);
      System.arraycopy(utf8, 0, bytes, position, utf8.length);
      position += utf8.length;
    }
  }

  /** Writes a message field. Grows the buffer if needed. */
  public void writeMessage(int field, MessageLite message) {
    ensureCapacity(MAX_TAG_BYTES + LENGTH_BYTES);
    writeTagAndLength(field, message.getSerializedSize());
    writeFields(message);
  }

  /** Writes the fields of a message, without a tag or length prefix. Grows the buffer if needed. */
  public void writeFields(MessageLite message) {
    int size = message.getSerializedSize();
    ensureCapacity(size);
    try {
      message.writeTo(CodedOutputStream.newInstance(bytes, position, size));
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    position += size;
  }

  /**
   * Begins a nested message that is usually shorter than 128 bytes, and returns the position of its
   * content for {@link #endMessage}. Grows the buffer if needed.
   */
  public int beginMessage(int field, int maxBytes) {
    ensureCapacity(MAX_TAG_BYTES + LENGTH_BYTES + maxBytes);
    position = beginShortMessage(bytes, position, field);
    return position;
  }

  /** Writes the length prefix of a nested message. Grows the buffer if needed. */
  public void endMessage(int contentStart) {
    int length = position - contentStart;
    int extraPrefixBytes = varintBytes(length) - 1;
    if (extraPrefixBytes > 0) {
      ensureCapacity(extraPrefixBytes);
      System.arraycopy(bytes, contentStart, bytes, contentStart + extraPrefixBytes, length);
      position += extraPrefixBytes;
    }
    writeVarintBytewise(bytes, contentStart - 1, length);
  }

  /** Writes a tag and a length prefix. */
  public void writeTagAndLength(int field, int length) {
    position = writeTag(bytes, position, field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    position = writeVarintBytewise(bytes, position, length);
  }

  /** Begins a nested message of less than 128 bytes, and returns the position of its content. */
  public static int beginShortMessage(byte[] target, int index, int field) {
    return writeTag(target, index, field, WireFormat.WIRETYPE_LENGTH_DELIMITED) + 1;
  }

  public static void endShortMessage(byte[] target, int contentStart, int end) {
    target[contentStart - 1] = (byte) (end - contentStart);
  }

  /**
   * Begins a length-delimited field of any size, and returns the position of its content for {@link
   * #endLengthDelimited}. Grows the buffer if needed.
   */
  public int beginLengthDelimited(int field) {
    ensureCapacity(MAX_TAG_BYTES + LENGTH_BYTES);
    position =
        writeTag(bytes, position, field, WireFormat.WIRETYPE_LENGTH_DELIMITED) + LENGTH_BYTES;
    return position;
  }

  /**
   * Writes the length prefix. If the prefix is shorter than the space reserved for it, the content
   * is moved back to close the gap.
   */
  public void endLengthDelimited(int contentStart) {
    int length = position - contentStart;
    position = writeVarintBytewise(bytes, contentStart - LENGTH_BYTES, length);
    System.arraycopy(bytes, contentStart, bytes, position, length);
    position += length;
  }

  /** Writes a tag and returns the next position. Field numbers below 16 take one byte. */
  private static int writeTag(byte[] target, int index, int field, int wireType) {
    int tag = (field << TAG_TYPE_BITS) | wireType;
    if (tag >>> 7 == 0) {
      target[index] = (byte) tag;
      return index + 1;
    }
    return writeVarintBytewise(target, index, Integer.toUnsignedLong(tag));
  }

  /**
   * Writes a varint and returns the next position. May overwrite bytes after the value, up to
   * {@code start + 8}.
   */
  static int writeVarint(byte[] target, int start, long value) {
    if (value >>> 7 == 0) {
      target[start] = (byte) value;
      return start + 1;
    }
    if (value >>> 14 == 0) {
      target[start] = (byte) (value | CONTINUATION_BIT);
      target[start + 1] = (byte) (value >>> 7);
      return start + 2;
    }
    if (value >>> 56 != 0) {
      return writeVarintBytewise(target, start, value);
    }
    // Spreads the 7-bit groups over the bytes of one word.
    long word = (value & 0xfffffffL) | ((value >>> 28) << 32);
    word = (word & 0x00003fff00003fffL) | ((word & 0x0fffc0000fffc000L) << 2);
    word = (word & 0x007f007f007f007fL) | ((word & 0x3f803f803f803f80L) << 1);
    int lastByteShift = (Long.SIZE - 1 - Long.numberOfLeadingZeros(word)) & -Byte.SIZE;
    LONG_VIEW.set(target, start, word | (0x8080808080808080L & ((1L << lastByteShift) - 1)));
    return start + (lastByteShift >>> 3) + 1;
  }

  private static int writeVarintBytewise(byte[] target, int start, long value) {
    int index = start;
    long remainingBits = value;
    while ((remainingBits & ~SEVEN_BITS) != 0) {
      target[index++] = (byte) ((remainingBits & SEVEN_BITS) | CONTINUATION_BIT);
      remainingBits >>>= 7;
    }
    target[index++] = (byte) remainingBits;
    return index;
  }

  /** Returns the encoded size of a varint, without its tag. */
  public static int varintBytes(long value) {
    return CodedOutputStream.computeUInt64SizeNoTag(value);
  }
}
