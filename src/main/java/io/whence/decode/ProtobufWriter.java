package io.whence.decode;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The inverse of {@link ProtobufReader}. {@code JsonFormat} is unsuitable, because it lacks the
 * reader's extensions and its errors do not name the field. Immutable.
 */
final class ProtobufWriter {
  private static final String UNKNOWN = "@unknown";
  private static final String TYPE = "@type";

  private final ProtobufFiles files;

  ProtobufWriter(ProtobufFiles files) {
    this.files = files;
  }

  byte[] write(Descriptor type, DocumentNode document) {
    return message(type, document).toByteArray();
  }

  private Message message(Descriptor type, DocumentNode node) {
    Message.Builder message = DynamicMessage.newBuilder(type);
    switch (type.getFullName()) {
      case "google.protobuf.Timestamp" -> {
        Instant time =
            node.parse(
                "a time such as \"2024-03-09T02:00:00Z\"",
                text -> Instant.parse(text.replace(' ', 'T')));
        set(message, 1, time.getEpochSecond());
        set(message, 2, time.getNano());
      }
      case "google.protobuf.Duration" -> setDuration(message, node);
      case "confluent.type.Decimal" -> {
        BigDecimal decimal = node.decimal();
        set(message, 1, ByteString.copyFrom(decimal.unscaledValue().toByteArray()));
        set(message, 3, decimal.scale());
      }
      case "google.protobuf.Any" -> setAny(message, node);
      case "google.protobuf.Value" -> setField(message, type.findFieldByName(kind(node)), node);
      case "google.protobuf.Struct", "google.protobuf.ListValue" ->
          setField(message, type.findFieldByNumber(1), node);
      default -> {
        if (type.getFile().getName().equals("google/protobuf/wrappers.proto")) {
          setField(message, type.findFieldByNumber(1), node);
        } else {
          setFields(message, node, List.of(UNKNOWN));
        }
      }
    }
    return message.buildPartial();
  }

  private static void set(Message.Builder message, int number, Object value) {
    message.setField(message.getDescriptorForType().findFieldByNumber(number), value);
  }

  private static void setDuration(Message.Builder message, DocumentNode node) {
    if (!node.isText() || !node.text().matches("-?\\d{1,18}(\\.\\d{1,9})?s")) {
      throw node.expected("a duration such as \"1.5s\"");
    }
    BigDecimal seconds = new BigDecimal(node.text().replace("s", ""));
    set(message, 1, seconds.longValue());
    set(message, 2, seconds.remainder(BigDecimal.ONE).movePointRight(9).intValue());
  }

  /** Returns the field of {@code google.protobuf.Value} that holds a JSON value. */
  private static String kind(DocumentNode node) {
    if (node.json().isJsonPrimitive()) {
      return node.isText() ? "string_value" : node.isNumber() ? "number_value" : "bool_value";
    }
    return node.isNull() ? "null_value" : node.json().isJsonArray() ? "list_value" : "struct_value";
  }

  private void setAny(Message.Builder any, DocumentNode node) {
    String url = node.field(TYPE).text();
    Optional<Descriptor> type = files.message(url.substring(url.lastIndexOf('/') + 1));
    set(any, 1, url);
    if (type.isEmpty()) {
      node.requireFieldsAmong(List.of(TYPE, UNKNOWN), "an Any whose type is not in the schema");
      set(any, 2, ByteString.copyFrom(node.field(UNKNOWN).bytes()));
    } else if (type.get().getFullName().startsWith("google.protobuf.")) {
      node.requireFieldsAmong(List.of(TYPE, "value"), "an Any of a well-known type");
      set(any, 2, message(type.get(), node.field("value")).toByteString());
    } else {
      Message.Builder packed = DynamicMessage.newBuilder(type.get());
      setFields(packed, node, List.of(TYPE, UNKNOWN));
      set(any, 2, packed.buildPartial().toByteString());
    }
  }

  private void setFields(Message.Builder message, DocumentNode node, List<String> specialNames) {
    Descriptor type = message.getDescriptorForType();
    List<String> names = new ArrayList<>();
    type.getFields().forEach(field -> names.add(field.getName()));
    names.addAll(specialNames);
    node.requireFieldsAmong(names, type.getFullName());
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRequired() || node.fieldNames().contains(field.getName())) {
        DocumentNode value = node.field(field.getName());
        if (!value.isNull() || field.isRequired() || holdsNull(field)) {
          setField(message, field, value);
        }
      }
    }
    if (node.fieldNames().contains(UNKNOWN)) {
      try {
        message.setUnknownFields(UnknownFieldSet.parseFrom(node.field(UNKNOWN).bytes()));
      } catch (InvalidProtocolBufferException e) {
        throw node.field(UNKNOWN).expected("Protobuf fields in base64");
      }
    }
  }

  /** Returns whether null is a value of the field. For any other field, it means "not set". */
  private static boolean holdsNull(FieldDescriptor field) {
    return !field.isRepeated()
        && switch (field.getJavaType()) {
          case MESSAGE -> field.getMessageType().getFullName().equals("google.protobuf.Value");
          case ENUM -> field.getEnumType().getFullName().equals("google.protobuf.NullValue");
          default -> false;
        };
  }

  private void setField(Message.Builder message, FieldDescriptor field, DocumentNode node) {
    OneofDescriptor oneof = field.getContainingOneof();
    if (oneof != null && message.hasOneof(oneof)) {
      throw node.invalid(
          "%s is also set, and both are in the oneof %s; remove one of them"
              .formatted(message.getOneofFieldDescriptor(oneof).getName(), oneof.getName()));
    } else if (field.isMapField()) {
      Descriptor entryType = field.getMessageType();
      for (String key : node.fieldNames()) {
        Message.Builder entry = DynamicMessage.newBuilder(entryType);
        set(entry, 1, mapKey(entryType.findFieldByNumber(1), node.field(key).name()));
        set(entry, 2, value(entryType.findFieldByNumber(2), node.field(key)));
        message.addRepeatedField(field, entry.buildPartial());
      }
    } else if (field.isRepeated()) {
      node.elements().forEach(element -> message.addRepeatedField(field, value(field, element)));
    } else {
      message.setField(field, value(field, node));
    }
  }

  private Object mapKey(FieldDescriptor field, DocumentNode key) {
    if (field.getType() != FieldDescriptor.Type.BOOL) {
      return value(field, key);
    } else if (!key.text().matches("true|false")) {
      throw key.expected("the key \"true\" or \"false\"");
    }
    return Boolean.valueOf(key.text());
  }

  private Object value(FieldDescriptor field, DocumentNode node) {
    return switch (field.getType()) {
      case INT32, SINT32, SFIXED32 -> (int) node.quotableInteger(Integer.SIZE, true);
      case UINT32, FIXED32 -> (int) node.quotableInteger(Integer.SIZE, false);
      case INT64, SINT64, SFIXED64 -> node.quotableInteger(Long.SIZE, true);
      case UINT64, FIXED64 -> node.quotableInteger(Long.SIZE, false);
      case FLOAT -> node.floatValue();
      case DOUBLE -> node.doubleValue();
      case BOOL -> node.bool();
      case STRING -> node.text();
      case BYTES -> ByteString.copyFrom(node.bytes());
      case MESSAGE, GROUP -> message(field.getMessageType(), node);
      case ENUM -> symbol(field.getEnumType(), node);
    };
  }

  private static EnumValueDescriptor symbol(EnumDescriptor type, DocumentNode node) {
    EnumValueDescriptor symbol = null;
    if (node.isText()) {
      symbol = type.findValueByName(node.text());
    } else if (node.isNumber()) {
      int number = (int) node.integer(Integer.SIZE, true);
      symbol =
          type.isClosed()
              ? type.findValueByNumber(number)
              : type.findValueByNumberCreatingIfUnknown(number);
    } else if (node.isNull() && type.getFullName().equals("google.protobuf.NullValue")) {
      symbol = type.findValueByNumber(0);
    }
    if (symbol == null) {
      throw node.expected(
          "one of "
              + DocumentNode.list(
                  type.getValues().stream().map(EnumValueDescriptor::getName).toList()));
    }
    return symbol;
  }
}
