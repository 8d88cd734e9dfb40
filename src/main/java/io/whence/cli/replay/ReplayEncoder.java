package io.whence.cli.replay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.whence.cli.export.FramingFields;
import io.whence.cli.replay.ExportedData.InvalidException;
import io.whence.decode.EncodingException;
import io.whence.decode.RecordEncoder;
import io.whence.decode.SchemaText;
import io.whence.record.SourceRecord;
import io.whence.v1.GetSchemaRequest;
import io.whence.v1.GetSchemaResponse;
import io.whence.v1.RecordDataOrBuilder;
import io.whence.v1.RecordHeader;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts the keys and values of an exported file to bytes. Each schema is fetched once, so the
 * records that are written equal those that were validated. Not thread-safe.
 */
final class ReplayEncoder {
  private final Function<GetSchemaRequest, GetSchemaResponse> registry;
  private final boolean trustNumbers;
  private final Map<GetSchemaRequest, Schema> schemas = new HashMap<>();

  private ValueForm lastValueForm = ValueForm.BYTES;

  /** How a file gives a value. */
  enum ValueForm {
    /** Null, a string or base64, as an export prints a value without a schema. */
    BYTES,
    /** An object such as {@code {"uuid":"..."}}, which is taken for bytes but may be a document. */
    TYPED_BYTES,
    PLAIN_DOCUMENT,
    SCHEMA_DOCUMENT
  }

  private record Schema(int id, String guid, RecordEncoder encoder) {}

  /** {@code registry} adds the destination to a request and sends it. */
  ReplayEncoder(Function<GetSchemaRequest, GetSchemaResponse> registry, boolean trustNumbers) {
    this.registry = registry;
    this.trustNumbers = trustNumbers;
  }

  ValueForm lastValueForm() {
    return lastValueForm;
  }

  /**
   * Returns the bytes of a key or value, or empty for null.
   *
   * @param topic the topic that the record was exported from, or an empty string
   * @param record supplies the headers
   */
  Optional<ByteString> encode(ExportedData data, String topic, RecordDataOrBuilder record) {
    JsonElement json = data.json;
    if (!data.isKey()) {
      lastValueForm = formOf(data);
    }
    if (json == null) {
      return Optional.empty();
    } else if (data.failedToDecode) {
      if (ExportedData.isDocument(json)) {
        throw new InvalidException(
            "the %1$s could not be decoded, so it must stay bytes; restore the exported %1$s, or leave the record out"
                .formatted(data.name));
      }
      return ExportedData.bytes(data.name, json);
    } else if (data.hasSchemaId()) {
      return Optional.of(withSchema(data, json, topic, record.getHeadersList()));
    }
    boolean isDocument = ExportedData.isDocument(json);
    if ((isDocument && FramingFields.hasSchemaHeader(data.name, record.getHeadersList()))
        || ((isDocument || json.isJsonPrimitive())
            && (data.prefix != null || data.original != null))) {
      throw new InvalidException(
          "the %1$s was written with a schema, but the record has no \"%1$sSchemaId\" or \"%1$sSchemaGuid\"; export with --decode, and keep those fields"
              .formatted(data.name));
    } else if (isDocument && !data.isKey()) {
      // A key must be text, because formatting it could change its bytes, and so its partition.
      return Optional.of(ByteString.copyFromUtf8(data.document(json, trustNumbers).compactJson()));
    }
    return ExportedData.bytes(data.name, json);
  }

  private static ValueForm formOf(ExportedData data) {
    if (data.json == null || data.failedToDecode) {
      return ValueForm.BYTES;
    } else if (data.hasSchemaId()) {
      return ValueForm.SCHEMA_DOCUMENT;
    } else if (ExportedData.isDocument(data.json)) {
      return ValueForm.PLAIN_DOCUMENT;
    }
    return data.json instanceof JsonObject object && !object.has("base64")
        ? ValueForm.TYPED_BYTES
        : ValueForm.BYTES;
  }

  private ByteString withSchema(
      ExportedData data, JsonElement json, String topic, List<RecordHeader> headers) {
    GetSchemaRequest.Builder request =
        GetSchemaRequest.newBuilder()
            .setOriginTopic(topic)
            .setIsKey(data.isKey())
            .setPrefix(
                Objects.requireNonNullElseGet(
                    data.prefix,
                    () -> FramingFields.impliedPrefix(data.name, data.schemaId, headers)));
    headers.stream().filter(FramingFields::isFraming).forEach(request::addHeaders);
    if (request.getPrefix().isEmpty() && !FramingFields.hasSchemaHeader(data.name, headers)) {
      throw new InvalidException(
          "the header with the schema ID of the "
              + data.name
              + " is missing; keep it, and remove other headers with --drop-header");
    }
    Schema schema = schemas.computeIfAbsent(request.build(), this::fetch);
    if (schema.id() != data.schemaId || !schema.guid().equals(data.schemaGuid)) {
      throw new InvalidException(
          "the schema ID of the %1$s differs from the one in \"%1$sPrefix\" or the headers; restore the exported fields"
              .formatted(data.name));
    }
    try {
      return ByteString.copyFrom(
          schema
              .encoder()
              .encode(
                  data.document(json, trustNumbers),
                  data.original == null ? null : data.original.toByteArray()));
    } catch (EncodingException e) {
      throw json.isJsonNull()
          ? new InvalidException(
              "%s; for a null %s, also remove its schema ID field"
                  .formatted(e.getMessage(), data.name))
          : e;
    }
  }

  private Schema fetch(GetSchemaRequest request) {
    GetSchemaResponse schema = registry.apply(request);
    Map<String, String> references = new LinkedHashMap<>();
    schema.getReferencesList().forEach(each -> references.put(each.getName(), each.getText()));
    List<SourceRecord.Header> headers =
        request.getHeadersList().stream()
            .map(
                header -> new SourceRecord.Header(header.getKey(), header.getValue().toByteArray()))
            .toList();
    try {
      return new Schema(
          schema.getSchemaId(),
          schema.getSchemaGuid(),
          new RecordEncoder(
              new SchemaText(schema.getType(), schema.getText(), references),
              new RecordEncoder.Framing(
                  request.getPrefix().toByteArray(),
                  headers,
                  request.getIsKey(),
                  schema.getApicurioId())));
    } catch (IOException e) {
      throw new InvalidException(
          "cannot encode with schema %s: %s"
              .formatted(
                  schema.getSchemaId() == 0 ? schema.getSchemaGuid() : schema.getSchemaId(),
                  e.getMessage()));
    }
  }
}
