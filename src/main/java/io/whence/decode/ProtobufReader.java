package io.whence.decode;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.whence.model.HeapShare;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Converts a Protobuf payload to JSON according to the standard Protobuf JSON mapping. The output
 * uses the schema's field names and includes default values. Unlike {@code JsonFormat}, it keeps
 * fields that the schema lacks (as base64 under {@code "@unknown"}), accepts an {@code Any} of an
 * unknown type, and does not escape HTML characters, so that a text search can find those
 * characters in the output. Immutable.
 */
final class ProtobufReader implements PayloadReader {
  /** A parsed message can need this many times the payload's size on the heap. */
  private static final int EXPANSION = 75;

  private static final long MAX_PAYLOAD_BYTES = Math.max(1 << 20, HeapShare.RECORD.bytes() / 8);

  private final ProtobufFiles files;
  private final long maxPayloadBytes;

  ProtobufReader(ProtobufFiles files) {
    this(files, MAX_PAYLOAD_BYTES);
  }

  private ProtobufReader(ProtobufFiles files, long maxPayloadBytes) {
    this.files = files;
    this.maxPayloadBytes = maxPayloadBytes;
  }

  /**
   * Lowers the payload limit for a schema from a request. A nested message of two bytes takes four
   * bytes of heap for each oneof of its type.
   */
  ProtobufReader forUntrustedSchema() {
    return new ProtobufReader(
        files, MAX_PAYLOAD_BYTES * EXPANSION / (EXPANSION + 2L * files.maxOneofs()));
  }

  ProtobufFiles files() {
    return files;
  }

  @Override
  public void read(FramedPayload frame, DocumentWriter json, boolean tagUnions) throws IOException {
    Descriptor type = frame.readMessageType(files);
    if (frame.payloadLength() > maxPayloadBytes) {
      throw new IOException(
          "the payload exceeds " + maxPayloadBytes + " bytes; increase the heap (-Xmx)");
    }
    ByteString payload =
        UnsafeByteOperations.unsafeWrap(frame.data(), frame.payloadOffset(), frame.payloadLength());
    writeMessage(parse(type, payload, json), json);
  }

  private static Message parse(Descriptor type, ByteString payload, DocumentWriter json)
      throws IOException {
    CodedInputStream input = payload.newCodedInput();
    input.enableAliasing(true); // Nested Any messages would otherwise each copy the payload.
    Message message = DynamicMessage.newBuilder(type).mergeFrom(input).buildPartial();
    input.checkLastTagWas(0);
    checkStrings(type, payload.newCodedInput(), json);
    return message;
  }

  /** Finds the invalid UTF-8 that the parser replaces in proto2. The input must be parsable. */
  private static void checkStrings(Descriptor type, CodedInputStream input, DocumentWriter json)
      throws IOException {
    input.enableAliasing(true);
    for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      if (wireType == WireFormat.WIRETYPE_END_GROUP) {
        return;
      }
      boolean known = field != null && field.getLiteType().getWireType() == wireType;
      switch (known ? field.getType() : FieldDescriptor.Type.BYTES) {
        case GROUP -> checkStrings(field.getMessageType(), input, json);
        case MESSAGE ->
            checkStrings(field.getMessageType(), input.readBytes().newCodedInput(), json);
        case STRING -> {
          if (!input.readBytes().isValidUtf8()) {
            json.reportLoss(field.getFullName() + " is not valid UTF-8");
          }
        }
        default -> input.skipField(tag);
      }
    }
  }

  /** Checks a message whose JSON form has no place for {@code "@unknown"}. */
  private static void checkAllKnown(Message message, DocumentWriter json) throws IOException {
    if (message.getUnknownFields().getSerializedSize() > 0) {
      json.reportLoss(
          message.getDescriptorForType().getFullName() + " has an unknown field or enum value");
    }
  }

  private void writeMessage(Message message, DocumentWriter json) throws IOException {
    Descriptor type = message.getDescriptorForType();
    switch (type.getFullName()) {
      case "google.protobuf.Timestamp" ->
          json.writeTyped(
              Instant.ofEpochSecond((long) fieldValue(message, 1), (int) fieldValue(message, 2))
                  .toString());
      case "google.protobuf.Duration" -> {
        BigDecimal seconds =
            BigDecimal.valueOf((int) fieldValue(message, 2), 9)
                .add(BigDecimal.valueOf((long) fieldValue(message, 1)));
        json.writeTyped(seconds.stripTrailingZeros().toPlainString() + "s");
      }
      case "confluent.type.Decimal" ->
          json.writeTyped(
              Decimals.format(
                  ((ByteString) fieldValue(message, 1)).asReadOnlyByteBuffer(),
                  (int) fieldValue(message, 3)));
      case "google.protobuf.Any" -> writeAny(message, json);
      case "google.protobuf.Value" -> writeDynamicValue(message, json);
      case "google.protobuf.Struct", "google.protobuf.ListValue" ->
          writeUnwrapped(message, type.findFieldByNumber(1), json);
      default -> {
        if (type.getFile().getName().equals("google/protobuf/wrappers.proto")) {
          writeUnwrapped(message, type.findFieldByNumber(1), json);
        } else {
          json.writeStartObject();
          writeFields(message, json);
          json.writeEndObject();
          return;
        }
      }
    }
    checkAllKnown(message, json);
  }

  private void writeDynamicValue(Message value, DocumentWriter json) throws IOException {
    Descriptor type = value.getDescriptorForType();
    FieldDescriptor kind = value.getOneofFieldDescriptor(type.getOneofs().get(0));
    writeUnwrapped(value, kind == null ? type.findFieldByNumber(1) : kind, json);
    if (kind == null
        || (value.getField(kind) instanceof Double number && !Double.isFinite(number))) {
      json.reportLoss("a google.protobuf.Value is unset or not finite, so it has no JSON form");
    }
  }

  /**
   * Writes the single field of a wrapper type. An unset field of message type is rejected.
   * Otherwise, a schema that redefines a wrapper type to contain itself would cause infinite
   * recursion, which the JSON depth limit would not stop because no JSON is written.
   */
  private void writeUnwrapped(Message message, FieldDescriptor field, DocumentWriter json)
      throws IOException {
    if (!field.isRepeated()
        && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && !message.hasField(field)) {
      throw new IOException("the schema redefines " + field.getContainingType().getFullName());
    }
    writeField(message, field, json);
  }

  private void writeFields(Message message, DocumentWriter json) throws IOException {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (!field.hasPresence() || message.hasField(field)) {
        json.writeFieldName(field.getName());
        writeField(message, field, json);
      }
    }
    if (message.getUnknownFields().getSerializedSize() > 0) {
      json.writeBinaryField("@unknown", message.getUnknownFields().toByteArray());
    }
  }

  private void writeAny(Message any, DocumentWriter json) throws IOException {
    String url = (String) fieldValue(any, 1);
    ByteString bytes = (ByteString) fieldValue(any, 2);
    Optional<Descriptor> type = files.message(url.substring(url.lastIndexOf('/') + 1));
    json.writeStartObject();
    json.writeStringField("@type", url);
    if (type.isEmpty()) {
      json.writeBinaryField("@unknown", bytes.toByteArray());
    } else if (type.get().getFullName().startsWith("google.protobuf.")) {
      json.writeFieldName("value");
      writeMessage(parse(type.get(), bytes, json), json);
    } else {
      writeFields(parse(type.get(), bytes, json), json);
    }
    json.writeEndObject();
  }

  private void writeField(Message message, FieldDescriptor field, DocumentWriter json)
      throws IOException {
    Object value = message.getField(field);
    if (field.isMapField()) {
      writeMap(field.getMessageType(), (List<?>) value, json);
    } else if (field.isRepeated()) {
      json.writeStartArray();
      for (Object element : (List<?>) value) {
        writeValue(field, element, json);
      }
      json.writeEndArray();
    } else {
      writeValue(field, value, json);
    }
  }

  /** Writes a map field. As in Protobuf, the last entry for a key replaces earlier ones. */
  private void writeMap(Descriptor entryType, List<?> entries, DocumentWriter json)
      throws IOException {
    Map<String, Object> values = new LinkedHashMap<>();
    for (Object entry : entries) {
      checkAllKnown((Message) entry, json);
      values.put(
          formatScalar(entryType.findFieldByNumber(1), fieldValue((Message) entry, 1)),
          fieldValue((Message) entry, 2));
    }
    json.writeStartObject();
    for (Map.Entry<String, Object> entry : values.entrySet()) {
      json.writeFieldName(entry.getKey());
      writeValue(entryType.findFieldByNumber(2), entry.getValue(), json);
    }
    json.writeEndObject();
  }

  private void writeValue(FieldDescriptor field, Object value, DocumentWriter json)
      throws IOException {
    switch (field.getJavaType()) {
      case INT -> json.writeNumber(formatScalar(field, value));
      case LONG -> json.writeTyped(formatScalar(field, value));
      case STRING -> json.writeString((String) value);
      case FLOAT -> json.writeNumber((float) value);
      case DOUBLE -> json.writeNumber((double) value);
      case BOOLEAN -> json.writeBoolean((boolean) value);
      case BYTE_STRING -> json.writeBinary(((ByteString) value).toByteArray());
      case MESSAGE -> writeMessage((Message) value, json);
      case ENUM -> {
        EnumValueDescriptor symbol = (EnumValueDescriptor) value;
        if (symbol.getType().getFullName().equals("google.protobuf.NullValue")) {
          if (symbol.getNumber() != 0) {
            json.reportLoss("a google.protobuf.NullValue is not 0");
          }
          json.writeNull();
        } else if (symbol.getIndex() < 0) {
          json.writeNumber(symbol.getNumber()); // The schema does not define this enum value.
        } else {
          json.writeString(symbol.getName());
        }
      }
    }
  }

  private static String formatScalar(FieldDescriptor field, Object value) {
    return switch (field.getType()) {
      case UINT32, FIXED32 -> Integer.toUnsignedString((int) value);
      case UINT64, FIXED64 -> Long.toUnsignedString((long) value);
      default -> value.toString();
    };
  }

  private static Object fieldValue(Message message, int number) {
    return message.getField(
        Objects.requireNonNull(message.getDescriptorForType().findFieldByNumber(number)));
  }
}
