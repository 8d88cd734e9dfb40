package io.whence.ops;

import java.util.List;

/** The consumer lag metrics of a Kafka source. */
enum LagMetric implements Metric {
  MESSAGES(
      "whence.group.lag.messages",
      Kind.GAUGE,
      "Unread records, summed over partitions with a committed offset and known lag. Absent if unindexed records would have to be scanned.",
      "source",
      "group",
      "topic"),
  OFFSETS(
      "whence.group.lag.offsets",
      Kind.GAUGE,
      "Offset lag, including gaps and transaction markers. Needs no index.",
      "source",
      "group",
      "topic"),
  SECONDS(
      "whence.group.lag.seconds",
      Kind.GAUGE,
      "Age of the next unread record, maximum over partitions; 0 without lag, absent if"
          + " none has a timestamp.",
      "source",
      "group",
      "topic"),
  FOLDED(
      "whence.group.lag.folded",
      Kind.GAUGE,
      "Group-topic pairs aggregated under `_other`.",
      "source"),
  UNKNOWN_PARTITIONS(
      "whence.group.lag.unknown.partitions",
      Kind.GAUGE,
      "Partitions with a committed offset but unknown lag in the last poll.",
      "source"),
  FAILED_GROUPS(
      "whence.group.lag.failed.groups",
      Kind.GAUGE,
      "Groups or coordinators that could not be read in the last poll.",
      "source"),
  POLL("whence.group.lag.look", Kind.TIMER, "Duration of lag polls.", "source"),
  FAILED_POLLS(
      "whence.group.lag.failed.looks",
      Kind.COUNTER,
      "Failed lag polls. Logged at WARN when the cause changes.",
      "source");

  @SuppressWarnings("ImmutableEnumChecker") // A record of strings whose list never changes.
  private final Spec spec;

  LagMetric(String name, Kind kind, String meaning, String... labels) {
    spec = new Spec(name, kind, meaning, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
