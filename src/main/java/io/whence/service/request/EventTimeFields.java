package io.whence.service.request;

import io.whence.source.LogSource;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the response fields that report which field in a record's key, value or headers a source
 * indexes as the event time.
 */
public final class EventTimeFields {
  private EventTimeFields() {}

  /**
   * Returns the value of {@code event_time}, which is empty if the source indexes record
   * timestamps.
   */
  public static String of(LogSource source, String topic) {
    return source.eventTime().map(setting -> setting.specFor(topic).toString()).orElse("");
  }

  /**
   * Returns the value of {@code event_times}, keyed by topic. The map is empty if the source
   * indexes record timestamps.
   */
  public static Map<String, String> of(LogSource source, Stream<String> topics) {
    if (source.eventTime().isEmpty()) {
      return Map.of();
    }
    Map<String, String> specs = new TreeMap<>();
    topics.forEach(topic -> specs.computeIfAbsent(topic, key -> of(source, key)));
    return specs;
  }
}
