package io.whence.decode;

import java.util.Map;
import java.util.TreeMap;

/**
 * Configures which field or header a source indexes as the event time, in place of Kafka's record
 * timestamp. Immutable.
 *
 * @param spec the location and format of the event time for every topic without an override
 * @param overrides the specs of individual topics, keyed by exact topic name
 */
public record EventTimeSetting(EventTimeSpec spec, Map<String, EventTimeSpec> overrides) {
  public EventTimeSetting {
    overrides = Map.copyOf(overrides);
  }

  public EventTimeSpec specFor(String topic) {
    return overrides.getOrDefault(topic, spec);
  }

  /** Returns a canonical form, which is the same for equal settings. */
  @Override
  public String toString() {
    return overrides.isEmpty() ? spec.toString() : spec + " " + new TreeMap<>(overrides);
  }
}
