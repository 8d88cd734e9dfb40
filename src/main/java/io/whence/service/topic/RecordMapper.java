package io.whence.service.topic;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.whence.decode.Decoded;
import io.whence.decode.EventTime;
import io.whence.decode.RecordDecoder;
import io.whence.decode.SchemaId;
import io.whence.log.StoredRecord;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.Protos;
import io.whence.source.LogSource;
import io.whence.v1.DecodeSettings;
import io.whence.v1.DecodedData;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts stored records to protobuf messages, and decodes their keys and values if the request
 * sets {@code decode}. Decoding can block on the Schema Registry, so this class must be used on a
 * worker thread. Thread-safe.
 */
final class RecordMapper {
  private final @Nullable RecordDecoder decoder;
  private final boolean keepRawKeys;

  private RecordMapper(@Nullable RecordDecoder decoder, boolean keepRawKeys) {
    this.decoder = decoder;
    this.keepRawKeys = keepRawKeys;
  }

  static RecordMapper of(
      boolean decode,
      boolean keepRawKeys,
      DecodeSettings settings,
      LogSource source,
      CallScope scope) {
    if (keepRawKeys && !decode) {
      throw BadRequests.invalid(FieldPath.of("keep_raw_keys"), true, "requires decode");
    }
    Optional<RecordDecoder> decoder =
        RequestDecoder.of(decode, settings, decode ? scope.decoder(source) : Optional.empty());
    return new RecordMapper(
        decode ? decoder.orElseThrow(() -> noRegistry(source)) : null, keepRawKeys);
  }

  private static WhenceException noRegistry(LogSource source) {
    String prefix =
        switch (source.kind()) {
          case EMBEDDED -> "whence.embedded";
          case ARCHIVE -> "whence.archive." + source.name();
          case KAFKA -> "whence.kafka." + source.name();
        };
    return WhenceException.of(
        ErrorReason.UNSUPPORTED,
        "decode: source '%s' has no Schema Registry; set %s.schema-registry.url on the server"
            .formatted(source.name(), prefix),
        "field",
        "decode",
        "source",
        source.name());
  }

  /** Returns a mapper that also decodes payloads which JSON can represent only in part. */
  RecordMapper allowingLoss() {
    return decoder == null ? this : new RecordMapper(decoder.allowingLoss(), keepRawKeys);
  }

  boolean decodes() {
    return decoder != null;
  }

  Optional<RecordDecoder> decoder() {
    return Optional.ofNullable(decoder);
  }

  Optional<Decoded> key(String topic, StoredRecord record) {
    return decoder == null || keepRawKeys
        ? Optional.empty()
        : decoder.decodeKey(topic, record.key(), record.headers());
  }

  Optional<Decoded> value(String topic, StoredRecord record) {
    return decoder == null
        ? Optional.empty()
        : decoder.decodeValue(topic, record.value(), record.headers());
  }

  /**
   * Builds the protobuf message for a record. The record's byte arrays are wrapped without copying,
   * because they are never modified.
   */
  static ReadRecord message(
      StoredRecord stored,
      Optional<Decoded> decodedKey,
      Optional<Decoded> decodedValue,
      Optional<EventTime> eventTime) {
    ReadRecord.Builder record = ReadRecord.newBuilder().setInfo(Protos.record(stored.stamp()));
    byte[] key = stored.key();
    if (key != null) {
      record.setKey(UnsafeByteOperations.unsafeWrap(key));
    }
    byte[] value = stored.value();
    if (value != null) {
      record.setValue(UnsafeByteOperations.unsafeWrap(value));
    }
    for (SourceRecord.Header header : stored.headers()) {
      record.addHeaders(header(header));
    }
    decodedKey.ifPresent(decoded -> record.setDecodedKey(data(decoded, record.getKey())));
    decodedValue.ifPresent(decoded -> record.setDecodedValue(data(decoded, record.getValue())));
    if (eventTime.orElse(null) instanceof EventTime.Unusable problem) {
      record.setEventTimeProblem(problem.description());
    } else if (eventTime.isPresent()) {
      record.setEventTimeMs(eventTime.get().timestampMs());
    }
    return record.build();
  }

  private static DecodedData data(Decoded decoded, ByteString bytes) {
    DecodedData.Builder data =
        DecodedData.newBuilder()
            .setError(decoded.error())
            .setMessageType(decoded.messageType())
            .setPrefix(bytes.substring(0, decoded.prefixLength()));
    if (decoded.schema() instanceof SchemaId.Numeric id) {
      data.setSchemaId(id.value());
    } else if (decoded.schema() instanceof SchemaId.Apicurio id) {
      data.setSchemaId(id.value());
    } else if (decoded.schema() instanceof SchemaId.Guid id) {
      data.setSchemaGuid(id.value().toString());
    }
    byte[] json = decoded.json();
    if (json != null) {
      data.setJsonBytes(UnsafeByteOperations.unsafeWrap(json));
    }
    return data.build();
  }

  private static RecordHeader header(SourceRecord.Header stored) {
    RecordHeader.Builder header = RecordHeader.newBuilder().setKey(stored.key());
    byte[] value = stored.value();
    if (value != null) {
      header.setValue(UnsafeByteOperations.unsafeWrap(value));
    }
    return header.build();
  }
}
