package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.SerializedString;
import com.google.common.base.Utf8;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Converts binary Avro to plain JSON, in which unions are unwrapped and logical types are written
 * as text. The reader does not build an object tree, and it checks each encoded length against the
 * remaining payload, so a corrupt record cannot exhaust the heap. Immutable after construction.
 */
final class AvroReader implements PayloadReader {
  private static final int DURATION_BYTES = 12;

  private final Schema root;
  private final Map<Schema.Field, SerializedString> encodedFieldNames = new IdentityHashMap<>();

  AvroReader(Schema root) {
    this.root = root;
    encodeNames(root);
  }

  private void encodeNames(Schema schema) {
    switch (schema.getType()) {
      case RECORD -> {
        for (Schema.Field field : schema.getFields()) {
          if (encodedFieldNames.putIfAbsent(field, new SerializedString(field.name())) == null) {
            encodeNames(field.schema());
          }
        }
      }
      case UNION -> schema.getTypes().forEach(this::encodeNames);
      case ARRAY -> encodeNames(schema.getElementType());
      case MAP -> encodeNames(schema.getValueType());
      default -> {}
    }
  }

  @Override
  public void read(FramedPayload frame, DocumentWriter json, boolean tagUnions) throws IOException {
    if (frame.isAvroJson()) {
      new JsonPayloadReader().read(frame, json, tagUnions);
      return;
    }
    BinaryDecoder input =
        DecoderFactory.get()
            .binaryDecoder(frame.data(), frame.payloadOffset(), frame.payloadLength(), null);
    Conversion conversion = new Conversion(frame.data(), input, json, tagUnions);
    if (root.getType() == Schema.Type.BYTES && frame.omitsByteArrayLength()) {
      conversion.convertBytes(frame.payloadLength(), root);
    } else {
      conversion.convertValue(root);
    }
    if (!input.isEnd()) {
      throw new IOException("the payload has bytes after the end of the value");
    } else if (conversion.invalid) {
      try {
        AvroWriter.write(root, json.document(), frame.omitsByteArrayLength());
        json.reportLoss("an invalid UUID or decimal fits another union branch; add --tag-unions");
      } catch (EncodingException expected) {
        // A replay rejects the document too, so it cannot change the branch.
      }
    }
  }

  /** Converts a single payload to JSON. The payload must end at the end of {@code data}. */
  private final class Conversion {
    private final byte[] data;
    private final BinaryDecoder input;
    private final DocumentWriter json;
    private final boolean tagUnions;
    private boolean sawUnion;

    /** Whether a UUID or decimal, in or after an untagged union, violates its logical type. */
    private boolean invalid;

    Conversion(byte[] data, BinaryDecoder input, DocumentWriter json, boolean tagUnions) {
      this.data = data;
      this.input = input;
      this.json = json;
      this.tagUnions = tagUnions;
    }

    void convertValue(Schema schema) throws IOException {
      switch (schema.getType()) {
        case NULL -> json.writeNull();
        case BOOLEAN -> json.writeBoolean(input.readBoolean());
        case INT -> writeInteger(input.readInt(), schema);
        case LONG -> writeInteger(input.readLong(), schema);
        case FLOAT -> json.writeNumber(input.readFloat());
        case DOUBLE -> json.writeNumber(input.readDouble());
        case STRING -> convertString(schema);
        case BYTES -> convertBytes(checkedLength(input.readLong()), schema);
        case FIXED -> convertBytes(checkedLength(schema.getFixedSize()), schema);
        case ENUM -> json.writeString(readIndexAndSelect(schema.getEnumSymbols(), "enum"));
        case UNION -> convertUnion(schema);
        case ARRAY -> convertArray(schema.getElementType());
        case MAP -> convertMap(schema.getValueType());
        case RECORD -> {
          json.writeStartObject();
          for (Schema.Field field : schema.getFields()) {
            json.writeFieldName(Objects.requireNonNull(encodedFieldNames.get(field)));
            convertValue(field.schema());
          }
          json.writeEndObject();
        }
      }
    }

    private void convertString(Schema schema) throws IOException {
      int length = checkedLength(input.readLong());
      int offset = skipText(length);
      invalid |=
          sawUnion
              && schema.getLogicalType() instanceof LogicalTypes.Uuid
              && !AvroWriter.UUID.matcher(new String(data, offset, length, UTF_8)).matches();
      json.writeUTF8String(data, offset, length);
    }

    private void convertUnion(Schema union) throws IOException {
      Schema branch = readIndexAndSelect(union.getTypes(), "union");
      boolean hasChoice = union.getTypes().size() > (union.isNullable() ? 2 : 1);
      if (tagUnions && hasChoice && branch.getType() != Schema.Type.NULL) {
        json.writeStartObject();
        json.writeFieldName(branch.getFullName());
        convertValue(branch);
        json.writeEndObject();
      } else {
        sawUnion |= hasChoice && !tagUnions;
        convertValue(branch);
      }
    }

    private void convertArray(Schema element) throws IOException {
      json.writeStartArray();
      for (long count = input.readArrayStart(); count > 0; count = input.arrayNext()) {
        for (long i = 0; i < count; i++) {
          convertValue(element);
        }
      }
      json.writeEndArray();
    }

    private void convertMap(Schema valueSchema) throws IOException {
      json.writeStartObject();
      for (long count = input.readMapStart(); count > 0; count = input.mapNext()) {
        for (long i = 0; i < count; i++) {
          int length = checkedLength(input.readLong());
          json.writeFieldName(new String(data, skipText(length), length, UTF_8));
          convertValue(valueSchema);
        }
      }
      json.writeEndObject();
    }

    private <T> T readIndexAndSelect(List<T> choices, String kind) throws IOException {
      int index = input.readInt();
      if (index < 0 || index >= choices.size()) {
        throw new IOException("the " + kind + " index " + index + " is not in the schema");
      }
      return choices.get(index);
    }

    private int checkedLength(long length) throws IOException {
      if (length < 0 || length > input.inputStream().available()) {
        throw new IOException("a length exceeds the payload");
      }
      return (int) length;
    }

    /** Consumes bytes and returns their offset in {@code data}. */
    private int skip(int length) throws IOException {
      int offset = data.length - input.inputStream().available();
      input.skipFixed(length);
      return offset;
    }

    private int skipText(int length) throws IOException {
      int offset = skip(length);
      if (!Utf8.isWellFormed(data, offset, length)) {
        throw new IOException("a string is not valid UTF-8");
      }
      return offset;
    }

    private void writeInteger(long value, Schema schema) throws IOException {
      LogicalType type = schema.getLogicalType();
      String text = type == null ? "" : formatDateOrTime(value, type.getName());
      if (text.isEmpty()) {
        json.writeNumber(value);
      } else {
        json.writeTyped(text);
      }
    }

    void convertBytes(int length, Schema schema) throws IOException {
      int offset = skip(length);
      ByteBuffer bytes = ByteBuffer.wrap(data, offset, length);
      LogicalType type = schema.getLogicalType();
      if (type instanceof LogicalTypes.Decimal decimal) {
        String text = Decimals.format(bytes, decimal.getScale());
        invalid |= sawUnion && new BigDecimal(text).precision() > decimal.getPrecision();
        json.writeTyped(text);
      } else if (type instanceof LogicalTypes.Uuid) {
        json.writeString(new UUID(bytes.getLong(), bytes.getLong()).toString());
      } else if (length == DURATION_BYTES && "duration".equals(schema.getProp("logicalType"))) {
        bytes.order(ByteOrder.LITTLE_ENDIAN);
        json.writeStartObject();
        for (String unit : List.of("months", "days", "milliseconds")) {
          json.writeNumberField(unit, Integer.toUnsignedLong(bytes.getInt()));
        }
        json.writeEndObject();
      } else {
        json.writeBinary(data, offset, length);
      }
    }
  }

  /** Returns ISO 8601 text, or an empty string if the value is not a date or time. */
  private static String formatDateOrTime(long value, String logicalType) {
    return switch (logicalType) {
      case "date" -> LocalDate.ofEpochDay(value).toString();
      case "time-millis" -> timeOfDay(value, ChronoUnit.MILLIS);
      case "time-micros" -> timeOfDay(value, ChronoUnit.MICROS);
      case "timestamp-millis" -> Instant.ofEpochMilli(value).toString();
      case "timestamp-micros" -> Instant.EPOCH.plus(value, ChronoUnit.MICROS).toString();
      case "timestamp-nanos" -> Instant.EPOCH.plusNanos(value).toString();
      case "local-timestamp-millis" -> localTimestamp(value, ChronoUnit.MILLIS);
      case "local-timestamp-micros" -> localTimestamp(value, ChronoUnit.MICROS);
      case "local-timestamp-nanos" -> localTimestamp(value, ChronoUnit.NANOS);
      default -> "";
    };
  }

  /**
   * Formats a time of day, or returns an empty string if it is not within one day. Change data
   * capture tools use this logical type for MySQL's TIME, which can exceed 24 hours.
   */
  private static String timeOfDay(long value, ChronoUnit unit) {
    return value < 0 || value >= ChronoUnit.DAYS.getDuration().dividedBy(unit.getDuration())
        ? ""
        : DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(value, unit));
  }

  private static String localTimestamp(long value, ChronoUnit unit) {
    return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
        LocalDateTime.ofInstant(Instant.EPOCH.plus(value, unit), ZoneOffset.UTC));
  }
}
