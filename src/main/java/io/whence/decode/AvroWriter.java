package io.whence.decode;

import com.google.common.primitives.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;

/**
 * The inverse of {@link AvroReader}. It accepts only the forms that the reader writes, because any
 * further form would make more unions ambiguous. Immutable.
 */
final class AvroWriter {
  private static final List<String> DURATION_FIELDS = List.of("months", "days", "milliseconds");
  static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private AvroWriter() {}

  static byte[] write(Schema schema, DocumentNode document, boolean omitByteArrayLength) {
    return omitByteArrayLength && schema.getType() == Schema.Type.BYTES
        ? bytes(schema, document)
        : encode(out -> writeValue(schema, document, out));
  }

  /** Encodes each value as a zigzag varint. */
  static byte[] integers(List<Integer> values) {
    return encode(
        out -> {
          for (int value : values) {
            out.writeInt(value);
          }
        });
  }

  private interface Writing {
    void writeTo(Encoder out) throws IOException;
  }

  private static byte[] encode(Writing writing) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      writing.writeTo(EncoderFactory.get().directBinaryEncoder(bytes, null));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void writeValue(Schema schema, DocumentNode node, Encoder out) throws IOException {
    switch (schema.getType()) {
      case NULL -> {
        if (!node.isNull()) {
          throw node.expected("null");
        }
      }
      case BOOLEAN -> out.writeBoolean(node.bool());
      case INT -> out.writeInt((int) integer(schema, node, Integer.SIZE));
      case LONG -> out.writeLong(integer(schema, node, Long.SIZE));
      case FLOAT -> out.writeFloat(node.floatValue());
      case DOUBLE -> out.writeDouble(node.doubleValue());
      case STRING ->
          out.writeString(
              schema.getLogicalType() instanceof LogicalTypes.Uuid ? uuid(node) : node.text());
      case BYTES -> out.writeBytes(bytes(schema, node));
      case FIXED -> out.writeFixed(fixed(schema, node));
      case ENUM -> {
        if (!node.isText() || !schema.hasEnumSymbol(node.text())) {
          throw node.expected("one of " + DocumentNode.list(schema.getEnumSymbols()));
        }
        out.writeEnum(schema.getEnumOrdinal(node.text()));
      }
      case UNION -> out.writeFixed(union(schema, node));
      case ARRAY -> writeArray(schema.getElementType(), node.elements(), out);
      case MAP -> writeMap(schema.getValueType(), node, out);
      case RECORD -> writeRecord(schema, node, out);
    }
  }

  private static void writeRecord(Schema schema, DocumentNode node, Encoder out)
      throws IOException {
    // Check all names before any value, so that the wrong branch of a union fails early. A missing
    // field does not get its default, because the export has every field.
    List<String> names = schema.getFields().stream().map(Schema.Field::name).toList();
    if (!node.fieldNames().containsAll(names) || node.fieldNames().size() > names.size()) {
      node.requireFieldsAmong(names, schema.getFullName());
    }
    List<DocumentNode> values = names.stream().map(node::field).toList();
    for (Schema.Field field : schema.getFields()) {
      writeValue(field.schema(), values.get(field.pos()), out);
    }
  }

  private static void writeArray(Schema type, List<DocumentNode> elements, Encoder out)
      throws IOException {
    out.setItemCount(elements.size());
    for (DocumentNode element : elements) {
      writeValue(type, element, out);
    }
    out.writeArrayEnd();
  }

  private static void writeMap(Schema type, DocumentNode node, Encoder out) throws IOException {
    out.setItemCount(node.fieldNames().size());
    for (String key : node.fieldNames()) {
      out.writeString(key);
      writeValue(type, node.field(key), out);
    }
    out.writeMapEnd();
  }

  /**
   * Encodes a union. If it has several non-null branches, the value may be tagged: wrapped in an
   * object whose only field names the branch.
   */
  private static byte[] union(Schema union, DocumentNode node) {
    List<Schema> types = union.getTypes();
    int nonNullCount = types.size() - (union.isNullable() ? 1 : 0);
    Alternatives branches = new Alternatives(node);
    if (nonNullCount > 1 && node.json().isJsonObject() && node.fieldNames().size() == 1) {
      String tag = node.fieldNames().iterator().next();
      Integer index = union.getIndexNamed(tag);
      if (index != null) {
        if (node.hasTaggedUnions()) {
          return branch(union, index, node.field(tag));
        }
        branches.attempt("{\"" + tag + "\":...}", () -> branch(union, index, node.field(tag)));
      }
    }
    for (int i = 0; i < types.size(); i++) {
      int index = i;
      if (node.isNull() || types.get(i).getType() != Schema.Type.NULL || nonNullCount == 0) {
        branches.attempt(types.get(i).getFullName(), () -> branch(union, index, node));
      }
    }
    return branches.only(
        node.hasTaggedUnions()
            ? "name the branch, as in {\"TYPE\":VALUE}"
            : "export the records with --tag-unions");
  }

  private static byte[] branch(Schema union, int index, DocumentNode node) {
    return encode(
        out -> {
          out.writeIndex(index);
          writeValue(union.getTypes().get(index), node, out);
        });
  }

  private static long integer(Schema schema, DocumentNode node, int bits) {
    LogicalType logicalType = schema.getLogicalType();
    String type = logicalType == null ? "" : logicalType.getName();
    int digits = type.endsWith("millis") ? 3 : type.endsWith("micros") ? 6 : 9;
    String precision = ", with at most " + digits + " fractional digits";
    if (type.equals("date")) {
      return node.parse(
          "a date such as \"2024-03-09\"",
          text -> Math.toIntExact(LocalDate.parse(text).toEpochDay()));
    } else if (type.startsWith("timestamp-")) {
      return node.parse(
          "a time such as \"2024-03-09T02:00:00Z\"" + precision,
          text -> sinceEpoch(Instant.parse(text.replace(' ', 'T')), digits));
    } else if (type.startsWith("local-timestamp-")) {
      return node.parse(
          "a local time such as \"2024-03-09T02:00:00\"" + precision,
          text ->
              sinceEpoch(
                  LocalDateTime.parse(text.replace(' ', 'T')).toInstant(ZoneOffset.UTC), digits));
    } else if (type.startsWith("time-") && !node.isNumber()) {
      // The reader writes a number if the time is not within one day.
      return node.parse(
          "a time of day such as \"02:00:00\"" + precision,
          text -> sinceEpoch(Instant.EPOCH.plusNanos(LocalTime.parse(text).toNanoOfDay()), digits));
    }
    return node.integer(bits, true);
  }

  /** Counts in units of 10^-digits seconds, and throws if that would round or overflow. */
  private static long sinceEpoch(Instant time, int digits) {
    return BigDecimal.valueOf(time.getNano(), 9)
        .add(BigDecimal.valueOf(time.getEpochSecond()))
        .movePointRight(digits)
        .longValueExact();
  }

  private static String uuid(DocumentNode node) {
    if (!node.isText() || !UUID.matcher(node.text()).matches()) {
      throw node.expected("a UUID");
    }
    return node.text();
  }

  private static byte[] bytes(Schema schema, DocumentNode node) {
    if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal type)) {
      return node.bytes();
    }
    BigDecimal value = node.decimal().stripTrailingZeros();
    if (value.scale() > type.getScale()
        || value.setScale(type.getScale()).precision() > type.getPrecision()) {
      throw node.expected(
          "at most %s digits before the decimal point and %s after it"
              .formatted(type.getPrecision() - type.getScale(), type.getScale()));
    }
    return value.setScale(type.getScale()).unscaledValue().toByteArray();
  }

  private static byte[] fixed(Schema schema, DocumentNode node) {
    int size = schema.getFixedSize();
    if (schema.getLogicalType() instanceof LogicalTypes.Uuid) {
      return HexFormat.of().parseHex(uuid(node).replace("-", ""));
    } else if (size == DURATION_FIELDS.size() * Integer.BYTES
        && "duration".equals(schema.getProp("logicalType"))) {
      node.requireFieldsAmong(DURATION_FIELDS, "a duration");
      ByteBuffer duration = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
      DURATION_FIELDS.forEach(
          unit -> duration.putInt((int) node.field(unit).integer(Integer.SIZE, false)));
      return duration.array();
    }
    byte[] bytes = bytes(schema, node);
    if (schema.getLogicalType() instanceof LogicalTypes.Decimal) {
      byte[] signExtension = new byte[size - bytes.length];
      Arrays.fill(signExtension, (byte) (bytes[0] >> 7));
      return Bytes.concat(signExtension, bytes);
    } else if (bytes.length != size) {
      throw node.expected(size + " bytes in base64");
    }
    return bytes;
  }
}
