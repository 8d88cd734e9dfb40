package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.v1.FieldFilter;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tests one field of JSON documents for equality. It streams through each document, because the
 * tree of a large one could exhaust the heap. Immutable.
 */
final class FieldMatcher {
  private static final int MAX_BYTES = 1024;
  private static final Pattern BAD_ESCAPE = Pattern.compile("~(?![01])");

  /** The results, from worst to best. If a field occurs twice in an object, the best counts. */
  enum Result {
    ABSENT,
    DIFFERENT,
    EQUAL
  }

  private final JsonPointer pointer;
  private final String text;

  /** The JSON value that the text spells, or else the text as a string. */
  private final JsonElement json;

  FieldMatcher(FieldFilter filter) {
    pointer = JsonPointer.compile(filter.getPointer());
    text = filter.getValue();
    json =
        JsonValues.isJson(text.getBytes(UTF_8))
            ? com.google.gson.JsonParser.parseString(text)
            : new JsonPrimitive(text);
  }

  static void validate(FieldFilter filter, FieldPath field) {
    int size = Math.max(filter.getPointerBytes().size(), filter.getValueBytes().size());
    if (size > MAX_BYTES) {
      throw BadRequests.invalid(field, size, size + " bytes exceed the limit of " + MAX_BYTES);
    }
    String pointer = filter.getPointer();
    if ((!pointer.isEmpty() && !pointer.startsWith("/")) || BAD_ESCAPE.matcher(pointer).find()) {
      throw BadRequests.invalid(
          field.child("pointer"),
          pointer,
          "expected a JSON Pointer such as /customer/id, with ~0 for ~ and ~1 for / in a name");
    }
  }

  /** Returns each matcher's result, or empty if the value is not JSON. */
  static Optional<List<Result>> testAll(List<FieldMatcher> matchers, byte[] value) {
    return testAll(matchers, value, new BitSet(0));
  }

  /** Compares the strings that start at the {@code typed} offsets as numbers or times. */
  static Optional<List<Result>> testAll(List<FieldMatcher> matchers, byte[] value, BitSet typed) {
    if (!JsonValues.isJson(value)) {
      return Optional.empty();
    }
    List<Result> results = new ArrayList<>(matchers.size());
    try {
      for (FieldMatcher matcher : matchers) {
        results.add(matcher.test(value, typed));
      }
    } catch (IOException e) {
      return Optional.empty(); // A string exceeds the parser's limit.
    }
    return Optional.of(results);
  }

  private Result test(byte[] document, BitSet typed) throws IOException {
    try (JsonParser parser = JsonValues.PARSERS.createParser(document)) {
      parser.nextToken();
      return search(parser, pointer, typed);
    }
  }

  /** Follows the path into the parser's current value, and leaves the parser at the value's end. */
  private Result search(JsonParser parser, JsonPointer path, BitSet typed) throws IOException {
    if (path.matches()) {
      boolean sameText = parser.currentToken().isScalarValue() && parser.getText().equals(text);
      return sameText || consumeAndCompare(parser, json, typed) ? Result.EQUAL : Result.DIFFERENT;
    }
    Result best = Result.ABSENT;
    boolean inObject = parser.isExpectedStartObjectToken();
    if (inObject || parser.isExpectedStartArrayToken()) {
      for (int index = 0; !parser.nextValue().isStructEnd(); index++) {
        if (inObject ? path.matchesProperty(parser.currentName()) : path.matchesElement(index)) {
          Result result = search(parser, path.tail(), typed);
          best = result.compareTo(best) > 0 ? result : best;
        } else {
          parser.skipChildren();
        }
      }
    }
    return best;
  }

  private static boolean consumeAndCompare(
      JsonParser parser, @Nullable JsonElement expected, BitSet typed) throws IOException {
    if (expected != null && expected.isJsonObject() && parser.isExpectedStartObjectToken()) {
      var unseen = new HashSet<>(expected.getAsJsonObject().keySet());
      boolean equal = true;
      while (!parser.nextValue().isStructEnd()) {
        unseen.remove(parser.currentName());
        equal &=
            consumeAndCompare(parser, expected.getAsJsonObject().get(parser.currentName()), typed);
      }
      return equal && unseen.isEmpty();
    } else if (expected != null && expected.isJsonArray() && parser.isExpectedStartArrayToken()) {
      var elements = expected.getAsJsonArray().iterator();
      boolean equal = true;
      while (!parser.nextValue().isStructEnd()) {
        equal &= consumeAndCompare(parser, elements.hasNext() ? elements.next() : null, typed);
      }
      return equal && !elements.hasNext();
    }
    parser.skipChildren();
    if (expected instanceof JsonPrimitive value
        && !typed.isEmpty()
        && typed.get((int) parser.currentTokenLocation().getByteOffset())) {
      return isSameTypedValue(parser.getText(), value.getAsString());
    }
    return expected != null && equalsScalar(parser, expected);
  }

  private static boolean equalsScalar(JsonParser parser, JsonElement expected) throws IOException {
    JsonToken token = parser.currentToken();
    if (!expected.isJsonPrimitive()) {
      return expected.isJsonNull() && token == JsonToken.VALUE_NULL;
    }
    var primitive = expected.getAsJsonPrimitive();
    if (token.isNumeric()) {
      return primitive.isNumber() && isSameNumber(parser.getText(), primitive.getAsString());
    }
    boolean sameType =
        token == JsonToken.VALUE_STRING
            ? primitive.isString()
            : token.isBoolean() && primitive.isBoolean();
    return sameType && parser.getText().equals(primitive.getAsString());
  }

  /** The form of the decoder's text, {@code actual}, determines the type. */
  private static boolean isSameTypedValue(String actual, String expected) {
    if (actual.endsWith("s") && expected.endsWith("s")) {
      return isSameNumber(actual.replace("s", ""), expected.substring(0, expected.length() - 1));
    } else if (!actual.contains(":")) {
      return isSameNumber(actual, expected);
    }
    Function<String, Object> time =
        actual.endsWith("Z")
            ? text -> OffsetDateTime.parse(text).toInstant()
            : actual.contains("T") ? LocalDateTime::parse : LocalTime::parse;
    try {
      return time.apply(actual).equals(time.apply(expected.replace(' ', 'T')));
    } catch (DateTimeParseException e) {
      return actual.equals(expected);
    }
  }

  private static boolean isSameNumber(String first, String second) {
    try {
      return new BigDecimal(first).compareTo(new BigDecimal(second)) == 0;
    } catch (NumberFormatException e) {
      return first.equals(second); // One is not a number, or its exponent is out of range.
    }
  }
}
