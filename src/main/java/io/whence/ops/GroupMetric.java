package io.whence.ops;

import java.util.List;

/**
 * The metrics of consumer group offsets in the embedded source (the logs that Whence itself owns).
 */
enum GroupMetric implements Metric {
  GROUPS("whence.groups", Kind.GAUGE, "Groups with offsets in the embedded source."),
  OFFSETS("whence.groups.offsets", Kind.GAUGE, "Committed offsets in the embedded source."),
  EXPIRING_OFFSETS(
      "whence.groups.expiring.offsets",
      Kind.GAUGE,
      "Offsets that expire within a day unless committed again."),
  REQUESTS(
      "whence.groups.requests",
      Kind.GAUGE,
      "Stored request IDs, limited by `whence.groups.max-requests`."),
  EXPIRED_OFFSETS(
      "whence.groups.expired.offsets", Kind.COUNTER, "Committed offsets deleted on expiry."),
  COMPACTED_RECORDS(
      "whence.groups.compacted.records", Kind.COUNTER, "Superseded commits removed by compaction."),
  WARNINGS(
      "whence.groups.warnings",
      Kind.COUNTER,
      "Offset load failures at startup and maintenance failures. Logged at WARN.");

  @SuppressWarnings("ImmutableEnumChecker") // A record of strings whose list never changes.
  private final Spec spec;

  GroupMetric(String name, Kind kind, String meaning, String... labels) {
    spec = new Spec(name, kind, meaning, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
