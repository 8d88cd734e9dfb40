package io.whence.decode;

import static io.whence.decode.FakeRegistry.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Longs;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.decode.FakeRegistry.Profile;
import io.whence.decode.RegistryFixtures.Sample;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord.Header;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the differences between registry products, as {@link FakeRegistry} imitates them. */
class RegistryProfilesTest {
  private static final String USER = record("User", "name", "\"string\"", "age", "\"int\"");
  private static final String PAYMENT =
      record("Payment", "account", "\"string\"", "cents", "\"int\"");

  /** The Avro string "a-1" and the integer 42. */
  private static final String PAYLOAD = "06612d3154";

  private static final String AS_USER = "{\"name\":\"a-1\",\"age\":42}";
  private static final String AS_PAYMENT = "{\"account\":\"a-1\",\"cents\":42}";
  private static final String ID_100 = "0000000064";
  private static final String LONG_ID_100 = "000000000000000064";

  private FakeRegistry registry;
  private RecordDecoder decoder;

  @AfterEach
  void stop() {
    registry.close();
  }

  @ParameterizedTest
  @EnumSource
  void recordsFromConfluentSerializers_decodeWithEveryRegistry(Profile profile) throws IOException {
    start(profile);
    for (Sample sample : RegistryFixtures.ALL.records()) {
      assertThat(JsonParser.parseString(text(sample.decode(decoder).orElseThrow())))
          .as(sample.name())
          .isEqualTo(JsonParser.parseString(sample.expected()));
    }
  }

  @Test
  void sameIdInTwoContexts_eachSubjectGetsItsOwnSchema() throws IOException {
    start(Profile.CONFLUENT);
    registry.registerAvro(100, USER);
    registry.registerInContext(".dc1", "linked-value", 100, schema("AVRO", PAYMENT));

    assertThat(decode("linked", ID_100 + PAYLOAD)).isEqualTo(AS_PAYMENT);
    assertThat(decode("local", ID_100 + PAYLOAD)).isEqualTo(AS_USER);
    assertThat(text(decoder.decodeKey("linked", hex(ID_100 + PAYLOAD), List.of()).orElseThrow()))
        .isEqualTo(AS_USER);
    assertThat(
            new EventTimeExtractor(
                    "linked", EventTimeSpec.parse("value:/cents,unit=s"), Optional.of(decoder))
                .extract(null, hex(ID_100 + PAYLOAD), List.of()))
        .isEqualTo(new EventTime.Found(42_000));
  }

  @Test
  void nestedReferences_areResolvedInTheContextOfTheSchema() throws IOException {
    start(Profile.CONFLUENT);
    registry.register(
        "/subjects/inner/versions/1", schema("AVRO", USER.replace("User", "Payment")));
    registry.registerInContext(".dc1", "inner", 98, schema("AVRO", PAYMENT));
    registry.registerInContext(
        ".dc1", "middle", 99, schema("AVRO", record("M", "p", "\"Payment\""), subject("inner")));
    registry.registerInContext(
        ".dc1", "t-value", 100, schema("AVRO", record("O", "m", "\"M\""), subject("middle")));

    assertThat(decode("t", ID_100 + PAYLOAD)).isEqualTo("{\"m\":{\"p\":" + AS_PAYMENT + "}}");
  }

  @ParameterizedTest
  @EnumSource
  void unusableSchemas_failOnlyTheirOwnRecords(Profile profile) throws IOException {
    start(profile);
    registry.registerAvro(100, USER);
    registry.register("/schemas/ids/101", schema("PROTOBUF", "message A { optional B b = 1; }"));
    registry.registerAvro(102, USER);
    registry.brokenPaths.add("/schemas/ids/102");
    registry.registerAvro(103, "x".repeat(RegistryClient.MAX_RESPONSE_BYTES));
    registry.register("/schemas/ids/104", schema("AVRO", "\"A\"", subject("deleted")));
    registry.register("/schemas/ids/105", schema("AVRO", "\"A\"", new JsonObject()));

    assertThat(decode("t", "000000006500")).contains("schema 101", "\"B\" is not defined");
    assertThat(decode("t", "0000000066")).contains("schema 102", "HTTP 500");
    assertThat(decode("t", "0000000067")).contains("schema 103", "exceeds");
    assertThat(decode("t", "0000000068")).contains("does not have its reference deleted");
    assertThat(decode("t", "0000000069")).contains("malformed");
    assertThat(decode("t", ID_100 + PAYLOAD)).isEqualTo(AS_USER);
  }

  @Test
  void indexingDecoder_waitsOutAnInternalErrorButNotAnInvalidSchema() throws IOException {
    start(Profile.KARAPACE);
    decoder = decoder.withBackoff();
    registry.register("/schemas/ids/101", schema("PROTOBUF", "message A {"));
    registry.registerAvro(100, USER);
    registry.brokenPaths.add("/schemas/ids/100");

    assertThat(decode("t", "000000006500")).contains("the schema is invalid");
    assertThatThrownBy(() -> decode("t", ID_100 + PAYLOAD))
        .isInstanceOf(WhenceException.class)
        .hasMessageContaining("HTTP 500");
  }

  @Test
  void textThatWireRejects_isRequestedAsADescriptor() throws IOException {
    start(Profile.CONFLUENT);
    JsonObject schema = schema("PROTOBUF", "edition = \"2099\";");
    schema.add(
        "serialized",
        RegistryFixtures.ALL.schemas().get("/subjects/customer.proto/versions/1").get("schema"));
    registry.register("/schemas/ids/100", schema);

    assertThat(decode("t", ID_100 + "000a0161")).isEqualTo("{\"name\":\"a\"}");
  }

  @Test
  void throttledRequest_isRetriedThreeTimes() throws IOException {
    start(Profile.CONFLUENT);
    registry.registerAvro(100, USER);
    registry.throttledRequests.set(4);
    assertThatThrownBy(() -> decode("t", ID_100 + PAYLOAD)).hasMessageContaining("HTTP 429");
    assertThat(registry.requests).hasValue(4);

    registry.retryAfter = "1";
    registry.throttledRequests.set(1);
    assertThat(decode("t", ID_100 + PAYLOAD)).isEqualTo(AS_USER);
  }

  @Test
  void binaryDataThatResemblesManyIds_causesFewRequestsAndDoesNotBlockRealIds() throws IOException {
    start(Profile.CONFLUENT);
    registry.registerAvro(100, USER);
    for (int i = 0; i < 1_000; i++) {
      assertThat(decode("t", "006162%04x".formatted(i))).startsWith("cannot decode");
    }

    // The bound allows for the limit being renewed on a slow machine.
    assertThat(registry.requests).hasValueBetween(64, 256);
    assertThat(decode("t", ID_100 + PAYLOAD)).isEqualTo(AS_USER);
  }

  @Test
  void apicurioFramings_distinguishGlobalIdsFromContentIds() throws IOException {
    startApicurio();
    Header global = new Header("apicurio.value.globalId", Longs.toByteArray(100));
    Header content = new Header("apicurio.value.contentId", Longs.toByteArray(100));

    assertThat(decode("t", PAYLOAD, global)).isEqualTo(AS_PAYMENT);
    assertThat(decode("t", PAYLOAD, content)).isEqualTo(AS_USER);
    assertThat(decode("t", LONG_ID_100 + PAYLOAD)).isEqualTo(AS_PAYMENT);
    assertThat(decode("t", ID_100 + PAYLOAD)).isEqualTo(AS_USER);
    assertThat(decode("t", "0080808001", global)).isEqualTo("{\"account\":\"\",\"cents\":1048576}");
    assertThat(decode("t", "000000000000000065")).contains("global ID 101", "does not have it");
    assertThat(decode("t", PAYLOAD, new Header(global.key(), hex("64")))).contains("malformed");
    assertThat(decode("t", "7b207d", global, header("apicurio.value.encoding", "JSON")))
        .isEqualTo("{}");
  }

  @ParameterizedTest
  @CsvSource({"globalId, account", "contentId, name"})
  void useIdSetting_appliesToBothPrefixes(String setting, String field) throws IOException {
    startApicurio();
    String nativeUrl = registry.url().replace("ccompat/v7", "registry/v3");
    decoder = decoder(nativeUrl, Map.of("apicurio.registry.use-id", setting));

    assertThat(decode("t", LONG_ID_100 + PAYLOAD)).startsWith("{\"" + field);
    assertThat(decode("t", ID_100 + PAYLOAD)).startsWith("{\"" + field);
  }

  @Test
  void apicurioProtobuf_findsTheTypeByItsNameAndLoadsReferences() throws IOException {
    start(Profile.APICURIO);
    String text = "syntax = 'proto3'; import 'n.proto'; message A {} message B { N n = 1; }";
    JsonObject reference =
        JsonParser.parseString("{'name':'n.proto','artifactId':'n','version':'1.0','groupId':null}")
            .getAsJsonObject();
    registry.register("/ids/globalIds/100", schema("PROTOBUF", text, reference));
    registry.register(
        "/groups/default/artifacts/n/versions/1.0",
        schema("PROTOBUF", "syntax = 'proto3'; message N { int32 i = 1; }"));
    Header global = new Header("apicurio.value.globalId", Longs.toByteArray(100));
    String typeName = "030a0142";
    String payload = "0a020807";

    assertThat(
            List.of(
                decode("t", LONG_ID_100 + typeName + payload),
                decode("t", LONG_ID_100 + "0202" + typeName + payload),
                decode("t", typeName + payload, global),
                decode("t", payload, global, header("apicurio.protobuf.type", "B"))))
        .containsOnly("{\"n\":{\"i\":7}}");
    assertThat(decode("t", payload, global)).contains("not specified; the schema has A, B");
    assertThat(decoder.decodeValue("t", hex(LONG_ID_100 + typeName), List.of()).orElseThrow())
        .extracting(Decoded::messageType, Decoded::prefixLength)
        .containsExactly("B", 13);
  }

  @Test
  void eightByteIdInApicurio3_isDecodedOnlyIfItHasOneReading() throws IOException {
    startApicurio();
    registry.apicurioVersion = "3.0.6";
    registry.register("/ids/contentIds/101", schema("AVRO", PAYMENT));
    registry.register("/ids/contentIds/102", schema("AVRO", PAYMENT));
    registry.register("/ids/globalIds/102", schema("AVRO", "\"int\""));
    registry.register("/ids/contentIds/103", schema("AVRO", PAYMENT));
    registry.register("/ids/globalIds/103", schema("AVRO", PAYMENT));
    registry.register("/ids/globalIds/104", schema("AVRO", PAYMENT));

    assertThat(decode("t", LONG_ID_100 + PAYLOAD)).contains("apicurio.registry.use-id");
    for (int id = 101; id <= 104; id++) {
      assertThat(decode("t", "%018x".formatted(id) + PAYLOAD)).isEqualTo(AS_PAYMENT);
    }
    assertThatThrownBy(() -> schemaForEncoding(102)).hasMessageContaining("use-id");
    assertThat(List.of(schemaForEncoding(101), schemaForEncoding(103), schemaForEncoding(104)))
        .containsOnly(PAYMENT);
  }

  @ParameterizedTest
  @CsvSource({"contentIds", "globalIds"})
  void apicurioReferenceOutsideTheDefaultGroup_isLoadedFromItsGroup(String ids) throws IOException {
    startApicurio();
    String text = record("O", "p", "\"Payment\"");
    JsonObject reference =
        JsonParser.parseString("{'name':'p','artifactId':'p','version':'1','groupId':'shop'}")
            .getAsJsonObject();
    registry.register("/schemas/ids/100", schema("AVRO", text, subject("p")));
    registry.register("/ids/" + ids + "/100", schema("AVRO", text, reference));
    registry.register("/groups/shop/artifacts/p/versions/1", schema("AVRO", PAYMENT));
    registry.register("/subjects/p/versions/1", schema("AVRO", USER.replace("User", "Payment")));

    assertThat(decode("t", ID_100 + PAYLOAD)).isEqualTo("{\"p\":" + AS_PAYMENT + "}");
  }

  @Test
  void apicurioBehindAProxyThatHidesOptionalPaths_decodes() throws IOException {
    startApicurio();
    registry.hiddenPaths = Map.of("/system/info", 403, "/ids/contentIds/101", 503);
    registry.register(
        "/schemas/ids/101", schema("AVRO", record("O", "p", "\"Payment\""), subject("p")));
    registry.register("/subjects/p/versions/1", schema("AVRO", PAYMENT));

    assertThat(decode("t", LONG_ID_100 + PAYLOAD)).isEqualTo(AS_PAYMENT);
    assertThat(decode("t", "0000000065" + PAYLOAD)).isEqualTo("{\"p\":" + AS_PAYMENT + "}");
  }

  @Test
  void proto2StringInLatin1_failsToDecodeButKeepsItsEventTime() throws IOException {
    start(Profile.CONFLUENT);
    registry.register(
        "/schemas/ids/100",
        schema("PROTOBUF", "message A { optional string s = 1; optional int32 t = 2; }"));
    String value = ID_100 + "00" + "0a04636166e9" + "102a";
    var times =
        new EventTimeExtractor("t", EventTimeSpec.parse("value:/t,unit=s"), Optional.of(decoder));

    assertThat(decode("t", value)).endsWith("A.s is not valid UTF-8");
    assertThat(decode("t", ID_100 + "00" + "0a03efbfbd")).isEqualTo("{\"s\":\"\ufffd\"}");
    assertThat(times.extract(null, hex(value), List.of())).isEqualTo(new EventTime.Found(42_000));
  }

  @Test
  void framingThatTheRegistryCannotServe_isNamedInTheError() throws IOException {
    start(Profile.CONFLUENT);
    Header global = new Header("apicurio.value.globalId", Longs.toByteArray(100));

    assertThat(decode("t", "0080808001", global)).contains("Apicurio header", "/apis/ccompat/v7");
    assertThat(decoder.decodeValue("t", hex("7b7d"), List.of(global))).isEmpty();
    assertThat(decoder.decodeValue("t", hex(LONG_ID_100), List.of())).isEmpty();
    assertThat(decode("t", "0300b7b4a7f09c964e4aa687fb5de9ef0c63" + PAYLOAD))
        .contains("AWS Glue", "not supported");
    assertThat(decoder.decodeValue("t", hex("03" + "00".repeat(20)), List.of())).isEmpty();
  }

  private void start(Profile profile) throws IOException {
    registry = new FakeRegistry(profile);
    decoder = decoder(registry.url(), Map.of());
  }

  private void startApicurio() throws IOException {
    start(Profile.APICURIO);
    registry.registerAvro(100, USER);
    registry.register("/ids/contentIds/100", schema("AVRO", USER));
    registry.register("/ids/globalIds/100", schema("AVRO", PAYMENT));
  }

  private static RecordDecoder decoder(String url, Map<String, String> settings) {
    return new RecordDecoder(RegistrySettings.of(Optional.of(url), settings).orElseThrow());
  }

  /** Returns the JSON of a value, or the error. */
  private String decode(String topic, String value, Header... headers) {
    return text(decoder.decodeValue(topic, hex(value), List.of(headers)).orElseThrow());
  }

  private static String text(Decoded decoded) {
    return decoded.json() == null ? decoded.error() : new String(decoded.json(), UTF_8);
  }

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text);
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }

  private static JsonObject subject(String name) {
    return JsonParser.parseString("{'name':'%s','subject':'%1$s','version':1}".formatted(name))
        .getAsJsonObject();
  }

  private static String record(String name, String... namesAndTypes) {
    StringBuilder fields = new StringBuilder();
    for (int i = 0; i < namesAndTypes.length; i += 2) {
      fields.append(
          ",{\"name\":\"%s\",\"type\":%s}".formatted(namesAndTypes[i], namesAndTypes[i + 1]));
    }
    return "{\"type\":\"record\",\"name\":\"%s\",\"fields\":[%s]}"
        .formatted(name, fields.substring(1));
  }

  private String schemaForEncoding(int id) throws IOException {
    return decoder
        .schema(
            decoder.schemaId(hex("%018x".formatted(id)), List.of(), false).orElseThrow(),
            "t",
            false)
        .text();
  }
}
