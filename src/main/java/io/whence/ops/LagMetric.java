package io.whence.ops;

import java.util.List;

/**
 * The consumer lag metrics of a Kafka source. A background poll measures the lag periodically;
 * metric names call one poll a "look".
 */
enum LagMetric implements Metric {
  MESSAGES(
      "whence.group.lag.messages",
      Kind.GAUGE,
      "Unread records, summed over partitions with a committed offset and known lag. Absent if counting them would require scanning unindexed records.",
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
      "Age of the next unread record, maximum over partitions; 0 if there is no lag. Absent if such a record has no timestamp or could not be fetched.",
      "source",
      "group",
      "topic"),
  EVENT_SECONDS(
      "whence.group.lag.event.seconds",
      Kind.GAUGE,
      "Replaces `whence_group_lag_seconds` for a source that indexes event time.",
      "source",
      "group",
      "topic"),
  TREND(
      "whence.group.lag.trend",
      Kind.GAUGE,
      "Trend of the lag at commits: 1 catching up, 2 steady, 3 falling behind, 4 stalled in any partition. Absent while unknown.",
      "source",
      "group",
      "topic"),
  CATCH_UP(
      "whence.group.lag.catch.up.seconds",
      Kind.GAUGE,
      "Estimated time until the group has caught up; 0 if it keeps up in every partition. Absent if it is not catching up, if the estimate would be imprecise, or if a partition has unread records but no committed offset.",
      "source",
      "group",
      "topic"),
  RETENTION_MARGIN(
      "whence.group.lag.retention.margin.seconds",
      Kind.GAUGE,
      "Least time until retention can delete the group's next unread record, minimum over partitions.",
      "source",
      "group",
      "topic"),
  ASSIGNED_PARTITIONS(
      "whence.group.lag.assigned.partitions",
      Kind.GAUGE,
      "Partitions assigned to the group's members; 0 for a stopped group.",
      "source",
      "group",
      "topic"),
  UNCOMMITTED_PARTITIONS(
      "whence.group.lag.uncommitted.partitions",
      Kind.GAUGE,
      "Assigned partitions without a committed offset; absent if there are none.",
      "source",
      "group",
      "topic"),
  UNCOMMITTED_OFFSETS(
      "whence.group.lag.uncommitted.offsets",
      Kind.GAUGE,
      "Offsets between log start and log end, summed over assigned partitions without a committed offset.",
      "source",
      "group",
      "topic"),
  VIOLATED(
      "whence.group.lag.violated",
      Kind.GAUGE,
      "1 if the group violates the rule behind a group alert, otherwise 0. Absent while unknown.",
      "source",
      "group",
      "topic",
      "rule"),
  FOLDED(
      "whence.group.lag.folded",
      Kind.GAUGE,
      "Group-topic pairs beyond the series limit, which are aggregated under the label `_other`.",
      "source"),
  UNKNOWN_PARTITIONS(
      "whence.group.lag.unknown.partitions",
      Kind.GAUGE,
      "Committed or assigned partitions with unknown offset lag or time lag in the last poll.",
      "source"),
  UNREADABLE_PARTITIONS(
      "whence.group.lag.unreadable.partitions",
      Kind.GAUGE,
      "Partitions for which the last poll measured only offset lag, because the Read ACL is missing.",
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

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  LagMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
