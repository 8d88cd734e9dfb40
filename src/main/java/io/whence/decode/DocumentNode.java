package io.whence.decode;

import com.fasterxml.jackson.core.io.NumberOutput;
import com.google.common.base.Ascii;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A value in a JSON document that is being encoded. Each accessor throws an {@link
 * EncodingException} with the value's jq path if the value has another type. Immutable; callers
 * must not modify the JSON.
 */
public final class DocumentNode {
  /** From this magnitude on, several integers round to the same double. */
  private static final double ROUNDED_FROM = 0x1p53;

  private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*");
  private static final Pattern INTEGER = Pattern.compile("-?\\d+");

  /** Includes jq's notation for large integers, but not the decoder's notation for doubles. */
  private static final Pattern INTEGER_LITERAL = Pattern.compile("-?\\d+((\\.\\d+)?e\\+?\\d\\d?)?");

  private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,2500}(\\.\\d{1,1024})?");
  private static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final JsonElement json;
  private final @Nullable DocumentNode parent;
  private final Object nameOrIndex;
  private final Options options;

  /**
   * How to interpret a document.
   *
   * @param trustNumbers whether to accept integers that an editing tool may have rounded
   * @param taggedUnions whether it was decoded with the names of Avro union branches
   */
  public record Options(boolean trustNumbers, boolean taggedUnions) {}

  private DocumentNode(
      JsonElement json, @Nullable DocumentNode parent, Object nameOrIndex, Options options) {
    this.json = json;
    this.parent = parent;
    this.nameOrIndex = nameOrIndex;
    this.options = options;
  }

  /** Returns the root of a document. {@code name}, such as "value", starts every path. */
  public static DocumentNode root(String name, JsonElement json, Options options) {
    return new DocumentNode(json, null, name, options);
  }

  JsonElement json() {
    return json;
  }

  boolean hasTaggedUnions() {
    return options.taggedUnions();
  }

  boolean isNull() {
    return json.isJsonNull();
  }

  boolean isText() {
    return json instanceof JsonPrimitive value && value.isString();
  }

  boolean isNumber() {
    return json instanceof JsonPrimitive value && value.isNumber();
  }

  boolean bool() {
    if (json instanceof JsonPrimitive value && value.isBoolean()) {
      return value.getAsBoolean();
    }
    throw expected("true or false");
  }

  String text() {
    return parse("a string", text -> text);
  }

  /** Converts a string. The parser rejects it by throwing one of the JDK's parsing exceptions. */
  <T> T parse(String expected, Function<String, T> parser) {
    try {
      if (isText()) {
        return parser.apply(json.getAsString());
      }
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
      // Reported below.
    }
    throw expected(expected);
  }

  byte[] bytes() {
    // Padding is required, so that fewer strings also fit the bytes branch of a union.
    return parse(
        "padded base64", text -> Base64.getDecoder().decode(text.length() % 4 == 0 ? text : "?"));
  }

  BigDecimal decimal() {
    return parse(
        "a decimal in quotes, such as \"19.99\"",
        text -> new BigDecimal(DECIMAL.matcher(text).matches() ? text : "?"));
  }

  /** Returns a JSON number as an integer with this many bits, in two's complement. */
  long integer(int bits, boolean signed) {
    if (!isNumber() || !INTEGER_LITERAL.matcher(json.getAsString()).matches()) {
      throw expected("an integer");
    }
    BigDecimal number = new BigDecimal(json.getAsString()).stripTrailingZeros();
    if (number.scale() > 0) {
      throw expected("an integer");
    }
    if (bits == Long.SIZE && Math.abs(number.doubleValue()) <= 0x1p64) {
      requireUnrounded();
    }
    return requireRange(number.toBigInteger(), bits, signed);
  }

  /** Like {@link #integer}, but also accepts an integer in quotes. */
  long quotableInteger(int bits, boolean signed) {
    return isText()
        ? requireRange(parse("an integer", BigInteger::new), bits, signed)
        : integer(bits, signed);
  }

  private long requireRange(BigInteger value, int bits, boolean signed) {
    if (signed ? value.bitLength() >= bits : value.signum() < 0 || value.bitLength() > bits) {
      throw expected((signed ? "a signed " : "an unsigned ") + bits + "-bit integer");
    }
    return value.longValue();
  }

  float floatValue() {
    return (float)
        floatingPoint("a 32-bit floating-point number", text -> (double) Float.parseFloat(text));
  }

  double doubleValue() {
    return floatingPoint("a 64-bit floating-point number", Double::parseDouble);
  }

  private double floatingPoint(String expected, Function<String, Double> parser) {
    if (isNumber() || (isText() && NON_FINITE.contains(text()))) {
      double value = parser.apply(json.getAsString());
      if (isText() || Double.isFinite(value)) {
        return value;
      }
    }
    throw expected(expected);
  }

  /** Returns the document as compact JSON, unless one of its integers may have been rounded. */
  public String compactJson() {
    requireUnroundedIntegers();
    return json.toString();
  }

  private void requireUnroundedIntegers() {
    if (json.isJsonObject()) {
      fieldNames().forEach(name -> field(name).requireUnroundedIntegers());
    } else if (json.isJsonArray()) {
      elements().forEach(DocumentNode::requireUnroundedIntegers);
    } else if (isNumber()
        && (INTEGER.matcher(json.getAsString()).matches()
            || Math.abs(json.getAsDouble()) <= 0x1p64)) {
      requireUnrounded();
    }
  }

  /**
   * jq 1.6 and JavaScript hold every number as a double and print its shortest decimal form. A
   * large number that has this form cannot be distinguished from a rounded one.
   */
  private void requireUnrounded() {
    double value = json.getAsDouble();
    if (!options.trustNumbers()
        && Double.isFinite(value)
        && Math.abs(value) >= ROUNDED_FROM
        && new BigDecimal(NumberOutput.toString(value, true)).compareTo(json.getAsBigDecimal())
            == 0) {
      throw ambiguous(
          excerpt()
              + " may have been rounded, as jq 1.6 and JavaScript round integers above 2^53; edit"
              + " the export with a tool that keeps them, such as jq 1.7, and add --trust-numbers");
    }
  }

  /** Unlike Gson's equality, this does not round numbers to doubles. */
  boolean isSameAs(JsonElement other) {
    if (json.isJsonObject() && other instanceof JsonObject object) {
      return fieldNames().equals(object.keySet())
          && fieldNames().stream().allMatch(name -> field(name).isSameAs(object.get(name)));
    } else if (json.isJsonArray() && other instanceof JsonArray array) {
      List<DocumentNode> elements = elements();
      return elements.size() == array.size()
          && IntStream.range(0, array.size()).allMatch(i -> elements.get(i).isSameAs(array.get(i)));
    } else if (isNumber() && other instanceof JsonPrimitive number && number.isNumber()) {
      return json.equals(other) && json.getAsBigDecimal().compareTo(number.getAsBigDecimal()) == 0;
    }
    return json.equals(other);
  }

  List<DocumentNode> elements() {
    if (!json.isJsonArray()) {
      throw expected("an array");
    }
    return IntStream.range(0, json.getAsJsonArray().size())
        .mapToObj(i -> new DocumentNode(json.getAsJsonArray().get(i), this, i, options))
        .toList();
  }

  Set<String> fieldNames() {
    return object().keySet();
  }

  /** Returns a field, which must be present. */
  DocumentNode field(String name) {
    JsonElement value = object().get(name);
    if (value == null) {
      throw invalid("the field " + new JsonPrimitive(name) + " is missing");
    }
    return new DocumentNode(value, this, name, options);
  }

  /** Returns the name of this field as a string value, for parsing the key of a map. */
  DocumentNode name() {
    return new DocumentNode(
        new JsonPrimitive(nameOrIndex.toString()), parent, nameOrIndex, options);
  }

  void requireFieldsAmong(Collection<String> names, String type) {
    for (String name : fieldNames()) {
      if (!names.contains(name)) {
        throw invalid(
            "%s has no field %s; its fields are %s"
                .formatted(type, new JsonPrimitive(Ascii.truncate(name, 60, "...")), list(names)));
      }
    }
  }

  private JsonObject object() {
    if (!json.isJsonObject()) {
      throw expected("an object");
    }
    return json.getAsJsonObject();
  }

  static String list(Collection<String> names) {
    return Ascii.truncate(String.join(", ", names), 300, "...");
  }

  EncodingException expected(String what) {
    return invalid("expected " + what + ", but found " + excerpt());
  }

  EncodingException invalid(String problem) {
    return new EncodingException(path(), problem, depth(), false);
  }

  EncodingException ambiguous(String problem) {
    return new EncodingException(path(), problem, depth(), true);
  }

  private String excerpt() {
    return json.isJsonObject()
        ? "an object"
        : json.isJsonArray() ? "an array" : Ascii.truncate(json.toString(), 60, "...");
  }

  int depth() {
    return parent == null ? 0 : parent.depth() + 1;
  }

  private String path() {
    String prefix = parent == null ? "" : parent.path();
    if (nameOrIndex instanceof String name) {
      return prefix
          + (IDENTIFIER.matcher(name).matches() ? "." + name : "[" + new JsonPrimitive(name) + "]");
    }
    return prefix + "[" + nameOrIndex + "]";
  }
}
