package io.whence.app;

import io.whence.app.config.CheckedConfig;
import io.whence.app.config.PreloadConfig;
import io.whence.app.server.WarmUpTransport;
import io.whence.app.threads.NamedThreads;
import io.whence.grpc.WarmUpServer;
import io.whence.kafka.Deadline;
import io.whence.log.LogSnapshot;
import io.whence.log.preload.PreloadOptions;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.WhenceException;
import io.whence.ops.CallMetrics;
import io.whence.ops.ServerReadiness;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PositionResult;
import io.whence.service.Operations;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.OpenSources;
import io.whence.source.LogSource;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceCatalog;
import io.whence.source.SourceHealth;
import io.whence.source.TopicInfo;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs lookups on the largest indexed topic before the server first reports ready, so that the JIT
 * compiler has optimized the lookup path when clients arrive. These lookups use a separate
 * dispatcher, appear in no metric or audit log, and never contact a broker. Thread-safe.
 */
@Singleton
final class LookupWarmUp {
  private static final Logger LOG = Logger.getLogger("io.whence");

  /**
   * Topics with fewer partitions get no warm-up: their lookups are fast enough without it, and it
   * would delay startup.
   */
  private static final int MIN_PARTITIONS = 100;

  private static final int MAX_PARTITIONS = 1_000;

  /** The JVM fully optimizes a method after about 5,000 invocations. */
  private static final int MAX_CALLS = 6_000;

  private final PreloadConfig config;
  private final Sources sources;
  private final Dispatcher mainDispatcher;
  private final Operations operations;
  private final WarmUpTransport transport;
  private final ServerReadiness readiness;
  private @Nullable Deadline deadline;
  private boolean started;
  private volatile boolean done;

  private record Topic(LogSource source, String name, List<Integer> partitions) {}

  LookupWarmUp(
      CheckedConfig config,
      Sources sources,
      Dispatcher mainDispatcher,
      Operations operations,
      WarmUpTransport transport,
      ServerReadiness readiness) {
    this.readiness = readiness;
    this.config = config.values().preload();
    this.sources = sources;
    this.mainDispatcher = mainDispatcher;
    this.operations = operations;
    this.transport = transport;
  }

  /**
   * Registers the warm-up, so that the server does not report ready until the warm-up has finished
   * or timed out. Must be called before the sources open.
   */
  void register() {
    // In the other preload modes, the warm-up lookups would load indexes that no client has
    // requested.
    if (config.mode() == PreloadOptions.Mode.ALL && config.warmUp().toMillis() > 0) {
      readiness.delayReadinessUntil(this::startOrCheckFinished);
    }
  }

  private synchronized boolean startOrCheckFinished() {
    if (!started && !shouldWaitForReplicas()) {
      Optional<Topic> largest =
          sources.sources().catalog().all().stream()
              .flatMap(source -> candidateTopics(source).stream())
              .max(Comparator.comparingInt(topic -> topic.partitions.size()));
      started = true;
      done = largest.isEmpty();
      largest.ifPresent(
          topic -> new NamedThreads("whence-warm-up").newThread(() -> run(topic)).start());
    }
    return done || deadline().isExpired();
  }

  /**
   * Returns whether the warm-up should wait for the local replicas to catch up with their leaders.
   * The wait is needed because a source that indexes topics on demand reports ready before its
   * replicas have caught up. The wait lasts at most half of the configured warm-up time.
   */
  private boolean shouldWaitForReplicas() {
    return deadline().remainingMs() > config.warmUp().toMillis() / 2
        && sources.healthByName().values().stream()
            .map(SourceHealth::partitions)
            .anyMatch(
                replicas ->
                    replicas.replicaCount() >= MIN_PARTITIONS
                        && replicas.caughtUp() < replicas.replicaCount());
  }

  private synchronized Deadline deadline() {
    if (deadline == null) {
      deadline = Deadline.in(config.warmUp());
    }
    return deadline;
  }

  private List<Topic> candidateTopics(LogSource source) {
    List<Topic> topics = new ArrayList<>();
    try {
      for (TopicInfo topic : source.topics()) {
        PartitionLogs logs = source.logs(topic.name());
        List<Integer> localPartitions =
            IntStream.range(0, logs.count())
                .filter(logs::isLocal)
                .limit(Math.min(MAX_PARTITIONS, mainDispatcher.limits().partitions()))
                .boxed()
                .toList();
        if (localPartitions.size() >= MIN_PARTITIONS) {
          topics.add(new Topic(source, topic.name(), localPartitions));
        }
      }
    } catch (WhenceException e) {
      LOG.debugf("no warm-up on source %s: %s", source.name(), e.getMessage());
    }
    return topics;
  }

  private void run(Topic topic) {
    long startNanos = System.nanoTime();
    LOG.infof("warming up lookups before reporting ready: partitions=%d", topic.partitions.size());
    try (WarmUpServer server = startServer(topic.source)) {
      long oldestMs = timestampMs(topic, new Position.Earliest());
      long newestMs = timestampMs(topic, new Position.MaxTimestamp());
      int calls = 0;
      for (; calls < MAX_CALLS && sources.isServing() && !deadline().isExpired(); calls++) {
        server.resolve(
            topic.source.name(), topic.name, topic.partitions, oldestMs, newestMs, calls);
      }

      LOG.infof(
          "lookup warm-up finished: calls=%d ms=%d",
          calls, (System.nanoTime() - startNanos) / 1_000_000);
    } catch (IOException | RuntimeException e) {
      LOG.infof("lookup warm-up skipped: %s", e);
    } finally {
      done = true;
    }
  }

  /**
   * Returns the timestamp of the record at a position in the first partition, or the current time
   * if there is none.
   */
  private static long timestampMs(Topic topic, Position position) {
    LogSnapshot log = topic.source.logs(topic.name).snapshot(topic.partitions.get(0));
    PositionResult result = new PositionResult();
    try {
      if (new LogResolver()
              .resolveFromMemory(log, position, IsolationLevel.READ_UNCOMMITTED, result)
          && result.hasRecord()) {
        return result.recordTimestampMs();
      }
    } catch (WhenceException e) {
      LOG.debugf(
          "no record timestamp found, so the warm-up uses the current time: %s", e.getMessage());
    }
    return System.currentTimeMillis();
  }

  private WarmUpServer startServer(LogSource source) throws IOException {
    OpenSources warmUpSources =
        new OpenSources(new SourceCatalog(List.of(new WarmUpSource(source))), Map.of());
    CallMetrics metrics = CallMetrics.unpublished();
    Dispatcher dispatcher =
        new Dispatcher(
            mainDispatcher.threads(),
            Clock.systemUTC(),
            mainDispatcher.limits(),
            () -> warmUpSources,
            metrics);
    return new WarmUpServer(dispatcher, operations, transport.server(metrics), transport::client);
  }
}
