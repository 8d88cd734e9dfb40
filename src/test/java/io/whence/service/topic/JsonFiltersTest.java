package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.service.topic.FieldMatcher.Result;
import io.whence.testkit.Seeds;
import io.whence.v1.FieldFilter;
import java.util.ArrayList;
import java.util.List;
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
}
