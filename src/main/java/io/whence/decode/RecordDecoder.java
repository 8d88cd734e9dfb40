package io.whence.decode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decodes record keys and values to JSON, using the writer's schema from a Schema Registry. A
 * schema that is not cached is fetched with a blocking request, so never call this on an event
 * loop. Every method throws {@code REGISTRY_UNAVAILABLE} if that request fails. Thread-safe.
 */
public final class RecordDecoder {
  private static final String KEY_HEADER = "__key_schema_id";
  private static final String VALUE_HEADER = "__value_schema_id";
  private static final int MAX_DEPTH = 100;
  private static final long MAX_JSON_BYTES =
      Math.max(1 << 20, Math.min(16 << 20, Runtime.getRuntime().maxMemory() >> 5));
  private static final JsonFactory JSON_FACTORY =
      JsonFactory.builder()
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
          .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .build();

  private final SchemaCache schemas;

  public RecordDecoder(RegistrySettings registry) {
    this(new SchemaCache(new RegistryClient(registry)::get));
  }

  RecordDecoder(SchemaCache schemas) {
    this.schemas = schemas;
  }

  /**
   * Returns a decoder that has its own schema cache and backs off after a registry failure. Use
   * that decoder on shared threads, so that an unresponsive registry cannot keep them blocked.
   */
  public RecordDecoder withBackoff() {
    return new RecordDecoder(schemas.withBackoff());
  }

  /** Decodes a key. Returns empty if the key is null or has no schema ID. */
  public Optional<Decoded> decodeKey(byte @Nullable [] key, List<SourceRecord.Header> headers) {
    return decode(key, headers, KEY_HEADER);
  }

  /** Decodes a value. Returns empty if the value is null or has no schema ID. */
  public Optional<Decoded> decodeValue(byte @Nullable [] value, List<SourceRecord.Header> headers) {
    return decode(value, headers, VALUE_HEADER);
  }

  /** Returns whether decoding a key or value needs a registry. */
  static boolean hasSchemaId(byte[] data, List<SourceRecord.Header> headers, boolean isKey) {
    for (SourceRecord.Header header : headers) {
      if (header.value() != null && header.key().equals(isKey ? KEY_HEADER : VALUE_HEADER)) {
        return true;
      }
    }
    return FramedPayload.ofPrefix(data).isPresent();
  }

  private Optional<Decoded> decode(
      byte @Nullable [] data, List<SourceRecord.Header> headers, String headerName) {
    if (data == null) {
      return Optional.empty();
    }
    // Use the last schema header. If an application forwards a record's headers and serializes the
    // data again, the serializer appends the current schema ID.
    for (int i = headers.size() - 1; i >= 0; i--) {
      byte[] header = headers.get(i).value();
      if (header != null && headers.get(i).key().equals(headerName)) {
        return Optional.of(
            FramedPayload.ofHeader(header, data)
                .map(this::decode)
                .orElseGet(
                    () -> new Decoded(null, null, "the " + headerName + " header is malformed")));
      }
    }
    return FramedPayload.ofPrefix(data).map(this::decode);
  }

  private Decoded decode(FramedPayload frame) {
    try {
      PayloadReader reader = schemas.reader(frame.schema());
      BoundedBuffer buffer = new BoundedBuffer(frame.payloadLength());
      try (JsonGenerator json = JSON_FACTORY.createGenerator(buffer)) {
        reader.read(frame, json);
      }
      return new Decoded(frame.schema(), buffer.bytes.toByteArray(), "");
    } catch (WhenceException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // Avro and Protobuf report corrupt input with several unchecked exceptions.
      return new Decoded(
          frame.schema(), null, "cannot decode with " + frame.schema() + ": " + describe(e));
    }
  }

  private static String describe(Exception failure) {
    if (failure instanceof EOFException) {
      return "the payload is truncated";
    } else if (failure instanceof StreamConstraintsException) {
      return "the document is deeper than " + MAX_DEPTH + " levels or has an oversized token";
    }
    return failure.getMessage() == null ? "the payload is corrupt" : failure.getMessage();
  }

  /**
   * Limits the size of the JSON output, because a few bytes of Avro can encode billions of empty
   * array elements.
   */
  private static final class BoundedBuffer extends OutputStream {
    private final ByteArrayOutputStream bytes;

    BoundedBuffer(int expectedBytes) {
      bytes = new ByteArrayOutputStream(expectedBytes);
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      if ((long) bytes.size() + length > MAX_JSON_BYTES) {
        throw new IOException("the JSON document exceeds " + MAX_JSON_BYTES + " bytes");
      }
      bytes.write(source, offset, length);
    }
  }
}
