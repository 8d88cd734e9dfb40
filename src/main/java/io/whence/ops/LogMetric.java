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
      "Log start offset increases, by `trim` or `retention`.",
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
      "Corrupt regions in all sources, found on open or on read, until trimmed, deleted"
          + " or refetched.");

  @SuppressWarnings("ImmutableEnumChecker") // A record of strings whose list never changes.
  private final Spec spec;

  LogMetric(String name, Kind kind, String meaning, String... labels) {
    spec = new Spec(name, kind, meaning, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
