package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import io.whence.record.SourceRecord.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A record key or value, split into its payload and the framing that identifies its schema. The
 * framings, with big-endian IDs, are:
 *
 * <pre>
 * Confluent, in a prefix or a header: magic 0, 4-byte ID | (header only) magic 1, 16-byte GUID
 *   then for Protobuf, message indexes: a zigzag varint count and that many zigzag varints
 * Apicurio, in a prefix: magic 0, 4-byte or 8-byte ID; in a header: 8-byte ID
 *   then for Protobuf, in the data: a length-delimited message with the type's name in field 1
 * AWS Glue, in a prefix: version 3, compression 0 or 5, 16-byte UUID
 * </pre>
 *
 * <p>The framing does not indicate whether a message type follows, so the caller must call {@link
 * #readMessageType} if the schema is a Protobuf schema. Not thread-safe.
 */
final class FramedPayload {
  private static final int MAGIC_NUMERIC = 0;
  private static final int MAGIC_GUID = 1;
  private static final int NUMERIC_BYTES = 5;
  private static final int LONG_NUMERIC_BYTES = 9;
  private static final int GUID_BYTES = 17;
  private static final int GLUE_BYTES = 18;
  private static final int MAX_INDEXES = 100;
  private static final byte TYPE_NAME_TAG = 0x0a;
  private static final HeaderNames KEY = new HeaderNames("key", "apicurio.protobuf.type.key");
  private static final HeaderNames VALUE = new HeaderNames("value", "apicurio.protobuf.type");

  private final @Nullable SchemaId schema;
  private final byte[] data;
  private int offset;

  /** Confluent's header, if the schema ID is in it. */
  private byte @Nullable [] header;

  private String messageType = "";
  private boolean json;

  private record HeaderNames(
      String confluent, String globalId, String contentId, String encoding, String messageType) {
    HeaderNames(String part, String messageType) {
      this(
          "__" + part + "_schema_id",
          "apicurio." + part + ".globalId",
          "apicurio." + part + ".contentId",
          "apicurio." + part + ".encoding",
          messageType);
    }
  }

  private FramedPayload(@Nullable SchemaId schema, byte[] data, int offset) {
    this.schema = schema;
    this.data = data;
    this.offset = offset;
  }

  /** Wraps data that has no framing. {@code messageType} matters only for Protobuf. */
  static FramedPayload unframed(byte[] data, String messageType) {
    FramedPayload frame = new FramedPayload(null, data, 0);
    frame.messageType = messageType;
    return frame;
  }

  /**
   * Finds the framing of a key or value. Returns empty if it has no schema ID.
   *
   * @throws IOException if the header with the schema ID is malformed
   */
  static Optional<FramedPayload> of(
      byte[] data, List<Header> headers, boolean isKey, ApicurioIds ids) throws IOException {
    HeaderNames names = isKey ? KEY : VALUE;
    byte[] header = lastHeader(headers, names.confluent());
    if (header != null) {
      SchemaId id =
          numericId(header).or(() -> guid(header)).orElseThrow(() -> malformed(names.confluent()));
      FramedPayload frame = new FramedPayload(id, data, 0);
      frame.header = header;
      return Optional.of(frame);
    } else if (ids == ApicurioIds.NONE) {
      return numericId(data).map(id -> new FramedPayload(id, data, NUMERIC_BYTES));
    }
    Optional<FramedPayload> frame =
        hasApicurioHeader(headers, isKey)
            ? Optional.of(ofApicurioHeader(data, headers, names))
            : ofApicurioPrefix(data, ids);
    frame.ifPresent(found -> found.json = text(headers, names.encoding()).equals("JSON"));
    return frame;
  }

  static boolean hasApicurioHeader(List<Header> headers, boolean isKey) {
    HeaderNames names = isKey ? KEY : VALUE;
    return lastHeader(headers, names.globalId()) != null
        || lastHeader(headers, names.contentId()) != null;
  }

  /** Also checks that the UUID is a random one, as Glue's are, to rule out other binary data. */
  static boolean isAwsGlue(byte[] data) {
    return data.length >= GLUE_BYTES
        && data[0] == 3
        && (data[1] == 0 || data[1] == 5)
        && (data[8] & 0xf0) == 0x40
        && (data[10] & 0xc0) == 0x80;
  }

  private static FramedPayload ofApicurioHeader(
      byte[] data, List<Header> headers, HeaderNames names) throws IOException {
    boolean global = lastHeader(headers, names.globalId()) != null;
    String name = global ? names.globalId() : names.contentId();
    byte[] bytes = lastHeader(headers, name);
    long id = bytes != null && bytes.length == Long.BYTES ? ByteBuffer.wrap(bytes).getLong() : 0;
    if (id < 1 || id > Integer.MAX_VALUE) {
      throw malformed(name);
    }
    FramedPayload frame =
        new FramedPayload(new SchemaId.Apicurio(global, (int) id, false), data, 0);
    frame.messageType = text(headers, names.messageType());
    return frame;
  }

  /** An eight-byte ID starts with four zero bytes, which are not a valid four-byte ID. */
  private static Optional<FramedPayload> ofApicurioPrefix(byte[] data, ApicurioIds ids) {
    if (data.length < NUMERIC_BYTES || data[0] != MAGIC_NUMERIC) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(data);
    boolean isLong = data.length >= LONG_NUMERIC_BYTES && bytes.getInt(1) == 0;
    int length = isLong ? LONG_NUMERIC_BYTES : NUMERIC_BYTES;
    int value = bytes.getInt(length - Integer.BYTES);
    SchemaId id =
        ids == ApicurioIds.DEFAULT && !isLong
            ? new SchemaId.Numeric(value)
            : new SchemaId.Apicurio(ids != ApicurioIds.CONTENT, value, ids == ApicurioIds.DEFAULT);
    return value > 0 ? Optional.of(new FramedPayload(id, data, length)) : Optional.empty();
  }

  /**
   * Returns the last header with a value. If an application forwards a record's headers and
   * serializes the data again, the serializer appends the current schema ID.
   */
  private static byte @Nullable [] lastHeader(List<Header> headers, String name) {
    for (int i = headers.size() - 1; i >= 0; i--) {
      if (headers.get(i).value() != null && headers.get(i).key().equals(name)) {
        return headers.get(i).value();
      }
    }
    return null;
  }

  private static String text(List<Header> headers, String name) {
    byte[] value = lastHeader(headers, name);
    return value == null ? "" : new String(value, UTF_8);
  }

  private static IOException malformed(String header) {
    return new IOException("the " + header + " header is malformed");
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

  /** Returns a copy with another reading of its prefix. The message type must be unread. */
  FramedPayload withSchema(SchemaId id) {
    FramedPayload copy = new FramedPayload(id, data, offset);
    copy.json = json;
    return copy;
  }

  /** Returns the schema ID, or null if the data is {@linkplain #unframed unframed}. */
  @Nullable SchemaId schema() {
    return schema;
  }

  /** Reads the part of the framing that selects a Protobuf message type. Call it only once. */
  Descriptor readMessageType(ProtobufFiles files) throws IOException {
    Descriptor type;
    if (schema == null) {
      type = files.select(messageType);
    } else if (header != null) {
      int start = schema instanceof SchemaId.Guid ? GUID_BYTES : NUMERIC_BYTES;
      type =
          files.message(
              readIndexes(CodedInputStream.newInstance(header, start, header.length - start)));
    } else {
      type = readTypeName(files).orElse(null);
      if (type == null) {
        type = offset == 0 ? files.select(messageType) : readPrefixIndexes(files);
      }
    }
    messageType = type.getFullName();
    return type;
  }

  private Descriptor readPrefixIndexes(ProtobufFiles files) throws IOException {
    CodedInputStream input = CodedInputStream.newInstance(data, offset, payloadLength());
    Descriptor type = files.message(readIndexes(input));
    offset += input.getTotalBytesRead();
    // Apicurio's serializer can be configured to write both.
    return readTypeName(files).orElse(type);
  }

  /**
   * Reads Apicurio's type name, if the data continues with one. It cannot be confused with message
   * indexes or a payload, because the two lengths must agree and the name must be in the schema.
   */
  private Optional<Descriptor> readTypeName(ProtobufFiles files) {
    int length = payloadLength() > 3 ? data[offset + 2] : 0;
    if (length < 1
        || length + 3 > payloadLength()
        || data[offset] != length + 2
        || data[offset + 1] != TYPE_NAME_TAG) {
      return Optional.empty();
    }
    Optional<Descriptor> type = files.find(new String(data, offset + 3, length, UTF_8));
    if (type.isPresent()) {
      offset += length + 3;
    }
    return type;
  }

  /** Reads the position of a message type in its file. A count of 0 is short for {@code [0]}. */
  private static List<Integer> readIndexes(CodedInputStream input) throws IOException {
    int count = input.readSInt32();
    if (count < 0 || count > MAX_INDEXES) {
      throw new IOException("the number of message indexes is invalid");
    }
    List<Integer> indexes = new ArrayList<>(count);
    while (indexes.size() < count) {
      indexes.add(input.readSInt32());
    }
    return count == 0 ? List.of(0) : indexes;
  }

  /** Returns the full name of the type that {@link #readMessageType} found. */
  String messageType() {
    return messageType;
  }

  /** Returns whether a top-level Avro byte array has no length, as in Confluent's framings. */
  boolean omitsByteArrayLength() {
    return schema instanceof SchemaId.Numeric || schema instanceof SchemaId.Guid;
  }

  /** Returns whether Apicurio's serializer used Avro's JSON encoding instead of the binary one. */
  boolean isAvroJson() {
    return json;
  }

  byte[] data() {
    return data;
  }

  int payloadOffset() {
    return offset;
  }

  int payloadLength() {
    return data.length - offset;
  }
}
