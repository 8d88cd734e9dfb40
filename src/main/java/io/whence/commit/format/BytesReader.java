package io.whence.commit.format;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads Kafka's primitive types sequentially. Throws {@link MalformedRecordException} on truncated
 * input. Not thread-safe.
 */
public final class BytesReader {
  private final ByteBuffer bytes;
  private final String description;

  /** Creates a reader. {@code description} names the data in error messages. */
  public BytesReader(byte[] bytes, String description) {
    this.bytes = ByteBuffer.wrap(bytes);
    this.description = description;
  }

  public byte readByte() {
    return requireRemaining(1, "a byte").get();
  }

  public short readShort() {
    return requireRemaining(Short.BYTES, "an int16").getShort();
  }

  public int readInt() {
    return requireRemaining(Integer.BYTES, "an int32").getInt();
  }

  public long readLong() {
    return requireRemaining(Long.BYTES, "an int64").getLong();
  }

  /** Reads a string with an int16 length prefix. */
  String readString() {
    String text = readNullableString();
    if (text == null) {
      throw malformed("text", "null");
    }
    return text;
  }

  /** Reads a string with an int16 length prefix; a negative length means null. */
  @Nullable String readNullableString() {
    short length = readShort();
    return length < 0 ? null : readUtf8(length);
  }

  /** Reads a string prefixed with its length plus one, as an unsigned varint. */
  public String readCompactString() {
    int length = readUnsignedVarint() - 1;
    if (length < 0) {
      throw malformed("text", "null");
    }
    return readUtf8(length);
  }

  int readUnsignedVarint() {
    int value = 0;
    for (int shift = 0; shift < Integer.SIZE; shift += 7) {
      byte next = readByte();
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw malformed("an unsigned varint of at most 5 bytes", "a longer one");
  }

  long readVarlong() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = readByte();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw malformed("a varint of at most 10 bytes", "a longer one");
  }

  public byte[] readBytes(int length) {
    if (length < 0) {
      throw malformed("a length", Integer.toString(length));
    }
    requireRemaining(length, length + " bytes");
    byte[] result = new byte[length];
    bytes.get(result);
    return result;
  }

  public boolean readBoolean() {
    return readByte() != 0;
  }

  public UUID readUuid() {
    return new UUID(readLong(), readLong());
  }

  public byte[] readRemaining() {
    return readBytes(bytes.remaining());
  }

  public <T> List<T> readList(Function<BytesReader, T> elementReader) {
    List<T> values = new ArrayList<>();
    for (int count = readInt(); count > 0; count--) {
      values.add(elementReader.apply(this));
    }
    return values;
  }

  public <T> @Nullable T readNullable(Function<BytesReader, T> valueReader) {
    return readBoolean() ? valueReader.apply(this) : null;
  }

  MalformedRecordException malformed(String expected, String found) {
    return new MalformedRecordException(
        description
            + " at byte "
            + bytes.position()
            + ": expected "
            + expected
            + ", found "
            + found);
  }

  private String readUtf8(int length) {
    return length == 0 ? "" : new String(readBytes(length), StandardCharsets.UTF_8);
  }

  private ByteBuffer requireRemaining(int count, String expected) {
    if (bytes.remaining() < count) {
      throw malformed(expected, bytes.remaining() + " bytes");
    }
    return bytes;
  }
}
