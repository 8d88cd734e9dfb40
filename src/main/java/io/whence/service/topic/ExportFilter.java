package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.whence.decode.Decoded;
import io.whence.decode.EventTime;
import io.whence.log.StoredRecord;
import io.whence.record.SourceRecord;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.v1.ExportRange;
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
 * Selects the records that match the filters of an ExportRecords request. It decodes a key or value
 * only after the cheaper filters have matched. Not thread-safe.
 */
final class ExportFilter {
  private static final int MAX_SUBSTRING_BYTES = 1024;
  private static final int MAX_HEADERS = 16;

  private final ExportRecordsRequest request;
  private final RecordMapper mapper;
  private final EventTimes eventTimes;
  private final byte[] key;
  private final Object parsedKey;

  /**
   * The bytes to search for, decoded as Latin-1. Latin-1 maps each byte to one character, so
   * searching for this string is equivalent to searching for the bytes.
   */
  private final String substring;

  private long undecodableOmittedCount;
  private long withoutEventTimeCount;
  private String withoutEventTimeExample = "";

  ExportFilter(ExportRecordsRequest request, RecordMapper mapper, EventTimes eventTimes) {
    this.request = request;
    this.mapper = mapper;
    this.eventTimes = eventTimes;
    key = request.getKey().toByteArray();
    parsedKey = mapper.decodes() ? parseKey(request.getKey().toStringUtf8()) : "";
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

  /** Returns whether {@link #match} can block on the Schema Registry. */
  boolean mayBlock() {
    return mapper.decodes() || eventTimes.isEnabled();
  }

  /**
   * Sets the response fields that report which filter options were applied. Also reports how many
   * records could not be decoded or had no event time, and resets these counts for the next
   * response.
   */
  void report(ExportRecordsResponse.Builder response) {
    response
        .setDecoded(mapper.decodes())
        .setHeadersFiltered(request.getHeadersCount() > 0)
        .setUndecodableOmittedCount(undecodableOmittedCount)
        .setEventTimeApplied(eventTimes.isEnabled())
        .setWithoutEventTimeCount(withoutEventTimeCount)
        .setWithoutEventTimeExample(withoutEventTimeExample);
    undecodableOmittedCount = 0;
    withoutEventTimeCount = 0;
    withoutEventTimeExample = "";
  }

  /** Returns the record as a protobuf message, or null if the record does not match the filters. */
  @Nullable ReadRecord match(int rangeIndex, StoredRecord record) {
    if (!hasHeaders(record)) {
      return null;
    }
    ExportRange range = request.getRanges(rangeIndex);
    Optional<EventTime> eventTime = eventTimes.of(range.getTopic(), record);
    boolean inWindow =
        isInWindow(
            eventTime.isPresent() ? eventTime.get().timestampMs() : record.stamp().timestampMs());
    // A record without an event time is counted in the response only if it passes the other
    // filters.
    EventTime.Unusable problem =
        eventTime.orElse(null) instanceof EventTime.Unusable unusable ? unusable : null;
    if (!inWindow && problem == null) {
      return null;
    }
    Optional<Decoded> decodedKey = mapper.key(record);
    if (request.hasKey() && !Arrays.equals(record.key(), key) && !matchesDecodedKey(decodedKey)) {
      countIfUndecodable(decodedKey);
      return null;
    }
    Optional<Decoded> decodedValue = mapper.value(record);
    if (request.hasContains()) {
      byte[] text = decodedValue.map(Decoded::json).orElse(record.value());
      if (text == null || !new String(text, ISO_8859_1).contains(substring)) {
        countIfUndecodable(decodedValue);
        return null;
      }
    }
    if (problem != null && withoutEventTimeCount++ == 0) {
      withoutEventTimeExample =
          "%s partition %s offset %s: %s"
              .formatted(
                  range.getTopic(),
                  range.getPartition(),
                  record.stamp().offset(),
                  problem.description());
    }
    return inWindow ? RecordMapper.message(record, decodedKey, decodedValue, eventTime) : null;
  }

  private void countIfUndecodable(Optional<Decoded> decoded) {
    if (decoded.isPresent() && decoded.get().json() == null) {
      undecodableOmittedCount++;
    }
  }

  private boolean isInWindow(long timestampMs) {
    if (timestampMs < 0) {
      return !request.hasFromMs() && !request.hasToMs();
    }
    return timestampMs >= request.getFromMs()
        && (!request.hasToMs() || timestampMs < request.getToMs());
  }

  private boolean hasHeaders(StoredRecord record) {
    for (RecordHeader expected : request.getHeadersList()) {
      if (record.headers().stream().noneMatch(header -> matches(header, expected))) {
        return false;
      }
    }
    return true;
  }

  private static boolean matches(SourceRecord.Header header, RecordHeader expected) {
    return header.key().equals(expected.getKey())
        && (!expected.hasValue()
            || Arrays.equals(header.value(), expected.getValue().toByteArray()));
  }

  private boolean matchesDecodedKey(Optional<Decoded> decoded) {
    return decoded
        .map(Decoded::json)
        .filter(
            json ->
                Arrays.equals(json, key)
                    || comparable(JsonParser.parseString(new String(json, UTF_8)))
                        .equals(parsedKey))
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
   * Converts JSON to a value whose equality ignores the order of fields. Numbers are compared as
   * text, because Gson would round them to doubles, and because Protobuf's JSON mapping writes
   * 64-bit integers as strings.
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
