package io.whence.service.topic;

import io.whence.decode.EventTime;
import io.whence.decode.EventTimeExtractor;
import io.whence.decode.EventTimeSpec;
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

  EventTimes(String requested, Collection<String> topics, LogSource source, CallScope scope) {
    Optional<EventTimeSpec> requestedSpec =
        requested.isEmpty() ? Optional.empty() : Optional.of(parse(requested));
    for (String topic : topics) {
      requestedSpec
          .or(() -> source.eventTime().map(setting -> setting.of(topic)))
          .ifPresent(
              spec -> extractors.put(topic, new EventTimeExtractor(spec, scope.decoder(source))));
    }
  }

  private static EventTimeSpec parse(String text) {
    try {
      return EventTimeSpec.parse(text);
    } catch (IllegalArgumentException e) {
      throw BadRequests.invalid(FieldPath.of("event_time"), text, String.valueOf(e.getMessage()));
    }
  }

  /** Returns whether the records have event times. */
  boolean isEnabled() {
    return !extractors.isEmpty();
  }

  /** Returns a topic's event-time spec, or an empty string if it has none. */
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
