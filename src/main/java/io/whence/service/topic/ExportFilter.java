package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.whence.decode.Decoded;
import io.whence.decode.EventTime;
import io.whence.decode.Framings;
import io.whence.log.StoredRecord;
import io.whence.model.ReadErrors;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.text.NumericHeaders;
import io.whence.v1.ExportCounts;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects the records that match the filters of an ExportRecords request. It decodes a key or value
 * only after the cheaper filters have matched. A payload that JSON can represent only in part is
 * returned undecoded, but the filters still see that JSON. Not thread-safe.
 */
final class ExportFilter {
  private static final int MAX_SUBSTRING_BYTES = 1024;
  private static final int MAX_HEADERS = 16;
  private static final int MAX_FIELDS = 16;

  private final ExportRecordsRequest request;
  private final RecordMapper mapper;
  private final RecordMapper lossyMapper;
  private final EventTimes eventTimes;
  private final byte[] key;
  private final boolean isTextKey;
  private final Object parsedKey;

  private final TextSearch textSearch;
  private final List<FieldMatcher> fields;

  private final ExportCounts.Builder counts = ExportCounts.newBuilder();
  private final long[] withFieldCounts;
  private long undecodableOmittedCount;
  private long withoutEventTimeCount;
  private String withoutEventTimeExample = "";

  ExportFilter(ExportRecordsRequest request, RecordMapper mapper, EventTimes eventTimes) {
    this.request = request;
    this.mapper = mapper;
    lossyMapper = mapper.allowingLoss();
    this.eventTimes = eventTimes;
    key = request.getKey().toByteArray();
    isTextKey = key.length > 0 && key[0] != 0 && request.getKey().isValidUtf8();
    parsedKey = mapper.decodes() ? parseKey(request.getKey().toStringUtf8()) : "";
    textSearch = new TextSearch(request.getContains().toByteArray());
    fields = request.getWhereList().stream().map(FieldMatcher::new).toList();
    withFieldCounts = new long[fields.size()];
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
    if (request.getWhereCount() > MAX_FIELDS) {
      throw BadRequests.invalid(
          FieldPath.of("where"), request.getWhereCount(), "specify at most " + MAX_FIELDS);
    }
    for (int i = 0; i < request.getWhereCount(); i++) {
      FieldMatcher.validate(request.getWhere(i), FieldPath.of("where", i));
    }
  }

  /** Returns whether {@link #match} can block on the Schema Registry. */
  boolean mayBlock() {
    return mapper.decodes() || eventTimes.isEnabled();
  }

  /**
   * Sets the response fields that confirm the request's options and count the examined records, and
   * resets the counts for the next response.
   */
  void report(ExportRecordsResponse.Builder response) {
    response
        .setCounts(counts.addAllWithField(Arrays.stream(withFieldCounts).boxed().toList()).build())
        .setDecoded(mapper.decodes())
        .setDecodeSettingsApplied(request.hasDecodeSettings())
        .setHeadersFiltered(request.getHeadersCount() > 0)
        .setUndecodableOmittedCount(undecodableOmittedCount)
        .setEventTimeApplied(eventTimes.isEnabled())
        .setWithoutEventTimeCount(withoutEventTimeCount)
        .setWithoutEventTimeExample(withoutEventTimeExample);
    counts.clear();
    Arrays.fill(withFieldCounts, 0);
    undecodableOmittedCount = 0;
    withoutEventTimeCount = 0;
    withoutEventTimeExample = "";
  }

  /** Returns the record as a protobuf message, or null if the record does not match the filters. */
  @Nullable ReadRecord match(int rangeIndex, StoredRecord record) {
    ExportRange range = request.getRanges(rangeIndex);
    counts.setExamined(counts.getExamined() + 1);
    try {
      return match(range, record);
    } catch (WhenceException e) {
      throw ReadErrors.in(new TopicPartition(range.getTopic(), range.getPartition()), e);
    }
  }

  private @Nullable ReadRecord match(ExportRange range, StoredRecord record) {
    // An event time can require decoding, so it is only read if the headers match.
    boolean hasHeaders = hasHeaders(record);
    if (!hasHeaders && eventTimes.isEnabled()) {
      return null;
    }
    Optional<EventTime> eventTime = eventTimes.of(range.getTopic(), record);
    boolean inWindow =
        isInWindow(
            eventTime.isPresent() ? eventTime.get().timestampMs() : record.stamp().timestampMs());
    // A record without an event time is counted in the response only if it passes the other
    // filters.
    EventTime.Unusable problem =
        eventTime.orElse(null) instanceof EventTime.Unusable unusable ? unusable : null;
    if (!inWindow && problem == null) {
      counts.setOutsideWindow(counts.getOutsideWindow() + 1);
      return null;
    } else if (!hasHeaders) {
      return null;
    }
    Optional<Decoded> decodedKey = mapper.key(range.getTopic(), record);
    if (!matchesKey(range.getTopic(), record, decodedKey)) {
      return null;
    }
    Optional<Decoded> decodedValue = mapper.value(range.getTopic(), record);
    if (!matchesValue(range.getTopic(), record, decodedValue)) {
      return null;
    }
    if (problem != null && withoutEventTimeCount++ == 0) {
      withoutEventTimeExample = describe(range, record) + ": " + problem.description();
    }
    return inWindow ? RecordMapper.message(record, decodedKey, decodedValue, eventTime) : null;
  }

  private static String describe(ExportRange range, StoredRecord record) {
    return "%s partition %s offset %s"
        .formatted(range.getTopic(), range.getPartition(), record.stamp().offset());
  }

  private boolean matchesKey(String topic, StoredRecord record, Optional<Decoded> exact) {
    if (!request.hasKey() || Arrays.equals(record.key(), key)) {
      return true;
    }
    Optional<Decoded> decoded = isUndecodable(exact) ? lossyMapper.key(topic, record) : exact;
    if (matchesDecodedKey(decoded)) {
      return true;
    }
    countIfUndecodable(decoded);
    if (isTextKey) {
      countIfFramed(record, true);
    }
    return false;
  }

  private boolean matchesValue(String topic, StoredRecord record, Optional<Decoded> exact) {
    if (!request.hasContains() && fields.isEmpty()) {
      return true;
    }
    Optional<Decoded> decoded = isUndecodable(exact) ? lossyMapper.value(topic, record) : exact;
    byte[] text = decoded.map(Decoded::json).orElse(record.value());
    // A value that is returned as bytes can also be found by those bytes.
    if (request.hasContains()
        && !contains(text)
        && !(isUndecodable(exact) && contains(record.value()))) {
      countIfFramed(record, false);
    } else if (fields.isEmpty() || (text != null && hasFields(text, decoded))) {
      return true;
    }
    countIfUndecodable(decoded);
    return false;
  }

  private boolean contains(byte @Nullable [] text) {
    return text != null && textSearch.isIn(text);
  }

  private boolean hasFields(byte[] value, Optional<Decoded> decoded) {
    BitSet typed = decoded.map(Decoded::typedStrings).orElseGet(BitSet::new);
    Optional<List<FieldMatcher.Result>> results = FieldMatcher.testAll(fields, value, typed);
    if (results.isEmpty()) {
      // A value that has a schema is counted as undecodable instead.
      counts.setNotJson(counts.getNotJson() + (decoded.isPresent() ? 0 : 1));
      return false;
    }
    counts.setJson(counts.getJson() + 1);
    boolean allEqual = true;
    for (int i = 0; i < fields.size(); i++) {
      FieldMatcher.Result result = results.get().get(i);
      withFieldCounts[i] += result == FieldMatcher.Result.ABSENT ? 0 : 1;
      allEqual &= result == FieldMatcher.Result.EQUAL;
    }
    return allEqual;
  }

  private void countIfFramed(StoredRecord record, boolean isKey) {
    if (!mapper.decodes()
        && Framings.hasSchemaId(isKey ? record.key() : record.value(), record.headers(), isKey)) {
      counts.setSearchedAsBytes(counts.getSearchedAsBytes() + 1);
    }
  }

  private void countIfUndecodable(Optional<Decoded> decoded) {
    if (isUndecodable(decoded)) {
      undecodableOmittedCount++;
    }
  }

  private static boolean isUndecodable(Optional<Decoded> decoded) {
    return decoded.isPresent() && decoded.get().json() == null;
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
    if (!header.key().equals(expected.getKey())) {
      return false;
    }
    byte[] value = header.value();
    if (!expected.hasValue() || Arrays.equals(value, expected.getValue().toByteArray())) {
      return true;
    }
    return value != null
        && NumericHeaders.read(header.key(), value).stream()
            .anyMatch(number -> Long.toString(number).equals(expected.getValue().toStringUtf8()));
  }

  private boolean matchesDecodedKey(Optional<Decoded> decoded) {
    return decoded
        .map(Decoded::json)
        .filter(
            json ->
                Arrays.equals(json, key)
                    || JsonValues.comparable(JsonParser.parseString(new String(json, UTF_8)))
                        .equals(parsedKey))
        .isPresent();
  }

  private static Object parseKey(String text) {
    try {
      return text.matches("(?s)\\s*[{\\[].*")
          ? JsonValues.comparable(JsonParser.parseString(text))
          : text;
    } catch (JsonParseException e) {
      return text;
    }
  }
}
