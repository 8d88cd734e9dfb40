package io.whence.app;

import com.google.common.collect.Maps;
import io.quarkus.arc.DefaultBean;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.runtime.configuration.MemorySize;
import io.whence.app.config.AllowedDelaySetting;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.LimitsConfig;
import io.whence.app.config.PreloadConfig;
import io.whence.app.config.WhenceConfig;
import io.whence.app.threads.EventLoopExecutor;
import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.Workers;
import io.whence.grpc.HealthWatches;
import io.whence.grpc.TimestampStreams;
import io.whence.lag.LagMonitors;
import io.whence.log.file.LogEvents;
import io.whence.log.index.BlockIndexCache;
import io.whence.log.index.LogMemory;
import io.whence.log.preload.Preload;
import io.whence.log.preload.PreloadOptions;
import io.whence.model.HeapShare;
import io.whence.ops.CallMetrics;
import io.whence.ops.KafkaMetrics;
import io.whence.ops.PreloadMetrics;
import io.whence.reset.PlanLimits;
import io.whence.reset.ResetPlans;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PartitionResolver;
import io.whence.service.Operations;
import io.whence.service.access.AccessControl;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallThreads;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.WorkerPool;
import io.whence.service.peer.Peers;
import io.whence.service.watch.WatchLimits;
import io.whence.service.watch.Watches;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.InstantSource;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Provides CDI producer methods for the application classes that do not themselves depend on
 * Quarkus.
 */
class Wiring {
  /** The maximum number of stored offset reset plans. */
  private static final int MAX_PLANS = 1_000;

  private static final long MAX_PLANNED_PARTITIONS =
      HeapShare.PLANS.capacity(PlanLimits.PARTITION_BYTES, 100_000);

  private static final int WATCHED_PARTITION_BYTES = 1 << 10;

  /** Watches can last for minutes, so they get only half of the calls' share. */
  private static final int DEFAULT_WATCHED_PARTITIONS =
      HeapShare.CALLS.capacity(2 * WATCHED_PARTITION_BYTES, 100_000);

  @Produces
  @Singleton
  @DefaultBean
  InstantSource clock() {
    return Clock.systemUTC();
  }

  @Produces
  @Singleton
  @DefaultBean
  PartitionResolver resolver() {
    return new LogResolver();
  }

  @Produces
  @Singleton
  Preload preload(CheckedConfig config, PreloadMetrics metrics) {
    PreloadConfig settings = config.values().preload();
    long memoryBytes =
        settings.memory().map(MemorySize::asLongValue).orElse(HeapShare.TIME_INDEXES.bytes());
    PreloadOptions options =
        new PreloadOptions(
            memoryBytes,
            settings.mode(),
            settings.recent().toMillis(),
            HeapShare.SEGMENT_SUMMARIES.bytes());
    // The threads end when idle. A shutdown's interrupt would close the files that they write.
    ThreadPoolExecutor sealer =
        new ThreadPoolExecutor(
            2,
            2,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new NamedThreads("whence-seal"));
    sealer.allowCoreThreadTimeOut(true);
    long cacheBytes =
        config
            .values()
            .indexCache()
            .memory()
            .map(MemorySize::asLongValue)
            .orElse(HeapShare.INDEX_CACHE.bytes());
    return new Preload(options, new BlockIndexCache(cacheBytes), metrics, sealer);
  }

  @Produces
  @Singleton
  LogMemory memory(Preload preload) {
    return preload.memory();
  }

  @Produces
  @Singleton
  CallLimits limits(CheckedConfig config) {
    LimitsConfig limits = config.values().limits();
    long extraPartitions =
        Math.max(0, limits.watchedPartitions().orElse(0) - DEFAULT_WATCHED_PARTITIONS);
    long defaultBytes = HeapShare.CALLS.bytes() + extraPartitions * WATCHED_PARTITION_BYTES;
    return new CallLimits(
        limits.partitionsPerCall(),
        limits.offsetsPerCall(),
        limits.recordsPerAppend(),
        limits.callsInFlight(),
        limits.callsInFlightPerConnection(),
        limits.defaultDeadline(),
        (int) config.values().grpc().maxInboundMessageSize().asLongValue(),
        limits.callMemory().map(MemorySize::asLongValue).orElse(defaultBytes));
  }

  @Produces
  @Singleton
  Operations operations(
      PartitionResolver resolver,
      Watches watches,
      ResetPlans plans,
      LagMonitors lag,
      InstantSource clock) {
    return new Operations(resolver, watches, plans, lag, clock);
  }

  @Produces
  @Singleton
  LagMonitors lagMonitors(CheckedConfig config, InstantSource clock) {
    return new LagMonitors(
        clock,
        Maps.transformValues(config.values().kafka(), AllowedDelaySetting::of),
        Maps.filterValues(config.values().kafka(), kafka -> !kafka.lagInterval().isZero())
            ::containsKey);
  }

  @Produces
  @Singleton
  SharedKafkaResources sharedKafkaResources(
      WhenceConfig config,
      InstantSource clock,
      LogEvents events,
      LogMemory memory,
      KafkaMetrics metrics,
      Peers peers,
      LagMonitors lag) {
    return new SharedKafkaResources(
        clock, events, memory, metrics, peers, lag, config.access().readOnly());
  }

  @Produces
  @Singleton
  ResetPlans resetPlans(CheckedConfig config, InstantSource clock) {
    PlanLimits limits =
        new PlanLimits(config.values().groups().planTtl(), MAX_PLANS, MAX_PLANNED_PARTITIONS);
    return new ResetPlans(limits, clock, new SecureRandom());
  }

  @Produces
  @Singleton
  CallThreads threads(Workers workers, EventLoopExecutor eventLoops) {
    return new CallThreads(workers, eventLoops, System::nanoTime);
  }

  /**
   * Registers the worker gauges before other startup observers run, because metrics are already
   * served while the server is still opening its sources.
   */
  void registerWorkerGauges(
      @Observes @Priority(1) StartupEvent event,
      Workers workers,
      CallMetrics metrics,
      Dispatcher dispatcher) {
    workers.registerGauges(metrics, dispatcher::callsInFlight);
    metrics.registerMemoryGauge(dispatcher::memoryBytes);
  }

  @Produces
  @Singleton
  Dispatcher dispatcher(
      CallThreads threads,
      InstantSource clock,
      CallLimits limits,
      Sources sources,
      CallMetrics metrics,
      AccessControl access,
      Peers peers) {
    return new Dispatcher(threads, clock, limits, sources::sources, metrics, access, peers);
  }

  @Produces
  @Singleton
  HealthWatches healthWatches() {
    return new HealthWatches();
  }

  @Produces
  @Singleton
  TimestampStreams timestampStreams(
      CheckedConfig config, Dispatcher dispatcher, Operations operations, CallMetrics metrics) {
    TimestampStreams streams =
        new TimestampStreams(
            dispatcher, operations.streamResolveTimestamp, config.values().limits().streamStall());
    metrics.registerStreamGauge(streams::openCount);
    return streams;
  }

  @Produces
  @Singleton
  Watches watches(
      CheckedConfig config,
      Workers workers,
      PartitionResolver resolver,
      InstantSource clock,
      CallMetrics metrics) {
    LimitsConfig settings = config.values().limits();
    // The worker pool shares its threads fairly between connections. All watches (streaming calls
    // that wait for a timestamp) use one key, so together they count as a single connection.
    Object schedulingKey = new Object();
    Watches watches =
        new Watches(
            task -> workers.execute(WorkerPool.LOOKUPS, schedulingKey, task),
            resolver,
            clock,
            new WatchLimits(
                settings.watches(),
                settings.watchedPartitions().orElse(DEFAULT_WATCHED_PARTITIONS),
                settings.watchStall()));
    metrics.registerWatchGauges(watches::watchCount, watches::partitionCount);
    return watches;
  }
}
