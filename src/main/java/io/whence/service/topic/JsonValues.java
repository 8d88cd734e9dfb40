package io.whence.service.topic;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.google.gson.JsonElement;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Parses and compares the JSON that export filters test. */
final class JsonValues {
  /** Field names come from records, so they are not interned. Python writes NaN and Infinity. */
  static final JsonFactory PARSERS =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .build();

  private JsonValues() {}

  /** Returns whether the bytes are exactly one JSON value. It builds no tree. */
  static boolean isJson(byte[] bytes) {
    if (bytes.length > 0 && bytes[0] == 0) {
      return false; // A schema ID, which Jackson would take for the start of UTF-16 or UTF-32.
    }
    try (JsonParser parser = PARSERS.createParser(bytes)) {
      return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Converts JSON to a value whose equality ignores the order of fields. Numbers are compared as
   * text, because Gson would round them to doubles, and because Protobuf's JSON mapping writes
   * 64-bit integers as strings.
   */
  static Object comparable(JsonElement json) {
    if (json.isJsonObject()) {
      Map<String, Object> fields = new HashMap<>();
      json.getAsJsonObject().asMap().forEach((name, value) -> fields.put(name, comparable(value)));
      return fields;
    } else if (json.isJsonArray()) {
      return json.getAsJsonArray().asList().stream().map(JsonValues::comparable).toList();
    }
    return json.isJsonNull() ? json : json.getAsString();
  }
}
