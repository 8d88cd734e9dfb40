package io.whence.commit.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Writes Kafka's primitive types to a byte array that grows as needed. Not thread-safe. */
public final class BytesWriter {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes;
  private int size;

  /**
   * Creates a writer. If {@code capacity} equals the number of bytes that are eventually written,
   * {@link #toBytes} does not need to copy the bytes.
   */
  public BytesWriter(int capacity) {
    bytes = new byte[capacity];
  }

  public BytesWriter writeByte(int value) {
    int position = reserve(1);
    bytes[position] = (byte) value;
    return this;
  }

  public BytesWriter writeShort(int value) {
    return writeByte(value >> 8).writeByte(value);
  }

  public BytesWriter writeInt(int value) {
    int position = reserve(Integer.BYTES);
    INT.set(bytes, position, value);
    return this;
  }

  public BytesWriter writeLong(long value) {
    int position = reserve(Long.BYTES);
    LONG.set(bytes, position, value);
    return this;
  }

  public BytesWriter writeBytes(byte[] value) {
    int position = reserve(value.length);
    System.arraycopy(value, 0, bytes, position, value.length);
    return this;
  }

  /** Writes a string with an int16 length prefix. */
  BytesWriter writeString(byte[] utf8) {
    if (utf8.length > Short.MAX_VALUE) {
      throw new IllegalArgumentException(
          "string has " + utf8.length + " UTF-8 bytes; the limit is " + Short.MAX_VALUE);
    }
    return writeShort(utf8.length).writeBytes(utf8);
  }

  /** Writes a string prefixed with its length plus one, as an unsigned varint. */
  public BytesWriter writeCompactString(String text) {
    if (text.isEmpty()) {
      return writeByte(1);
    }
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    return writeUnsignedVarint(utf8.length + 1).writeBytes(utf8);
  }

  BytesWriter writeUnsignedVarint(int value) {
    int remaining = value;
    while ((remaining & ~0x7f) != 0) {
      writeByte((remaining & 0x7f) | 0x80);
      remaining >>>= 7;
    }
    return writeByte(remaining);
  }

  /** Writes a zigzag-encoded varint. */
  BytesWriter writeVarlong(long value) {
    long remaining = (value << 1) ^ (value >> 63);
    for (; (remaining & ~0x7fL) != 0; remaining >>>= 7) {
      writeByte((int) remaining | 0x80);
    }
    return writeByte((int) remaining);
  }

  public BytesWriter writeBoolean(boolean value) {
    return writeByte(value ? 1 : 0);
  }

  public BytesWriter writeUuid(UUID value) {
    return writeLong(value.getMostSignificantBits()).writeLong(value.getLeastSignificantBits());
  }

  /** Writes an int32 count and the elements. */
  public <T> BytesWriter writeList(List<T> values, BiConsumer<T, BytesWriter> elementWriter) {
    writeInt(values.size());
    values.forEach(value -> elementWriter.accept(value, this));
    return this;
  }

  /** Writes a presence flag and the value, if any. */
  public <T> BytesWriter writeNullable(@Nullable T value, BiConsumer<T, BytesWriter> valueWriter) {
    writeBoolean(value != null);
    if (value != null) {
      valueWriter.accept(value, this);
    }
    return this;
  }

  public byte[] toBytes() {
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  private int reserve(int count) {
    int position = size;
    size += count;
    if (size > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size));
    }
    return position;
  }
}
