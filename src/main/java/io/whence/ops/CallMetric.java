package io.whence.ops;

import java.util.List;

/** The metrics of gRPC calls. The {@code lane} label names the worker pool. Immutable. */
enum CallMetric implements Metric {
  CALLS(
      "whence.calls",
      Kind.TIMER,
      "Duration of completed calls; a stream is one call. `status` is the gRPC status"
          + " the client saw. `rpc` is `other` for health, reflection, peer and unknown methods.",
      "rpc",
      "status"),
  MEMORY(
      "whence.call.memory.bytes",
      Kind.GAUGE,
      "Estimated heap that the calls in progress hold, limited by `whence.limits.call-memory`."),
  ANSWERS(
      "whence.answers",
      Kind.COUNTER,
      "Results returned, one per partition or offset. The outcome `failed` also counts whole queries and groups that failed.",
      "rpc",
      "position",
      "outcome"),
  LOOKUPS(
      "whence.lookups",
      Kind.COUNTER,
      "Offsets found, by path: `memory`, `log_scan` (read from disk), `peer` or `broker`.",
      "rpc",
      "path"),
  PARTITIONS_PER_CALL(
      "whence.partitions.per.call", Kind.SUMMARY, "Partitions requested per call.", "rpc"),
  COMMITS(
      "whence.commits",
      Kind.COUNTER,
      "`CommitOffset` entries, excluding dry runs: `committed`, `unchanged`,"
          + " `not_applied`, `replayed` (duplicate request) or the lowercase error reason.",
      "result"),
  APPENDS(
      "whence.appends",
      Kind.COUNTER,
      "`Append` entries: `appended` or the lowercase error reason.",
      "result"),
  OVERLOADS(
      "whence.overloads",
      Kind.COUNTER,
      "Calls rejected by a server or connection limit, or because queueing would exceed"
          + " their deadline.",
      "rpc"),
  ABANDONED_CALLS(
      "whence.abandoned.calls",
      Kind.COUNTER,
      "Calls cancelled or timed out before the response.",
      "rpc"),
  FAULTS(
      "whence.faults",
      Kind.COUNTER,
      "Calls or partitions that failed with an internal error. Logged at ERROR.",
      "rpc"),
  WORKERS_QUEUE_DEPTH(
      "whence.workers.queue.depth",
      Kind.GAUGE,
      "Queued calls per worker pool: `lookups` or `writes`.",
      "lane"),
  WORKERS_BUSY(
      "whence.workers.busy",
      Kind.GAUGE,
      "Busy workers, excluding those waiting for Kafka.",
      "lane"),
  CALLS_IN_FLIGHT(
      "whence.calls.in.flight",
      Kind.GAUGE,
      "Queued or running calls per worker pool. A pool may use at most 75% of `whence.limits.calls-in-flight`.",
      "lane"),
  STREAMS(
      "whence.streams",
      Kind.GAUGE,
      "Open `StreamResolveTimestamp` calls. Each stream counts toward its connection's call limit. `whence_calls_in_flight` counts the requests on a stream, not the stream itself."),
  WATCHES(
      "whence.watches",
      Kind.GAUGE,
      "Open `WatchTimestamp` calls, limited by `whence.limits.watches`."),
  WATCHED_PARTITIONS(
      "whence.watched.partitions",
      Kind.GAUGE,
      "Partitions being watched, limited by `whence.limits.watched-partitions`.");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  CallMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
