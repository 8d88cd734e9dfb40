package io.whence.commit.format;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Writes Kafka's primitive types; grows as needed. Thread safety: single-writer. */
public final class BytesWriter {
  private ByteBuffer bytes;

  public BytesWriter(int capacity) {
    bytes = ByteBuffer.allocate(capacity);
  }

  public BytesWriter writeByte(int value) {
    need(1).put((byte) value);
    return this;
  }

  public BytesWriter writeShort(int value) {
    need(Short.BYTES).putShort((short) value);
    return this;
  }

  public BytesWriter writeInt(int value) {
    need(Integer.BYTES).putInt(value);
    return this;
  }

  public BytesWriter writeLong(long value) {
    need(Long.BYTES).putLong(value);
    return this;
  }

  public BytesWriter writeBytes(byte[] value) {
    need(value.length).put(value);
    return this;
  }

  /** Writes text after an int16 length. */
  BytesWriter writeString(byte[] utf8) {
    if (utf8.length > Short.MAX_VALUE) {
      throw new IllegalArgumentException(
          "string has " + utf8.length + " UTF-8 bytes; the limit is " + Short.MAX_VALUE);
    }
    return writeShort(utf8.length).writeBytes(utf8);
  }

  /** Writes text after an unsigned varint, which is its length and 1. */
  public BytesWriter writeCompactString(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    return writeUnsignedVarint(utf8.length + 1).writeBytes(utf8);
  }

  BytesWriter writeUnsignedVarint(int value) {
    int rest = value;
    while ((rest & ~0x7f) != 0) {
      writeByte((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    return writeByte(rest);
  }

  public byte[] toBytes() {
    byte[] written = new byte[bytes.position()];
    bytes.flip();
    bytes.get(written);
    return written;
  }

  private ByteBuffer need(int count) {
    if (bytes.remaining() < count) {
      ByteBuffer larger =
          ByteBuffer.allocate(Math.max(bytes.capacity() * 2, bytes.position() + count));
      larger.put(bytes.flip());
      bytes = larger;
    }
    return bytes;
  }

  public BytesWriter writeBoolean(boolean value) {
    return writeByte(value ? 1 : 0);
  }

  public BytesWriter writeUuid(UUID value) {
    return writeLong(value.getMostSignificantBits()).writeLong(value.getLeastSignificantBits());
  }

  /** Writes an int32 count and the elements. */
  public <T> BytesWriter writeList(List<T> values, BiConsumer<T, BytesWriter> element) {
    writeInt(values.size());
    values.forEach(value -> element.accept(value, this));
    return this;
  }

  /** Writes a presence flag and the value, if any. */
  public <T> BytesWriter writeNullable(@Nullable T value, BiConsumer<T, BytesWriter> present) {
    writeBoolean(value != null);
    if (value != null) {
      present.accept(value, this);
    }
    return this;
  }
}
