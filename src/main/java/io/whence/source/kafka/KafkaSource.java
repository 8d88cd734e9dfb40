package io.whence.source.kafka;

import com.google.common.collect.Comparators;
import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.decode.EventTimeSetting;
import io.whence.kafka.AdminResults;
import io.whence.kafka.Bandwidth;
import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.fetch.FetchLimits;
import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import io.whence.kafka.protocol.logend.LogEndClient;
import io.whence.kafka.protocol.lookup.LeaderClient;
import io.whence.kafka.protocol.produce.BatchProducer;
import io.whence.log.LogSnapshot;
import io.whence.log.LogWatch;
import io.whence.log.StoredRecord;
import io.whence.log.file.DirectoryLock;
import io.whence.log.file.Disk;
import io.whence.log.follower.FollowedLog;
import io.whence.log.preload.PreloadSource;
import io.whence.log.segment.DelayedDeleter;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.remote.Brokers;
import io.whence.source.BrokerWait;
import io.whence.source.DownloadPurpose;
import io.whence.source.IndexProgress;
import io.whence.source.KafkaStatistics;
import io.whence.source.LogSource;
import io.whence.source.MetadataCheck;
import io.whence.source.OnDemandIndex;
import io.whence.source.PartitionLogs;
import io.whence.source.PartitionsByTopic;
import io.whence.source.ReadRange;
import io.whence.source.RecordScan;
import io.whence.source.ReplicaProgress;
import io.whence.source.SourceHealth;
import io.whence.source.SourceKind;
import io.whence.source.SourceWriter;
import io.whence.source.TopicChange;
import io.whence.source.TopicInfo;
import io.whence.source.kafka.index.BackfillPlanner;
import io.whence.source.kafka.index.Backfills;
import io.whence.source.kafka.index.IndexDemand;
import io.whence.source.kafka.index.Indexer;
import io.whence.source.kafka.membership.ClusterOptions;
import io.whence.source.kafka.replica.CatchUp;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.LeaderBounds;
import io.whence.source.kafka.replica.PrefixBoundProber;
import io.whence.source.kafka.replica.ReplicaFetchers;
import io.whence.source.kafka.replica.ResetOffsetLookup;
import io.whence.source.kafka.replica.StartOffsetResolver;
import io.whence.source.kafka.replica.StartOffsets;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.source.kafka.write.KafkaWriter;
import io.whence.source.kafka.write.TopicChangeWaiter;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * Serves the topics of a Kafka cluster from local replicas, which store offsets and timestamps but
 * no keys or values. All local data can be rebuilt from Kafka. In class and method names, to
 * "follow" a partition means to replicate it. Thread-safe.
 */
public final class KafkaSource implements LogSource, PreloadSource, AutoCloseable {
  private static final int CHECKPOINT_BYTES = 16 << 20;

  /**
   * The maximum number of warnings to report. An unreachable cluster causes one warning per
   * partition.
   */
  private static final int MAX_WARNINGS = 20;

  private static final Duration MAX_CONFIG_WAIT = Duration.ofSeconds(2);
  private static final Duration DELETE_DELAY = Duration.ofMinutes(1);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration START_LOOKUP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration PREFIX_PROBE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(2);

  private final String name;
  private final KafkaOptions options;
  private final Optional<EventTimeIndex> eventIndex;
  private final Optional<EventTimeSetting> eventTime;
  private final ClientFactory clients;
  private final KafkaAdmin admin;
  private final DownloadLedger downloads = new DownloadLedger(System::nanoTime);
  private final RecordReads recordReads;
  private final LeaderClient leaders;
  private final LogEndClient logEnds;
  private final SourceTasks tasks;
  private final ReplicaFetchers fetchers;
  private final StartOffsets configuredStart;
  private final StartOffsets earliestStart;
  private final StartOffsetResolver resolver;
  private final KafkaTopicCache topics;
  private final TopicFilter filter;
  private final BrokerLimitations limitations;
  private final TopicRefresh refresh;
  private final MetadataChecks metadataChecks;

  private final CompactionMonitor compactions;

  private final DelayedDeleter deleter;
  private final FollowingHealth health;
  private final Bandwidth bandwidth;

  /** Tracks which topics should be indexed, and from which timestamp. */
  private final IndexDemand indexDemand;

  private final Indexer indexer;
  private final ServedTopics servedTopics;
  private final DownloadForecast forecast;
  private final ReportThreads reportThreads;
  private final KafkaStatistics statistics;
  private final Optional<OnDemandIndex> onDemand;
  private final @Nullable KafkaWriter writer;
  private final Optional<Rebalancer> rebalancer;
  private final Optional<Cluster> cluster;

  /** Null if the source never indexes, and therefore has no directory. */
  private final @Nullable DirectoryLock processLock;

  private KafkaSource(
      String name,
      KafkaOptions options,
      Optional<ClusterOptions> membership,
      Optional<EventTimeIndex> eventIndex,
      @Nullable DirectoryLock processLock) {
    this.name = name;
    this.eventIndex = eventIndex;
    this.eventTime = eventIndex.map(EventTimeIndex::setting);
    this.processLock = processLock;
    this.options = options;
    this.clients = new ClientFactory(options.client());
    this.admin = new KafkaAdmin(clients, options.timing().request());
    this.leaders = newLeaderClient();
    this.logEnds = newLogEndClient();
    this.health = new FollowingHealth(options.timing().maxStaleness(), System::nanoTime);
    this.deleter = new DelayedDeleter(options.resources().scheduler(), DELETE_DELAY);
    this.tasks = newTasks();
    this.bandwidth = newBandwidth();
    this.indexDemand = newIndexDemand();
    // The "lanes" setting is the number of replica fetchers.
    this.fetchers = startFetchers(processLock == null ? 0 : options.lanes());
    this.configuredStart = startOffsets(options.limits().clamp(options.start()));
    this.earliestStart = startOffsets(new StartPoint.Earliest());
    this.resolver = new StartOffsetResolver(admin, configuredStart, fetchers, tasks);
    this.topics = newTopicCache();
    this.filter = new TopicFilter(name, options.topics(), membership);
    this.refresh = newRefresh();
    this.compactions =
        new CompactionMonitor(name, topics::partitions, admin, options, bandwidth, downloads);
    this.limitations = new BrokerLimitations(name, topics, fetchers::fetchesByName, compactions);
    this.indexer = newIndexer();
    this.metadataChecks = newMetadataChecks();
    this.servedTopics = new ServedTopics(topics, filter, refresh, resolver, metadataChecks);
    this.recordReads = newRecordReads();
    this.forecast = new DownloadForecast(name, admin, indexDemand, options);
    this.reportThreads = newReportThreads();
    this.statistics = newStatistics();
    this.onDemand = indexDemand.isOnDemand() ? Optional.of(newIndexControl()) : Optional.empty();
    this.writer = options.writable() ? newWriter() : null;
    this.rebalancer = membership.map(this::newRebalancer);
    this.cluster = rebalancer.map(Rebalancer::cluster);
  }

  private SourceTasks newTasks() {
    return new SourceTasks(name, options.resources().scheduler(), options.resources().events());
  }

  private Bandwidth newBandwidth() {
    return new Bandwidth(options.limits().backgroundRate(options.start()), System::nanoTime);
  }

  private IndexDemand newIndexDemand() {
    return new IndexDemand(
        options.directory(), options.start(), options.limits(), options.resources().clock());
  }

  private KafkaTopicCache newTopicCache() {
    return new KafkaTopicCache(
        name,
        options.directory(),
        environment(),
        this::createReplica,
        resolver,
        indexDemand::partitionCount);
  }

  private Rebalancer newRebalancer(ClusterOptions membership) {
    Rebalancer.SourceComponents components =
        new Rebalancer.SourceComponents(topics, refresh, indexer, indexDemand);
    return new Rebalancer(name, options, clients, membership, components);
  }

  private ReplicaFetchers startFetchers(int count) {
    return new ReplicaFetchers(
        IntStream.range(0, count)
            .mapToObj(i -> startFetcher("-" + i, DownloadPurpose.FOLLOW))
            .toList());
  }

  private LeaderClient newLeaderClient() {
    return new LeaderClient(
        "lookups",
        clients,
        options.timing().request(),
        options.limits().scanBytes(),
        options.resources().threads(),
        bytes -> {
          downloads.add(DownloadPurpose.LOOKUP, bytes);
          options.resources().events().fetchedForLookups(bytes);
        });
  }

  private RecordReads newRecordReads() {
    return new RecordReads(
        name,
        servedTopics,
        admin,
        metadataChecks,
        options.timing(),
        bytes -> downloads.add(DownloadPurpose.READ, bytes));
  }

  private ReportThreads newReportThreads() {
    return new ReportThreads(
        options.resources().threads(),
        options.timing().request().multipliedBy(2),
        this::taskFailed);
  }

  private KafkaStatistics newStatistics() {
    TopicSurvey survey = new TopicSurvey(admin);
    return new SourceStatistics(
        topics, indexDemand, downloads, survey, reportThreads, options.resources().clock());
  }

  private OnDemandIndex newIndexControl() {
    return new KafkaIndexControl(
        servedTopics, topics, indexer.onDemand(), forecast, reportThreads, options.directory());
  }

  private void taskFailed(RuntimeException failure) {
    options.resources().events().taskFailed(name, failure);
  }

  private TopicRefresh newRefresh() {
    DeletedTopicCleaner deletedTopics =
        new DeletedTopicCleaner(options.directory(), admin::topicIds, options.timing().request());
    return new TopicRefresh(
        name, options, () -> admin.topics(filter), topics, resolver, deletedTopics);
  }

  private MetadataChecks newMetadataChecks() {
    MetadataChecks created =
        new MetadataChecks(
            topics,
            admin::topics,
            topic -> refresh.isInitialized() && filter.accepts(topic),
            resolver::lookUpOffsets,
            options.timing().request(),
            options.resources().threads());
    clients.observeTopics(created::onTopicMetadata);
    return created;
  }

  private KafkaWriter newWriter() {
    Duration request = options.timing().request();
    Duration total = request.multipliedBy(KafkaWriter.WRITE_TIMEOUT_MULTIPLIER);
    BatchProducer producer =
        new BatchProducer(name, clients, request, total, options.resources().threads());
    return new KafkaWriter(
        name, servedTopics, admin.client(), producer, total, options.resources().clock());
  }

  private Indexer newIndexer() {
    BackfillPlanner planner = new BackfillPlanner(indexDemand, admin, options.timing().request());
    return new Indexer(
        name,
        indexDemand,
        topics,
        new Backfills(
            planner,
            () -> startFetcher("-backfill", DownloadPurpose.BACKFILL),
            fetchers,
            bandwidth),
        resolver::lookUpOffsets,
        options.resources().threads(),
        this::taskFailed);
  }

  private LogEndClient newLogEndClient() {
    return new LogEndClient(clients, options.timing().request(), options.resources().threads());
  }

  private ReplicaFetcher startFetcher(String suffix, DownloadPurpose purpose) {
    return ReplicaFetcher.start(
        name + suffix,
        clients,
        FetchLimits.fromClientSettings(options.client(), options.timing().request()),
        options.resources().threads(),
        downloads.countingListener(purpose, options.resources().events()));
  }

  private StartOffsets startOffsets(StartPoint point) {
    return new StartOffsets(admin, point, options.resources().clock(), options.timing().request());
  }

  private LogEnvironment environment() {
    return new LogEnvironment(
        options.resources().clock(),
        Runnable::run,
        deleter,
        CHECKPOINT_BYTES,
        options.resources().logEvents(),
        Disk.REAL,
        options.resources().memory());
  }

  /**
   * Creates the replica for an opened log. If the source indexes all topics from startup ({@link
   * StartPoint#isEager}), a partition that was created after the first topic listing is replicated
   * from its earliest offset, regardless of the configured start point.
   */
  private FollowedPartition createReplica(TopicId id, FollowedLog log) {
    boolean usesConfiguredStart =
        !options.start().isEager() || topics.wasInFirstListing(id, log.partition().partition());
    boolean hasRateLimit = options.limits().bytesPerSecond().isPresent();
    FollowedPartition partition =
        new FollowedPartition(
            name,
            id,
            log,
            new ResetOffsetLookup(usesConfiguredStart ? configuredStart : earliestStart, fetchers),
            options.timing().maxStaleness(),
            hasRateLimit || !options.start().isEager() ? bandwidth : Bandwidth.UNLIMITED,
            !hasRateLimit);
    eventIndex.ifPresent(index -> partition.storeEventTime(index.batches(log.partition().topic())));
    partition.compaction().restore();
    return partition;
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
    if (options.start() instanceof StartPoint.Never) {
      KafkaSource source = new KafkaSource(name, options, membership, eventIndex, null);
      source.rebalancer.ifPresent(Rebalancer::start);
      source.refresh.start();
      source.metadataChecks.start();
      return source;
    }
    Files.createDirectories(options.directory());
    DirectoryLock processLock = DirectoryLock.acquire(options.directory());
    try {
      if (eventIndex.isPresent()) {
        eventIndex.get().deleteOutdated(options.directory());
      }
      KafkaSource source = new KafkaSource(name, options, membership, eventIndex, processLock);
      source.start();
      return source;
    } catch (IOException | RuntimeException e) {
      processLock.close();
      throw e;
    }
  }

  private void start() {
    KafkaEvents events = options.resources().events();
    PrefixBoundProber prefixProber =
        new PrefixBoundProber(admin, topics::partitions, tasks, options.timing().request());
    ReplicationProgressReporter progress =
        new ReplicationProgressReporter(name, topics::supportedPartitions, events);
    CorruptionRepair repair = new CorruptionRepair(name, topics::partitions, fetchers, events);
    indexer.start();
    rebalancer.ifPresent(Rebalancer::start);
    refresh.start();
    metadataChecks.start();
    tasks.scheduleWithFixedDelay(REPORT_INTERVAL, REPORT_INTERVAL, progress::report);
    tasks.scheduleWithFixedDelay(
        START_LOOKUP_INTERVAL, START_LOOKUP_INTERVAL, resolver::lookUpOffsets);
    // The prober finds an upper bound for the timestamps of the records that precede each replica's
    // first offset. It uses ListOffsets, which searches record timestamps and not event times.
    if (eventTime.isEmpty()) {
      tasks.scheduleWithFixedDelay(
          PREFIX_PROBE_INTERVAL, PREFIX_PROBE_INTERVAL, prefixProber::check);
    }
    tasks.scheduleWithFixedDelay(REPAIR_INTERVAL, REPAIR_INTERVAL, repair::check);
    tasks.scheduleWithFixedDelay(REPORT_INTERVAL, REPORT_INTERVAL, this::notifyOfPermanentFaults);
    tasks.scheduleWithFixedDelay(REPORT_INTERVAL, REPORT_INTERVAL, limitations::log);
    compactions.start();
    forecast.reportEstimateAfter(
        rebalancer.map(Rebalancer::firstPlacement).orElseGet(refresh::initialization),
        topics::partitions);
  }

  private void notifyOfPermanentFaults() {
    topics.partitions().forEach(FollowedPartition::notifyOfPermanentFault);
  }

  @Override
  public String name() {
    return name;
  }

  /**
   * Returns the factory for creating further clients of this Kafka cluster. All clients from this
   * factory share the broker addresses that have been discovered so far.
   */
  public ClientFactory clients() {
    return clients;
  }

  @Override
  public SourceKind kind() {
    return SourceKind.KAFKA;
  }

  @Override
  public List<ReplicaProgress> replicas(Predicate<String> selected) {
    return topics.all().values().stream()
        .filter(topic -> selected.test(topic.name()))
        .flatMap(topic -> topic.partitions().stream())
        .map(indexer::describe)
        .toList();
  }

  @Override
  public Optional<Cluster> cluster() {
    return cluster;
  }

  @Override
  public boolean isReady() {
    if (rebalancer.isPresent()) {
      return rebalancer.get().hasAppliedPlacement();
    }
    return refresh.isInitialized()
        && (!options.start().isEager()
            || topics.partitions().stream().allMatch(p -> p.isCaughtUp() || p.fault().isPresent()));
  }

  @Override
  public SourceHealth health() {
    if (rebalancer.isPresent()) {
      return rebalancer.get().health(health);
    }
    if (refresh.isInitialized() && !options.start().isEager()) {
      return health.evaluateWithBrokerFallback(
          refresh.isReachable(), refresh.problem(), topics.supportedPartitions());
    }
    return health.evaluate(
        refresh.hasMetadata(),
        refresh.isInitialized(),
        refresh.problem(),
        topics.supportedPartitions());
  }

  /** Returns whether the topics were listed since startup. Their replicas may not be open yet. */
  public boolean hasMetadata() {
    return refresh.hasMetadata();
  }

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(refresh.warnings());
    rebalancer.flatMap(Rebalancer::warning).ifPresent(warnings::add);
    forecast.startupWarning(indexer::isComplete).ifPresent(warnings::add);
    warnings.addAll(limitations.warnings());
    if (eventIndex.isPresent() && refresh.isInitialized()) {
      warnings.addAll(eventIndex.get().warnings(topics.all().keySet()));
    }
    for (FollowedPartition partition : topics.supportedPartitions()) {
      ReplicationProgressReporter.describeFault(partition).ifPresent(warnings::add);
    }
    warnings.addAll(compactions.warnings());
    warnings.addAll(indexer.warnings());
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
    return topics.partitions().stream()
        .map(
            partition ->
                new Log(
                    partition.partition(),
                    partition.log().snapshot(),
                    partition.log()::trimLoadedTimeline))
        .toList();
  }

  @Override
  public List<TopicInfo> topics() {
    refresh.requireInitialized();
    return topics.all().values().stream().map(FollowedTopic::info).toList();
  }

  @Override
  public TopicInfo topic(String topic) {
    return requireTopic(topic).info();
  }

  /** Waits for at most half of the timeout, to leave time for the rest of the request. */
  @Override
  public Uni<Map<String, WhenceException>> checkTopics(
      Collection<String> names, MetadataCheck check, BrokerWait wait) {
    return metadataChecks.check(
        names, check, options.timing().brokerTimeout(wait.cancellation()).dividedBy(2), wait);
  }

  @Override
  public Uni<List<String>> listTopicNames(BrokerWait wait) {
    return wait.await(
            options.timing().brokerTimeout(wait.cancellation()).dividedBy(2),
            admin::topicNames,
            List::of)
        .map(
            response -> {
              if (!response.isDone() || response.isCompletedExceptionally()) {
                throw WhenceException.of(
                    ErrorReason.LEADER_UNAVAILABLE,
                    "source '"
                        + name
                        + "' cannot list Kafka's topics now; check the brokers and retry",
                    "source",
                    name);
              }
              return List.copyOf(response.join());
            });
  }

  /** Waits only briefly, because callers can proceed without the configuration. */
  @Override
  public Uni<Map<String, Map<String, String>>> topicConfigs(
      Collection<String> names, BrokerWait wait) {
    Duration timeout =
        Comparators.min(
            MAX_CONFIG_WAIT, options.timing().brokerTimeout(wait.cancellation()).dividedBy(4));
    return wait.await(timeout, () -> admin.configs(names, timeout), Map::values)
        .map(KafkaSource::availableConfigs)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(Map.of());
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
  public void checkTopicSoon(String topic) {
    metadataChecks.checkSoon(topic);
  }

  @Override
  public PartitionLogs logs(String topic) {
    return requireTopic(topic);
  }

  @Override
  public PartitionLogs logsForDescribe(
      String topic, List<Integer> partitions, Cancellation cancellation) {
    FollowedTopic replicatedTopic = requireTopic(topic);
    // Do not request offsets for partitions whose replica is failing. Queries of those partitions
    // fail with the error of the replica.
    List<Integer> healthy =
        partitions.stream()
            .filter(
                n -> !replicatedTopic.isFailing(n) || replicatedTopic.partition(n).isUnsupported())
            .toList();
    return LeaderBounds.list(
        admin,
        replicatedTopic,
        healthy,
        Deadline.in(options.timing().brokerTimeout(cancellation)),
        cancellation);
  }

  @Override
  public void requestIndex(String topic, long fromMs) {
    topics
        .find(topic)
        .ifPresent(
            replicatedTopic -> indexer.onDemand().queries().request(replicatedTopic, fromMs));
  }

  @Override
  public void recordQuery(String topic, boolean localOnly) {
    if (onDemand.isPresent()) {
      topics
          .find(topic)
          .ifPresent(
              replicatedTopic ->
                  indexer.onDemand().queries().recordQuery(replicatedTopic, localOnly));
    }
  }

  @Override
  public boolean countMiss(String topic, long fromMs) {
    return onDemand.isPresent()
        && topics
            .find(topic)
            .filter(
                replicatedTopic -> indexer.onDemand().queries().countMiss(replicatedTopic, fromMs))
            .isPresent();
  }

  @Override
  public Optional<OnDemandIndex> onDemandIndex() {
    return onDemand;
  }

  @Override
  public Optional<KafkaStatistics> statistics() {
    return Optional.of(statistics);
  }

  @Override
  public boolean indexesOnDemand(long fromMs) {
    return indexDemand.canExtendTo(fromMs);
  }

  @Override
  public boolean isBackfillBlocked(TopicPartition partition) {
    return topicOf(partition)
        .filter(topic -> topic.hasReplica(partition.partition()))
        .map(topic -> indexer.isBackfillBlocked(topic.partition(partition.partition())))
        .orElse(false);
  }

  @Override
  public Optional<IndexProgress> indexProgress(TopicPartition partition) {
    return topicOf(partition).map(topic -> indexer.progress(topic, partition.partition()));
  }

  private Optional<FollowedTopic> topicOf(TopicPartition partition) {
    return topics.find(partition.topic()).filter(topic -> partition.partition() < topic.count());
  }

  @Override
  public LogSnapshot snapshotForRead(TopicPartition partition, Cancellation cancellation) {
    return recordReads.snapshot(partition, cancellation);
  }

  @Override
  public RecordScan scan(
      List<RecordScan.Range> ranges, IsolationLevel isolation, Cancellation cancellation) {
    return recordReads.scan(ranges, isolation, cancellation);
  }

  @Override
  public List<StoredRecord> read(LogSnapshot log, ReadRange range, Cancellation cancellation) {
    return recordReads.read(log, range, cancellation);
  }

  @Override
  public Optional<SourceWriter> writer() {
    return Optional.ofNullable(writer);
  }

  @Override
  public void awaitChange(TopicChange change, Duration timeout) {
    TopicChangeWaiter.await(servedTopics, change, Deadline.in(timeout));
  }

  @Override
  public boolean isFollower() {
    return true;
  }

  @Override
  public Uni<Map<TopicPartition, WhenceException>> catchUp(
      Collection<TopicPartition> partitions, BrokerWait wait) {
    CatchUp catchUp =
        new CatchUp(
            logEnds::submit, admin, options.timing().brokerTimeout(wait.cancellation()), wait);
    PartitionsByTopic.of(partitions)
        .forEachTopic((topic, numbers) -> addToCatchUp(catchUp, topic, numbers));
    return catchUp.confirm();
  }

  private void addToCatchUp(CatchUp catchUp, String topic, int[] partitions) {
    // When a partition moves to another node, its replica is "released": it stays open only for
    // running requests. The replica is first added to the released replicas and then removed from
    // its topic. Reading the topic before the released replicas therefore ensures that the replica
    // is found in at least one of them.
    Optional<FollowedTopic> replicatedTopic = topics.find(topic);
    IntStream.Builder unreleased = topics.hasReleased() ? IntStream.builder() : null;
    for (int i = 0; unreleased != null && i < partitions.length; i++) {
      int partition = partitions[i];
      topics
          .released(new TopicPartition(topic, partition))
          .ifPresentOrElse(catchUp::add, () -> unreleased.add(partition));
    }
    replicatedTopic.ifPresent(
        replicas ->
            catchUp.add(replicas, unreleased == null ? partitions : unreleased.build().toArray()));
  }

  @Override
  public Optional<Brokers> brokers() {
    return eventTime.isEmpty() ? Optional.of(leaders) : Optional.empty();
  }

  @Override
  public Optional<EventTimeSetting> eventTime() {
    return eventTime;
  }

  @Override
  public LogWatch watch(TopicPartition partition, long targetMs, Runnable onRecords) {
    return indexer.watch(
        requireTopic(partition.topic()), partition.partition(), targetMs, onRecords);
  }

  @Override
  public long stalenessMs() {
    return 0; // Staleness is reported per partition instead.
  }

  private FollowedTopic requireTopic(String topic) {
    return servedTopics.require(topic);
  }

  /**
   * Stops replication and flushes the replicas.
   *
   * @throws IOException if the flush failed; the next startup refetches what was lost
   */
  @Override
  public void close() throws IOException {
    // Stop the topic refresh first, so that it does not report failures caused by the shutdown.
    refresh.stop();
    metadataChecks.stop();
    indexer.stop();
    reportThreads.close();
    rebalancer.ifPresent(Rebalancer::stop);
    admin.close(); // Fails the pending calls, which unblocks their threads.
    boolean isClosed = true;
    try {
      if (writer != null) {
        writer.close();
      }
      leaders.close();
      logEnds.close();
      compactions.close();
      refresh.close();
      metadataChecks.close();
      boolean indexerStopped = indexer.awaitStop();
      boolean rebalancerStopped = rebalancer.map(Rebalancer::awaitStop).orElse(true);
      resolver.close();
      fetchers.close();
      isClosed = topics.close(options.resources().threads()) && indexerStopped && rebalancerStopped;
      // A running thread may be opening a log that is not in the cache yet.
      isClosed &= refresh.hasEnded() && metadataChecks.hasEnded();
      deleter.deletePending();
    } finally {
      // If a thread may still be using the files, keep the directory locked until the process
      // exits.
      if (isClosed && processLock != null) {
        processLock.close();
      }
    }
    if (!isClosed) {
      throw new IOException("flush timed out; unflushed records will be fetched again at startup");
    }
  }
}
