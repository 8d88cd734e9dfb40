package io.whence.cli.output;

import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.ResolveOffsetResponse;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WatchTimestampResponse;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Notifies the user when a topic's times are event times (read from the key, value or a header)
 * rather than record timestamps. The note is printed once per topic, before the results. This class
 * observes every response that the client receives, so individual commands do not need to print the
 * note themselves. Thread-safe.
 */
public final class EventTimeNotes {
  private static final int MAX_LISTED_TOPICS = 5;

  private final CommandSpec command;
  private final Set<String> reportedTopics = new HashSet<>();

  public EventTimeNotes(CommandSpec command) {
    this.command = command;
  }

  /** Prints a note for the response's event-time topics that have not been reported yet. */
  public synchronized void observe(Object response) {
    Map<String, TreeSet<String>> topicsByEventTimeField = new TreeMap<>();
    eventTimeFields(response)
        .forEach(
            (topic, eventTimeField) -> {
              if (!eventTimeField.isEmpty() && reportedTopics.add(topic)) {
                topicsByEventTimeField
                    .computeIfAbsent(eventTimeField, key -> new TreeSet<>())
                    .add(topic);
              }
            });
    topicsByEventTimeField.forEach(
        (eventTimeField, topics) ->
            print(
                "times in %s are event times from %s, not record timestamps"
                    .formatted(
                        topics.size() > MAX_LISTED_TOPICS
                            ? topics.size() + " topics"
                            : String.join(", ", topics),
                        eventTimeField)));
  }

  /**
   * Prints the note. A command without {@link OutputOptions}, such as export, uses standard output
   * for records, so its note goes to standard error.
   */
  private void print(String note) {
    command.mixins().values().stream()
        .map(CommandSpec::userObject)
        .filter(OutputOptions.class::isInstance)
        .map(OutputOptions.class::cast)
        .findFirst()
        .ifPresentOrElse(
            output -> {
              output.useEventTime();
              if (!output.json()) {
                output.info(note);
              }
            },
            () -> OutputOptions.defaults(command).warn(note));
  }

  /**
   * Returns a map from each topic in the response to the record field that contains its event time.
   */
  private static Map<String, String> eventTimeFields(Object response) {
    if (response instanceof ResolveTimestampResponse timestamps) {
      return timestamps.getEventTimesMap();
    } else if (response instanceof ResolveWindowResponse windows) {
      return windows.getEventTimesMap();
    } else if (response instanceof ResolveOffsetResponse offsets) {
      return offsets.getEventTimesMap();
    } else if (response instanceof WatchTimestampResponse event) {
      return event.getStarted().getEventTimesMap();
    } else if (response instanceof GetGroupLagResponse lag) {
      return lag.getEventTimesMap();
    } else if (response instanceof PlanResetResponse plan) {
      return plan.getEventTimesMap();
    } else if (response instanceof GetHistogramResponse histogram) {
      return Map.of(histogram.getTopic(), histogram.getEventTime());
    } else if (response instanceof DescribeTopicResponse topic) {
      return Map.of(topic.getTopic().getTopic(), topic.getTopic().getEventTime());
    }
    return Map.of();
  }
}
