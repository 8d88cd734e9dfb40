package io.whence.app;

import io.whence.app.config.CheckedConfig;
import io.whence.app.config.PreloadConfig;
import io.whence.app.server.WarmUpTransport;
import io.whence.app.threads.NamedThreads;
import io.whence.commit.GroupOffsets;
import io.whence.commit.kafka.KafkaGroupOffsets;
import io.whence.commit.kafka.KafkaGroupOptions;
import io.whence.grpc.WarmUpCalls;
import io.whence.grpc.WarmUpCalls.Topic;
import io.whence.grpc.WarmUpServer;
import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.commit.WarmUpBroker;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs lookups, windows and commits before the server first reports ready, so that their code is
 * loaded and compiled when clients arrive. The calls use a separate dispatcher, and so appear in no
 * call metric or audit log. Lookups read the largest source, and commits go to a {@link
 * WarmUpBroker}. Thread-safe.
 */
@Singleton
final class WarmUp {
  private static final Logger LOG = Logger.getLogger("io.whence");

  /**
   * A server with fewer indexed partitions in total should start promptly. It gets a short warm-up
   * if it has an unindexed topic, as a new sidecar does, and otherwise none.
   */
  private static final int MIN_PARTITIONS = 100;

  /** The JVM fully optimizes a method after about 5,000 invocations. */
  private static final int MAX_ROUNDS = 2_500;

  /** Enough to load the classes, which takes most of the time of a first call. */
  private static final int SHORT_ROUNDS = 20;

  private static final int CALLERS = 4;
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

  private final NamedThreads threads = new NamedThreads("whence-warm-up");
  private final PreloadConfig config;
  private final boolean readOnly;
  private final Sources sources;
  private final Dispatcher mainDispatcher;
  private final Operations operations;
  private final WarmUpTransport transport;
  private final ServerReadiness readiness;
  private @Nullable Deadline deadline;
  private boolean started;
  private volatile boolean done;

  private record Candidate(LogSource source, List<Topic> topics, int rounds) {
    int partitions() {
      return topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
    }
  }

  WarmUp(
      CheckedConfig config,
      Sources sources,
      Dispatcher mainDispatcher,
      Operations operations,
      WarmUpTransport transport,
      ServerReadiness readiness) {
    this.readiness = readiness;
    this.config = config.values().preload();
    this.readOnly = config.values().access().readOnly();
    this.sources = sources;
    this.mainDispatcher = mainDispatcher;
    this.operations = operations;
    this.transport = transport;
  }

  /**
   * Registers the warm-up, so that the server does not report ready until the indexes are loaded
   * and the warm-up has finished or timed out. Must be called before the sources open.
   */
  void register() {
    readiness.delayReadinessUntil(sources::startOrCheckReplicaLoad);
    // In the other preload modes, the warm-up lookups would load indexes that no client has
    // requested.
    if (config.mode() == PreloadOptions.Mode.ALL && config.warmUp().toMillis() > 0) {
      readiness.delayReadinessUntil(this::startOrCheckFinished);
    }
  }

  private synchronized boolean startOrCheckFinished() {
    if (!started && !shouldWaitForReplicas()) {
      Optional<Candidate> candidate = choose(sources.sources().catalog().all());
      started = true;
      done = candidate.isEmpty();
      candidate.ifPresent(chosen -> threads.newThread(() -> run(chosen)).start());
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

  private static Optional<Candidate> choose(Collection<LogSource> all) {
    List<Candidate> indexed = all.stream().map(WarmUp::indexedTopics).toList();
    return indexed.stream().mapToInt(Candidate::partitions).sum() >= MIN_PARTITIONS
        ? indexed.stream().max(Comparator.comparing(Candidate::partitions))
        : all.stream().flatMap(source -> unindexedTopic(source).stream()).findFirst();
  }

  private static Optional<Candidate> unindexedTopic(LogSource source) {
    try {
      long timeMs = WarmUpLeaders.TIMESTAMP_MS;
      return source.topics().stream()
          .map(TopicInfo::name)
          .filter(name -> !source.logs(name).isLocal(0))
          .findFirst()
          .map(name -> new Topic(name, List.of(0), source.logs(name).count() == 1, timeMs, timeMs))
          .map(topic -> new Candidate(source, List.of(topic), SHORT_ROUNDS));
    } catch (WhenceException e) {
      LOG.debugf("no warm-up on source %s: %s", source.name(), e.getMessage());
      return Optional.empty();
    }
  }

  private static Candidate indexedTopics(LogSource source) {
    List<Topic> topics = new ArrayList<>();
    try {
      for (TopicInfo topic : source.topics()) {
        PartitionLogs logs = source.logs(topic.name());
        List<Integer> local =
            IntStream.range(0, logs.count()).filter(logs::isLocal).boxed().toList();
        if (!local.isEmpty() && !topic.name().startsWith("__")) {
          long oldestMs = timestampMs(logs, local.get(0), new Position.Earliest());
          long newestMs = timestampMs(logs, local.get(0), new Position.MaxTimestamp());
          topics.add(
              new Topic(topic.name(), local, local.size() == logs.count(), oldestMs, newestMs));
        }
      }
    } catch (WhenceException e) {
      LOG.debugf("no warm-up on source %s: %s", source.name(), e.getMessage());
    }
    topics.sort(Comparator.comparing(topic -> -topic.partitions().size()));
    return new Candidate(source, topics, MAX_ROUNDS);
  }

  private void run(Candidate candidate) {
    long startNanos = System.nanoTime();
    LOG.infof("warming up: partitions=%d", candidate.partitions());
    WarmUpCalls calls =
        new WarmUpCalls(
            candidate.source.name(), candidate.topics, mainDispatcher.limits().partitions());
    ExecutorService executor = Executors.newCachedThreadPool(threads);
    try (WarmUpBroker broker = WarmUpBroker.start(threads);
        KafkaGroupOffsets offsets = openOffsets(broker, executor);
        WarmUpServer server = startServer(candidate.source, offsets)) {
      // One caller would spend most of the time waiting for brokers and busy compiler threads.
      Callable<Integer> caller = () -> runRounds(calls, server, candidate.rounds / CALLERS);
      int rounds = 0;
      for (Future<Integer> result : executor.invokeAll(Collections.nCopies(CALLERS, caller))) {
        rounds += result.get();
      }
      LOG.infof(
          "warm-up finished: rounds=%d ms=%d commits=%b",
          rounds, (System.nanoTime() - startNanos) / 1_000_000, !readOnly);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | ExecutionException | RuntimeException e) {
      LOG.infof("warm-up stopped early: %s", e);
    } finally {
      executor.shutdownNow();
      done = true;
    }
  }

  private int runRounds(WarmUpCalls calls, WarmUpServer server, int limit) {
    int rounds = 0;
    try (WarmUpServer.Client client = server.newClient()) {
      for (; rounds < limit && sources.isServing() && !deadline().isExpired(); rounds++) {
        calls.resolve(client);
        calls.window(client);
        calls.resolve(client);
        if (!readOnly) {
          calls.commit(client, WarmUpBroker.PARTITIONS);
        }
      }
    }
    return rounds;
  }

  private KafkaGroupOffsets openOffsets(WarmUpBroker broker, Executor executor) {
    Map<String, Object> client = broker.clientSettings();
    var requestIds = new KafkaGroupOptions.RequestCacheLimits(Duration.ofMillis(1), MAX_ROUNDS);
    var options =
        new KafkaGroupOptions(
            "warm-up", client, COMMIT_TIMEOUT, Clock.systemUTC(), executor, "warm-up-", requestIds);
    return KafkaGroupOffsets.open(options, new ClientFactory(client), threads, Optional.empty());
  }

  /** Returns the timestamp of the record at a position, or the current time if there is none. */
  private static long timestampMs(PartitionLogs logs, int partition, Position position) {
    PositionResult result = new PositionResult();
    try {
      if (new LogResolver()
              .resolveFromMemory(
                  logs.snapshot(partition), position, IsolationLevel.READ_UNCOMMITTED, result)
          && result.hasRecord()) {
        return result.recordTimestampMs();
      }
    } catch (WhenceException e) {
      LOG.debugf(
          "no record timestamp found, so the warm-up uses the current time: %s", e.getMessage());
    }
    return System.currentTimeMillis();
  }

  private WarmUpServer startServer(LogSource source, GroupOffsets offsets) throws IOException {
    OpenSources warmUpSources =
        new OpenSources(
            new SourceCatalog(List.of(new WarmUpSource(source))), Map.of(source.name(), offsets));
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
