package io.whence.app;

import io.quarkus.runtime.configuration.MemorySize;
import io.whence.app.config.EventTimeSettings;
import io.whence.app.config.GroupsConfig;
import io.whence.app.config.KafkaConfig;
import io.whence.app.config.StartSetting;
import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.commit.GroupOffsets;
import io.whence.commit.kafka.KafkaGroupOffsets;
import io.whence.commit.kafka.KafkaGroupOptions;
import io.whence.commit.kafka.cluster.SharingOptions;
import io.whence.decode.EventTimeSetting;
import io.whence.decode.RecordDecoder;
import io.whence.decode.RegistrySettings;
import io.whence.kafka.ClientProperties;
import io.whence.kafka.ClientSecurity;
import io.whence.kafka.ReloadingSettings;
import io.whence.kafka.connection.ClientCredentials;
import io.whence.lag.LagMonitor;
import io.whence.lag.LagSurvey;
import io.whence.ops.KafkaMetrics;
import io.whence.ops.LagGauges;
import io.whence.service.group.PeerCommits;
import io.whence.service.peer.Peers;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.LogSource;
import io.whence.source.kafka.EventTimeIndex;
import io.whence.source.kafka.KafkaOptions;
import io.whence.source.kafka.KafkaSource;
import io.whence.source.kafka.index.IndexLimits;
import io.whence.source.kafka.membership.ClusterOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Opens and closes a Kafka source and its threads. */
final class KafkaLifecycle implements SourceLifecycle {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");
  private static final Pattern MATCH_ALL = Pattern.compile(".*");

  private static final Pattern MATCH_NONE = Pattern.compile("(?!)");

  private final String name;
  private final KafkaConfig config;
  private final GroupsConfig groupsConfig;
  private final KafkaMetrics metrics;
  private final Peers peers;
  private final LagMonitor lagMonitor;
  private final boolean readOnly;
  private final Path directory;
  private final Optional<ClusterOptions> clusterOptions;
  private final KafkaOptions.Resources resources;
  private final ScheduledExecutorService scheduler;
  private final ExecutorService commitExecutor;
  private Optional<RecordDecoder> decoder = Optional.empty();
  private @Nullable ClientCredentials credentials;
  private String transactionalIdSourceName;
  private @Nullable KafkaSource source;
  private @Nullable KafkaGroupOffsets groups;
  private Runnable removeCommitGauge = () -> {};
  private @Nullable LagPoller lagPoller;
  private Runnable removeCredentialGauges = () -> {};
  private Runnable removeSourceGauges = () -> {};
  private Runnable removeDownloadGauges = () -> {};
  private Runnable removeClusterGauges = () -> {};

  /**
   * Performs no I/O; {@link #open} connects to Kafka.
   *
   * @param directory the directory for the local replicas, which store offsets and timestamps
   */
  KafkaLifecycle(
      String name,
      KafkaConfig config,
      Path directory,
      GroupsConfig groupsConfig,
      SharedKafkaResources shared,
      Optional<ClusterOptions> clusterOptions) {
    this.clusterOptions = clusterOptions;
    this.name = name;
    this.config = config;
    this.transactionalIdSourceName = name;
    this.directory = config.eventTime().isEmpty() ? directory : EventTimeIndex.directory(directory);
    this.groupsConfig = groupsConfig;
    this.metrics = shared.metrics();
    this.peers = shared.peers();
    this.lagMonitor = shared.lag().of(name);
    this.readOnly = shared.readOnly();
    NamedThreads threads = new NamedThreads("whence-kafka-" + name);
    this.scheduler = new PeriodicThread(threads);
    this.commitExecutor = Executors.newFixedThreadPool(KafkaGroupOptions.EXECUTOR_THREADS, threads);
    this.resources =
        new KafkaOptions.Resources(
            shared.clock(),
            scheduler,
            threads,
            shared.metrics().replicationListener(name),
            shared.events(),
            shared.memory());
  }

  /**
   * Makes this source use the transactional IDs of another source on the same Kafka cluster, so
   * that concurrent compare-and-set offset commits through the two sources fence each other.
   */
  KafkaLifecycle withTransactionalIdsOf(String otherSource) {
    transactionalIdSourceName = otherSource;
    return this;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String setting() {
    return "whence.kafka." + name;
  }

  @Override
  public LogSource open() throws Exception {
    Map<String, Object> clientConfig = openClientSettings();
    KafkaOptions options =
        new KafkaOptions(
            directory,
            clientConfig,
            new KafkaOptions.Topics(
                config.topics().map(Pattern::compile).orElse(MATCH_ALL),
                config.exclude().map(Pattern::compile).orElse(MATCH_NONE)),
            StartSetting.parse(config.start()),
            timing(),
            config.lanes(),
            resources,
            indexLimits(),
            config.writable());
    KafkaSource openedSource = KafkaSource.open(name, options, clusterOptions, eventTimeIndex());
    source = openedSource;
    registerGauges(openedSource);
    KafkaGroupOffsets offsets =
        KafkaGroupOffsets.open(
            groupOptions(clientConfig),
            openedSource.clients(),
            resources.threads(),
            sharingOptions(openedSource));
    groups = offsets;
    removeCommitGauge = metrics.registerRequestWindowGauge(name, offsets::requestWindow);
    lagPoller = config.lagInterval().isZero() ? null : lagPoller(openedSource, offsets);
    return openedSource;
  }

  private void registerGauges(KafkaSource openedSource) {
    removeSourceGauges =
        metrics.registerPartitionGauges(
            name, openedSource::hasMetadata, openedSource::topicCount, openedSource::health);
    removeDownloadGauges =
        metrics.registerDownloadGauges(
            name, openedSource.replication().statistics().orElseThrow()::lastDayBytes);
    openedSource
        .cluster()
        .ifPresent(
            cluster ->
                removeClusterGauges =
                    metrics.registerClusterGauges(
                        name, cluster, clusterOptions.orElseThrow().replicationFactor()));
  }

  private KafkaOptions.Timing timing() {
    return new KafkaOptions.Timing(
        config.refresh(),
        config.requestTimeout(),
        config.maxStaleness(),
        config.compactionCheck(),
        config.idleFetchInterval());
  }

  private IndexLimits indexLimits() {
    return new IndexLimits(
        config.indexRetention(),
        config.bandwidth().map(MemorySize::asLongValue),
        config.scanBudget().asLongValue(),
        new IndexLimits.OnDemand(
            config.indexAfter(), config.maxBackfill().asLongValue(), config.indexIdle()));
  }

  private LagPoller lagPoller(KafkaSource openedSource, KafkaGroupOffsets offsets) {
    // DOTALL is needed because group IDs can contain line breaks.
    Pattern groupPattern = Pattern.compile(config.lagGroups().orElse(".*"), Pattern.DOTALL);
    Predicate<String> isOwnedByThisNode =
        group -> openedSource.cluster().map(cluster -> cluster.owns(group)).orElse(true);
    LagSurvey survey =
        new LagSurvey(
            openedSource,
            offsets,
            groupPattern.asMatchPredicate().and(isOwnedByThisNode),
            lagMonitor,
            () -> PeerReplicas.withIndependentSearches(peers));
    return LagPoller.start(
        name,
        survey,
        metrics.registerLagGauges(name, config.lagMaxSeries(), lagGaugeSelection()),
        config.lagInterval());
  }

  private LagGauges.Selection lagGaugeSelection() {
    if (config.eventTime().isEmpty()) {
      return LagGauges.Selection.RECORD_TIME;
    }
    // A source that uses another source's transactional IDs is on the same Kafka cluster, so that
    // other source already publishes the remaining lag gauges.
    return transactionalIdSourceName.equals(name)
        ? LagGauges.Selection.EVENT_TIME
        : LagGauges.Selection.ONLY_EVENT_TIME;
  }

  private Optional<EventTimeIndex> eventTimeIndex() {
    Optional<EventTimeSetting> setting = EventTimeSettings.of(config);
    return setting.isEmpty()
        ? Optional.empty()
        : Optional.of(new EventTimeIndex(setting.get(), decoder()));
  }

  private Optional<SharingOptions> sharingOptions(KafkaSource openedSource) {
    if (readOnly) {
      return Optional.empty();
    }
    return openedSource
        .cluster()
        .map(
            cluster ->
                new SharingOptions(
                    cluster,
                    new PeerCommits(peers, openedSource),
                    groupsConfig.planTtl(),
                    resources.threads()));
  }

  private KafkaGroupOptions groupOptions(Map<String, Object> clientConfig) {
    return new KafkaGroupOptions(
        name,
        clientConfig,
        config.requestTimeout(),
        resources.clock(),
        commitExecutor,
        config.transactions()
            ? KafkaGroupOptions.defaultTransactionPrefix(transactionalIdSourceName)
            : "",
        RequestIdSettings.ofKafkaSource(groupsConfig));
  }

  @Override
  public Optional<RecordDecoder> decoder() {
    return decoder;
  }

  @Override
  public Optional<GroupOffsets> groupOffsets() {
    return Optional.ofNullable(groups);
  }

  /** Loads the client properties file, which the {@code client.*} settings override. */
  private Map<String, Object> openClientSettings() throws Exception {
    var file = ReloadingSettings.Source.of(config.clientProperties(), config.client());
    ClientCredentials opened =
        ClientCredentials.open(setting(), file, this::buildClientConfig, resources.threads());
    credentials = opened;
    removeCredentialGauges = metrics.registerCredentialGauges(name, opened, resources.clock());
    decoder = RecordDecoderFactory.decoder(setting(), config.schemaRegistry(), file);
    return opened.settings();
  }

  private Map<String, Object> buildClientConfig(Map<String, Object> configured, boolean atStartup) {
    Logger.Level level = atStartup ? Logger.Level.WARN : Logger.Level.DEBUG;
    Map<String, Object> clientConfig = new HashMap<>();
    // Treat a bootstrap host name that does not resolve like an unreachable broker: keep retrying.
    clientConfig.put(CommonClientConfigs.BOOTSTRAP_RESOLVE_TIMEOUT_MS_CONFIG, Integer.MAX_VALUE);
    clientConfig.putAll(configured);
    clientConfig.keySet().removeIf(RegistrySettings::isRegistryProperty);
    ClientSecurity.normalize(
        clientConfig,
        warning -> LOG.logf(level, "Kafka client settings: %s: source=%s", warning, name));
    if (clientConfig.remove("isolation.level") != null) {
      LOG.logf(
          level,
          "ignoring isolation.level, because each request chooses its level: source=%s",
          name);
    }
    List<String> unknownKeys = ClientProperties.unknownKeys(clientConfig.keySet());
    if (!unknownKeys.isEmpty()) {
      LOG.logf(
          level,
          "unknown Kafka client settings; check their spelling: source=%s settings=%s",
          name,
          unknownKeys);
    }
    List<String> ignoredKeys = ClientProperties.removeUnused(clientConfig.keySet());
    if (atStartup && !ignoredKeys.isEmpty()) {
      LOG.infof("ignoring Kafka client settings: source=%s settings=%s", name, ignoredKeys);
    }
    clientConfig.put("bootstrap.servers", String.join(",", config.bootstrap()));
    return clientConfig;
  }

  @Override
  public void close() throws IOException {
    try {
      removeCredentialGauges.run();
      removeSourceGauges.run();
      removeDownloadGauges.run();
      removeClusterGauges.run();
      LagPoller poller = lagPoller;
      if (poller != null) {
        poller.stop();
      }
      removeCommitGauge.run();
      KafkaGroupOffsets offsets = groups;
      if (offsets != null) {
        offsets.close(); // Also unblocks a lag poll that is waiting for a broker.
      }
      if (poller != null) {
        poller.close();
      }
      KafkaSource openedSource = source;
      if (openedSource != null) {
        openedSource.close();
      }
    } finally {
      commitExecutor.shutdownNow();
      scheduler.shutdownNow();
      Optional.ofNullable(credentials).ifPresent(ClientCredentials::close);
    }
  }
}
