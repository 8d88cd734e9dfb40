package io.whence.source.kafka;

import com.google.common.collect.Comparators;
import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.decode.EventTimeSetting;
import io.whence.kafka.AdminResults;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.StoredRecord;
import io.whence.log.preload.PreloadSource;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.source.BrokerWait;
import io.whence.source.Indexing;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.ReadRange;
import io.whence.source.RecordScan;
import io.whence.source.Replication;
import io.whence.source.SourceHealth;
import io.whence.source.SourceKind;
import io.whence.source.SourceWriter;
import io.whence.source.TopicInfo;
import io.whence.source.kafka.membership.ClusterOptions;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.StartPoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Serves the topics of a Kafka cluster from local replicas, which store offsets and timestamps but
 * no keys or values. All local data can be rebuilt from Kafka. In class and method names, to
 * "follow" a partition means to replicate it. Thread-safe.
 */
public final class KafkaSource implements LogSource, PreloadSource, AutoCloseable {
  /**
   * The maximum number of warnings to report. An unreachable cluster causes one warning per
   * partition.
   */
  private static final int MAX_WARNINGS = 20;

  private static final Duration MAX_CONFIG_WAIT = Duration.ofSeconds(2);

  private final KafkaComponents components;
  private final Replication replication;
  private final Indexing indexing;

  private KafkaSource(KafkaComponents components) {
    this.components = components;
    this.replication = new KafkaReplication(components);
    this.indexing = new KafkaIndexing(components);
  }

  /**
   * Opens a source. The cluster need not be reachable yet.
   *
   * @throws IOException if the directory cannot be created or another process has locked it
   * @throws IllegalArgumentException if a client setting is invalid
   */
  public static KafkaSource open(String name, KafkaOptions options) throws IOException {
    return open(name, options, Optional.empty());
  }

  /**
   * Opens a source. With {@code membership}, it joins a Whence cluster and hosts only the
   * partitions assigned to this node.
   */
  public static KafkaSource open(
      String name, KafkaOptions options, Optional<ClusterOptions> membership) throws IOException {
    return open(name, options, membership, Optional.empty());
  }

  /**
   * Opens a source. With {@code eventIndex}, it indexes event times, and its start point must be
   * {@link StartPoint.Earliest}.
   */
  public static KafkaSource open(
      String name,
      KafkaOptions options,
      Optional<ClusterOptions> membership,
      Optional<EventTimeIndex> eventIndex)
      throws IOException {
    return new KafkaSource(KafkaComponents.start(name, options, membership, eventIndex));
  }

  @Override
  public String name() {
    return components.name;
  }

  /**
   * Returns the factory for creating further clients of this Kafka cluster. All clients from this
   * factory share the broker addresses that have been discovered so far.
   */
  public ClientFactory clients() {
    return components.clients;
  }

  /** Returns the source's admin client, which a command shares to save connections. */
  public ReconnectingAdmin admin() {
    return components.admin.client();
  }

  /**
   * Starts opening the connections of a command, all at once, after the topics were listed.
   *
   * @param topics those that it is known to read
   */
  public void connect(Set<BrokerUse> uses, Collection<String> topics) {
    components.admin.shareListedLeaders();
    if (uses.contains(BrokerUse.LOOKUPS)) {
      components.leaders.connect();
    }
    if (uses.contains(BrokerUse.READS)) {
      components
          .recordReads
          .connections()
          .connect(topics, components.options.resources().threads());
    }
    if (uses.contains(BrokerUse.APPENDS) && components.writer != null) {
      components.writer.connect();
    }
  }

  @Override
  public SourceKind kind() {
    return SourceKind.KAFKA;
  }

  @Override
  public Optional<Cluster> cluster() {
    return components.cluster;
  }

  @Override
  public boolean isReady() {
    if (components.rebalancer.isPresent()) {
      return components.rebalancer.get().hasAppliedPlacement();
    }
    return components.refresh.isInitialized()
        && (!components.options.start().isEager()
            || components.topics.partitions().stream()
                .allMatch(p -> p.isCaughtUp() || p.fault().isPresent()));
  }

  @Override
  public SourceHealth health() {
    if (components.rebalancer.isPresent()) {
      return components.rebalancer.get().health(components.health);
    }
    if (components.refresh.isInitialized() && !components.options.start().isEager()) {
      return components.health.evaluateWithBrokerFallback(
          components.refresh.isReachable(),
          components.refresh.problem(),
          components.topics.supportedPartitions());
    }
    return components.health.evaluate(
        components.refresh.hasMetadata(),
        components.refresh.isInitialized(),
        components.refresh.problem(),
        components.topics.supportedPartitions());
  }

  /** Returns whether the topics were listed since startup. Their replicas may not be open yet. */
  public boolean hasMetadata() {
    return components.refresh.hasMetadata();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(components.refresh.warnings());
    components.rebalancer.flatMap(Rebalancer::warning).ifPresent(warnings::add);
    warnings.addAll(components.forecast.startupWarnings(components.indexer::isComplete));
    warnings.addAll(components.limitations.warnings());
    if (components.eventIndex.isPresent() && components.refresh.isInitialized()) {
      warnings.addAll(components.eventIndex.get().warnings(components.topics.all().keySet()));
    }
    for (FollowedPartition partition : components.topics.supportedPartitions()) {
      ReplicationProgressReporter.describeFault(partition).ifPresent(warnings::add);
    }
    warnings.addAll(components.compactions.warnings());
    warnings.addAll(components.indexer.warnings());
    if (warnings.size() <= MAX_WARNINGS) {
      return List.copyOf(warnings);
    }
    int omittedCount = warnings.size() - MAX_WARNINGS;
    List<String> first = new ArrayList<>(warnings.subList(0, MAX_WARNINGS));
    first.add(
        "and " + omittedCount + " more; run whence describe to see every partition of a topic");
    return List.copyOf(first);
  }

  @Override
  public List<Log> preloadedLogs() {
    return components
        .topics
        .openReplicas()
        .map(
            partition ->
                new Log(
                    partition.partition(),
                    partition.log().snapshot(),

                    // The brokers cannot serve event times.
                    count -> partition.hasRecordTimestamps() && partition.log().shrink(count)))
        .toList();
  }

  /** Counts the topics that are served, with or without an index. */
  public int topicCount() {
    return components.topics.all().size();
  }

  @Override
  public List<TopicInfo> topics() {
    components.refresh.requireInitialized();
    return components.topics.all().values().stream().map(FollowedTopic::info).toList();
  }

  @Override
  public TopicInfo topic(String topic) {
    return components.servedTopics.require(topic).info();
  }

  /** Waits only briefly, because callers can proceed without the configuration. */
  @Override
  public Uni<Map<String, Map<String, String>>> topicConfigs(
      Collection<String> names, BrokerWait wait) {
    Duration timeout = optionalRequestTimeout(wait);
    return wait.await(timeout, () -> components.admin.configs(names, timeout), Map::values)
        .map(KafkaSource::availableConfigs)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(Map.of());
  }

  @Override
  public Uni<Map<String, Map<Integer, Long>>> logSizes(Collection<String> names, BrokerWait wait) {
    Duration timeout = optionalRequestTimeout(wait);
    return wait.await(
            timeout,
            () -> LogSizes.describe(components.admin.client().client(), names, timeout),
            List::of)
        .map(sizes -> sizes.getNow(Map.of()))
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(Map.of());
  }

  private Duration optionalRequestTimeout(BrokerWait wait) {
    return Comparators.min(
        MAX_CONFIG_WAIT,
        components.options.timing().brokerTimeout(wait.cancellation()).dividedBy(4));
  }

  private static Map<String, Map<String, String>> availableConfigs(
      Map<String, CompletableFuture<Map<String, String>>> responses) {
    var configs = AdminResults.of(responses);
    configs
        .failures()
        .forEach(
            (topic, cause) -> {
              if (cause instanceof AuthorizationException
                  || cause instanceof UnsupportedVersionException) {
                configs.values().put(topic, Map.of());
              }
            });
    return configs.values();
  }

  @Override
  public PartitionLogs logs(String topic) {
    return components.servedTopics.require(topic);
  }

  @Override
  public Uni<PartitionLogs> logsForDescribe(
      String topic, List<Integer> partitions, BrokerWait wait) {
    FollowedTopic replicatedTopic = components.servedTopics.require(topic);
    // Unless the brokers stand in for a failing replica, its partition reports the replica's error.
    List<Integer> healthy =
        partitions.stream()
            .filter(
                n ->
                    !replicatedTopic.isFailing(n)
                        || replicatedTopic.partition(n).isUnsupported()
                        || replicatedTopic.partition(n).isBypassed())
            .toList();
    return components.recordReads.bounds(replicatedTopic, healthy, wait);
  }

  @Override
  public Uni<LogSnapshot> snapshotForRead(TopicPartition partition, BrokerWait wait) {
    return components.recordReads.snapshot(partition, wait);
  }

  @Override
  public RecordScan scan(
      List<RecordScan.Range> ranges, IsolationLevel isolation, Cancellation cancellation) {
    return components.recordReads.scan(ranges, isolation, cancellation);
  }

  @Override
  public Uni<List<StoredRecord>> readWhenAvailable(
      LogSnapshot log, ReadRange range, BrokerWait wait) {
    return components.recordReads.readWhenAvailable(log, range, wait);
  }

  @Override
  public Optional<SourceWriter> writer() {
    return Optional.ofNullable(components.writer);
  }

  @Override
  public Replication replication() {
    return replication;
  }

  @Override
  public Indexing indexing() {
    return indexing;
  }

  @Override
  public boolean isFollower() {
    return true;
  }

  @Override
  public Optional<EventTimeSetting> eventTime() {
    return components.eventTime;
  }

  @Override
  public LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
    return components.fetchDemand.track(
        components.indexer.watch(
            components.servedTopics.require(partition.topic()),
            partition.partition(),
            targetMs,
            onRecords));
  }

  @Override
  public long stalenessMs() {
    return 0; // Staleness is reported per partition instead.
  }

  /**
   * Stops replication and flushes the replicas.
   *
   * @throws IOException if the flush failed; the next startup refetches what was lost
   */
  @Override
  public void close() throws IOException {
    components.close();
  }
}
