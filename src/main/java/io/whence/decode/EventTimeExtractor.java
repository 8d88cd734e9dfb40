package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.whence.decode.EventTime.Unusable;
import io.whence.decode.EventTimeSpec.Part;
import io.whence.record.InvalidBatchException;
import io.whence.record.RecordCursor;
import io.whence.record.SourceRecord;
import io.whence.time.EpochUnit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the event time from a record's key, value or header, as configured by an {@link
 * EventTimeSpec}. If the key or value has a schema ID, the configured JSON Pointer applies to the
 * document that {@link RecordDecoder} produces. Otherwise, the bytes are parsed as JSON.
 * Thread-safe.
 */
public final class EventTimeExtractor {
  private static final JsonFactory JSON_FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS) // Python's json module writes NaN.
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .build();

  private final String topic;
  private final EventTimeSpec spec;
  private final Optional<RecordDecoder> decoder;
  private final JsonPointer pointer;
  private final EventTimeParser timeParser;

  public EventTimeExtractor(String topic, EventTimeSpec spec, Optional<RecordDecoder> decoder) {
    this.topic = topic;
    this.spec = spec;
    // One pointer then addresses a field in every branch of a union.
    this.decoder = decoder.map(original -> original.withTaggedUnions(false).allowingLoss());
    pointer = spec.part() == Part.HEADER ? JsonPointer.empty() : JsonPointer.compile(spec.path());
    timeParser = new EventTimeParser(spec.unit(), spec.zone());
  }

  public EventTimeSpec spec() {
    return spec;
  }

  /**
   * Returns a record's event time. This blocks while it fetches a schema that is not cached.
   *
   * @throws io.whence.model.WhenceException {@code REGISTRY_UNAVAILABLE} if that request fails
   */
  public EventTime extract(
      byte @Nullable [] key, byte @Nullable [] value, List<SourceRecord.Header> headers) {
    if (spec.part() == Part.HEADER) {
      return fromHeaders(headers);
    }
    boolean inKey = spec.part() == Part.KEY;
    byte[] data = inKey ? key : value;
    if (data == null || data.length == 0) {
      return Unusable.MISSING;
    }
    if (decoder.isEmpty()) {
      return RecordDecoder.hasSchemaId(data, headers, inKey)
          ? Unusable.NEEDS_REGISTRY
          : fromJson(data);
    }
    Optional<Decoded> decoded =
        inKey
            ? decoder.get().decodeKey(topic, data, headers)
            : decoder.get().decodeValue(topic, data, headers);
    byte[] json = decoded.isPresent() ? decoded.get().json() : data;
    return json == null ? Unusable.UNDECODABLE : fromJson(json);
  }

  /**
   * Returns the event time of a cursor's current record. The key or value is copied only if it
   * contains the event time.
   */
  public EventTime extract(RecordCursor record) {
    try {
      return extract(
          spec.part() == Part.KEY ? record.key() : null,
          spec.part() == Part.VALUE ? record.value() : null,
          record.headers());
    } catch (InvalidBatchException e) {
      return Unusable.UNDECODABLE;
    }
  }

  /** Reads the last header with the configured name, like Kafka's {@code Headers.lastHeader}. */
  private EventTime fromHeaders(List<SourceRecord.Header> headers) {
    for (int i = headers.size() - 1; i >= 0; i--) {
      if (headers.get(i).key().equals(spec.path())) {
        byte[] bytes = headers.get(i).value();
        return bytes == null ? Unusable.MISSING : fromHeader(bytes);
      }
    }
    return Unusable.MISSING;
  }

  private EventTime fromHeader(byte[] bytes) {
    // An eight-byte header is either a binary long or text. The first byte of a binary epoch time
    // is below 0x20, and so is not printable. The only exception is a nanosecond time after 2043,
    // so the header is always read as binary if the unit is nanoseconds.
    if (bytes.length == Long.BYTES
        && (bytes[0] < ' ' || spec.unit().equals(Optional.of(EpochUnit.ns)))) {
      return timeParser.ofNumber(ByteBuffer.wrap(bytes).getLong());
    } else if (bytes.length > EventTimeParser.MAX_CHARS) {
      return Unusable.NOT_A_TIME;
    }
    // Spring Kafka's header mapper writes values as JSON, so strings are quoted.
    boolean quoted = bytes.length > 1 && bytes[0] == '"' && bytes[bytes.length - 1] == '"';
    int quote = quoted ? 1 : 0;
    return timeParser.ofText(new String(bytes, quote, bytes.length - 2 * quote, UTF_8));
  }

  /** Parses the document only up to the field, so later syntax errors are not detected. */
  private EventTime fromJson(byte[] json) {
    try (JsonParser parser = JSON_FACTORY.createParser(json)) {
      parser.nextToken();
      for (JsonPointer remainingPath = pointer;
          !remainingPath.matches();
          remainingPath = remainingPath.tail()) {
        if (!descend(parser, remainingPath)) {
          return Unusable.MISSING;
        }
      }
      EventTime time = fromToken(parser);
      // Reading one more token fails if the document was truncated in the middle of a number.
      parser.nextToken();
      return time;
    } catch (IOException e) {
      return Unusable.UNDECODABLE;
    }
  }

  /** Moves to the child that the pointer's first segment names, if there is one. */
  private static boolean descend(JsonParser parser, JsonPointer pointer) throws IOException {
    if (parser.hasToken(JsonToken.START_OBJECT)) {
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        if (name.equals(pointer.getMatchingProperty())) {
          return true;
        }
        parser.skipChildren();
      }
    } else if (parser.hasToken(JsonToken.START_ARRAY)) {
      for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
        if (index == pointer.getMatchingIndex()) {
          return true;
        }
        parser.skipChildren();
      }
    }
    return false;
  }

  private EventTime fromToken(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case VALUE_NUMBER_INT ->
          parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? Unusable.OUT_OF_RANGE
              : timeParser.ofNumber(parser.getLongValue());
      case VALUE_NUMBER_FLOAT, VALUE_STRING -> timeParser.ofText(parser.getText());
      case VALUE_NULL -> Unusable.MISSING;
      default -> Unusable.NOT_A_TIME;
    };
  }
}
