package io.whence.service.topic;

import io.whence.decode.EventTime;
import io.whence.decode.EventTimeExtractor;
import io.whence.decode.EventTimeSpec;
import io.whence.decode.RecordDecoder;
import io.whence.log.StoredRecord;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.source.LogSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Extracts event times, which are timestamps in a record's key, value or header, for one request.
 * The field to read is specified by the request or, by default, by the source. Extraction can block
 * on the Schema Registry. Thread-safe.
 */
final class EventTimes {
  private final Map<String, EventTimeExtractor> extractors = new HashMap<>();

  /**
   * Creates the extractors. The request's decoder applies only to a requested field, because the
   * source's own event times must be those that it indexed.
   */
  EventTimes(
      String requestedField,
      Collection<String> topics,
      LogSource source,
      CallScope scope,
      Optional<RecordDecoder> requestDecoder) {
    Optional<RecordDecoder> decoder =
        requestDecoder.filter(unused -> !requestedField.isEmpty()).or(() -> scope.decoder(source));
    Optional<EventTimeSpec> requestedSpec =
        requestedField.isEmpty() ? Optional.empty() : Optional.of(parse(requestedField));
    for (String topic : topics) {
      requestedSpec
          .or(() -> source.eventTime().map(setting -> setting.specFor(topic)))
          .ifPresent(spec -> extractors.put(topic, new EventTimeExtractor(topic, spec, decoder)));
    }
  }

  private static EventTimeSpec parse(String text) {
    try {
      return EventTimeSpec.parse(text);
    } catch (IllegalArgumentException e) {
      throw BadRequests.invalid(FieldPath.of("event_time"), text, String.valueOf(e.getMessage()));
    }
  }

  /** Returns whether an event-time field is specified for any of the request's topics. */
  boolean isEnabled() {
    return !extractors.isEmpty();
  }

  /**
   * Returns the specification of a topic's event-time field, or an empty string if the topic has
   * none.
   */
  String field(String topic) {
    EventTimeExtractor extractor = extractors.get(topic);
    return extractor == null ? "" : extractor.spec().toString();
  }

  Optional<EventTime> of(String topic, StoredRecord record) {
    EventTimeExtractor extractor = extractors.get(topic);
    return extractor == null
        ? Optional.empty()
        : Optional.of(extractor.extract(record.key(), record.value(), record.headers()));
  }
}
