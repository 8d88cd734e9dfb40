package io.whence.ops;

import java.util.List;

/** The metrics of requests to other nodes. */
enum PeerMetric implements Metric {
  REQUESTS(
      "whence.peer.requests",
      Kind.TIMER,
      "Requests to other nodes, excluding pings and watches, by result: `ok`, `rejected` or `unreachable`.",
      "source",
      "result"),
  HEDGES(
      "whence.peer.hedges",
      Kind.COUNTER,
      "Slow peer requests that were repeated on other replicas.",
      "source"),
  UNSERVED(
      "whence.peer.unserved.partitions",
      Kind.COUNTER,
      "Partitions that no peer could serve from its index.",
      "source"),
  UNREACHABLE(
      "whence.peer.unreachable",
      Kind.GAUGE,
      "Cluster members whose last ping from this node failed.",
      "source");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  PeerMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
