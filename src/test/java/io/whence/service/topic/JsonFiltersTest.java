package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.decode.Decoded;
import io.whence.decode.RecordDecoder;
import io.whence.decode.ValueSchema;
import io.whence.service.topic.FieldMatcher.Result;
import io.whence.testkit.Seeds;
import io.whence.v1.FieldFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The matching rules of the {@code contains} and {@code where} filters. */
class JsonFiltersTest {
  private static final String DOCUMENT =
      """
      {"id": 9007199254740993, "n": "42", "price": 1.50, "ok": true, "none": null, "": "",
       "nan": NaN, "low": -Infinity,
       "a/b": {"~": "Z\\u00fcrich"}, "items": [{"sku": "x"}, {"sku": "y=z", "tags": [1, {}]}]}""";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"status": "failed"}       | "status":"failed"   | true
          {"a": NaN, "b": 1}         | "b":1               | true
          {"currency":"EUR"}         | "currency": "EUR"   | true
          {"currency":"EUR"}         | rency" : "EU        | true
          {"city": "Z\\u00FCrich"}   | Zürich              | true
          {"city": "Zürich"}         | Z\\u00fcrich        | true
          ["\\ud83d\\ude00"]         | 😀                  | true
          {"url": "a\\/b"}           | a/b                 | true
          {"text": "say \\"hi\\""}   | say "hi"            | true
          {"path": "C:\\\\new"}      | C:\\new             | true
          {"a": "\\u00fc"}           | u00f                | true
          not JSON: a, b             | a, b                | true
          {"text": "a,b"}            | a, b                | false
          {"text": "a, b"}           | "a,b"               | false
          {"text": "ab"}             | a b                 | false
          [12]                       | [1 2]               | false
          [INFO] a: b                | a:b                 | false
          {"status": "failed"}       | "status":"Failed"   | false
          """)
  void contains_ignoresOnlyTheSpacingAndEscapesOfJson(String value, String text, boolean found) {
    assertThat(contains(value, text)).isEqualTo(found);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /amount | 20                        | EQUAL
          /amount | "20.0"                    | EQUAL
          /amount | 20.001                    | DIFFERENT
          /amount | twenty                    | DIFFERENT
          /text   | 20                        | DIFFERENT
          /at     | 1970-01-01T00:00:00.000Z  | EQUAL
          /at     | 1970-01-01 01:00+01:00    | EQUAL
          /at     | 1970-01-01T00:00:00.001Z  | DIFFERENT
          /at     | 1970-01-01T00:00:00       | DIFFERENT
          /local  | 1970-01-01T00:00:00.000   | EQUAL
          /times  | ["00:00","00:00:00.0010"] | EQUAL
          """)
  void whereOnAvro_comparesLogicalTypesByValue(String pointer, String value, Result expected)
      throws IOException {
    String schema =
        """
        {"type":"record","name":"R","fields":[{"name":"padding","type":"string"},
         {"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
         {"name":"text","type":"string"},
         {"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}},
         {"name":"local","type":{"type":"long","logicalType":"local-timestamp-micros"}},
         {"name":"times","type":{"type":"array","items":{"type":"int","logicalType":"time-millis"}}}]}
        """;
    // The padding exceeds the generator's buffer.
    String payload =
        "808002" + "c3a9".repeat(8192) + "0407d0" + "0a32302e3030" + "0000" + "04000200";
    assertThat(testDecoded(schema, payload, matcher(pointer, value))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"/id, 42.0", "/amount, 20", "/at, 1970-01-01T00:00:01.000Z", "/span, 1.000s"})
  void whereOnProtobuf_comparesNumbersAndTimesByValue(String pointer, String value)
      throws IOException {
    String schema =
        """
        syntax = "proto3"; import "confluent/type/decimal.proto";
        import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto";
        message M { int64 id = 1; confluent.type.Decimal amount = 2;
          google.protobuf.Timestamp at = 3; google.protobuf.Duration span = 4; }
        """;
    assertThat(
            testDecoded(
                schema,
                "082a" + "12060a0207d01802" + "1a020801" + "22020801",
                matcher(pointer, value)))
        .isEqualTo(Result.EQUAL);
  }

  @Test
  void fragmentOfOneSpelling_isFoundInEveryOther() {
    Random random = Seeds.random();
    for (int i = 0; i < 5_000; i++) {
      List<List<String>> units = randomDocument(random);
      int start = random.nextInt(units.size());
      String value = spell(units, random);
      String fragment =
          spell(units.subList(start, random.nextInt(start, units.size()) + 1), random);
      assertThat(contains(value, fragment)).as("%s in %s", fragment, value).isTrue();
    }
  }

  /** Returns an array of strings, as the possible spellings of each of its characters. */
  private static List<List<String>> randomDocument(Random random) {
    List<List<String>> characters =
        List.of(
            List.of("a", "\\u0061"),
            List.of(" ", "\\u0020"),
            List.of(",", "\\u002C"),
            List.of("\\\"", "\\u0022"),
            List.of("\\\\", "\\u005c"),
            List.of("ü", "\\u00fc"),
            List.of("😀", "\\uD83D\\ude00"));
    List<List<String>> units = new ArrayList<>(List.of(List.of("[", " [\n")));
    for (int strings = random.nextInt(4); strings > 0; strings--) {
      units.add(List.of("\""));
      random
          .ints(random.nextInt(6), 0, characters.size())
          .forEach(i -> units.add(characters.get(i)));
      units.addAll(List.of(List.of("\""), List.of(",", "\t, ")));
    }
    units.addAll(List.of(List.of("1"), List.of("]", " ] ")));
    return units;
  }

  private static String spell(List<List<String>> units, Random random) {
    return units.stream()
        .map(spellings -> spellings.get(random.nextInt(spellings.size())))
        .collect(Collectors.joining());
  }

  private static boolean contains(String value, String text) {
    return new TextSearch(text.getBytes(UTF_8)).isIn(value.getBytes(UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /id           | 9007199254740993              | EQUAL
          /id           | 9007199254740992              | DIFFERENT
          /id           | "9007199254740993"            | DIFFERENT
          /n            | 42                            | EQUAL
          /n            | "42"                          | EQUAL
          /n            | 42.0                          | DIFFERENT
          /price        | 15e-1                         | EQUAL
          /price        | 1e99999999999                 | DIFFERENT
          /nan          | NaN                           | EQUAL
          /nan          | 1                             | DIFFERENT
          /low          | -Infinity                     | EQUAL
          /ok           | true                          | EQUAL
          /none         | null                          | EQUAL
          /none         | ''                            | DIFFERENT
          /             | ''                            | EQUAL
          /a~1b/~0      | Zürich                        | EQUAL
          /items/1/sku  | y=z                           | EQUAL
          /items/0/sku  | y=z                           | DIFFERENT
          /items/1      | {"tags":[1.0,{}],"sku":"y=z"} | EQUAL
          /items/1      | {"sku":"y=z"}                 | DIFFERENT
          /items/0      | {"sku":"x","more":1}          | DIFFERENT
          /items/1/tags | [1]                           | DIFFERENT
          /items/2      | x                             | ABSENT
          /sku          | x                             | ABSENT
          /n/deeper     | 42                            | ABSENT
          """)
  void where_comparesOneField(String pointer, String value, Result expected) {
    assertThat(FieldMatcher.testAll(List.of(matcher(pointer, value)), DOCUMENT.getBytes(UTF_8)))
        .contains(List.of(expected));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "text", "{\"a\":1", "{\"a\":1} x", "{a:1}", "\0\0\0\0\1{\"a\":1}"})
  void whereOnAValueThatIsNotJson_hasNoResult(String value) {
    assertThat(FieldMatcher.testAll(List.of(matcher("/a", "1")), value.getBytes(UTF_8))).isEmpty();
  }

  private static FieldMatcher matcher(String pointer, String value) {
    return new FieldMatcher(FieldFilter.newBuilder().setPointer(pointer).setValue(value).build());
  }

  private static Result testDecoded(String text, String hex, FieldMatcher matcher)
      throws IOException {
    ValueSchema schema = ValueSchema.parse(text, Map.of(), "");
    Decoded value =
        RecordDecoder.withoutRegistry()
            .withValueSchema(() -> schema)
            .decodeValue("t", HexFormat.of().parseHex(hex), List.of())
            .orElseThrow();
    return FieldMatcher.testAll(List.of(matcher), value.json(), value.typedStrings())
        .orElseThrow()
        .get(0);
  }
}
