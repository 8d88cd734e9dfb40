package io.whence.decode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.UTF8StreamJsonParser;
import com.google.common.base.Utf8;
import java.io.IOException;

/**
 * Reads a payload whose schema type is JSON Schema and writes it as compact JSON. The payload is
 * not validated against the schema. Immutable.
 */
final class JsonPayloadReader implements PayloadReader {
  private static final JsonFactory JSON_FACTORY = new JsonFactory();

  @Override
  public void read(FramedPayload frame, DocumentWriter json, boolean tagUnions) throws IOException {
    try (JsonParser parser =
        JSON_FACTORY.createParser(frame.data(), frame.payloadOffset(), frame.payloadLength())) {
      do {
        JsonToken token = parser.nextToken();
        if (token == null) {
          throw new IOException("the payload is empty");
        } else if (token.isNumeric()) {
          json.writeNumber(parser.getText()); // Copy the text to avoid losing precision.
        } else {
          json.copyCurrentEvent(parser);
        }
      } while (!parser.getParsingContext().inRoot());
      if (parser.nextToken() != null) {
        throw new IOException("the payload contains more than one JSON document");
      } else if (parser instanceof UTF8StreamJsonParser
          && !Utf8.isWellFormed(frame.data(), frame.payloadOffset(), frame.payloadLength())) {
        json.reportLoss("the payload is not valid UTF-8");
      }
    } catch (JsonParseException e) {
      throw new IOException("the payload is not valid JSON", e);
    }
  }
}
