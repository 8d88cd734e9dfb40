package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.primitives.Bytes;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.junit.jupiter.api.Test;

/**
 * Decodes and encodes payloads that a careless producer could write. The format's own library must
 * read the same content from the copy, unless one of the steps reports an error.
 */
class RoundTripTest {
  private static final byte[] ID = {0, 0, 0, 0, 7};
  private static final String PROTO =
      """
      syntax = "proto2";
      import "google/protobuf/struct.proto";
      import "google/protobuf/wrappers.proto";
      message M {
        enum E { A = 0; B = 1; }
        optional TEXT text = 1; repeated TEXT texts = 2; map<int32, E> states = 3;
        optional google.protobuf.Value any = 4; optional google.protobuf.Int32Value wrapped = 5;
        optional M next = 6; repeated E list = 7; map<int32, TEXT> names = 8;
        oneof choice { TEXT card = 9; double amount = 10; }
      }
      """;

  /** Valid encodings of each field of M. */
  private static final List<String> FIELDS =
      List.of(
          "0a0463616665",
          "1202c3a9",
          "1a0408011001",
          "220911000000000000e07f",
          "2a020805",
          "32050a03efbfbd",
          "3801",
          "42050801120161",
          "4a0162",
          "510000000000000080");

  private final Random random = Seeds.random();

  @Test
  void mutatedProtobuf_keepsItsContentOrFails() throws IOException {
    Codec codec = new Codec(protobuf("string"), Bytes.concat(ID, new byte[1]));
    // Reading strings as bytes keeps the parser from hiding a replaced character.
    var oracle = protobuf("bytes").protobuf().message(List.of(0));
    int copied = 0;
    for (int i = 0; i < 10_000; i++) {
      String fields =
          String.join("", FIELDS.stream().filter(unused -> random.nextInt(3) == 0).toList());
      byte[] payload = mutate(HexFormat.of().parseHex(fields));
      Optional<byte[]> copy = codec.copy(payload, false);
      if (copy.isPresent()) {
        copied++;
        assertThat(DynamicMessage.parseFrom(oracle, copy.get()))
            .as(HexFormat.of().formatHex(payload))
            .isEqualTo(DynamicMessage.parseFrom(oracle, payload));
      }
    }
    assertThat(copied).isBetween(2_000, 9_000);
  }

  @Test
  void protobufValueWithoutAJsonForm_fails() throws IOException {
    Codec codec = new Codec(protobuf("string"), Bytes.concat(ID, new byte[1]));
    for (String payload : List.of("2200", "22020801", "220911000000000000f87f")) {
      assertThat(codec.copy(HexFormat.of().parseHex(payload), false)).as(payload).isEmpty();
    }
  }

  @Test
  void mutatedAvro_keepsItsContentOrFails() throws IOException {
    RandomAvro avro = new RandomAvro(random);
    int copied = 0;
    for (int i = 0; i < 3_000; i++) {
      Schema type =
          Schema.createRecord(
              "Root", null, "shop", false, List.of(new Schema.Field("f", avro.schema(2))));
      byte[] payload = mutate(avro.data(type));
      Optional<byte[]> copy =
          new Codec(new SchemaText("AVRO", type.toString(), Map.of()), ID)
              .copy(payload, random.nextBoolean());
      if (copy.isPresent()) {
        copied++;
        assertThat(content(type, read(type, copy.get())))
            .as("%s %s", type, HexFormat.of().formatHex(payload))
            .isEqualTo(content(type, read(type, payload)));
      }
    }
    assertThat(copied).isBetween(600, 2_700);
  }

  private static Object read(Schema type, byte[] payload) throws IOException {
    return new GenericDatumReader<>(type)
        .read(null, DecoderFactory.get().binaryDecoder(payload, null));
  }

  /** Converts a datum so that equality compares union branches, and decimals by value. */
  private static Object content(Schema type, Object datum) {
    return switch (type.getType()) {
      case RECORD ->
          type.getFields().stream()
              .map(field -> content(field.schema(), ((GenericRecord) datum).get(field.pos())))
              .toList();
      case ARRAY ->
          ((List<?>) datum).stream().map(item -> content(type.getElementType(), item)).toList();
      case MAP ->
          Maps.transformValues((Map<?, ?>) datum, item -> content(type.getValueType(), item));
      case UNION -> {
        int branch = GenericData.get().resolveUnion(type, datum);
        yield Arrays.asList(branch, content(type.getTypes().get(branch), datum));
      }
      case BYTES -> {
        byte[] bytes = ByteString.copyFrom((ByteBuffer) datum).toByteArray();
        yield type.getLogicalType() == null
            ? Bytes.asList(bytes)
            : bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes);
      }
      default -> datum;
    };
  }

  private byte[] mutate(byte[] payload) {
    if (payload.length > 0) {
      payload[random.nextInt(payload.length)] ^= (byte) (1 << random.nextInt(8));
    }
    return payload;
  }

  private static SchemaText protobuf(String textType) {
    return new SchemaText("PROTOBUF", PROTO.replace("TEXT", textType), Map.of());
  }

  private static final class Codec {
    private final PayloadReader reader;
    private final RecordEncoder encoder;
    private final byte[] prefix;

    Codec(SchemaText schema, byte[] prefix) throws IOException {
      this.prefix = prefix;
      reader = schema.reader();
      encoder =
          new RecordEncoder(schema, new RecordEncoder.Framing(prefix, List.of(), false, false));
    }

    Optional<byte[]> copy(byte[] payload, boolean tagged) {
      String json;
      try {
        FramedPayload frame =
            FramedPayload.of(Bytes.concat(prefix, payload), List.of(), false, ApicurioIds.NONE)
                .orElseThrow();
        json = new String(DocumentWriter.convert(reader, frame, tagged, false).json(), UTF_8);
      } catch (IOException | RuntimeException undecodable) {
        return Optional.empty();
      }
      try {
        byte[] copy =
            encoder.encode(
                DocumentNode.root(
                    "value", JsonParser.parseString(json), new DocumentNode.Options(true, tagged)),
                null);
        return Optional.of(Arrays.copyOfRange(copy, prefix.length, copy.length));
      } catch (EncodingException rejected) {
        return Optional.empty();
      }
    }
  }
}
