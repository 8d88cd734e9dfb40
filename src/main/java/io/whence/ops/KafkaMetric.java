package io.whence.ops;

import java.util.List;

/**
 * The metrics of Kafka sources. A followed partition is one that Whence replicates locally, and the
 * {@code lane} label names the fetcher.
 *
 * <p>Some metric names use other terms: {@code answers} refers to Fetch responses, {@code
 * removals.look} to the check for records that compaction removed, and {@code feed} to storing
 * fetched records.
 */
enum KafkaMetric implements Metric {
  LISTED(
      "whence.kafka.listed",
      Kind.GAUGE,
      "1 once the cluster's topics have been listed, even if replicas are not open yet; otherwise 0.",
      "source"),
  REQUEST_WINDOW(
      "whence.kafka.request.window.seconds",
      Kind.GAUGE,
      "How far back retried commits are recognized by their request ID. It falls when memory is short, unless `whence.groups.request-window` is set.",
      "source"),
  CERTIFICATE_EXPIRES_SECONDS(
      "whence.kafka.client.certificate.expires.seconds",
      Kind.GAUGE,
      "Time to the earliest expiry in the Kafka client's certificate chain; negative once expired, `NaN` without one.",
      "source"),
  RELOAD_FAILING(
      "whence.kafka.client.reload.failing",
      Kind.GAUGE,
      "1 while the Kafka client's files are unusable and earlier credentials are in use; otherwise 0.",
      "source"),
  TOPICS("whence.kafka.topics", Kind.GAUGE, "Topics served, indexed or not.", "source"),
  PARTITIONS("whence.kafka.partitions", Kind.GAUGE, "Followed partitions.", "source"),
  CAUGHT_UP_PARTITIONS(
      "whence.kafka.caught.up.partitions",
      Kind.GAUGE,
      "Partitions that have caught up with the leader since startup.",
      "source"),
  ANSWERING_PARTITIONS(
      "whence.kafka.answering.partitions",
      Kind.GAUGE,
      "Partitions that serve lookups because they have caught up and were last in sync within `max-staleness`.",
      "source"),
  FAILING_PARTITIONS(
      "whence.kafka.failing.partitions",
      Kind.GAUGE,
      "Partitions with a current fetch error.",
      "source"),
  OLDEST_STALENESS_MS(
      "whence.kafka.oldest.staleness.ms",
      Kind.GAUGE,
      "Longest time since a partition was last in sync; `NaN` if no partition has been in sync yet.",
      "source"),
  OLDEST_STALENESS_SECONDS(
      "whence.kafka.oldest.staleness.seconds",
      Kind.GAUGE,
      "`whence_kafka_oldest_staleness_ms` in seconds.",
      "source"),
  OLDEST_COMPACTION_CHECK_MS(
      "whence.kafka.oldest.removals.look.ms",
      Kind.GAUGE,
      "Longest time since a compacted partition was checked for removed records; `NaN`"
          + " before the first check or without compacted topics.",
      "source"),
  OLDEST_COMPACTION_CHECK_SECONDS(
      "whence.kafka.oldest.removals.look.seconds",
      Kind.GAUGE,
      "`whence_kafka_oldest_removals_look_ms` in seconds.",
      "source"),
  REQUESTS("whence.kafka.requests", Kind.COUNTER, "Fetch requests sent.", "source", "lane"),
  METADATA_REQUESTS(
      "whence.kafka.metadata.requests", Kind.COUNTER, "Metadata requests sent.", "source", "lane"),
  ANSWERS(
      "whence.kafka.answers",
      Kind.TIMER,
      "Fetch latency, including empty responses; brokers wait up to 500 ms for records.",
      "source",
      "lane"),
  RECORDS(
      "whence.kafka.records",
      Kind.COUNTER,
      "Records fetched, including transaction markers.",
      "source",
      "lane"),
  BYTES(
      "whence.kafka.bytes",
      Kind.COUNTER,
      "Bytes fetched, including the lanes `NAME-lookups`, `NAME-backfill` and `NAME-compaction`.",
      "source",
      "lane"),
  DOWNLOAD_LAST_DAY(
      "whence.kafka.download.last.day.bytes",
      Kind.GAUGE,
      "Bytes downloaded in the last 24 hours (or since startup), by purpose: `follow`, `backfill`,"
          + " `compaction`, `lookup` or `read`.",
      "source",
      "purpose"),
  THROTTLED_MS(
      "whence.kafka.throttled.ms",
      Kind.COUNTER,
      "Time throttled by broker quotas.",
      "source",
      "lane"),
  THROTTLED_SECONDS(
      "whence.kafka.throttled.seconds",
      Kind.COUNTER,
      "`whence_kafka_throttled_ms_total` in seconds.",
      "source",
      "lane"),
  BROKER_FAILURES(
      "whence.kafka.broker.failures",
      Kind.COUNTER,
      "Connection failures, disconnects, timeouts and rejected Fetch requests.",
      "source",
      "lane"),
  PARTITION_FAILURES(
      "whence.kafka.partition.failures",
      Kind.COUNTER,
      "Partition fetch errors, by lowercase error reason.",
      "source",
      "lane",
      "reason"),
  FEED_FAILURES(
      "whence.kafka.feed.failures",
      Kind.COUNTER,
      "Failures to store fetched records. The first of consecutive failures is logged at WARN.",
      "source",
      "lane"),
  FETCHER_FAILURES(
      "whence.kafka.lane.failures",
      Kind.COUNTER,
      "Times a fetcher reopened all its connections. Logged at WARN.",
      "source",
      "lane"),
  REFRESH_FAILURES(
      "whence.kafka.refresh.failures",
      Kind.COUNTER,
      "Metadata refreshes that failed to list topics or to start following a topic.",
      "source"),
  CLUSTER_JOINED(
      "whence.cluster.joined",
      Kind.GAUGE,
      "1 while this node is an active cluster member, else 0. Only with `--cluster`.",
      "source"),
  CLUSTER_MEMBERS(
      "whence.cluster.members",
      Kind.GAUGE,
      "Live nodes in this node's view of the cluster.",
      "source"),
  CLUSTER_ABSENT(
      "whence.cluster.absent.members",
      Kind.GAUGE,
      "Nodes that left the cluster but whose partitions are not reassigned until `reassign-delay` has passed.",
      "source"),
  CLUSTER_WARMING(
      "whence.cluster.warming.members",
      Kind.GAUGE,
      "Live nodes that have not caught up since they started.",
      "source"),
  CLUSTER_REPLICATION_FACTOR(
      "whence.cluster.replication.factor",
      Kind.GAUGE,
      "Configured replicas per partition.",
      "source"),
  CLUSTER_CHANGES(
      "whence.cluster.changes",
      Kind.COUNTER,
      "Changes to the cluster's nodes or their states. Logged at INFO.",
      "source"),
  REPAIRS(
      "whence.kafka.repairs",
      Kind.COUNTER,
      "Corrupt replicas truncated and refetched. Logged at WARN.",
      "source"),
  TRUNCATIONS(
      "whence.kafka.truncations",
      Kind.COUNTER,
      "Indexed partitions in which Kafka lost records, as in an unclean election. Logged at WARN.",
      "source"),
  REMOVED_RECORDS(
      "whence.kafka.removed.records",
      Kind.COUNTER,
      "Records removed from replicas after Kafka compacted them.",
      "source"),
  TASK_FAILURES(
      "whence.kafka.task.failures",
      Kind.COUNTER,
      "Unexpected background task failures. Retried and logged at WARN.",
      "source");

  @SuppressWarnings("ImmutableEnumChecker") // Spec's label list is immutable.
  private final Spec spec;

  KafkaMetric(String name, Kind kind, String description, String... labels) {
    spec = new Spec(name, kind, description, List.of(labels));
  }

  @Override
  public Spec spec() {
    return spec;
  }
}
