package io.whence.ops;

import java.util.List;

/** The metrics of log storage. In metric names, a "damage" is a corrupt region of a segment. */
enum LogMetric implements Metric {
  FLUSH("whence.log.flush", Kind.TIMER, "Time to flush appended batches to disk."),
  BATCHES("whence.log.batches", Kind.COUNTER, "Batches flushed to disk."),
  ROLLS("whence.log.rolls", Kind.COUNTER, "Segments rolled."),
  TRIMS(
      "whence.log.trims",
      Kind.COUNTER,
      "Times that a log start offset advanced, by reason: `trim` or `retention`.",
      "reason"),
  RETENTION_BLOCKED(
      "whence.log.retention.blocked",
      Kind.COUNTER,
      "Segment deletions blocked by a future timestamp."),
  WARNINGS(
      "whence.log.warnings",
      Kind.COUNTER,
      "Repairs, corruption (once per segment) and maintenance failures. Logged at WARN."),
  DAMAGES(
      "whence.log.damages",
      Kind.GAUGE,
      "Known corrupt regions in all sources. A region is counted from when opening or reading a log detects it until it is trimmed, deleted or refetched.");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  LogMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
