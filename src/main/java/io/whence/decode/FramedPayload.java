package io.whence.decode;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A record key or value in Confluent's wire format, split into its schema ID and its payload. The
 * framing bytes, which identify the schema, are stored either before the payload or in a record
 * header. They have this layout:
 *
 * <pre>
 * magic 0, 4-byte big-endian ID | magic 1, 16-byte GUID
 * Protobuf only: message indexes, as a zigzag varint count and that many zigzag varints
 * </pre>
 *
 * <p>The framing bytes do not indicate whether message indexes are present, so the caller must call
 * {@link #readMessageIndexes} if the schema is a Protobuf schema. Not thread-safe.
 */
final class FramedPayload {
  private static final int MAGIC_NUMERIC = 0;
  private static final int MAGIC_GUID = 1;
  private static final int NUMERIC_BYTES = 5;
  private static final int GUID_BYTES = 17;
  private static final int MAX_INDEXES = 100;

  private final SchemaId schema;
  private final byte[] framing;
  private final byte[] data;
  private final boolean inHeader;
  private int position;

  private FramedPayload(SchemaId schema, byte[] framing, byte[] data, boolean inHeader) {
    this.schema = schema;
    this.framing = framing;
    this.data = data;
    this.inHeader = inHeader;
    this.position = schema instanceof SchemaId.Numeric ? NUMERIC_BYTES : GUID_BYTES;
  }

  /**
   * Parses the schema ID prefix of a key or value. Returns empty if there is no such prefix.
   * Serializers write GUIDs only to headers, so data that starts with the byte 1 is treated as
   * ordinary binary data.
   */
  static Optional<FramedPayload> ofPrefix(byte[] data) {
    return numericId(data).map(id -> new FramedPayload(id, data, data, false));
  }

  /** Parses a schema ID header. Returns empty if the header is malformed. */
  static Optional<FramedPayload> ofHeader(byte[] header, byte[] data) {
    return numericId(header)
        .or(() -> guid(header))
        .map(id -> new FramedPayload(id, header, data, true));
  }

  /**
   * Rejects IDs below 1, which registries never assign. This keeps a small big-endian integer from
   * being mistaken for a schema ID prefix.
   */
  private static Optional<SchemaId> numericId(byte[] bytes) {
    if (bytes.length < NUMERIC_BYTES || bytes[0] != MAGIC_NUMERIC) {
      return Optional.empty();
    }
    int id = ByteBuffer.wrap(bytes).getInt(1);
    return id > 0 ? Optional.of(new SchemaId.Numeric(id)) : Optional.empty();
  }

  private static Optional<SchemaId> guid(byte[] bytes) {
    if (bytes.length < GUID_BYTES || bytes[0] != MAGIC_GUID) {
      return Optional.empty();
    }
    ByteBuffer guid = ByteBuffer.wrap(bytes, 1, GUID_BYTES - 1);
    return Optional.of(new SchemaId.Guid(new UUID(guid.getLong(), guid.getLong())));
  }

  SchemaId schema() {
    return schema;
  }

  /**
   * Reads the message indexes, which locate a Protobuf message type in its file. A count of 0 is
   * shorthand for {@code [0]}.
   */
  List<Integer> readMessageIndexes() throws IOException {
    CodedInputStream input =
        CodedInputStream.newInstance(framing, position, framing.length - position);
    int count = input.readSInt32();
    if (count < 0 || count > MAX_INDEXES) {
      throw new IOException("the number of message indexes is invalid");
    }
    List<Integer> indexes = new ArrayList<>(count);
    while (indexes.size() < count) {
      indexes.add(input.readSInt32());
    }
    position += input.getTotalBytesRead();
    return count == 0 ? List.of(0) : indexes;
  }

  byte[] data() {
    return data;
  }

  int payloadOffset() {
    return inHeader ? 0 : position;
  }

  int payloadLength() {
    return data.length - payloadOffset();
  }
}
