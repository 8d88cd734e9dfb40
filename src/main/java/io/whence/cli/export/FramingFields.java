package io.whence.cli.export;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.whence.v1.DecodedData;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;

/** The fields of a decoded export with which a replay restores the framing of a key or value. */
public final class FramingFields {
  private static final Pattern FRAMING_HEADER =
      Pattern.compile("__(key|value)_schema_id|apicurio\\..*");

  private FramingFields() {}

  /** Writes the fields for the "key" or "value" of a record, which must have been decoded. */
  static void write(JsonGenerator json, String name, ReadRecord record, boolean taggedUnions)
      throws IOException {
    DecodedData data = name.equals("key") ? record.getDecodedKey() : record.getDecodedValue();
    if (data.getSchemaId() == 0 && data.getSchemaGuid().isEmpty()) {
      // Without this marker, a replay would take the document for plain JSON.
      json.writeBooleanField(name + "SchemaFile", true);
      return;
    }
    if (taggedUnions) {
      // A tag cannot always be distinguished from a map with one entry.
      json.writeBooleanField(name + "UnionsTagged", true);
    }
    // An empty prefix without a schema header comes from a server that does not report prefixes.
    if (hasSchemaHeader(name, record.getHeadersList())
        || !(data.getPrefix().isEmpty()
            || data.getPrefix().equals(usualPrefix(data.getSchemaId())))) {
      json.writeBinaryField(name + "Prefix", data.getPrefix().toByteArray());
    }
    if (name.equals("key")) {
      // Encoding the same document can give other bytes, which Kafka treats as another key.
      json.writeBinaryField("keyBytes", record.getKey().toByteArray());
    }
  }

  /** Returns the prefix of a key or value whose line has no prefix field. */
  public static ByteString impliedPrefix(String name, int schemaId, List<RecordHeader> headers) {
    return schemaId == 0 || has(headers, "__" + name + "_schema_id")
        ? ByteString.EMPTY
        : usualPrefix(schemaId);
  }

  /** Returns whether a header holds the schema ID of the "key" or "value". */
  public static boolean hasSchemaHeader(String name, List<RecordHeader> headers) {
    return has(headers, "__" + name + "_schema_id")
        || has(headers, "apicurio." + name + ".globalId")
        || has(headers, "apicurio." + name + ".contentId");
  }

  /** Returns whether a nonempty key or value has a schema header, or begins like a schema ID. */
  public static boolean isFramed(String name, ByteString data, List<RecordHeader> headers) {
    return hasSchemaHeader(name, headers) || (data.size() > Integer.BYTES && data.byteAt(0) == 0);
  }

  /** Returns whether a header describes how the key or value is encoded. */
  public static boolean isFraming(RecordHeader header) {
    return header.hasValue() && FRAMING_HEADER.matcher(header.getKey()).matches();
  }

  private static boolean has(List<RecordHeader> headers, String key) {
    return headers.stream().anyMatch(header -> header.hasValue() && header.getKey().equals(key));
  }

  private static ByteString usualPrefix(int schemaId) {
    return ByteString.copyFrom(ByteBuffer.allocate(1 + Integer.BYTES).putInt(1, schemaId));
  }
}
