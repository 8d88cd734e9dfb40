package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.whence.decode.Decoded;
import io.whence.log.StoredRecord;
import io.whence.model.RecordStamp;
import io.whence.record.SourceRecord;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects an export's records, and decodes only what it must. Thread safety: one thread at a time.
 */
final class ExportFilter {
  private static final int MAX_SUBSTRING_BYTES = 1024;
  private static final int MAX_HEADERS = 16;

  private final ExportRecordsRequest request;
  private final RecordMapper mapper;
  private final byte[] key;
  private final Object keyDocument;

  /** Latin-1 maps each byte to one character, so a search for this is a search for bytes. */
  private final String substring;

  private long undecodableOmitted;

  ExportFilter(ExportRecordsRequest request, RecordMapper mapper) {
    this.request = request;
    this.mapper = mapper;
    key = request.getKey().toByteArray();
    keyDocument = mapper.decodes() ? parseKey(request.getKey().toStringUtf8()) : "";
    substring = request.getContains().toString(ISO_8859_1);
  }

  static void validate(ExportRecordsRequest request) {
    if (request.hasFromMs() && request.hasToMs() && request.getToMs() < request.getFromMs()) {
      throw BadRequests.invalid(
          FieldPath.of("to_ms"), request.getToMs(), "must not precede from_ms");
    }
    int size = request.getContains().size();
    if (size > MAX_SUBSTRING_BYTES) {
      throw BadRequests.invalid(
          FieldPath.of("contains"),
          size,
          size + " bytes exceed the limit of " + MAX_SUBSTRING_BYTES);
    }
    if (request.getHeadersCount() > MAX_HEADERS) {
      throw BadRequests.invalid(
          FieldPath.of("headers"), request.getHeadersCount(), "specify at most " + MAX_HEADERS);
    }
  }

  boolean decodes() {
    return mapper.decodes();
  }

  /** Adds what the filter did since the previous response. */
  void report(ExportRecordsResponse.Builder response) {
    response
        .setDecoded(mapper.decodes())
        .setHeadersFiltered(request.getHeadersCount() > 0)
        .setUndecodableOmittedCount(undecodableOmitted);
    undecodableOmitted = 0;
  }

  /** Returns the record's message, or null if it does not match. */
  @Nullable ReadRecord match(StoredRecord record) {
    if (!isInWindow(record.stamp()) || !hasHeaders(record)) {
      return null;
    }
    Optional<Decoded> decodedKey = mapper.key(record);
    if (request.hasKey() && !Arrays.equals(record.key(), key) && !isKey(decodedKey)) {
      countOmitted(decodedKey);
      return null;
    }
    Optional<Decoded> decodedValue = mapper.value(record);
    if (request.hasContains()) {
      byte[] text = decodedValue.map(Decoded::json).orElse(record.value());
      if (text == null || !new String(text, ISO_8859_1).contains(substring)) {
        countOmitted(decodedValue);
        return null;
      }
    }
    return RecordMapper.message(record, decodedKey, decodedValue);
  }

  private void countOmitted(Optional<Decoded> compared) {
    if (compared.isPresent() && compared.get().json() == null) {
      undecodableOmitted++;
    }
  }

  private boolean isInWindow(RecordStamp stamp) {
    if (!stamp.hasTimestamp()) {
      return !request.hasFromMs() && !request.hasToMs();
    }
    return stamp.timestampMs() >= request.getFromMs()
        && (!request.hasToMs() || stamp.timestampMs() < request.getToMs());
  }

  private boolean hasHeaders(StoredRecord record) {
    for (RecordHeader wanted : request.getHeadersList()) {
      if (record.headers().stream().noneMatch(header -> matches(header, wanted))) {
        return false;
      }
    }
    return true;
  }

  private static boolean matches(SourceRecord.Header header, RecordHeader wanted) {
    return header.key().equals(wanted.getKey())
        && (!wanted.hasValue() || Arrays.equals(header.value(), wanted.getValue().toByteArray()));
  }

  private boolean isKey(Optional<Decoded> decoded) {
    return decoded
        .map(Decoded::json)
        .filter(
            json ->
                Arrays.equals(json, key)
                    || comparable(JsonParser.parseString(new String(json, UTF_8)))
                        .equals(keyDocument))
        .isPresent();
  }

  private static Object parseKey(String text) {
    try {
      return text.matches("(?s)\\s*[{\\[].*") ? comparable(JsonParser.parseString(text)) : text;
    } catch (JsonParseException e) {
      return text;
    }
  }

  /**
   * Ignores the order of fields. Compares numbers as text, because Gson would round them to doubles
   * and Protobuf's mapping quotes 64-bit integers.
   */
  private static Object comparable(JsonElement json) {
    if (json.isJsonObject()) {
      Map<String, Object> fields = new HashMap<>();
      json.getAsJsonObject().asMap().forEach((name, value) -> fields.put(name, comparable(value)));
      return fields;
    } else if (json.isJsonArray()) {
      return json.getAsJsonArray().asList().stream().map(ExportFilter::comparable).toList();
    }
    return json.isJsonNull() ? json : json.getAsString();
  }
}
