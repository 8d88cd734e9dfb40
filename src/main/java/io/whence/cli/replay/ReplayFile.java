package io.whence.cli.replay;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.google.common.base.Utf8;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import io.whence.cli.export.ByteFormat;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.decode.EncodingException;
import io.whence.v1.RecordData;
import io.whence.v1.RecordHeader;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses a JSON Lines file that the export command wrote. The parser also accepts the variations
 * that editors and jq produce: indented records, one enclosing array, a byte order mark and UTF-16.
 * Unknown fields are rejected, because they are probably editing mistakes. Not thread-safe.
 */
final class ReplayFile {
  private static final JsonFactory JSON_FACTORY =
      JsonFactory.builder()
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength((int) Math.min(256 << 20, Runtime.getRuntime().maxMemory() >> 4))
                  .build())
          .build();

  private static final String NOT_UTF_8 =
      "the file has an unsupported encoding, such as Windows-1252; save it as UTF-8";

  private final String name;
  private final JsonParser parser;
  private final ReplayEncoder encoder;
  private String topic = "";

  /** The fields of the record that is being parsed. */
  private static final class Fields {
    final RecordData.Builder data = RecordData.newBuilder();
    int partition = ReplayRecord.NO_PARTITION;
    long offset = -1;
    final ExportedData key = new ExportedData("key");
    final ExportedData value = new ExportedData("value");
    @Nullable Long timeMs;
  }

  ReplayFile(String name, InputStream input, ReplayEncoder encoder) throws IOException {
    this.name = name;
    this.encoder = encoder;
    this.parser = JSON_FACTORY.createParser(input);
  }

  /** Returns the topic of the most recently parsed record, or an empty string if it has none. */
  String topic() {
    return topic;
  }

  /**
   * Returns the next record, or empty at the end of the file. If the record is invalid, throws a
   * {@link BadInputException} that includes its line number.
   */
  Optional<ReplayRecord> next() throws IOException {
    try {
      JsonToken token = parser.nextToken();
      while (token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY) {
        token = parser.nextToken();
      }
      if (token != null && token != JsonToken.START_OBJECT) {
        throw invalid("expected a JSON object, as 'whence export --format jsonl' writes");
      }
      return token == null ? Optional.empty() : Optional.of(record());
    } catch (JsonProcessingException e) {
      if (e.getOriginalMessage().startsWith("Invalid UTF-8")) {
        // Jackson also gives this message for a valid character that starts an unquoted value.
        throw invalid(
            parser.currentLocation().getLineNr(),
            parser.hasToken(JsonToken.FIELD_NAME)
                ? "invalid JSON (a character such as a curly quote is outside a string)"
                : NOT_UTF_8);
      } else if (e.getOriginalMessage().endsWith("end-of-input in field name")) {
        // Jackson also gives this message for invalid UTF-8 near the end of a name.
        throw invalid(
            parser.currentLocation().getLineNr(), "a field name is cut off, or " + NOT_UTF_8);
      }
      String cause =
          e.getOriginalMessage().replaceFirst("(?s)( \\(start marker|\\n|: enable `).*", "");
      throw invalid(
          parser.currentLocation().getLineNr(),
          "invalid JSON ("
              + DisplayText.truncate(cause, 120)
              + "); expected the output of 'whence export --format jsonl'");
    } catch (CharConversionException e) {
      throw invalid(parser.currentLocation().getLineNr(), NOT_UTF_8);
    }
  }

  private ReplayRecord record() throws IOException {
    int line = parser.currentTokenLocation().getLineNr();
    Fields fields = new Fields();
    topic = "";
    for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
      parser.nextToken();
      read(field, fields);
    }
    if (fields.value.json == null) {
      throw invalid(line, "\"value\" is missing; write null for a tombstone");
    } else if (fields.key.json == null
        && (fields.key.hasSchemaId() || fields.key.original != null)) {
      throw invalid(
          line, "\"key\" is missing; restore it, or also remove its schema ID and keyBytes");
    }
    if (fields.timeMs != null) {
      if (fields.data.hasTimestampMs() && fields.data.getTimestampMs() != fields.timeMs) {
        throw invalid(line, "\"time\" and \"timestamp\" differ; remove one of them");
      }
      fields.data.setTimestampMs(fields.timeMs);
    }
    encode(fields.key, fields, line).ifPresent(fields.data::setKey);
    encode(fields.value, fields, line).ifPresent(fields.data::setValue);
    String location = name + ", line " + line;
    boolean hasOriginalPosition = !topic.isEmpty() && fields.partition >= 0 && fields.offset >= 0;
    return ReplayRecord.of(
        fields.partition,
        fields.data,
        hasOriginalPosition
            ? ReplayRecord.origin(topic, fields.partition, fields.offset)
            : "line " + line,
        location);
  }

  private void read(String field, Fields fields) throws IOException {
    switch (field) {
      case "topic" -> topic = isNull() ? "" : text(field);
      case "partition" ->
          fields.partition =
              isNull() ? ReplayRecord.NO_PARTITION : (int) number(field, Integer.MAX_VALUE);
      case "offset" -> fields.offset = isNull() ? -1 : number(field, Long.MAX_VALUE);
      case "timestamp" -> {
        if (!isNull()) {
          fields.data.setTimestampMs(number(field, Long.MAX_VALUE));
        }
      }
      case "time" -> fields.timeMs = isNull() ? null : time();
      // These fields are ignored, because export derives them from the key, value or headers.
      case "eventTimestamp", "eventTime", "eventTimeError" -> parser.skipChildren();
      case "key" -> fields.key.json = document(field);
      case "value" -> fields.value.json = document(field);
      case "headers" -> headers(fields.data);
      default -> readSchemaField(field, field.startsWith("key") ? fields.key : fields.value);
    }
  }

  private void readSchemaField(String field, ExportedData data) throws IOException {
    switch (field) {
      case "keySchemaId", "valueSchemaId" ->
          data.schemaId = isNull() ? 0 : (int) number(field, Integer.MAX_VALUE);
      case "keySchemaGuid", "valueSchemaGuid" -> data.schemaGuid = isNull() ? "" : text(field);
      case "keyPrefix", "valuePrefix" -> data.prefix = base64(field);
      case "keyBytes" -> data.original = base64(field);
      case "keyError", "valueError" -> data.failedToDecode = !document(field).isJsonNull();
      case "keyUnionsTagged", "valueUnionsTagged" ->
          data.taggedUnions = document(field).equals(new JsonPrimitive(true));
      case "valueSchemaFile" ->
          throw invalid(
              "the value was decoded with --schema, and replay encodes only with schemas from a"
                  + " registry; export without --schema, and write a new value as {\"base64\":\"...\"}");
      default ->
          throw invalid(
              "unknown field \""
                  + DisplayText.truncate(field, 40)
                  + "\"; expected topic, partition, offset, timestamp, time, key, value or headers");
    }
  }

  private Optional<ByteString> encode(ExportedData data, Fields fields, int line) {
    try {
      return encoder.encode(data, topic, fields.data);
    } catch (ExportedData.InvalidException | EncodingException e) {
      throw invalid(line, String.valueOf(e.getMessage()));
    }
  }

  private void headers(RecordData.Builder data) throws IOException {
    String expected = "\"headers\" must be a list such as [{\"key\":\"trace\",\"value\":\"abc\"}]";
    if (isNull()) {
      return;
    } else if (!parser.hasToken(JsonToken.START_ARRAY)) {
      throw invalid(expected);
    }
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      RecordHeader.Builder header = RecordHeader.newBuilder();
      int fieldCount = 0;
      for (; parser.nextToken() == JsonToken.FIELD_NAME; fieldCount++) {
        parser.nextToken();
        switch (parser.currentName()) {
          case "key" -> header.setKey(text("key"));
          case "value" -> headerValue().ifPresent(header::setValue);
          default -> throw invalid(expected);
        }
      }
      if (fieldCount != 2) {
        throw invalid(expected);
      }
      data.addHeaders(header);
    }
  }

  private Optional<ByteString> headerValue() throws IOException {
    try {
      return ExportedData.bytes("value", document("value"));
    } catch (ExportedData.InvalidException e) {
      throw invalid("a header's " + e.getMessage());
    }
  }

  private @Nullable ByteString base64(String field) throws IOException {
    try {
      return isNull() ? null : ByteFormat.BASE64.parse(text(field));
    } catch (IllegalArgumentException e) {
      throw invalid('"' + field + "\": " + e.getMessage());
    }
  }

  /** Reads any JSON value. Numbers keep their text, so that none is rounded. */
  private JsonElement document(String field) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        JsonObject object = new JsonObject();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          String key = wellFormed(field, parser.currentName());
          parser.nextToken();
          object.add(key, document(field));
        }
        yield object;
      }
      case START_ARRAY -> {
        JsonArray array = new JsonArray();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(document(field));
        }
        yield array;
      }
      case VALUE_STRING -> new JsonPrimitive(text(field));
      case VALUE_TRUE, VALUE_FALSE -> new JsonPrimitive(parser.getBooleanValue());
      case VALUE_NULL -> JsonNull.INSTANCE;
      // Gson's parser would take some integers above 2^64 for strings.
      default -> new JsonPrimitive(new JsonPrimitive(parser.getText()).getAsNumber());
    };
  }

  private String text(String field) throws IOException {
    if (!parser.hasToken(JsonToken.VALUE_STRING)) {
      throw invalid('"' + field + "\" must be a string");
    }
    return wellFormed(field, parser.getText());
  }

  private String wellFormed(String field, String text) {
    try {
      // Throws if the text contains an unpaired surrogate.
      int unused = Utf8.encodedLength(text);
      return text;
    } catch (IllegalArgumentException e) {
      throw invalid('"' + field + "\" has an unpaired surrogate; write binary data as base64");
    }
  }

  private long number(String field, long max) throws IOException {
    if (!parser.hasToken(JsonToken.VALUE_NUMBER_INT)
        || parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
        || parser.getLongValue() < 0
        || parser.getLongValue() > max) {
      throw invalid('"' + field + "\" must be an integer from 0 to " + max + ", without quotes");
    }
    return parser.getLongValue();
  }

  private long time() throws IOException {
    try {
      long timeMs = Instant.parse(text("time").replace(' ', 'T')).toEpochMilli();
      if (timeMs >= 0) {
        return timeMs;
      }
    } catch (DateTimeParseException | ArithmeticException e) {
      // Reported below.
    }
    throw invalid("\"time\" must be a time after 1970 such as 2024-03-09T02:00:00.000Z");
  }

  private boolean isNull() {
    return parser.hasToken(JsonToken.VALUE_NULL);
  }

  private BadInputException invalid(String problem) {
    return invalid(parser.currentTokenLocation().getLineNr(), problem);
  }

  private BadInputException invalid(int line, String problem) {
    return new BadInputException("--from-file", name + ", line " + line + ": " + problem);
  }
}
