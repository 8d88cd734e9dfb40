package io.whence.decode;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.google.common.base.Suppliers;
import io.whence.record.SourceRecord;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes record keys and values to JSON, using the writer's schema from a Schema Registry or a
 * {@link ValueSchema}. A schema that is not cached is fetched with a blocking request, so never
 * call this on an event loop. Every method throws {@code REGISTRY_UNAVAILABLE} if that request
 * fails. Thread-safe.
 */
public final class RecordDecoder {
  private static final Decoded AWS_GLUE =
      Decoded.failure(
          null,
          "the data has AWS Glue's framing, which is not supported; export it with --base64 and"
              + " decode it with Glue's deserializer");
  private static final Decoded NEEDS_APICURIO =
      Decoded.failure(
          null,
          "the schema ID is in an Apicurio header; use that registry, with a URL that ends in"
              + " /apis/ccompat/v7");

  private final @Nullable SchemaCache schemas;
  private final ApicurioIds apicurioIds;
  private final @Nullable Supplier<ValueSchema> valueSchema;
  private final boolean tagUnions;
  private final boolean allowsLoss;

  public RecordDecoder(RegistrySettings registry) {
    this(registry, () -> registry);
  }

  /** Creates a decoder that fetches each schema with the registry's {@code current} credentials. */
  public RecordDecoder(RegistrySettings registry, Supplier<RegistrySettings> current) {
    this(
        new SchemaCache(path -> new RegistryClient(current.get()).get(path)), registry.apicurioIds);
  }

  RecordDecoder(@Nullable SchemaCache schemas, ApicurioIds apicurioIds) {
    this(schemas, apicurioIds, null, false, false);
  }

  private RecordDecoder(
      @Nullable SchemaCache schemas,
      ApicurioIds apicurioIds,
      @Nullable Supplier<ValueSchema> valueSchema,
      boolean tagUnions,
      boolean allowsLoss) {
    this.schemas = schemas;
    this.apicurioIds = apicurioIds;
    this.valueSchema = valueSchema;
    this.tagUnions = tagUnions;
    this.allowsLoss = allowsLoss;
  }

  /** Returns a decoder that decodes nothing until it is given a {@link ValueSchema}. */
  public static RecordDecoder withoutRegistry() {
    return new RecordDecoder(null, ApicurioIds.NONE);
  }

  /**
   * Returns a decoder that has its own schema cache and backs off after a registry failure. Use
   * that decoder on shared threads, so that an unresponsive registry cannot keep them blocked.
   */
  public RecordDecoder withBackoff() {
    SchemaCache own = schemas == null ? null : schemas.withBackoff();
    return new RecordDecoder(own, apicurioIds, valueSchema, tagUnions, allowsLoss);
  }

  /**
   * Returns a decoder that uses a schema for the values that the registry does not decode. The
   * supplier runs when the first such value is decoded, so this method is safe on an event loop.
   */
  public RecordDecoder withValueSchema(Supplier<ValueSchema> schema) {
    return new RecordDecoder(
        schemas, apicurioIds, Suppliers.memoize(schema::get), tagUnions, allowsLoss);
  }

  /** Returns a decoder that does or does not write Avro unions as {@code {"BRANCH": value}}. */
  public RecordDecoder withTaggedUnions(boolean tagged) {
    return new RecordDecoder(schemas, apicurioIds, valueSchema, tagged, allowsLoss);
  }

  /** Returns a decoder that also accepts payloads which JSON can represent only in part. */
  public RecordDecoder allowingLoss() {
    return new RecordDecoder(schemas, apicurioIds, valueSchema, tagUnions, true);
  }

  /** Decodes a key. Returns empty if the key is null or has no schema. */
  public Optional<Decoded> decodeKey(
      String topic, byte @Nullable [] key, List<SourceRecord.Header> headers) {
    return key == null ? Optional.empty() : decodeWithRegistry(topic, key, headers, true);
  }

  /** Decodes a value. Returns empty if the value is null or has no schema. */
  public Optional<Decoded> decodeValue(
      String topic, byte @Nullable [] value, List<SourceRecord.Header> headers) {
    if (value == null) {
      return Optional.empty();
    }
    // Unframed Avro can start like a schema ID. It is far less likely to also fit that schema than
    // framed data is to fit the supplied one, so the registry comes first.
    Optional<Decoded> registered = decodeWithRegistry(topic, value, headers, false);
    if (valueSchema == null
        || registered.map(Decoded::json).isPresent()
        || FramedPayload.isAwsGlue(value)) {
      return registered;
    }
    ValueSchema schema = valueSchema.get();
    Decoded supplied = convert(schema.reader, FramedPayload.unframed(value, schema.messageType));
    if (supplied.json() != null
        || !(registered.isPresent() || hasSchemaId(value, headers, false))) {
      return Optional.of(supplied);
    }
    String other =
        registered
            .map(Decoded::error)
            .orElse("it seems to have a schema ID, which needs a registry");
    return Optional.of(
        Decoded.failure(
            registered.map(Decoded::schema).orElse(null), supplied.error() + "; " + other));
  }

  /**
   * Returns the schema ID of a key or value, or of its prefix alone, as decoding reads it.
   *
   * @throws IOException if the header with the schema ID is malformed
   */
  public Optional<SchemaId> schemaId(byte[] data, List<SourceRecord.Header> headers, boolean isKey)
      throws IOException {
    return FramedPayload.of(data, headers, isKey, apicurioIds).map(FramedPayload::schema);
  }

  /**
   * Fetches a schema as decoding resolves it, with all of its references. It is not cached.
   *
   * @throws IOException if the schema is unknown or unusable
   */
  public SchemaText schema(SchemaId id, String topic, boolean isKey) throws IOException {
    if (schemas == null) {
      throw new IOException("no registry is configured");
    }
    return schemas.text(id, subject(topic, isKey));
  }

  /** Returns whether a key or value has Confluent's framing, and so needs a registry. */
  static boolean hasSchemaId(byte[] data, List<SourceRecord.Header> headers, boolean isKey) {
    try {
      return FramedPayload.of(data, headers, isKey, ApicurioIds.NONE).isPresent();
    } catch (IOException malformedHeader) {
      return true;
    }
  }

  /** Returns the subject that Confluent's serializers use by default. */
  private static String subject(String topic, boolean isKey) {
    return topic + (isKey ? "-key" : "-value");
  }

  private Optional<Decoded> decodeWithRegistry(
      String topic, byte[] data, List<SourceRecord.Header> headers, boolean isKey) {
    Optional<Decoded> decoded = Optional.empty();
    if (schemas != null) {
      try {
        SchemaCache cache = schemas;
        decoded =
            FramedPayload.of(data, headers, isKey, apicurioIds)
                .map(frame -> decode(cache, frame, subject(topic, isKey)));
      } catch (IOException e) {
        return Optional.of(Decoded.failure(null, describe(e)));
      }
    }
    if (decoded.map(Decoded::json).isPresent()) {
      return decoded;
    } else if (FramedPayload.isAwsGlue(data)) {
      return Optional.of(AWS_GLUE);
    }
    // Apicurio's JSON Schema serializer writes plain JSON, which is readable without decoding.
    boolean isJson = data.length > 0 && data[0] == '{';
    return apicurioIds == ApicurioIds.NONE
            && !isJson
            && FramedPayload.hasApicurioHeader(headers, isKey)
        ? Optional.of(NEEDS_APICURIO)
        : decoded;
  }

  /** If the ID has two meanings, the payload must fit only one, or read the same with both. */
  private Decoded decode(SchemaCache cache, FramedPayload frame, String subject) {
    Optional<FramedPayload> alternative = cache.alternative(frame.schema()).map(frame::withSchema);
    Decoded first = decodeById(cache, frame, subject);
    Decoded second = alternative.map(other -> decodeById(cache, other, subject)).orElse(first);
    if (second.json() == null || Arrays.equals(first.json(), second.json())) {
      return first;
    }
    return first.json() == null
        ? second
        : failure(frame, new IOException(SchemaCache.AMBIGUOUS_ID));
  }

  private Decoded decodeById(SchemaCache cache, FramedPayload frame, String subject) {
    SchemaId id = Objects.requireNonNull(frame.schema());
    try {
      return convert(cache.reader(id, subject), frame);
    } catch (IOException e) {
      return failure(frame, e);
    }
  }

  private Decoded convert(PayloadReader reader, FramedPayload frame) {
    try {
      return DocumentWriter.convert(reader, frame, tagUnions, allowsLoss);
    } catch (IOException | RuntimeException e) {
      // Avro and Protobuf report corrupt input with several unchecked exceptions.
      return failure(frame, e);
    }
  }

  private static Decoded failure(FramedPayload frame, Exception cause) {
    return Decoded.failure(
        frame.schema(),
        "cannot decode with %s: %s"
            .formatted(Objects.toString(frame.schema(), "the supplied schema"), describe(cause)));
  }

  private static String describe(Exception failure) {
    if (failure instanceof EOFException) {
      return "the payload is truncated";
    } else if (failure instanceof StreamConstraintsException) {
      return "the document is deeper than %s levels or has an oversized token"
          .formatted(DocumentWriter.MAX_DEPTH);
    }
    return failure.getMessage() == null ? "the payload is corrupt" : failure.getMessage();
  }
}
