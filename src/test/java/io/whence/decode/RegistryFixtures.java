package io.whence.decode;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.whence.record.SourceRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records and schemas written by Confluent's Python serializers. See
 * src/test/resources/registry/generate.py.
 */
public record RegistryFixtures(List<Sample> records, Map<String, JsonObject> schemas) {
  public static final RegistryFixtures ALL = load();

  /** A key or value, with the serializer's input as JSON. */
  public record Sample(
      String name, boolean key, String data, Map<String, String> headers, String expected) {
    public byte[] bytes() {
      return Base64.getDecoder().decode(data);
    }

    public List<SourceRecord.Header> recordHeaders() {
      return headers.entrySet().stream()
          .map(h -> new SourceRecord.Header(h.getKey(), Base64.getDecoder().decode(h.getValue())))
          .toList();
    }

    public Optional<Decoded> decode(RecordDecoder decoder) {
      return key
          ? decoder.decodeKey(name, bytes(), recordHeaders())
          : decoder.decodeValue(name, bytes(), recordHeaders());
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static RegistryFixtures load() {
    try {
      String json = Files.readString(Path.of("src/test/resources/registry/fixtures.json"));
      return new Gson().fromJson(json, RegistryFixtures.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static Sample named(String name) {
    return ALL.records.stream().filter(sample -> sample.name.equals(name)).findAny().orElseThrow();
  }
}
