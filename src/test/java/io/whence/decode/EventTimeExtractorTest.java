package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Longs;
import com.google.gson.JsonObject;
import io.whence.decode.EventTime.Found;
import io.whence.decode.EventTime.Unusable;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord.Header;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventTimeExtractorTest {
  /** 2024-03-09T02:00:00.123Z. */
  private static final long TIME = 1_709_949_600_123L;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1709949600123                      |                     | 1709949600123
          "1709949600123"                    |                     | 1709949600123
          1.709949600123E12                  |                     | 1709949600123
          1709949600.1239                    | ,unit=s             | 1709949600123
          1709949600                         | ,unit=s             | 1709949600000
          1709949600123999                   | ,unit=us            | 1709949600123
          "1709949600123999999"              | ,unit=ns            | 1709949600123
          86400000                           | ,unit=ms            | 86400000
          "2024-03-09T02:00:00.123999Z"      |                     | 1709949600123
          "2024-03-09 10:00:00,123+08"       |                     | 1709949600123
          "2024-03-08T20:30:00.123-0530"     | ,zone=Asia/Tokyo    | 1709949600123
          "2024-03-09T03:00+01:00[Europe/Paris]" |                 | 1709949600000
          "2024-03-09T11:00:00.123"          | ,zone=Asia/Tokyo    | 1709949600123
          "2024-03-09"                       | ,zone=-02:00        | 1709949600000
          "2024-03-09 02:00:00.123 UTC"      |                     | 1709949600123
          "Sat, 09 Mar 2024 02:00:00 GMT"    |                     | 1709949600000
          "09/Mar/2024:10:00:00 +0800"       |                     | 1709949600000
          "2024-03-09 03:00:00.123 +0100 CET" |                    | 1709949600123
          "Sat Mar 09 2024 10:00:00 GMT+0800 (China Standard Time)" | | 1709949600000
          "20240309T020000Z"                 |                     | 1709949600000
          "2024-03-09T03:00[Europe/Paris]"   |                     | 1709949600000
          "Sat Mar 09 03:00:00 CET 2024"     | ,zone=Europe/Berlin | 1709949600000
          "2024/03/09 11:00:00"              | ,zone=Asia/Tokyo    | 1709949600000
          "Mar 9, 2024, 2:00:00 AM"          | ,zone=UTC           | 1709949600000
          "1,709,949,600,123"                |                     | 1709949600123
          "@1709949600"                      |                     | 1709949600000
          "1,709,949,600"                    |                     | NEEDS_UNIT
          "2024/03/09 11:00:00"              |                     | NEEDS_ZONE
          "Sat Mar 09 03:00:00 CST 2024"     | ,zone=Europe/Berlin | NOT_A_TIME
          "2024/10/27 02:30:00"              | ,zone=Europe/Berlin | AMBIGUOUS
          "yesterday 15:00 UTC"              |                     | NOT_A_TIME
          "in 1h"                            |                     | NOT_A_TIME
          "2h ago"                           |                     | NOT_A_TIME
          "now"                              |                     | NOT_A_TIME
          "@99999999999999999999999"         |                     | NEEDS_UNIT
          1709949600                         |                     | NEEDS_UNIT
          1709949600123456                   |                     | NEEDS_UNIT
          20240309020000                     |                     | NEEDS_UNIT
          "2024-03-09T02:00:00"              |                     | NEEDS_ZONE
          "2024-03-09"                       |                     | NEEDS_ZONE
          "2024-10-27T02:30:00"              | ,zone=Europe/Berlin | AMBIGUOUS
          "2024-03-31T02:30:00"              | ,zone=Europe/Berlin | AMBIGUOUS
          1709949600123                      | ,unit=s             | OUT_OF_RANGE
          9223372036854775807                | ,unit=s             | OUT_OF_RANGE
          -9223372036854775808               | ,unit=s             | OUT_OF_RANGE
          99999999999999999999999            | ,unit=ns            | OUT_OF_RANGE
          "0001-01-01T00:00:00Z"             |                     | OUT_OF_RANGE
          0                                  | ,unit=s             | MISSING
          null                               |                     | MISSING
          ""                                 |                     | MISSING
          "2024-02-30T00:00:00Z"             |                     | NOT_A_TIME
          "03/09/2024"                       | ,zone=UTC           | NOT_A_TIME
          1e999999999                        | ,unit=s             | NOT_A_TIME
          [1709949600123]                    |                     | NOT_A_TIME
          true                               |                     | NOT_A_TIME
          """)
  void jsonTimeField_isConvertedToEpochMsOrReportedAsUnusable(
      String field, String options, String expected) {
    String spec = "value:/t" + (options == null ? "" : options);
    assertThat(value(spec, "{\"t\":" + field + "}"))
        .isEqualTo(
            Character.isDigit(expected.charAt(0))
                ? new Found(Long.parseLong(expected))
                : Unusable.valueOf(expected));
  }

  @Test
  void jsonPointer_handlesArraysAndEscapesAndIgnoresSameNameAtOtherPaths() {
    String json = "{\"x\":{\"t\":1,\"n\":NaN},\"a/b\":[{\"t\":2},{\"t\":" + TIME + "}]}";
    assertThat(value("value:/a~1b/1/t", json)).isEqualTo(new Found(TIME));
    assertThat(List.of("/t", "/a~1b/2/t", "/a~1b/t", "/x/t/t"))
        .allMatch(pointer -> value("value:" + pointer, json) == Unusable.MISSING);
    assertThat(extractor("key:/a~1b/1/t").extract(json.getBytes(UTF_8), null, List.of()))
        .isEqualTo(new Found(TIME));
  }

  @Test
  void jsonTruncatedInsideTimestampValue_isReportedAsUndecodable() {
    assertThat(value("value:/t,unit=s", "{\"t\":170994")).isEqualTo(Unusable.UNDECODABLE);
  }

  @Test
  void extractFromCorruptJson_neverThrows() {
    Random random = Seeds.random();
    byte[] valid = "{\"a\":[1,{\"t\":\"2024-03-09T02:00:00.1+01:00\"}],\"b\":2}".getBytes(UTF_8);
    EventTimeExtractor extractor = extractor("value:/a/1/t,unit=s,zone=UTC");
    int found = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = Arrays.copyOf(valid, 1 + random.nextInt(2 * valid.length));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      found += extractor.extract(null, bytes, List.of()) instanceof Found ? 1 : 0;
    }
    assertThat(found).isBetween(1, 19_999);
  }

  @Test
  void timestampInHeader_isParsedAsBinaryOrText_andLastDuplicateHeaderWins() {
    assertThat(header("header:t", "x".getBytes(UTF_8), Longs.toByteArray(TIME)))
        .isEqualTo(new Found(TIME));
    assertThat(header("header:t,unit=ns", Longs.toByteArray(4_000_000_000_000_000_000L)))
        .isEqualTo(new Found(4_000_000_000_000L));
    assertThat(header("header:t,unit=s", "86400000".getBytes(UTF_8)))
        .isEqualTo(new Found(86_400_000_000L));
    assertThat(header("header:t", "\"2024-03-09T02:00:00.123Z\"".getBytes(UTF_8)))
        .isEqualTo(new Found(TIME));
    assertThat(header("header:t", Longs.toByteArray(TIME / 1_000))).isEqualTo(Unusable.NEEDS_UNIT);
    assertThat(header("header:t,zone=Asia/Tokyo", "2024年3月9日 11:00:00.123".getBytes(UTF_8)))
        .isEqualTo(new Found(TIME));
    assertThat(header("header:other", Longs.toByteArray(TIME))).isEqualTo(Unusable.MISSING);
  }

  @Test
  void avroAndProtobufTimestampFields_areExtractedUsingSchemaRegistry() throws IOException {
    try (FakeRegistry registry = new FakeRegistry()) {
      Optional<RecordDecoder> decoder =
          RegistrySettings.of(Optional.of(registry.url()), Map.of()).map(RecordDecoder::new);
      registry.failure = 503;
      assertThatThrownBy(() -> fixture("protobuf", "value:/placed_at", decoder))
          .isInstanceOfSatisfying(
              WhenceException.class,
              e -> assertThat(e.reason()).isEqualTo(ErrorReason.REGISTRY_UNAVAILABLE));
      registry.failure = 0;

      String avro = "avro-logical-types";
      assertThat(fixture("protobuf", "value:/placed_at", decoder)).isEqualTo(new Found(TIME));
      assertThat(fixture(avro, "value:/at", decoder)).isEqualTo(new Found(TIME));
      assertThat(fixture(avro, "value:/local", decoder)).isEqualTo(Unusable.NEEDS_ZONE);
      assertThat(fixture(avro, "value:/local,zone=UTC", decoder)).isEqualTo(new Found(TIME + 877));
      assertThat(fixture(avro, "value:/before_1970", decoder)).isEqualTo(Unusable.OUT_OF_RANGE);
      assertThat(fixture(avro, "value:/at", Optional.empty())).isEqualTo(Unusable.NEEDS_REGISTRY);
    }
  }

  @Test
  void failedSchemaRegistryRequest_backsOffForFourTimesTheRequestDuration() {
    AtomicLong nanos = new AtomicLong();
    AtomicInteger requests = new AtomicInteger();
    RegistryBackoff registry =
        new RegistryBackoff(
            path -> {
              requests.incrementAndGet();
              nanos.addAndGet(10);
              throw WhenceException.of(ErrorReason.REGISTRY_UNAVAILABLE, "timed out");
            },
            nanos::get);
    for (long now : new long[] {0, 49, 50}) {
      nanos.set(now);
      assertThatThrownBy(() -> registry.apply("/")).hasMessageContaining("timed out");
      assertThat(requests).hasValue(now < 50 ? 1 : 2);
    }
  }

  @Test
  void schemaRegistryOutage_servesCachedSchemasAndFailsForUncachedSchemas() {
    JsonObject schema = new JsonObject();
    AtomicInteger requests = new AtomicInteger();
    RegistryBackoff registry =
        new RegistryBackoff(
            path -> {
              if (requests.getAndIncrement() > 0) {
                throw WhenceException.of(ErrorReason.REGISTRY_UNAVAILABLE, "timed out");
              }
              return Optional.of(schema);
            },
            () -> 0);

    assertThat(registry.apply("/schemas/ids/1")).containsSame(schema);
    assertThat(registry.apply("/schemas/ids/1")).containsSame(schema);
    assertThat(requests).hasValue(2);
    assertThatThrownBy(() -> registry.apply("/schemas/ids/2")).hasMessageContaining("timed out");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          source.ts_ms             | expected header:NAME
          header:                  | expected header:NAME
          header:,unit=s           | header name is empty
          value:source.ts_ms       | not a JSON Pointer
          value:/a~b               | not a JSON Pointer
          value:/t,unit=sec        | not s, ms, us or ns
          value:/t,unit=s,unit=ms  | unknown or repeated
          value:/t,tz=UTC          | unknown or repeated
          value:/t;unit=s          | separate options with commas
          value:/t,zone=CST        | abbreviations are ambiguous
          """)
  void invalidEventTimeSpec_isRejectedWithHelpfulMessage(String spec, String message) {
    assertThatThrownBy(() -> EventTimeSpec.parse(spec))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void parsedEventTimeSpec_toStringReturnsCanonicalForm() {
    assertThat(EventTimeSpec.parse(" value:/a,b, zone=europe/berlin, unit=us "))
        .hasToString("value:/a,b,unit=us,zone=Europe/Berlin");
  }

  private static EventTimeExtractor extractor(String spec) {
    return new EventTimeExtractor("t", EventTimeSpec.parse(spec), Optional.empty());
  }

  private static EventTime value(String spec, String json) {
    return extractor(spec).extract(null, json.getBytes(UTF_8), List.of());
  }

  private static EventTime header(String spec, byte[]... values) {
    return extractor(spec)
        .extract(null, null, Arrays.stream(values).map(value -> new Header("t", value)).toList());
  }

  private static EventTime fixture(String name, String spec, Optional<RecordDecoder> decoder) {
    RegistryFixtures.Sample sample = RegistryFixtures.named(name);
    return new EventTimeExtractor("t", EventTimeSpec.parse(spec), decoder)
        .extract(null, sample.bytes(), sample.recordHeaders());
  }
}
