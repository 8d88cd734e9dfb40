package io.whence.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.whence.cli.output.BadInputException;
import io.whence.decode.Decoded;
import io.whence.decode.FakeRegistry;
import io.whence.decode.RecordDecoder;
import io.whence.decode.RegistrySettings;
import io.whence.testkit.Seeds;
import io.whence.v1.GetSchemaResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of edited export files. */
class ReplayFileTest {
  private static final String LINE =
      """
      {"topic":"t","partition":1,"offset":7,"timestamp":1000,"time":"1970-01-01T00:00:01.000Z",\
      "key":{"long":"-2"},"value":"grün 😀","headers":[{"key":"h","value":{"base64":"/w=="}},{"key":"h","value":null}]}""";

  @Test
  void fileReformattedByAnEditorOrJq_parsesToTheSameRecords() throws IOException {
    ReplayRecord expected = parse(LINE.getBytes(UTF_8)).get(0);
    assertThat(expected.data().getHeaders(2).getValue().toStringUtf8()).isEqualTo("t:1:7");
    assertThat(expected.data().getKey()).isEqualTo(ByteString.fromHex("fffffffffffffffe"));
    assertThat(expected.data().getValue().toStringUtf8()).isEqualTo("grün 😀");
    assertThat(expected.data().getHeaders(1).hasValue()).isFalse();

    for (byte[] saved :
        List.of(
            ("\uFEFF" + LINE + "\r\n\r\n" + LINE + "\r\n").getBytes(UTF_8),
            ("\uFEFF" + LINE + "\r\n" + LINE).getBytes(UTF_16LE),
            (LINE + LINE).replace("01T00", "01 00").getBytes(UTF_8),
            ("[" + LINE + ",\n" + LINE + "]").getBytes(UTF_8),
            (LINE + LINE).replace(",", ",\n  ").getBytes(UTF_8))) {
      assertThat(parse(saved))
          .extracting(ReplayRecord::data)
          .containsExactly(expected.data(), expected.data());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"vaule":"x"}                          | unknown field "vaule"
          {"key":"k"}                            | write null for a tombstone
          {"value":"a","value":"b"}              | Duplicate field
          {"value":{"long":1}}                   | as a string
          {"value":1}                            | as a string
          {"key":{"id":1},"value":null}          | "key" must be a string
          {"value":{"id":1234567890123456800}}   | .value.id: 1234567890123456800 may have been rounded
          {"value":[1e+18]}                      | .value[0]: 1e+18 may have been rounded
          {"value":{"a":"\\ud800"}}              | surrogate
          {"value":{"a":1},"valueError":"x"}     | restore the exported value
          {"value":{"a":1},"valuePrefix":""}     | has no "valueSchemaId"
          {"value":{},"headers":[{"key":"__value_schema_id","value":"x"}]} | has no "valueSchemaId"
          {"value":{},"valueSchemaGuid":"g"}     | header with the schema ID of the value is missing
          {"value":{},"valueSchemaFile":true}    | export without --schema
          {"value":“x”}                          | curly quote
          {"value":{"base64":"*"}}               | expected base64
          {"value":"\\ud800"}                    | surrogate
          {"value":"x","timestamp":1.7e12}       | must be an integer
          {"value":"x","partition":4294967296}   | must be an integer
          {"value":"x","timestamp":1,"time":"2024-03-09T02:00:00Z"} | differ
          {"value":"x","time":"yesterday"}       | such as 2024
          {"value":"x","headers":[{"key":"h"}]}  | must be a list
          {"value":"x","headers":["h"]}          | must be a list
          {"value":"x"                           | invalid JSON
          topic,partition                        | invalid JSON
          "text"                                 | expected a JSON object
          """)
  void invalidRecord_isRejectedWithItsLineNumber(String line, String message) {
    assertThatThrownBy(() -> parse((LINE + "\n" + line).getBytes(UTF_8)))
        .isInstanceOf(BadInputException.class)
        .hasMessageStartingWith("dead.jsonl, line 2: ")
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"grün\"", "\"café au lait\"", "\"5 €\"", "{\"größe\":1}", "[\"é\"]"})
  void windows1252File_isRejectedWithAdviceToSaveItAsUtf8(String value) {
    byte[] saved = ("\n{\"value\":" + value + "}").getBytes(Charset.forName("windows-1252"));
    assertThatThrownBy(() -> parse(saved)).hasMessageContainingAll("line 2", "save it as UTF-8");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"id\":1234567890123456789,\"n\":[1.10,-0,1E400,6.02e23,null],\"s\":\"<ü>\\n\"}",
        "{\"base64\":\"AA==\",\"id\":1}",
        "[]"
      })
  void objectOrArrayWithoutSchema_becomesCompactJsonWithUnchangedNumbers(String json)
      throws IOException {
    byte[] line = ("{\"value\":" + json.replace(",", ",\n ") + "}").getBytes(UTF_8);
    assertThat(parse(line).get(0).data().getValue().toStringUtf8()).isEqualTo(json);
  }

  @Test
  void keySchemaWithoutAKey_isRejected() {
    assertThatThrownBy(() -> parse("{\"keySchemaId\":1,\"value\":null}".getBytes(UTF_8)))
        .hasMessageContaining("\"key\" is missing");
  }

  @Test
  void randomJsonSchemaDocument_keepsItsContentOrFails() throws IOException {
    Random random = Seeds.random();
    ObjectMapper oracle =
        new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
    var schema =
        GetSchemaResponse.newBuilder().setSchemaId(100).setType("JSON").setText("{}").build();
    ReplayEncoder encoder = new ReplayEncoder(request -> schema, true);
    int copied = 0;
    try (FakeRegistry registry = new FakeRegistry()) {
      registry.register("/schemas/ids/100", FakeRegistry.schema("JSON", "{}"));
      var decoder =
          new RecordDecoder(
              RegistrySettings.of(Optional.of(registry.url()), Map.of()).orElseThrow());
      for (int i = 0; i < 2_000; i++) {
        String json = randomJson(random, 2);
        Decoded decoded =
            decoder.decodeValue("t", ("\0\0\0\0d" + json).getBytes(UTF_8), List.of()).orElseThrow();
        if (decoded.json() == null) {
          assertThat(json).containsAnyOf("\\ud83d", "\\ude00");
          continue;
        }
        String line = "{\"valueSchemaId\":100,\"value\":" + new String(decoded.json(), UTF_8) + "}";
        try {
          ReplayRecord copy =
              new ReplayFile("f", new ByteArrayInputStream(line.getBytes(UTF_8)), encoder)
                  .next()
                  .orElseThrow();
          assertThat(oracle.readTree(copy.data().getValue().substring(5).toStringUtf8()))
              .as(json)
              .isEqualTo(oracle.readTree(json));
          copied++;
        } catch (BadInputException e) {
          assertThat(e.getMessage()).as(json).containsAnyOf("surrogate", "Duplicate field");
        }
      }
    }
    assertThat(copied).isGreaterThan(1_000);
  }

  @Test
  void valueThatFailedToDecode_keepsItsBytes() throws IOException {
    String line = "{\"value\":{\"base64\":\"AAAAAAn/\"},\"valueSchemaId\":9,\"valueError\":\"x\"}";
    assertThat(parse(line.getBytes(UTF_8)).get(0).data().getValue())
        .isEqualTo(ByteString.fromHex("0000000009ff"));
  }

  private static List<ReplayRecord> parse(byte[] bytes) throws IOException {
    ReplayFile file =
        new ReplayFile(
            "dead.jsonl",
            new ByteArrayInputStream(bytes),
            new ReplayEncoder(
                request -> {
                  throw new AssertionError(request);
                },
                false));
    List<ReplayRecord> copies = new ArrayList<>();
    for (Optional<ReplayRecord> copy = file.next(); copy.isPresent(); copy = file.next()) {
      copies.add(copy.get());
    }
    return copies;
  }

  private static String randomJson(Random random, int depth) {
    List<String> scalars =
        List.of(
            "null",
            "true",
            "-0",
            "-0.0",
            "1.10",
            "1E+400",
            "1e-400",
            "[]",
            "{}",
            "{\"base64\":\"AA==\"}");
    return switch (random.nextInt(depth == 0 ? 4 : 6)) {
      case 0 -> scalars.get(random.nextInt(scalars.size()));
      case 1 -> random.nextLong(1, Long.MAX_VALUE) + "0".repeat(random.nextInt(80));
      case 2 -> random.nextLong() + "." + random.nextLong(Long.MAX_VALUE);
      case 3 -> randomString(random);
      case 4 -> "[" + randomJson(random, depth - 1) + " , " + randomJson(random, depth - 1) + "]";
      default ->
          "{%s: %s,\n%s: %s}"
              .formatted(
                  randomString(random),
                  randomJson(random, depth - 1),
                  randomString(random),
                  randomJson(random, depth - 1));
    };
  }

  private static String randomString(Random random) {
    String[] parts =
        "a é 😀 < \\n \\\" \\\\ \\/ \\u0000 \\u00fc \\u2028 \\ud83d \\ude00".split(" ", -1);
    return random
        .ints(random.nextInt(3), 0, parts.length)
        .mapToObj(i -> parts[i])
        .collect(Collectors.joining("", "\"", "\""));
  }
}
