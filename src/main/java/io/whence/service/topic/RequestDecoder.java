package io.whence.service.topic;

import io.whence.decode.RecordDecoder;
import io.whence.decode.ValueSchema;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.v1.DecodeSettings;
import io.whence.v1.InlineSchema;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/** Validates a request's decoding options, and applies them to the source's decoder. */
final class RequestDecoder {
  private static final FieldPath SETTINGS = FieldPath.of("decode_settings");

  private RequestDecoder() {}

  /** Returns empty if the request does not decode, or if it needs a registry and there is none. */
  static Optional<RecordDecoder> of(
      boolean decode, DecodeSettings settings, Optional<RecordDecoder> ofSource) {
    if (!decode) {
      if (settings.getTagUnions() || settings.hasValueSchema()) {
        throw BadRequests.missing(FieldPath.of("decode"), "set it, or omit decode_settings");
      }
      return Optional.empty();
    }
    Optional<RecordDecoder> decoder =
        settings.hasValueSchema()
            ? Optional.of(
                ofSource
                    .orElseGet(RecordDecoder::withoutRegistry)
                    .withValueSchema(parser(settings.getValueSchema())))
            : ofSource;
    return decoder.map(untagged -> untagged.withTaggedUnions(settings.getTagUnions()));
  }

  /** Defers parsing to a worker thread, because an export starts on an event loop. */
  private static Supplier<ValueSchema> parser(InlineSchema schema) {
    FieldPath field = SETTINGS.child("value_schema");
    int size = schema.getSerializedSize();
    if (size > ValueSchema.MAX_BYTES || schema.getImportsCount() > ValueSchema.MAX_IMPORTS) {
      throw BadRequests.invalid(
          field,
          size + " bytes",
          "may have at most %s bytes and %s imports; remove unused types"
              .formatted(ValueSchema.MAX_BYTES, ValueSchema.MAX_IMPORTS));
    }
    return () -> {
      try {
        return ValueSchema.parse(schema.getText(), schema.getImportsMap(), schema.getMessageType());
      } catch (IOException e) {
        throw BadRequests.invalid(field, size + " bytes", String.valueOf(e.getMessage()));
      }
    };
  }
}
