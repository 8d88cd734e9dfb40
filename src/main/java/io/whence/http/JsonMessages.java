package io.whence.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.vertx.core.json.Json;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/**
 * Converts protobuf messages to and from JSON. {@link JsonFormat} accepts malformed JSON and does
 * not limit the size of the parsed tree, so each request is first validated with a streaming
 * parser. Unknown fields are errors, because ignoring a misspelled {@code dryRun} would turn a dry
 * run into a real commit.
 */
final class JsonMessages {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_VALUES = 250_000;

  /**
   * The maximum number of characters in a number. The limit is needed because parsing time grows
   * quadratically with the length. It also applies to numbers in quotes, which protobuf JSON
   * allows.
   */
  private static final int MAX_NUMBER_LENGTH = 100;

  private static final JsonFactory STRICT_JSON_FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .build();
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().alwaysPrintFieldsWithNoPresence().omittingInsignificantWhitespace();

  private final JsonParser parser;

  /** Whether each value is also converted, which is slow, to find one that was rejected. */
  private final boolean explaining;

  private int valueCount;

  private JsonMessages(JsonParser parser, boolean explaining) {
    this.explaining = explaining;
    this.parser = parser;
  }

  static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Message parse(byte[] body, Message prototype) {
    String json = decode(body);
    check(json, prototype, false);
    try {
      Message.Builder builder = prototype.newBuilderForType();
      JsonFormat.parser().merge(json, builder);
      return builder.build();
    } catch (InvalidProtocolBufferException | IllegalArgumentException | IllegalStateException e) {
      // JsonFormat names neither the field nor the form that it expects.
      check(json, prototype, true);
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static void check(String json, Message prototype, boolean explaining) {
    try (JsonParser parser = STRICT_JSON_FACTORY.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw invalid("expected a JSON object; send {} for an empty request");
      }
      new JsonMessages(parser, explaining).checkObject(prototype.getDescriptorForType(), 1);
      if (parser.nextToken() != null) {
        throw invalid("unexpected text after the JSON object");
      }
    } catch (JsonProcessingException e) {
      throw invalid(e.getOriginalMessage());
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static String decode(byte[] body) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
      return text.startsWith("\uFEFF") ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      throw invalid("the text is not UTF-8");
    }
  }

  private void checkObject(Descriptor type, int depth) throws IOException {
    Set<FieldDescriptor> seenFields = new HashSet<>();
    boolean isMap = type.getOptions().getMapEntry();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      FieldDescriptor field = field(type, isMap ? "value" : parser.currentName());
      if (!isMap && !seenFields.add(field)) {
        throw invalid(field.getJsonName() + " is set twice");
      }
      parser.nextToken();
      checkValue(field, depth);
    }
  }

  private void checkValue(FieldDescriptor field, int depth) throws IOException {
    if (depth > MAX_DEPTH || ++valueCount > MAX_VALUES) {
      throw WhenceException.of(
          ErrorReason.LIMIT_EXCEEDED,
          "a JSON request may have at most " + MAX_DEPTH + " levels and " + MAX_VALUES + " values");
    }
    JsonToken token = parser.currentToken();
    if (token == JsonToken.START_ARRAY && field.isRepeated()) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        checkValue(field, depth + 1);
      }
    } else if (token == JsonToken.START_OBJECT && (needsObject(field) || field.isMapField())) {
      checkObject(field.getMessageType(), depth + 1);
    } else if (token != JsonToken.VALUE_NULL && needsObject(field)) {
      throw invalid(field.getJsonName() + " needs an object" + validFields(field.getMessageType()));
    } else if (token.isStructStart() || !isValidScalar(field)) {
      throw invalid(field.getJsonName() + " is not a valid " + expectedForm(field));
    }
  }

  private boolean isValidScalar(FieldDescriptor field) throws IOException {
    return switch (field.getType()) {
          case STRING -> UTF_8.newEncoder().canEncode(parser.getText());
          case BYTES -> true;
          default -> parser.getTextLength() <= MAX_NUMBER_LENGTH;
        }
        && (!explaining || isAcceptedAlone(field));
  }

  /** Returns whether {@link JsonFormat} accepts the current value in an otherwise empty message. */
  private boolean isAcceptedAlone(FieldDescriptor field) throws IOException {
    String value =
        parser.currentToken() == JsonToken.VALUE_STRING
            ? Json.encode(parser.getText())
            : parser.getText();
    String json = parser.getParsingContext().inArray() ? "{\"%s\":[%s]}" : "{\"%s\":%s}";
    try {
      JsonFormat.parser()
          .merge(
              json.formatted(field.getName(), value),
              DynamicMessage.newBuilder(field.getContainingType()));
      return true;
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  private String expectedForm(FieldDescriptor field) {
    if (field.isMapField()) {
      return "map; use an object";
    }
    if (field.isRepeated()
        && parser.currentToken().isScalarValue()
        && !parser.getParsingContext().inArray()) {
      return "list; put its values in [ ]";
    }
    String type = field.getType().name().toLowerCase(Locale.ROOT);
    return switch (field.getJavaType()) {
      case INT, LONG -> type + "; use a whole number within its range";
      case BOOLEAN -> type + "; use true or false";
      case BYTE_STRING -> "byte string; use base64";
      case ENUM -> type + "; use one of " + field.getEnumType().getValues();
      case MESSAGE ->
          switch (field.getMessageType().getName()) {
            case "Duration" -> "duration; use a string of seconds, such as \"3600s\" for one hour";
            case "Timestamp" -> "timestamp; use a string such as \"2024-03-09T14:00:00Z\"";
            default -> type;
          };
      default -> type;
    };
  }

  private static FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJsonName().equals(name) || field.getName().equals(name)) {
        return field;
      }
    }
    throw invalid(type.getName() + " has no field '" + name + "'" + validFields(type));
  }

  private static String validFields(Descriptor type) {
    return "; its fields are "
        + type.getFields().stream().map(FieldDescriptor::getJsonName).toList();
  }

  /** Durations and timestamps are strings in JSON, and a map has no fixed fields. */
  private static boolean needsObject(FieldDescriptor field) {
    return field.getType() == FieldDescriptor.Type.MESSAGE
        && !field.isMapField()
        && field.getMessageType().getFullName().startsWith("whence.");
  }

  private static WhenceException invalid(String problem) {
    return WhenceException.of(ErrorReason.INVALID_ARGUMENT, "invalid request body: " + problem);
  }
}
