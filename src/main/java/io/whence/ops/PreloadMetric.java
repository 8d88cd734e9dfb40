package io.whence.ops;

import java.util.List;

/** The metrics of the time indexes that are in memory. Immutable. */
enum PreloadMetric implements Metric {
  SEGMENTS_LOADED(
      "whence.preload.segments.loaded",
      Kind.GAUGE,
      "Segments with their time index in memory, including active segments."),
  SEGMENTS_UNLOADED(
      "whence.preload.segments.unloaded",
      Kind.GAUGE,
      "Segments without an in-memory time index; lookups read it from disk."),
  PENDING_REBUILDS(
      "whence.preload.pending.rebuilds",
      Kind.GAUGE,
      "Time index files that must still be converted from an earlier release, or rebuilt."),
  BYTES(
      "whence.preload.bytes",
      Kind.GAUGE,
      "Memory used by time indexes, including the block indexes of active segments."),
  BUDGET_BYTES(
      "whence.preload.budget.bytes",
      Kind.GAUGE,
      "Memory limit for time indexes, `whence.preload.memory`."),
  DIRECTORY_BYTES(
      "whence.preload.directory.bytes",
      Kind.GAUGE,
      "Memory used by the page directories of time indexes on disk."),
  DIRECTORIES_UNLOADED(
      "whence.preload.directories.unloaded",
      Kind.GAUGE,
      "Time indexes on disk whose page directory is not in memory; lookups read it too."),
  SUMMARY_BYTES(
      "whence.preload.summary.bytes",
      Kind.GAUGE,
      "Memory that segments need even while their time indexes are on disk."),
  SUMMARY_LIMIT_BYTES(
      "whence.preload.summary.limit.bytes",
      Kind.GAUGE,
      "Limit for that memory, at which replicas lose their oldest segments."),
  READY(
      "whence.preload.ready",
      Kind.GAUGE,
      "1 once startup preloading has finished or reached the memory limit."),
  LOADS(
      "whence.preload.loads", Kind.COUNTER, "Time indexes loaded after their segment was opened."),
  DROPS(
      "whence.preload.drops",
      Kind.COUNTER,
      "Time indexes evicted from memory to make room for newer ones."),
  FAILURES(
      "whence.preload.failures",
      Kind.COUNTER,
      "Time indexes that could not be loaded or rebuilt. Logged at WARN."),
  REBUILDS(
      "whence.preload.rebuilds",
      Kind.COUNTER,
      "Segments whose missing or corrupt index files were rebuilt. Logged at WARN.");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  PreloadMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
