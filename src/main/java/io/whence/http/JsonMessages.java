package io.whence.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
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
  private int valueCount;

  private JsonMessages(JsonParser parser) {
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
    try (JsonParser parser = STRICT_JSON_FACTORY.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw invalid("expected a JSON object; send {} for an empty request");
      }
      new JsonMessages(parser).checkObject(prototype.getDescriptorForType(), 1);
      if (parser.nextToken() != null) {
        throw invalid("unexpected text after the JSON object");
      }
      Message.Builder builder = prototype.newBuilderForType();
      JsonFormat.parser().merge(json, builder);
      return builder.build();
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
    } else if (token == JsonToken.START_OBJECT && field.getType() == FieldDescriptor.Type.MESSAGE) {
      checkObject(field.getMessageType(), depth + 1);
    } else if (token != JsonToken.VALUE_NULL && needsObject(field)) {
      throw invalid(field.getJsonName() + " needs an object" + validFields(field.getMessageType()));
    } else if (token.isStructStart() || !isValidScalar(field)) {
      throw invalid(
          field.getJsonName()
              + " is not a valid "
              + field.getType().name().toLowerCase(Locale.ROOT));
    }
  }

  private boolean isValidScalar(FieldDescriptor field) throws IOException {
    return switch (field.getType()) {
      case STRING -> UTF_8.newEncoder().canEncode(parser.getText());
      case BYTES -> true;
      default -> parser.getTextLength() <= MAX_NUMBER_LENGTH;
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
