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
  private final String what;

  /** {@code what} names the data in error messages. */
  public BytesReader(byte[] bytes, String what) {
    this.bytes = ByteBuffer.wrap(bytes);
    this.what = what;
  }

  public byte readByte() {
    return need(1, "a byte").get();
  }

  public short readShort() {
    return need(Short.BYTES, "an int16").getShort();
  }

  public int readInt() {
    return need(Integer.BYTES, "an int32").getInt();
  }

  public long readLong() {
    return need(Long.BYTES, "an int64").getLong();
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
    return length < 0 ? null : text(length);
  }

  /** Reads a string prefixed with its length plus one, as an unsigned varint. */
  public String readCompactString() {
    int length = readUnsignedVarint() - 1;
    if (length < 0) {
      throw malformed("text", "null");
    }
    return text(length);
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
    throw malformed("an unsigned varint of at most 5 bytes", "more");
  }

  public byte[] readBytes(int length) {
    if (length < 0) {
      throw malformed("a length", Integer.toString(length));
    }
    need(length, length + " bytes");
    byte[] read = new byte[length];
    bytes.get(read);
    return read;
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

  public <T> List<T> readList(Function<BytesReader, T> element) {
    List<T> values = new ArrayList<>();
    for (int count = readInt(); count > 0; count--) {
      values.add(element.apply(this));
    }
    return values;
  }

  public <T> @Nullable T readNullable(Function<BytesReader, T> present) {
    return readBoolean() ? present.apply(this) : null;
  }

  MalformedRecordException malformed(String expected, String found) {
    return new MalformedRecordException(
        what + " at byte " + bytes.position() + ": expected " + expected + ", found " + found);
  }

  private String text(int length) {
    return length == 0 ? "" : new String(readBytes(length), StandardCharsets.UTF_8);
  }

  private ByteBuffer need(int count, String expected) {
    if (bytes.remaining() < count) {
      throw malformed(expected, bytes.remaining() + " bytes");
    }
    return bytes;
  }
}
