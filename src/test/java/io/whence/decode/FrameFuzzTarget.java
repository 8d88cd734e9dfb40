package io.whence.decode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.Strictness;
import io.whence.fuzz.FuzzTarget;
import io.whence.record.SourceRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Decodes Schema Registry framing and payloads with the fixtures' schemas. An input is the length
 * of the schema header (0 for none), that header, and the value.
 */
public final class FrameFuzzTarget implements FuzzTarget {
  private static final Gson STRICT = new GsonBuilder().setStrictness(Strictness.STRICT).create();

  private final RecordDecoder decoder =
      new RecordDecoder(
          new SchemaCache(
              path ->
                  Optional.ofNullable(RegistryFixtures.ALL.schemas().get(path.split("\\?", 2)[0]))),
          ApicurioIds.NONE);

  @Override
  public List<byte[]> seeds() {
    return RegistryFixtures.ALL.records().stream()
        .map(
            sample -> {
              byte[] header =
                  sample.headers().isEmpty() ? new byte[0] : sample.recordHeaders().get(0).value();
              return Bytes.concat(new byte[] {(byte) header.length}, header, sample.bytes());
            })
        .toList();
  }

  @Override
  public boolean accepts(byte[] input) {
    if (input.length == 0) {
      return false;
    }
    int split = Math.min(input.length, 1 + Byte.toUnsignedInt(input[0]));
    List<SourceRecord.Header> headers =
        split == 1
            ? List.of()
            : List.of(
                new SourceRecord.Header("__value_schema_id", Arrays.copyOfRange(input, 1, split)));
    Optional<Decoded> decoded =
        decoder.decodeValue("t", Arrays.copyOfRange(input, split, input.length), headers);
    if (decoded.isEmpty()) {
      return false;
    }
    byte[] json = decoded.get().json();
    assertThat(decoded.get().error().isEmpty()).isEqualTo(json != null);
    if (json != null) {
      // The CLI copies the document into a line of its output without checking it.
      assertThat(Utf8.isWellFormed(json)).isTrue();
      assertThat(Bytes.indexOf(json, (byte) '\n')).isNegative();
      assertThat(STRICT.fromJson(new String(json, UTF_8), JsonElement.class)).isNotNull();
    }
    return json != null;
  }
}
