package io.whence.decode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A schema that the user supplies for values that have no schema ID. Immutable. */
public final class ValueSchema {
  /** The maximum size of the text, including its imports. */
  public static final int MAX_BYTES = 512 << 10;

  public static final int MAX_IMPORTS = SchemaLoader.MAX_REFERENCES;

  final PayloadReader reader;
  final String messageType;

  /** Thrown if a Protobuf message type is not specified or not found. Lists the choices. */
  public static final class MessageTypeException extends IOException {
    private static final long serialVersionUID = 1L;

    MessageTypeException(String message) {
      super(message);
    }
  }

  private ValueSchema(PayloadReader reader, String messageType) {
    this.reader = reader;
    this.messageType = messageType;
  }

  /**
   * Parses an Avro schema or .proto text.
   *
   * @param imports the text of imported .proto files, by import path
   * @param messageType the Protobuf message type; may be empty if the file has only one
   * @throws IOException with a cause and a remedy if the schema is unusable
   */
  public static ValueSchema parse(String text, Map<String, String> imports, String messageType)
      throws IOException {
    String type = SchemaText.typeOf(text);
    if (text.isBlank()) {
      throw new IOException("the schema is empty; supply an Avro schema or .proto text");
    } else if (type.equals(SchemaText.JSON)) {
      throw new IOException("this is a JSON Schema; plain JSON needs no schema, so omit it");
    } else if (type.equals(SchemaText.AVRO) && !messageType.isEmpty()) {
      throw new IOException("only Protobuf has message types, and this is Avro; omit the type");
    }
    if (type.equals(SchemaText.AVRO)) {
      checkAvroNames(text);
      for (String imported : imports.values()) {
        checkAvroNames(imported);
      }
    }
    PayloadReader reader = new SchemaText(type, text, imports).reader();
    return reader instanceof ProtobufReader protobuf
        ? new ValueSchema(
            protobuf.forUntrustedSchema(), protobuf.files().select(messageType).getFullName())
        : new ValueSchema(reader, "");
  }

  /** Avro copies a namespace into every name, so a long one would multiply the schema's size. */
  private static void checkAvroNames(String text) throws IOException {
    try (JsonParser json =
        new JsonFactory().createParser(text).enable(JsonParser.Feature.ALLOW_COMMENTS)) {
      for (JsonToken token; (token = json.nextToken()) != null; ) {
        if (token == JsonToken.VALUE_STRING
            && ("name".equals(json.currentName()) || "namespace".equals(json.currentName()))) {
          SchemaText.checkName(json.getText());
        }
      }
    } catch (JsonProcessingException e) {
      // Avro's parser reports the syntax error.
    }
  }

  /** Returns the paths that .proto text imports. Returns none if the text is anything else. */
  public static List<String> imports(String text) {
    try {
      return List.copyOf(ProtoTextParser.parse("", text).getDependencyList());
    } catch (IOException | StackOverflowError e) {
      // parse reports the error, with the name of the import that has it.
      return List.of();
    }
  }
}
