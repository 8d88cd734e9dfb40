package io.whence.ops;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.whence.cluster.Cluster;
import io.whence.cluster.Node;
import io.whence.kafka.connection.ClientCredentials;
import io.whence.source.DownloadPurpose;
import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.Partitions;
import io.whence.source.kafka.KafkaEvents;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Creates the metrics of Kafka sources. To limit cardinality, only the lag metrics have a topic
 * label, and their number of series is bounded. Thread-safe.
 */
@Singleton
public class KafkaMetrics {
  private final MeterRegistry registry;

  public KafkaMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Returns the listener that records and logs a source's replication events. */
  public KafkaEvents replicationListener(String source) {
    return new ReplicationMetrics(source, registry);
  }

  /**
   * Registers a source's partition gauges, and returns a task that removes them.
   *
   * @param topicsListed whether the topics have been listed since startup
   */
  public Runnable registerPartitionGauges(
      String source,
      BooleanSupplier topicsListed,
      IntSupplier topicCount,
      Supplier<SourceHealth> health) {
    List<Meter> gauges =
        List.of(
            KafkaMetric.LISTED.gauge(registry, () -> topicsListed.getAsBoolean() ? 1 : 0, source),
            KafkaMetric.TOPICS.gauge(registry, topicCount::getAsInt, source),
            gauge(KafkaMetric.PARTITIONS, source, health, Partitions::replicaCount),
            gauge(KafkaMetric.CAUGHT_UP_PARTITIONS, source, health, Partitions::caughtUp),
            gauge(KafkaMetric.ANSWERING_PARTITIONS, source, health, Partitions::serving),
            gauge(KafkaMetric.FAILING_PARTITIONS, source, health, Partitions::failing),
            gauge(
                KafkaMetric.OLDEST_STALENESS_MS,
                source,
                health,
                partitions -> msOrNaN(partitions.maxStalenessMs())),
            gauge(
                KafkaMetric.OLDEST_STALENESS_SECONDS,
                source,
                health,
                partitions -> msOrNaN(partitions.maxStalenessMs()) / 1000),
            gauge(
                KafkaMetric.OLDEST_COMPACTION_CHECK_MS,
                source,
                health,
                partitions -> msOrNaN(partitions.compactionCheckAgeMs())),
            gauge(
                KafkaMetric.OLDEST_COMPACTION_CHECK_SECONDS,
                source,
                health,
                partitions -> msOrNaN(partitions.compactionCheckAgeMs()) / 1000));
    return () -> gauges.forEach(registry::remove);
  }

  /** Registers the gauges of a source's credentials, and returns a task that removes them. */
  public Runnable registerCredentialGauges(
      String source, ClientCredentials credentials, InstantSource clock) {
    List<Meter> gauges =
        List.of(
            KafkaMetric.CERTIFICATE_EXPIRES_SECONDS.gauge(
                registry,
                () ->
                    credentials
                        .certificateExpiry()
                        .map(expiry -> (expiry.toEpochMilli() - clock.millis()) / 1000.0)
                        .orElse(Double.NaN),
                source),
            KafkaMetric.RELOAD_FAILING.gauge(
                registry, () -> credentials.isReloadFailing() ? 1 : 0, source));
    return () -> gauges.forEach(registry::remove);
  }

  /** Registers the download gauges of a source, and returns a task that removes them. */
  public Runnable registerDownloadGauges(
      String source, Supplier<Map<DownloadPurpose, Long>> lastDayBytes) {
    List<Meter> gauges = new ArrayList<>();
    for (DownloadPurpose purpose : DownloadPurpose.values()) {
      gauges.add(
          KafkaMetric.DOWNLOAD_LAST_DAY.gauge(
              registry,
              () -> lastDayBytes.get().getOrDefault(purpose, 0L),
              source,
              purpose.name().toLowerCase(Locale.ROOT)));
    }
    return () -> gauges.forEach(registry::remove);
  }

  /** Registers the gauge, and returns a task that removes it. */
  public Runnable registerRequestWindowGauge(String source, Supplier<Duration> window) {
    Meter gauge =
        KafkaMetric.REQUEST_WINDOW.gauge(registry, () -> window.get().toSeconds(), source);
    return () -> registry.remove(gauge);
  }

  /**
   * Registers the gauges for a source's Whence cluster, and returns a task that removes them. An
   * absent node has left recently, and a warming node is still catching up with Kafka.
   */
  public Runnable registerClusterGauges(String source, Cluster cluster, int replicationFactor) {
    List<Meter> gauges =
        List.of(
            KafkaMetric.CLUSTER_JOINED.gauge(
                registry, () -> cluster.problem().isEmpty() ? 1 : 0, source),
            KafkaMetric.CLUSTER_MEMBERS.gauge(registry, () -> cluster.members().size(), source),
            KafkaMetric.CLUSTER_ABSENT.gauge(
                registry, () -> countNodes(cluster, Node.State.ABSENT), source),
            KafkaMetric.CLUSTER_WARMING.gauge(
                registry, () -> countNodes(cluster, Node.State.WARMING), source),
            KafkaMetric.CLUSTER_REPLICATION_FACTOR.gauge(
                registry, () -> replicationFactor, source));
    return () -> gauges.forEach(registry::remove);
  }

  private static double countNodes(Cluster cluster, Node.State state) {
    return (double) cluster.nodes().stream().filter(node -> node.state() == state).count();
  }

  private static double msOrNaN(long ms) {
    return ms < 0 ? Double.NaN : ms;
  }

  private Meter gauge(
      KafkaMetric metric,
      String source,
      Supplier<SourceHealth> health,
      ToDoubleFunction<Partitions> value) {
    return metric.gauge(registry, () -> value.applyAsDouble(health.get().partitions()), source);
  }

  /** Registers a source's lag metrics, with at most {@code maxSeries} group-topic pairs. */
  public LagGauges registerLagGauges(String source, int maxSeries, LagGauges.Selection selection) {
    return new LagGauges(source, maxSeries, selection, registry);
  }
}
