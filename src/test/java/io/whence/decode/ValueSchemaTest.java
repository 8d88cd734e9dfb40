package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.whence.v1.ExportRecordsRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests decoding with schemas that are given as text. Single quotes stand for double quotes. */
class ValueSchemaTest {
  private static final String EVENT =
      """
      [{'type':'record','name':'a.Frozen','fields':[{'name':'id','type':['null','int']}]},
       {'type':'record','name':'a.Closed','fields':[{'name':'id','type':['null','int']}]},
       'null', 'long']
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          000202 | {'id':1} | {'a.Frozen':{'id':1}}
          020202 | {'id':1} | {'a.Closed':{'id':1}}
          04     | null     | null
          0654   | 42       | {'long':42}
          """)
  void union_namesItsBranchOnlyOnRequestAndIfThereIsAChoice(String hex, String plain, String tagged)
      throws IOException {
    RecordDecoder decoder = decoder(EVENT, "");
    assertThat(decode(decoder, hex)).isEqualTo(plain);
    assertThat(decode(decoder.withTaggedUnions(true), hex)).isEqualTo(tagged);
  }

  @Test
  void eventTimePointer_ignoresUnionTags() throws IOException {
    Optional<RecordDecoder> decoder = Optional.of(decoder(EVENT, "").withTaggedUnions(true));
    assertThat(
            new EventTimeExtractor("t", EventTimeSpec.parse("value:/id,unit=s"), decoder)
                .extract(null, new byte[] {2, 2, 2}, List.of()))
        .isEqualTo(new EventTime.Found(1_000));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'bytes'                                                      |     | 0401ff       | 'Af8='
          /* a */ {'type':'int'}                                       |     | 54           | 42
          message A { required int32 a = 1; optional int32 b = 2 [default = 5]; } | | 0801  | {'a':1}
          message A { optional group Item = 1 { optional int32 n = 2; } }    |   | 0b10070c | {'item':{'n':7}}
          syntax='proto3'; package p; message A { message B { sint32 n = 1; } } | B | 0801  | {'n':-1}
          syntax='proto3'; package p; message A {} message B { A a = 1; }    | p.B | 0a00   | {'a':{}}
          syntax='proto3'; message A { map<string, E> m_x = 1; enum E { X = 0; Y = 1; } } | | 0a050a01611001 | {'m_x':{'a':'Y'}}
          syntax='proto3'; message A { repeated MEntry m = 1; message MEntry { option map_entry = true; int32 key = 1; bool value = 2; } } | | 0a0408011001 | {'m':{'1':true}}
          syntax='proto3'; import 'validate.proto'; option java_multiple_files = true; message A { option (x) = { y: [1, 2] }; int32 a = 1 [(v.r).int32 = {gt: 0}]; reserved 2; } | | 0801 | {'a':1}
          syntax='proto3'; message A { optional int32 z = 3; oneof o { int32 y = 2; } int32 x = 1; } | | 10001800 | {'z':0,'y':0,'x':0}
          """)
  void unframedValue_isDecodedWithTheSchema(String schema, String type, String hex, String json)
      throws IOException {
    assertThat(decode(decoder(schema, type == null ? "" : type), hex)).isEqualTo(json);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ` `                                              |   | empty
          {'type':'object','properties':{}}                |   | JSON Schema
          {'type':'record'                                 |   | invalid
          {'type':'Record','name':'A','fields':[]}         |   | top-level type is unknown
          {'type':'array','items':'a.Money'}               |   | a.Money
          'int'                                            | A | only Protobuf
          message A {} message B {}                        |   | not specified; the schema has A, B
          message A {}                                     | C | unknown or ambiguous
          enum E { X = 0; }                                |   | no message type
          message A { optional int32 = 1; }                |   | schema:1:
          import 'b.proto'; message A { optional B b = 1; } |  | Missing imports: b.proto
          edition = '2023'; message A { int32 a = 1; }     |   | edition
          """)
  void unusableSchema_isRejectedWithTheCause(String schema, String type, String message) {
    assertThatIOException()
        .isThrownBy(() -> decoder(schema, type == null ? "" : type))
        .withMessageContaining(message);
  }

  @Test
  void deeplyNestedOrCyclicProtoFiles_areRejected() {
    String nested = "message A {".repeat(30_000) + "}".repeat(30_000);
    assertThat(ValueSchema.imports(nested)).isEmpty();
    assertThatIOException().isThrownBy(() -> decoder(nested, ""));
    String cyclic = "import 'a.proto'; message A { optional B b = 1; }";
    assertThatIOException()
        .isThrownBy(() -> ValueSchema.parse(cyclic, Map.of("a.proto", cyclic), ""));
  }

  @Test
  void topicWithFramedAndUnframedValues_usesTheRegistryOnlyWhereItDecodes() throws IOException {
    ValueSchema schema =
        ValueSchema.parse("{\"type\":\"fixed\",\"name\":\"F\",\"size\":6}", Map.of(), "");
    try (FakeRegistry registry = new FakeRegistry()) {
      registry.registerAvro(100, "\"int\"");
      RecordDecoder decoder =
          new RecordDecoder(
                  RegistrySettings.of(Optional.of(registry.url()), Map.of()).orElseThrow())
              .withValueSchema(() -> schema);

      assertThat(decode(decoder, "000000006454")).isEqualTo("42");
      assertThat(decode(decoder, "000000006554")).isEqualTo("'AAAAAGVU'");
      assertThat(decode(decoder, "0000000065")).contains("supplied schema", "does not have it");
      assertThat(decoder.decodeKey("t", "abcdef".getBytes(UTF_8), List.of())).isEmpty();
    }
    assertThat(decode(decoder("'int'", ""), "000000006454")).contains("needs a registry");
  }

  @Test
  void whenceProtoFiles_parseToTheSameFieldsAsWithProtoc() throws IOException {
    Map<String, String> imports = new HashMap<>();
    try (Stream<Path> files = Files.list(Path.of("proto/whence/v1"))) {
      for (Path file : files.toList()) {
        imports.put("whence/v1/" + file.getFileName(), Files.readString(file));
      }
    }
    ProtobufFiles parsed = new ProtobufFiles("message Unused {}", imports);

    assertThat(ExportRecordsRequest.getDescriptor().getFile().getDependencies())
        .flatMap(file -> file.getMessageTypes())
        .hasSizeGreaterThan(30)
        .allSatisfy(
            type ->
                assertThat(fields(parsed.message(type.getFullName()).orElseThrow()))
                    .isEqualTo(fields(type)));
  }

  private static List<?> fields(Descriptor type) {
    return type.getFields().stream()
        .map(
            field ->
                List.of(
                    field.getFullName(),
                    field.getNumber(),
                    field.getType() == FieldDescriptor.Type.MESSAGE
                        ? field.getMessageType().getFullName()
                        : field.getType(),
                    field.isRepeated(),
                    field.isMapField(),
                    field.isPacked(),
                    field.hasPresence()))
        .toList();
  }

  private static RecordDecoder decoder(String schema, String type) throws IOException {
    ValueSchema parsed = ValueSchema.parse(schema.replace('\'', '"'), Map.of(), type);
    return RecordDecoder.withoutRegistry().withValueSchema(() -> parsed);
  }

  private static String decode(RecordDecoder decoder, String hex) {
    Decoded decoded =
        decoder.decodeValue("t", HexFormat.of().parseHex(hex), List.of()).orElseThrow();
    return decoded.json() == null
        ? decoded.error()
        : new String(decoded.json(), UTF_8).replace('"', '\'');
  }

  @Test
  void longScopeThatWouldMultiplyTheSchemasSize_isRejected() {
    String scope = "n".repeat(250_000);
    for (String text :
        List.of(
            "syntax = \"proto3\"; package " + scope + "; message M { int32 a = 1; }",
            "syntax = \"proto3\"; message " + scope + " { int32 a = 1; }",
            "{\"type\": \"record\", \"name\": \"R\", \"namespace\": \""
                + scope
                + "\", \"fields\": []}")) {
      assertThatThrownBy(() -> ValueSchema.parse(text, Map.of(), ""))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("exceeds 255 characters");
    }
  }
}
