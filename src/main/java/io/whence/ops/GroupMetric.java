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
      "Request IDs stored to detect duplicate requests, limited by `whence.groups.max-requests`."),
  EXPIRED_OFFSETS(
      "whence.groups.expired.offsets", Kind.COUNTER, "Committed offsets deleted on expiry."),
  COMPACTED_RECORDS(
      "whence.groups.compacted.records", Kind.COUNTER, "Superseded commits removed by compaction."),
  WARNINGS(
      "whence.groups.warnings",
      Kind.COUNTER,
      "Failures to load offsets at startup, and failures of background maintenance. Logged at WARN.");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  GroupMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
