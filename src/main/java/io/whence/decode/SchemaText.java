package io.whence.decode;

import com.google.common.base.Ascii;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/**
 * The source text of a schema and of the schemas that it references. Immutable.
 *
 * @param type {@code AVRO}, {@code PROTOBUF} or {@code JSON}
 * @param text for Protobuf, either .proto text or a base64-encoded file descriptor
 * @param references the referenced schemas by import name; for Avro, in dependency order
 */
public record SchemaText(String type, String text, Map<String, String> references) {
  static final String AVRO = "AVRO";
  static final String PROTOBUF = "PROTOBUF";
  static final String JSON = "JSON";

  private static final int MAX_NAME_CHARS = 255;
  private static final int MAX_ERROR_CHARS = 400;
  private static final Pattern LEADING_COMMENT = Pattern.compile("(?s)\\s+|//[^\\n]*|/\\*.*?\\*/");
  private static final Pattern AVRO_CONTAINER = Pattern.compile("\"(fields|symbols)\"\\s*:\\s*\\[");
  private static final Pattern JSON_SCHEMA_KEYWORD =
      Pattern.compile("\"(\\$schema|\\$ref|properties|(one|any|all)Of)\"\\s*:|\"object\"");

  public SchemaText {
    references = Collections.unmodifiableMap(new LinkedHashMap<>(references));
  }

  /** Determines the type of a schema that comes without one. */
  static String typeOf(String text) {
    int start = 0;
    for (var comment = LEADING_COMMENT.matcher(text);
        comment.region(start, text.length()).lookingAt(); ) {
      start = comment.end();
    }
    if (start == text.length() || "{[\"".indexOf(text.charAt(start)) < 0) {
      return PROTOBUF;
    }
    return JSON_SCHEMA_KEYWORD.matcher(text).find() && !AVRO_CONTAINER.matcher(text).find()
        ? JSON
        : AVRO;
  }

  Schema avro() {
    Schema.Parser parser =
        new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    references.values().forEach(parser::parse);
    return parser.parse(text);
  }

  static void checkName(String name) throws IOException {
    if (name.length() > MAX_NAME_CHARS) {
      throw new IOException("a type's full name exceeds " + MAX_NAME_CHARS + " characters");
    }
  }

  ProtobufFiles protobuf() throws IOException {
    return new ProtobufFiles(text, references);
  }

  /** Parses the schema. Throws {@link IOException} with the cause if it is invalid. */
  PayloadReader reader() throws IOException {
    try {
      return switch (type) {
        case AVRO -> new AvroReader(avro());
        case PROTOBUF -> new ProtobufReader(protobuf());
        case JSON -> new JsonPayloadReader();
        default -> throw new IOException("its type is not Avro, Protobuf or JSON");
      };
    } catch (StackOverflowError e) {
      // The Avro and Protobuf schema parsers do not limit their recursion depth.
      throw new IOException("the schema's types are nested too deeply", e);
    } catch (IOException | RuntimeException e) {
      throw new IOException("the schema is invalid: " + summary(e), e);
    }
  }

  /** Returns the message on one line, without the parsers' class names and settings. */
  private static String summary(Exception failure) {
    String line =
        String.valueOf(failure.getMessage())
            .replaceFirst("^[\\w.]+Exception: ", "")
            .replaceFirst(
                "Unknown schema: \\S*UnresolvedSchema_\\d+", "its top-level type is unknown")
            .replaceAll("\\[Source: [^;]*; ([^]]*)]", "$1")
            .replaceAll("\\s+", " ");
    return Ascii.truncate(line, MAX_ERROR_CHARS, "...");
  }
}
