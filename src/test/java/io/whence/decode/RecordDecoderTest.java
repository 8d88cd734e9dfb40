package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.primitives.Bytes;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.whence.decode.RegistryFixtures.Sample;
import io.whence.record.SourceRecord;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests decoding with schemas from {@link FakeRegistry}. */
class RecordDecoderTest {
  private static final ObjectMapper EXACT =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private final FakeRegistry registry = new FakeRegistry();
  private final RecordDecoder decoder =
      new RecordDecoder(RegistrySettings.of(Optional.of(registry.url()), Map.of()).orElseThrow());

  RecordDecoderTest() throws IOException {}

  @AfterEach
  void stop() {
    registry.close();
  }

  static List<Sample> samples() {
    return RegistryFixtures.ALL.records();
  }

  @ParameterizedTest
  @MethodSource("samples")
  void recordFromConfluentSerializer_decodesToOriginalValue(Sample sample) throws IOException {
    Decoded decoded = sample.decode(decoder).orElseThrow();

    assertThat(decoded.error()).isEmpty();
    assertThat(EXACT.readTree(decoded.json())).isEqualTo(EXACT.readTree(sample.expected()));
    assertThat(decoded.schema())
        .isInstanceOf(sample.headers().isEmpty() ? SchemaId.Numeric.class : SchemaId.Guid.class);
  }

  @Test
  void decodedText_keepsUnicodeAndHtmlCharactersUnescaped() {
    assertThat(json(RegistryFixtures.named("avro").bytes())).contains("grün <\\\"=😀\\\">");
    assertThat(json(RegistryFixtures.named("protobuf").bytes())).contains("Zoë <a=b>");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "00", "00000001", "000000000000002a", "7b7d7b7d7b7d", "00ffffffff00"})
  void dataWithoutASchemaId_isNotDecodedAndSendsNoRegistryRequest(String hex) {
    assertThat(decoder.decodeValue("t", HexFormat.of().parseHex(hex), List.of())).isEmpty();
    assertThat(registry.requests).hasValue(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "long"                                                    |            | truncated
          "long"                                                    | 0202       | bytes after the end
          "string"                                                  | f0ffffff0f | length exceeds
          "string"                                                  | 02ff       | not valid UTF-8
          ["null","int"]                                            | 04         | union index 2
          {"type":"array","items":"null"}                           | f0feffff07 | document exceeds
          {"type":"record","name":"R","fields":[{"name":"r","type":"R"}]} |      | deeper than 100
          {"type":"missing"}                                        | 00         | schema is invalid
          """)
  void corruptAvro_returnsAPerRecordError(String schema, String hex, String error) {
    registry.registerAvro(999, schema);

    Decoded decoded =
        decoder.decodeValue("t", frame(999, hex == null ? "" : hex), List.of()).orElseThrow();

    assertThat(decoded.json()).isNull();
    assertThat(decoded.error()).contains("schema 999", error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "double"                                                     | 000000000000f87f | "NaN"
          {"type":"long","logicalType":"timestamp-nanos"}              | 01       | "1969-12-31T23:59:59.999999999Z"
          {"type":"int","logicalType":"time-millis"}                   | d00f     | "00:00:01"
          {"type":"int","logicalType":"time-millis"}                   | 01       | -1
          {"type":"bytes","logicalType":"decimal","precision":5}       | 0205     | "517"
          {"type":"array","items":"int"}                               | 0304020400 | [1,2]
          {"type":"fixed","name":"D","size":12,"logicalType":"duration"} | 0100000002000000ffffffff | {"months":1,"days":2,"milliseconds":4294967295}
          {"type":"fixed","name":"U","size":16,"logicalType":"uuid"}   | 123e4567e89b12d3a456426614174000 | "123e4567-e89b-12d3-a456-426614174000"
          """)
  void lessCommonAvroTypes_decodeToExpectedJson(String schema, String hex, String expected) {
    registry.registerAvro(999, schema);
    assertThat(json(frame(999, hex))).isEqualTo(expected);
  }

  @Test
  void unknownProtobufFields_areKeptAsBase64() {
    byte[] newer =
        Bytes.concat(RegistryFixtures.named("protobuf-second-message").bytes(), new byte[] {16, 1});
    assertThat(json(newer)).isEqualTo("{\"approved\":true,\"@unknown\":\"EAE=\"}");
  }

  @Test
  void invalidProtobufMessageIndexes_returnAPerRecordError() {
    int id = ByteBuffer.wrap(RegistryFixtures.named("protobuf").bytes()).getInt(1);
    assertThat(error(frame(id, "0212"))).contains("message index 9");
    assertThat(error(frame(id, "feffffff0f"))).contains("number of message indexes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Struct", "ListValue", "Value", "BoolValue"})
  void schemaRedefinesWellKnownProtobufTypeAsRecursive_returnsAPerRecordError(String name) {
    var file =
        FileDescriptorProto.newBuilder()
            .setName("google/protobuf/wrappers.proto")
            .setPackage("google.protobuf");
    var message = file.addMessageTypeBuilder().setName(name);
    message.addOneofDeclBuilder().setName("kind");
    message.addFieldBuilder().setName("f").setNumber(1).setTypeName(name).setOneofIndex(0);
    registry.registerProtobuf(999, file.build());

    assertThat(error(frame(999, "00"))).contains("redefines google.protobuf." + name);
  }

  @Test
  void deeplyNestedAvroSchema_returnsAPerRecordError() {
    StringJoiner types = new StringJoiner(",", "[", "]");
    for (int i = 0; i < 20_000; i++) {
      types.add(
          "{\"type\":\"record\",\"name\":\"T%s\",\"fields\":[{\"name\":\"f\",\"type\":\"T%s\"}]}"
              .formatted(i, (i + 1) % 20_000));
    }
    registry.registerAvro(999, types.toString());

    assertThat(error(frame(999, "00"))).containsPattern("deep|invalid");
  }

  @Test
  void repeatedSchemaIdHeader_onlyTheLastOneIsUsed() {
    registry.registerAvro(999, "\"int\"");
    var valid = new SourceRecord.Header("__value_schema_id", frame(999, ""));
    var malformed = new SourceRecord.Header("__value_schema_id", new byte[] {1, 2});
    byte[] data = {84};

    assertThat(decoder.decodeValue("t", data, List.of(malformed, valid)).orElseThrow().json())
        .asString(UTF_8)
        .isEqualTo("42");
    assertThat(decoder.decodeValue("t", data, List.of(valid, malformed)).orElseThrow().error())
        .contains("malformed");
    assertThat(decoder.decodeKey("t", data, List.of(valid))).isEmpty();
  }

  @Test
  void repeatedDecode_requestsEachSchemaIdOnlyOnceEvenIfNotFound() {
    for (int i = 0; i < 3; i++) {
      assertThat(json(RegistryFixtures.named("avro").bytes())).isNotEmpty();
      assertThat(error(frame(999, ""))).contains("the registry does not have it");
    }
    // The unknown ID is requested with the subject and without it.
    assertThat(registry.requests).hasValue(3);
  }

  @Test
  void schemasExceedingTheCacheSize_evictTheOldestSchema() {
    for (int id : new int[] {901, 902, 903, 901}) {
      registry.registerAvro(id, "{\"type\":\"null\",\"doc\":\"" + "x".repeat(3 << 20) + "\"}");
      assertThat(json(frame(id, ""))).isEqualTo("null");
    }
    assertThat(registry.requests).hasValue(4);
  }

  @Test
  void randomlyCorruptedRecords_decodeToValidJsonOrAnError() {
    Random random = Seeds.random();
    FrameFuzzTarget target = new FrameFuzzTarget();
    int accepted = 0;
    for (byte[] seed : target.seeds()) {
      for (int i = 0; i < 500; i++) {
        byte[] input =
            Arrays.copyOf(seed, i % 5 == 0 ? 1 + random.nextInt(seed.length) : seed.length);
        input[random.nextInt(input.length)] = (byte) random.nextInt();
        accepted += target.accepts(input) ? 1 : 0;
      }
    }
    assertThat(accepted).isBetween(1, target.seeds().size() * 500 - 1);
  }

  private String json(byte[] value) {
    Decoded decoded = decoder.decodeValue("t", value, List.of()).orElseThrow();
    assertThat(decoded.error()).isEmpty();
    return new String(decoded.json(), UTF_8);
  }

  private String error(byte[] value) {
    return decoder.decodeValue("t", value, List.of()).orElseThrow().error();
  }

  private static byte[] frame(int id, String hex) {
    return Bytes.concat(ByteBuffer.allocate(5).putInt(1, id).array(), HexFormat.of().parseHex(hex));
  }
}
