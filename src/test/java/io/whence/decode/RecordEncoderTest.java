package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.whence.decode.RecordEncoder.Framing;
import io.whence.decode.RegistryFixtures.Sample;
import io.whence.record.SourceRecord.Header;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that encoding reverses decoding, and that it rejects wrong and ambiguous documents. */
class RecordEncoderTest {
  private static final byte[] ID = {0, 0, 0, 0, 7};
  private static final byte[] FIRST_MESSAGE = {0, 0, 0, 0, 7, 0};
  private static final SchemaText PROTO =
      new SchemaText(
          "PROTOBUF",
          """
          syntax = "proto3";
          import "google/protobuf/any.proto";
          import "google/protobuf/duration.proto";
          import "google/protobuf/timestamp.proto";
          import "google/protobuf/wrappers.proto";
          message All {
            enum State { NEW = 0; PAID = 1; }
            int32 a = 1; sint32 b = 2; sfixed32 c = 3; uint32 d = 4; fixed32 e = 5;
            int64 f = 6; sint64 g = 7; sfixed64 h = 8; uint64 i = 9; fixed64 j = 10;
            float k = 11; double l = 12; bool m = 13; string n = 14; bytes o = 15;
            State state = 16; optional int32 maybe = 17; repeated sint64 list = 18;
            map<bool, All> children = 19; map<uint64, State> states = 20;
            oneof choice { string card = 21; All next = 22; }
            google.protobuf.Timestamp at = 23; google.protobuf.Duration span = 24;
            google.protobuf.UInt64Value wrapped = 25; google.protobuf.Any any = 26;
          }
          message Frozen { string account = 1; message Why { string reason = 2; } }
          message Closed { string account = 2; }
          """,
          Map.of());

  @Test
  void recordsOfConfluentsSerializers_areEqualAfterDecodingAndEncoding() throws IOException {
    try (FakeRegistry registry = new FakeRegistry()) {
      RecordDecoder decoder =
          new RecordDecoder(
              RegistrySettings.of(Optional.of(registry.url()), Map.of()).orElseThrow());
      for (Sample sample : RegistryFixtures.ALL.records()) {
        Decoded decoded = sample.decode(decoder).orElseThrow();
        SchemaText schema = decoder.schema(decoded.schema(), "t", sample.key());
        Framing framing =
            new Framing(
                Arrays.copyOf(sample.bytes(), decoded.prefixLength()),
                sample.recordHeaders(),
                sample.key(),
                false);
        String json = new String(decoded.json(), UTF_8);

        byte[] encoded = new RecordEncoder(schema, framing).encode(document(json, false), null);

        assertThat(decode(schema, encoded, framing, false)).as(sample.name()).isEqualTo(json);
        if (schema.type().equals("AVRO")) {
          assertThat(encoded).as(sample.name()).isEqualTo(sample.bytes());
        }
      }
    }
  }

  @Test
  void randomAvro_encodesToTheSameBytesUnlessAnUntaggedUnionIsAmbiguous() throws IOException {
    RandomAvro random = new RandomAvro(Seeds.random());
    int ambiguous = 0;
    for (int i = 0; i < 1000; i++) {
      Schema type = Schema.createArray(random.schema(3));
      SchemaText schema = avro(type.toString());
      byte[] data = Bytes.concat(ID, random.data(type));
      RecordEncoder encoder = new RecordEncoder(schema, value(ID));
      String tagged = decode(schema, data, value(ID), true);
      DocumentNode document =
          DocumentNode.root(
              "value", JsonParser.parseString(tagged), new DocumentNode.Options(true, true));
      assertThat(encoder.encode(document, null)).as("%s %s", type, tagged).isEqualTo(data);
      String plain = decode(schema, data, value(ID), false);
      try {
        assertThat(encoder.encode(document(plain, true), null))
            .as("%s %s", type, plain)
            .isEqualTo(data);
      } catch (EncodingException e) {
        assertThat(e).as("%s %s", type, plain).hasMessageContainingAll("ambiguous", "--tag-unions");
        ambiguous++;
      }
    }
    assertThat(ambiguous).isBetween(1, 500);
  }

  @Test
  void randomProtobuf_encodesToTheSameBytes() throws IOException {
    Random random = Seeds.random();
    Descriptor type = PROTO.protobuf().message(List.of(0));
    RecordEncoder encoder = new RecordEncoder(PROTO, value(FIRST_MESSAGE));
    for (int i = 0; i < 500; i++) {
      byte[] data = Bytes.concat(FIRST_MESSAGE, message(type, random, 2).toByteArray());
      String json = decode(PROTO, data, value(FIRST_MESSAGE), false);
      assertThat(encoder.encode(document(json, false), null)).as(json).isEqualTo(data);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "int" | 2147483648 | expected a signed 32-bit integer
          "int" | 1.5 | expected an integer, but found 1.5
          "long" | "5" | expected an integer
          "long" | 9007199254740992 | may have been rounded
          "long" | 1.5e+18 | --trust-numbers
          "float" | 1e39 | 32-bit floating-point
          "bytes" | "abc" | padded base64
          "string" | null | expected a string, but found null
          ["null","string"] | 5 | expected a string, but found 5
          ["int","long"] | 5 | fits int, long; export the records with --tag-unions
          ["long","double"] | 5 | fits long, double
          ["int","string"] | true | As int: expected an integer, but found true. As string:
          {"type":"fixed","name":"F","size":2} | "AA==" | 2 bytes
          {"type":"enum","name":"E","symbols":["EUR","USD"]} | "EURO" | one of EUR, USD, but found "EURO"
          {"type":"bytes","logicalType":"decimal","precision":4,"scale":2} | "1.005" | 2 after it
          {"type":"bytes","logicalType":"decimal","precision":4,"scale":2} | "100" | at most 2 digits before
          {"type":"bytes","logicalType":"decimal","precision":4,"scale":2} | 1.5 | a decimal in quotes
          {"type":"long","logicalType":"timestamp-millis"} | "2024-03-09T02:00:00.0001Z" | at most 3 fractional
          {"type":"long","logicalType":"timestamp-millis"} | "2024-03-09T02:00:00" | a time such as
          {"type":"int","logicalType":"date"} | "2023-02-29" | a date such as
          {"type":"string","logicalType":"uuid"} | "1-2-3-4-5" | a UUID
          {"type":"record","name":"R","fields":[{"name":"a","type":"int","default":1}]} | {} | "a" is missing
          {"type":"record","name":"R","fields":[{"name":"a","type":"int"}]} | {"a":1,"b":2} | R has no field "b"
          """)
  void avroValueThatDoesNotFit_isRejectedWithItsPath(String type, String json, String problem) {
    SchemaText schema =
        avro("{\"type\":\"map\",\"values\":{\"type\":\"array\",\"items\":" + type + "}}");
    assertThatThrownBy(() -> encode(schema, ID, "{\"a b\":[" + json + "]}"))
        .hasMessageStartingWith(".value[\"a b\"][0]: ")
        .hasMessageContaining(problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"nope":1}                | .value: All has no field "nope"
          {"d":-1}                  | .value.d: expected an unsigned 32-bit integer
          {"f":1234567890123456800} | .value.f: 1234567890123456800 may have been rounded
          {"state":"LOST"}          | .value.state: expected one of NEW, PAID
          {"card":"x","next":{}}    | .value.next: card is also set
          {"next":{"list":[null]}}  | .value.next.list[0]: expected an integer
          {"children":{"yes":{}}}   | .value.children.yes: expected the key "true" or "false"
          {"span":"5"}              | .value.span: expected a duration
          {"any":{"@type":"x/Y","a":1}} | .value.any: an Any whose type is not in the schema has no field "a"
          {"@unknown":"/w=="}       | .value["@unknown"]: expected Protobuf fields
          """)
  void protobufValueThatDoesNotFit_isRejectedWithItsPath(String json, String message) {
    assertThatThrownBy(() -> encode(PROTO, FIRST_MESSAGE, json)).hasMessageStartingWith(message);
  }

  @Test
  void protobufWithoutMessageIndexes_isEncodedOnlyIfOneTypeFits() throws IOException {
    assertThat(encode(PROTO, ID, "{\"a\":1}")).isEqualTo("00" + "0801");
    assertThat(encode(PROTO, ID, "{\"reason\":\"x\"}")).isEqualTo("040200" + "120178");
    assertThatThrownBy(() -> encode(PROTO, ID, "{\"account\":\"x\"}"))
        .hasMessageContainingAll("fits Frozen, Closed", "export the records again");
    assertThatThrownBy(() -> encode(PROTO, ID, "{\"a\":\"x\"}"))
        .hasMessageStartingWith(".value.a: ");
    assertThat(encode(PROTO, Bytes.concat(ID, new byte[] {2, 4}), "{\"account\":\"x\"}"))
        .isEqualTo("0204" + "120178");
  }

  @Test
  void timeWithASpaceOrAnOffset_isAccepted() throws IOException {
    SchemaText millis = avro("{\"type\":\"long\",\"logicalType\":\"timestamp-millis\"}");
    assertThat(encode(millis, ID, "\"1970-01-01 01:00:00.001+01:00\"")).isEqualTo("02");
    assertThat(encode(PROTO, FIRST_MESSAGE, "{\"at\":\"1970-01-01 00:00:01Z\"}"))
        .isEqualTo("00" + "ba01020801");
  }

  @Test
  void apicurioFramings_areKept() throws IOException {
    List<Header> headers =
        List.of(
            new Header("apicurio.value.globalId", Longs.toByteArray(7)),
            new Header("apicurio.protobuf.type", "Closed".getBytes(UTF_8)));
    Framing inHeaders = new Framing(new byte[0], headers, false, true);
    assertThat(
            new RecordEncoder(avro("\"bytes\""), inHeaders)
                .encode(document("\"AA==\"", false), null))
        .containsExactly(2, 0);
    DocumentNode account = document("{\"account\":\"x\"}", false);
    assertThat(new RecordEncoder(PROTO, inHeaders).encode(account, null))
        .containsExactly(0x12, 1, 'x');

    byte[] named = Bytes.concat(new byte[1], Longs.toByteArray(7), "\b\n\6Closed".getBytes(UTF_8));
    assertThat(
            new RecordEncoder(PROTO, new Framing(named, List.of(), false, true))
                .encode(account, null))
        .isEqualTo(Bytes.concat(named, new byte[] {0x12, 1, 'x'}));
  }

  @Test
  void key_keepsItsBytesUnlessItIsEdited() throws IOException {
    RecordEncoder encoder =
        new RecordEncoder(
            new SchemaText("JSON", "{}", Map.of()), new Framing(ID, List.of(), true, false));
    byte[] original =
        Bytes.concat(
            ID, "{\"a\": \"\\u00e9\", \"id\": 9007199254740993, \"n\": 1.0}".getBytes(UTF_8));
    DocumentNode reordered = document("{\"n\":1,\"id\":9007199254740993,\"a\":\"é\"}", false);
    String edited = "{\"a\":\"é\",\"id\":9007199254740992,\"n\":1.0}";

    assertThat(encoder.encode(reordered, original)).isEqualTo(original);
    assertThat(encoder.encode(document(edited, true), original))
        .isEqualTo(Bytes.concat(ID, edited.getBytes(UTF_8)));
    assertThatThrownBy(() -> encoder.encode(reordered, null))
        .hasMessageContaining("--key-format base64");
  }

  @Test
  void jsonSchema_validatesWithTheRegistrysReferences() throws IOException {
    SchemaText schema =
        new SchemaText(
            "JSON",
            "{\"$id\":\"https://shop.invalid/user.json\",\"properties\":{\"homes\":{\"items\":{\"$ref\":\"address.json\"}}}}",
            Map.of(
                "address.json",
                "{\"properties\":{\"zip\":{\"type\":\"integer\"}},\"required\":[\"zip\"]}"));
    String valid = "{\"homes\":[{\"zip\":1}],\"x\":1.10}";
    assertThat(encode(schema, ID, valid))
        .isEqualTo(HexFormat.of().formatHex(valid.getBytes(UTF_8)));
    assertThatThrownBy(() -> encode(schema, ID, "{\"homes\":[{\"zip\":\"1\"}]}"))
        .hasMessage(".value.homes[0].zip: string found, integer expected");
    assertThatThrownBy(() -> encode(schema, ID, "{\"homes\":[{}]}"))
        .hasMessageContainingAll(".value.homes[0]: ", "zip");
  }

  @ParameterizedTest
  @CsvSource({"$ref", "$schema"})
  void jsonSchemaWithAUrl_isRejectedWithoutARequest(String keyword) throws IOException {
    try (FakeRegistry server = new FakeRegistry()) {
      String url = server.url() + "/schemas/ids/1";
      SchemaText schema = new SchemaText("JSON", "{\"" + keyword + "\":\"" + url + "\"}", Map.of());
      assertThatThrownBy(() -> encode(schema, ID, "{}"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(url);
      assertThat(server.requests).hasValue(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "http://json-schema.org/schema#",
    "https://json-schema.org/schema",
    "http://json-schema.org/draft-04/schema",
    "https://json-schema.org/draft-07/schema",
    "http://json-schema.org/draft/2020-12/schema#"
  })
  void jsonSchemaOfAnyDialectSpelling_validates(String dialect) throws IOException {
    SchemaText schema =
        new SchemaText("JSON", "{\"$schema\":\"" + dialect + "\",\"type\":\"object\"}", Map.of());
    assertThat(encode(schema, ID, "{}")).isEqualTo("7b7d");
    assertThatThrownBy(() -> encode(schema, ID, "1")).hasMessageContaining("object expected");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [{"type":"bytes","logicalType":"decimal","precision":1},"string"] | 00027f
          [{"type":"string","logicalType":"uuid"},"bytes"] | 000861626364
          """)
  void invalidLogicalValueThatFitsAnotherBranch_isDecodedOnlyWithTags(String type, String hex)
      throws IOException {
    byte[] data = Bytes.concat(ID, HexFormat.of().parseHex(hex));
    assertThatThrownBy(() -> decode(avro(type), data, value(ID), false))
        .hasMessageContaining("--tag-unions");
    assertThat(decode(avro(type), data, value(ID), true)).startsWith("{");
  }

  @Test
  void invalidUuidThatFitsNoOtherBranch_isDecodedButNotEncoded() throws IOException {
    SchemaText schema = avro("[{\"type\":\"string\",\"logicalType\":\"uuid\"},\"int\"]");
    assertThat(decode(schema, Bytes.concat(ID, new byte[2]), value(ID), false)).isEqualTo("\"\"");
    assertThatThrownBy(() -> encode(schema, ID, "\"\"")).isInstanceOf(EncodingException.class);
  }

  @Test
  void jsonPayload_isDecodedFromUtf16ButNotFromInvalidUtf8() throws IOException {
    SchemaText schema = new SchemaText("JSON", "{}", Map.of());
    byte[] utf16 = Bytes.concat(ID, HexFormat.of().parseHex("feff002200e90022"));
    byte[] overlong = Bytes.concat(ID, HexFormat.of().parseHex("22c0af22"));
    assertThat(decode(schema, utf16, value(ID), false)).isEqualTo("\"é\"");
    assertThatThrownBy(() -> decode(schema, overlong, value(ID), false))
        .hasMessageContaining("UTF-8");
  }

  @Test
  void jsonSchemaThatOnlyRefersToItself_isRejected() {
    SchemaText schema = new SchemaText("JSON", "{\"$ref\":\"#\"}", Map.of());
    assertThatThrownBy(() -> encode(schema, ID, "{}")).hasMessageContaining("nested too deeply");
  }

  private static Message message(Descriptor type, Random random, int depth) {
    Message.Builder message = DynamicMessage.newBuilder(type);
    if (type.getName().matches("Timestamp|Duration")) {
      int sign = type.getName().equals("Duration") && random.nextBoolean() ? -1 : 1;
      message.setField(type.findFieldByNumber(1), sign * random.nextLong(1L << random.nextInt(36)));
      return message
          .setField(type.findFieldByNumber(2), sign * random.nextInt(1_000_000_000))
          .build();
    }
    for (FieldDescriptor field : type.getFields()) {
      boolean recursive = field.getName().matches("children|next");
      if (type.getOptions().getMapEntry() || (random.nextBoolean() && !(recursive && depth <= 0))) {
        if (!field.isRepeated()) {
          message.setField(field, fieldValue(field, random, depth));
        }
        for (int i = field.isMapField() ? 1 : field.isRepeated() ? 3 : 0; i > 0; i--) {
          message.addRepeatedField(field, fieldValue(field, random, depth));
        }
      }
    }
    if (type.getName().equals("All") && random.nextInt(4) == 0) {
      message.setUnknownFields(
          UnknownFieldSet.newBuilder().mergeVarintField(99, random.nextInt()).build());
    }
    return message.build();
  }

  private static Object fieldValue(FieldDescriptor field, Random random, int depth) {
    long bits = random.nextLong() >> random.nextInt(64);
    return switch (field.getJavaType()) {
      case INT -> (int) bits;
      case LONG -> bits;
      case FLOAT ->
          Float.isNaN(Float.intBitsToFloat((int) bits))
              ? Float.NaN
              : Float.intBitsToFloat((int) bits);
      case DOUBLE ->
          Double.isNaN(Double.longBitsToDouble(bits)) ? -0.0 : Double.longBitsToDouble(bits);
      case BOOLEAN -> bits > 0;
      case STRING -> "é\n" + bits;
      case BYTE_STRING -> ByteString.copyFrom(Longs.toByteArray(bits));
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(3));
      case MESSAGE -> message(field.getMessageType(), random, depth - 1);
    };
  }

  private static SchemaText avro(String text) {
    return new SchemaText("AVRO", text, Map.of());
  }

  private static Framing value(byte[] prefix) {
    return new Framing(prefix, List.of(), false, false);
  }

  private static DocumentNode document(String json, boolean trustNumbers) {
    return DocumentNode.root(
        "value", JsonParser.parseString(json), new DocumentNode.Options(trustNumbers, false));
  }

  /** Returns the bytes after the schema ID in hexadecimal. */
  private static String encode(SchemaText schema, byte[] prefix, String json) throws IOException {
    byte[] data = new RecordEncoder(schema, value(prefix)).encode(document(json, false), null);
    assertThat(data).startsWith(prefix);
    return HexFormat.of().formatHex(data, ID.length, data.length);
  }

  private static String decode(SchemaText schema, byte[] data, Framing framing, boolean tagUnions)
      throws IOException {
    FramedPayload frame =
        FramedPayload.of(data, framing.headers(), framing.isKey(), ApicurioIds.NONE).orElseThrow();
    return new String(
        DocumentWriter.convert(schema.reader(), frame, tagUnions, false).json(), UTF_8);
  }
}
