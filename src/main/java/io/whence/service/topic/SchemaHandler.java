package io.whence.service.topic;

import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.decode.RecordDecoder;
import io.whence.decode.SchemaId;
import io.whence.decode.SchemaText;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.source.LogSource;
import io.whence.v1.GetSchemaRequest;
import io.whence.v1.GetSchemaResponse;
import java.io.IOException;
import java.util.List;

/** Handles the GetSchema RPC. It blocks on the Schema Registry, so it needs a worker thread. */
public final class SchemaHandler {
  private static final int MAX_TOPIC_LENGTH = 249;

  private SchemaHandler() {}

  public static GetSchemaResponse get(GetSchemaRequest request, CallScope scope) {
    if (request.getTopic().isEmpty()) {
      throw BadRequests.missing(FieldPath.of("topic"), "specify the topic to write to");
    }
    String origin =
        request.getOriginTopic().isEmpty() ? request.getTopic() : request.getOriginTopic();
    if (!origin.matches("[\\w.-]{1," + MAX_TOPIC_LENGTH + "}")) {
      // Any other text could select a context of the registry.
      throw BadRequests.invalid(FieldPath.of("origin_topic"), origin, "is not a valid topic name");
    }
    LogSource source = scope.source(request.getSource());
    // A caller can name any schema ID, so neither a reader nor a producer may call this alone.
    scope.access().require(Permission.WRITE, Resource.topic(source.name(), request.getTopic()));
    scope.access().require(Permission.READ_RECORDS, Resource.topic(source.name(), origin));
    RecordDecoder decoder = scope.decoder(source).orElseThrow(() -> noRegistry(source));
    SchemaId id = schemaId(request, decoder);
    try {
      SchemaText schema = decoder.schema(id, origin, request.getIsKey());
      scope
          .access()
          .audit("schema", Resource.topic(source.name(), origin))
          .with("schema", id.toString())
          .write();
      return response(id, schema);
    } catch (IOException e) {
      throw WhenceException.of(
          ErrorReason.INVALID_ARGUMENT,
          "cannot use %s: %s; check that this is the registry that the records were written with"
              .formatted(id, e.getMessage()),
          "field",
          "prefix");
    }
  }

  private static SchemaId schemaId(GetSchemaRequest request, RecordDecoder decoder) {
    List<SourceRecord.Header> headers =
        request.getHeadersList().stream()
            .map(
                header ->
                    new SourceRecord.Header(
                        header.getKey(),
                        header.hasValue() ? header.getValue().toByteArray() : null))
            .toList();
    try {
      return decoder
          .schemaId(request.getPrefix().toByteArray(), headers, request.getIsKey())
          .orElseThrow(
              () ->
                  BadRequests.missing(
                      FieldPath.of("prefix"),
                      "specify a prefix or a header with a schema ID that this registry supports"));
    } catch (IOException e) {
      throw WhenceException.of(
          ErrorReason.INVALID_ARGUMENT, "headers: " + e.getMessage(), "field", "headers");
    }
  }

  private static GetSchemaResponse response(SchemaId id, SchemaText schema) {
    GetSchemaResponse.Builder response =
        GetSchemaResponse.newBuilder().setType(schema.type()).setText(schema.text());
    schema
        .references()
        .forEach((name, text) -> response.addReferencesBuilder().setName(name).setText(text));
    if (id instanceof SchemaId.Numeric numeric) {
      response.setSchemaId(numeric.value());
    } else if (id instanceof SchemaId.Apicurio apicurio) {
      response.setSchemaId(apicurio.value()).setApicurioId(true);
    } else if (id instanceof SchemaId.Guid guid) {
      response.setSchemaGuid(guid.value().toString());
    }
    return response.build();
  }

  private static WhenceException noRegistry(LogSource source) {
    return WhenceException.of(
        ErrorReason.UNSUPPORTED,
        "source '%s' has no Schema Registry; set its schema-registry.url on the server"
            .formatted(source.name()),
        "source",
        source.name());
  }
}
