package io.whence.bench.scale;

import io.whence.bench.Machine;
import io.whence.bench.ServerMemory;
import io.whence.bench.WhenceServer;
import io.whence.bench.lookup.LookupRequest;
import io.whence.testkit.Directories;
import io.whence.v1.PreloadState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Measures one build in one row: indexing, both restarts, memory and deletion. At most one of its
 * server processes runs at a time. Thread safety: single-writer.
 */
final class BuildRun {
  private static final int LOG_LINES = 20;

  /** The server keeps the files of a deleted segment for a minute. */
  private static final int SETTLE_MIN_SECONDS = 70;

  private static final int SETTLE_MAX_SECONDS = 180;
  private static final int SETTLE_STEP_SECONDS = 10;

  /** A running process and its client. Closing it kills the process, unless it has stopped. */
  record Server(MonitoredServer monitor, CheckedCalls calls, Path replicas, Figures figures)
      implements Closeable {
    /** Returns the parent of the replicas' directories. */
    Path topicDirectory() throws IOException {
      try (Stream<Path> topics = Files.list(replicas)) {
        return topics
            .filter(topic -> Files.isDirectory(topic.resolve(History.TOPIC + "-0")))
            .findAny()
            .orElseThrow();
      }
    }

    @Override
    public void close() {
      try (monitor) {
        calls.close();
      }
    }
  }

  private interface Phase {
    void run(Server server) throws Exception;
  }

  private final RowRun run;
  private final Row row;
  private final HistoryBroker broker;
  private final String filePrefix;
  private final Path jar;
  private final Path replicas;
  private final boolean reusesReplicas;
  private final Figures figures;
  private final ServerMetrics metrics = new ServerMetrics();
  private long launchNanos;
  private long[] endsAtLaunch = {};

  BuildRun(RowRun run, String filePrefix, Path jar, Figures figures) {
    this.run = run;
    this.row = run.row();
    this.broker = run.broker();
    this.filePrefix = filePrefix;
    this.jar = jar;
    this.replicas = run.directory().resolve(filePrefix + "replicas");
    this.reusesReplicas = !run.options().reindex() && Files.exists(replicas);
    this.figures = figures;
  }

  boolean reusesReplicas() {
    return reusesReplicas;
  }

  void indexAndKill(double consumerRate) throws Exception {
    if (reusesReplicas) {
      start("first", this::reopen).close();
    } else {
      Directories.delete(replicas);
      start("first", server -> index(server, consumerRate)).close();
    }
  }

  void restartAfterKill() throws Exception {
    Phase phase =
        server -> {
          measureStart("after `kill -9`", server);
          checkEveryPartition(server, 0, 0.5, 1);
          stop(server);
        };
    start("after-kill", phase).close();
  }

  void restartAfterStop() throws Exception {
    Phase phase =
        server -> {
          measureStart("after a clean stop", server);
          stop(server);
        };
    start("after-stop", phase).close();
  }

  Server startForLookups(boolean measuresStart) throws Exception {
    return start(
        "lookups",
        server -> {
          if (measuresStart) {
            measureStart("after a clean stop", server);
          } else {
            awaitCaughtUp(server);
          }
          figures.put("History in memory, %", 100 * server.calls().shareInMemory());
        });
  }

  /** Takes the measurements that follow the lookups, and stops the server. */
  void finish(Server server, boolean deletes) throws Exception {
    figures.putMegabytes("Live heap after lookups", liveHeapBytes(server));
    if (deletes) {
      measureDeletion(server.monitor());
      checkEveryPartition(server, 0.96, 1);
    }
    stop(server);
  }

  /** Loads the whole index in a larger heap. That process does not count towards the peaks. */
  void measureWholeIndex() throws Exception {
    Phase phase =
        server -> {
          awaitCaughtUp(server);
          server.monitor().await("the whole index", () -> server.calls().shareInMemory() == 1);
          double bytes =
              server.calls().preloadStates().stream().mapToLong(PreloadState::getMemoryBytes).sum();
          long records = LongStream.of(endsAtLaunch).sum();
          figures.put("Whole index in memory, bytes per record", bytes / records);
          server.monitor().process().stop();
        };
    start("whole-index", row.wholeIndexOptions(), new ServerMetrics(), phase).close();
  }

  void reportPeaks() {
    metrics.report(figures);
  }

  void requireWithinBudget() {
    metrics.requireWithinBudget();
  }

  private Server start(String name, Phase phase) throws Exception {
    return start(name, List.of(), metrics, phase);
  }

  /** Runs a phase in a new process that logs to {@code NAME.log}. A failure kills the process. */
  private Server start(String name, List<String> overrides, ServerMetrics samples, Phase phase)
      throws Exception {
    WhenceServer process = launch(filePrefix + name, overrides);
    MonitoredServer monitor = new MonitoredServer(process, samples);
    AutoCloseable started = monitor;
    try {
      monitor.await("the server's ports", process::isListening);
      Server server =
          new Server(monitor, CheckedCalls.connect(row, broker, process), replicas, figures);
      started = server;
      phase.run(server);
      return server;
    } catch (Exception e) {
      started.close();
      List<String> log = Files.readAllLines(run.directory().resolve(filePrefix + name + ".log"));
      log.subList(Math.max(0, log.size() - LOG_LINES), log.size()).forEach(System.err::println);
      throw e;
    }
  }

  private WhenceServer launch(String name, List<String> overrides) throws Exception {
    List<String> jvmOptions = new ArrayList<>(row.jvmOptions());
    jvmOptions.addAll(run.options().jvmOptions());
    jvmOptions.addAll(overrides);
    endsAtLaunch = broker.endOffsets();
    launchNanos = System.nanoTime();
    WhenceServer process =
        WhenceServer.launch(
            jar,
            jvmOptions,
            row.environment(),
            run.directory().resolve(name),
            "whence.embedded.enabled=false",
            "whence.kafka.prod.dir=" + replicas,
            "whence.kafka.prod.bootstrap=" + broker.process().bootstrapServers());
    Machine.progress("started the server (" + name + "), pid " + process.pid());
    return process;
  }

  private void index(Server server, double consumerRate) throws Exception {
    long start = launchNanos;
    if (row.sidecar()) {
      awaitReady(server);
      start = System.nanoTime();
      server.calls().startIndex();
    }
    awaitIndexed(server, 0);
    double seconds = secondsSince(start);
    double rate = broker.history().totalRecords() / seconds;
    figures.add("Indexing, s", seconds);
    figures.add("Indexing, server CPU s", server.monitor().cpuSeconds());
    figures.add("Indexing, million records/s", rate / 1e6);
    figures.add("Indexing rate / bare consumer", rate / consumerRate);
    measureSize(server);
  }

  private void reopen(Server server) throws Exception {
    measureStart("on kept replicas", server);
    measureSize(server);
  }

  private void measureSize(Server server) throws Exception {
    awaitReady(server);
    checkEveryPartition(server, 0, 0.5, 1);
    figures.putMegabytes("Live heap after indexing", liveHeapBytes(server));
    DiskUsage disk = DiskUsage.of(replicas);
    figures.putMegabytes("Disk", disk.bytes());
    figures.put("Files", disk.files());
    figures.put("Segments", disk.segments());
    metrics.sample(server.monitor().process());
    Machine.progress(metrics.progress());
  }

  private void measureStart(String condition, Server server) throws Exception {
    awaitCaughtUp(server);
    figures.add("Start " + condition + ", s", secondsSince(launchNanos));
    awaitIndexed(server, 0);
    metrics.sample(server.monitor().process());
    figures.put("Start " + condition + ", records fetched", metrics.fetchedRecords());
  }

  private void measureDeletion(MonitoredServer server) throws Exception {
    long before = DiskUsage.of(replicas).bytes();
    broker.deleteBefore(broker.history().records() * 9 / 10);
    Machine.progress("deleted 90% of the history; waiting for the server to delete its files");
    long start = System.nanoTime();
    long bytes = before;
    for (int due = SETTLE_MIN_SECONDS; due <= SETTLE_MAX_SECONDS; due += SETTLE_STEP_SECONDS) {
      int seconds = due;
      server.await("the next disk sample", () -> secondsSince(start) >= seconds);
      long previous = bytes;
      DiskUsage disk = DiskUsage.of(replicas);
      bytes = disk.bytes();
      if (bytes < before && bytes >= previous && !disk.hasPendingDeletions()) {
        break;
      }
    }
    figures.put("Disk after Kafka deleted 90%, %", 100.0 * bytes / before);
  }

  private void stop(Server server) throws Exception {
    metrics.sample(server.monitor().process());
    server.monitor().process().stop();
  }

  private static long liveHeapBytes(Server server) throws Exception {
    return ServerMemory.afterCollection(server.monitor().process()).heapBytes();
  }

  private static void awaitReady(Server server) throws Exception {
    server.monitor().await("readiness", server.monitor().process()::isReady);
  }

  private void awaitCaughtUp(Server server) throws Exception {
    awaitReady(server);
    awaitIndexed(server, 1);
  }

  private void awaitIndexed(Server server, double fraction) throws Exception {
    CheckedCalls calls = server.calls();
    for (LookupRequest lookup : calls.everyPartition(fraction)) {
      server
          .monitor()
          .await(
              "the index of " + lookup.partition(0), () -> calls.isIndexed(lookup, endsAtLaunch));
    }
  }

  private static void checkEveryPartition(Server server, double... fractions) throws Exception {
    for (double fraction : fractions) {
      for (LookupRequest lookup : server.calls().everyPartition(fraction)) {
        server.calls().atOrAfter(lookup);
        server.calls().window(lookup);
        server.monitor().sampleIfDue();
      }
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
