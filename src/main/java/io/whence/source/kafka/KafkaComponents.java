package io.whence.source.kafka;

import io.whence.cluster.Cluster;
import io.whence.decode.EventTimeSetting;
import io.whence.kafka.Bandwidth;
import io.whence.kafka.Retries;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.fetch.FetchLimits;
import io.whence.kafka.protocol.fetch.ReplicaFetcher;
import io.whence.kafka.protocol.logend.LogEndClient;
import io.whence.kafka.protocol.lookup.LeaderClient;
import io.whence.kafka.protocol.produce.BatchProducer;
import io.whence.log.file.DirectoryLock;
import io.whence.log.file.Disk;
import io.whence.log.follower.FollowedLog;
import io.whence.log.segment.DelayedDeleter;
import io.whence.log.segment.LogEnvironment;
import io.whence.model.HeapShare;
import io.whence.model.TopicId;
import io.whence.source.DownloadPurpose;
import io.whence.source.KafkaStatistics;
import io.whence.source.OnDemandIndex;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.admin.TopicFilter;
import io.whence.source.kafka.index.BackfillPlanner;
import io.whence.source.kafka.index.Backfills;
import io.whence.source.kafka.index.IndexDemand;
import io.whence.source.kafka.index.Indexer;
import io.whence.source.kafka.membership.ClusterOptions;
import io.whence.source.kafka.replica.FollowedPartition;
import io.whence.source.kafka.replica.LeaderProbes;
import io.whence.source.kafka.replica.PrefixBoundProber;
import io.whence.source.kafka.replica.ReplicaFetchers;
import io.whence.source.kafka.replica.ReplicaOptions;
import io.whence.source.kafka.replica.ResetOffsetLookup;
import io.whence.source.kafka.replica.StartOffsetResolver;
import io.whence.source.kafka.replica.StartOffsets;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.source.kafka.write.KafkaWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.jspecify.annotations.Nullable;

/**
 * Creates the clients, caches and background tasks of a Kafka source, and starts and stops them in
 * order. Thread-safe.
 */
final class KafkaComponents {
  private static final int CHECKPOINT_BYTES = 16 << 20;
  private static final int APPEND_BUFFER_BYTES = 2 << 10;

  private static final Duration DELETE_DELAY = Duration.ofMinutes(1);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration START_LOOKUP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration PREFIX_PROBE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(2);
  private static final Duration LEADER_PROBE_INTERVAL = Duration.ofSeconds(1);

  final String name;
  final KafkaOptions options;
  final Optional<EventTimeIndex> eventIndex;
  final Optional<EventTimeSetting> eventTime;
  final ClientFactory clients;
  final KafkaAdmin admin;
  private final DownloadLedger downloads = new DownloadLedger(System::nanoTime);
  final RecordReads recordReads;
  final LeaderClient leaders;

  /**
   * Lists log bounds. On a server it never fetches, so that other calls and quotas cannot delay it.
   */
  private final LeaderClient bounds;

  private final LogEndClient logEnds;
  final Confirmations confirmations;
  final Retries<String> topicRetries;
  private final SourceTasks tasks;
  final FetchDemand fetchDemand;
  private final ReplicaFetchers fetchers;
  private final StartOffsets configuredStart;
  private final StartOffsets earliestStart;
  private final StartOffsetResolver resolver;
  final KafkaTopicCache topics;
  private final TopicFilter filter;
  final BrokerLimitations limitations;
  final TopicRefresh refresh;
  final MetadataChecks metadataChecks;

  final CompactionMonitor compactions;

  private final DelayedDeleter deleter;
  final FollowingHealth health;
  private final Bandwidth bandwidth;

  /** Tracks which topics should be indexed, and from which timestamp. */
  final IndexDemand indexDemand;

  final Indexer indexer;
  final ServedTopics servedTopics;
  final DownloadForecast forecast;
  private final ReportThreads reportThreads;
  final KafkaStatistics statistics;
  final Optional<OnDemandIndex> onDemand;
  final @Nullable KafkaWriter writer;
  final Optional<Rebalancer> rebalancer;
  final Optional<Cluster> cluster;

  /** Null if the source never indexes, and therefore has no directory. */
  private final @Nullable DirectoryLock processLock;

  private KafkaComponents(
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
    this.leaders = newLeaderClient("lookups");
    this.bounds = options.timing().refresh().isZero() ? leaders : newLeaderClient("bounds");
    this.logEnds = newLogEndClient();
    this.health = new FollowingHealth(options.timing().maxStaleness(), System::nanoTime);
    this.deleter = new DelayedDeleter(options.resources().scheduler(), DELETE_DELAY);
    this.tasks = newTasks();
    this.bandwidth = newBandwidth();
    this.indexDemand = newIndexDemand();
    this.fetchDemand = new FetchDemand(options.timing(), System::nanoTime);
    this.fetchers = startFetchers(processLock == null ? 0 : options.lanes());
    this.configuredStart = startOffsets(options.limits().clamp(options.start()));
    this.earliestStart = startOffsets(new StartPoint.Earliest());
    this.resolver = new StartOffsetResolver(admin, configuredStart, fetchers, tasks);
    this.topics = newTopicCache();
    this.confirmations = newConfirmations();
    this.topicRetries = new Retries<>(options.timing().retries());
    this.filter = newFilter(membership.map(ClusterOptions::stateTopic));
    this.refresh = newRefresh();
    this.compactions = newCompactionMonitor();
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

  private Confirmations newConfirmations() {
    return new Confirmations(topics, logEnds::submit, admin, options.timing().retries());
  }

  private CompactionMonitor newCompactionMonitor() {
    return new CompactionMonitor(name, topics::partitions, admin, options, bandwidth, downloads);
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
        new ReplicaStore(name, options.directory(), environment(), this::createReplica, resolver),
        indexDemand::partitionCount);
  }

  private Rebalancer newRebalancer(ClusterOptions membership) {
    Rebalancer.SourceComponents components =
        new Rebalancer.SourceComponents(topics, refresh, indexer, indexDemand);
    return new Rebalancer(name, options, clients, membership, components);
  }

  /** The "lanes" setting is the number of replica fetchers. */
  private ReplicaFetchers startFetchers(int count) {
    return new ReplicaFetchers(
        IntStream.range(0, count)
            .mapToObj(i -> startFetcher("-" + i, DownloadPurpose.FOLLOW))
            .toList());
  }

  private LeaderClient newLeaderClient(String role) {
    return new LeaderClient(
        role,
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
        bounds,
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
    return new SourceStatistics(topics, indexDemand, downloads, survey, reportThreads, options);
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
    BatchProducer producer =
        new BatchProducer(name, clients, request, options.resources().threads());
    return new KafkaWriter(
        name,
        servedTopics,
        admin.client(),
        producer,
        options.timing().retries(),
        options.resources().clock());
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
    // One fetcher backfills, and compaction checks use the last quarter.
    long totalBytes =
        options.client().containsKey(ConsumerConfig.FETCH_MAX_BYTES_CONFIG)
            ? Long.MAX_VALUE
            : HeapShare.REPLICA_FETCHES.bytes() * 3 / 4 / (options.lanes() + 1);
    return ReplicaFetcher.start(
        name + suffix,
        clients,
        FetchLimits.fromClientSettings(options.client(), options.timing().request())
            .withTotalBytes(totalBytes),
        purpose == DownloadPurpose.FOLLOW ? fetchDemand::fetchIntervalMs : partitions -> 0,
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
        APPEND_BUFFER_BYTES,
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
    KafkaEvents events = options.resources().events();
    ReplicaOptions replicaOptions =
        new ReplicaOptions(
            options.timing().maxStaleness(),
            hasRateLimit || !options.start().isEager() ? bandwidth : Bandwidth.UNLIMITED,
            !hasRateLimit,
            eventIndex.map(index -> index.batches(log.partition().topic())).orElse(null),
            (previousEnd, newEnd) ->
                events.logTruncated(name, log.partition(), previousEnd, newEnd),
            System::nanoTime);
    var resets =
        new ResetOffsetLookup(usesConfiguredStart ? configuredStart : earliestStart, fetchers);
    FollowedPartition partition = new FollowedPartition(name, id, log, resets, replicaOptions);
    partition.compaction().restore();
    return partition;
  }

  /** See {@link KafkaSource#open(String, KafkaOptions, Optional, Optional)}. */
  static KafkaComponents start(
      String name,
      KafkaOptions options,
      Optional<ClusterOptions> membership,
      Optional<EventTimeIndex> eventIndex)
      throws IOException {
    if (options.start() instanceof StartPoint.Never) {
      KafkaComponents components = new KafkaComponents(name, options, membership, eventIndex, null);
      components.rebalancer.ifPresent(Rebalancer::start);
      components.refresh.start();
      components.metadataChecks.start();
      return components;
    }
    Files.createDirectories(options.directory());
    DirectoryLock processLock = DirectoryLock.acquire(options.directory());
    try {
      if (eventIndex.isPresent()) {
        eventIndex.get().deleteOutdated(options.directory());
      }
      KafkaComponents components =
          new KafkaComponents(name, options, membership, eventIndex, processLock);
      components.startIndexing();
      return components;
    } catch (IOException | RuntimeException e) {
      processLock.close();
      throw e;
    }
  }

  private void startIndexing() {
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
      LeaderProbes probes = new LeaderProbes(topics::partitions, leaders);
      tasks.scheduleWithFixedDelay(LEADER_PROBE_INTERVAL, LEADER_PROBE_INTERVAL, probes::run);
    }
    tasks.scheduleWithFixedDelay(REPAIR_INTERVAL, REPAIR_INTERVAL, repair::check);
    tasks.scheduleWithFixedDelay(REPORT_INTERVAL, REPORT_INTERVAL, this::notifyOfPermanentFaults);
    tasks.scheduleWithFixedDelay(REPORT_INTERVAL, REPORT_INTERVAL, limitations::log);
    compactions.start();
    forecast.reportEstimateAfter(
        rebalancer.map(Rebalancer::firstPlacement).orElseGet(refresh::initialization),
        topics::partitions);
  }

  private TopicFilter newFilter(Optional<String> stateTopic) {
    KafkaOptions.Topics patterns = options.topics();
    return new TopicFilter(name, patterns.include(), patterns.exclude(), stateTopic);
  }

  private void notifyOfPermanentFaults() {
    topics.partitions().forEach(FollowedPartition::notifyOfPermanentFault);
  }

  void close() throws IOException {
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
      bounds.close();
      recordReads.connections().close();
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
