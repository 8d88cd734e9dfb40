package io.whence.bench.scale;

import io.whence.bench.Machine;
import io.whence.bench.ServerMemory;
import io.whence.bench.WhenceServer;
import io.whence.bench.lookup.LookupRequest;
import io.whence.bench.lookup.Traffic;
import io.whence.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures one row: indexing, both restarts, lookups and deletion. Thread safety: single-writer.
 */
final class RowRun {
  private static final int LIVE_RECORDS_PER_SECOND = 1_000;
  private static final int LOG_LINES = 20;

  /** The server keeps the files of a deleted segment for a minute. */
  private static final int SETTLE_MIN_SECONDS = 70;

  private static final int SETTLE_MAX_SECONDS = 180;
  private static final int SETTLE_STEP_SECONDS = 10;

  /** The options that all rows share. */
  record Options(Path jar, List<String> jvmOptions, boolean quick, boolean keep, boolean reindex) {}

  private interface Phase {
    void run(MonitoredServer server, CheckedCalls calls) throws Exception;
  }

  private final Row row;
  private final Options options;
  private final Path directory;
  private final Path replicas;
  private final HistoryBroker broker;
  private final Figures figures;
  private final ServerMetrics metrics = new ServerMetrics();
  private long launchNanos;
  private long[] endsAtLaunch = {};

  RowRun(Row row, Options options, Path directory, HistoryBroker broker, Figures figures) {
    this.row = row;
    this.options = options;
    this.directory = directory;
    this.replicas = directory.resolve("replicas");
    this.broker = broker;
    this.figures = figures;
  }

  void run() throws Exception {
    if (options.reindex()) {
      Directories.delete(replicas);
    }
    broker.endOffsets();
    Traffic traffic =
        new Traffic(broker.port(), List.of(broker.history().plan()), LIVE_RECORDS_PER_SECOND);
    try (traffic) {
      if (Files.exists(replicas)) {
        withServer("first", this::reopen);
      } else {
        double consumerRate = broker.consumerRate(Duration.ofSeconds(options.quick() ? 1 : 10));
        figures.put("Bare consumer, million records/s", consumerRate / 1e6);
        withServer("first", (server, calls) -> index(server, calls, consumerRate));
      }
      withServer("after-kill", this::afterKill);
      withServer("after-stop", this::afterStop);
    } finally {
      metrics.report(figures);
    }
    metrics.requireWithinBudget();
  }

  /** Runs a phase in a new process that logs to {@code NAME.log}, and then kills that process. */
  private void withServer(String name, Phase phase) throws Exception {
    List<String> jvmOptions = new ArrayList<>(row.jvmOptions());
    jvmOptions.addAll(options.jvmOptions());
    endsAtLaunch = broker.endOffsets();
    launchNanos = System.nanoTime();
    WhenceServer process =
        WhenceServer.launch(
            options.jar(),
            jvmOptions,
            row.environment(),
            directory.resolve(name),
            "whence.embedded.enabled=false",
            "whence.kafka.prod.dir=" + replicas,
            "whence.kafka.prod.bootstrap=" + broker.process().bootstrapServers());
    Machine.progress("started the server (" + name + "), pid " + process.pid());
    try (MonitoredServer server = new MonitoredServer(process, metrics)) {
      server.await("the server's ports", process::isListening);
      try (CheckedCalls calls = CheckedCalls.connect(broker, process)) {
        phase.run(server, calls);
      }
    } catch (Exception e) {
      List<String> log = Files.readAllLines(directory.resolve(name + ".log"));
      log.subList(Math.max(0, log.size() - LOG_LINES), log.size()).forEach(System.err::println);
      throw e;
    }
  }

  private void index(MonitoredServer server, CheckedCalls calls, double consumerRate)
      throws Exception {
    long start = launchNanos;
    if (row.sidecar()) {
      server.await("readiness", server.process()::isReady);
      start = System.nanoTime();
      calls.startIndex();
    }
    awaitIndexed(server, calls, 0);
    double seconds = secondsSince(start);
    double rate = broker.history().totalRecords() / seconds;
    figures.put("Indexing, s", seconds);
    figures.put("Indexing, server CPU s", server.cpuSeconds());
    figures.put("Indexing, million records/s", rate / 1e6);
    figures.put("Indexing rate / bare consumer", rate / consumerRate);
    measureSize(server, calls);
  }

  private void reopen(MonitoredServer server, CheckedCalls calls) throws Exception {
    measureStart("on kept replicas", server, calls);
    measureSize(server, calls);
  }

  private void measureSize(MonitoredServer server, CheckedCalls calls) throws Exception {
    server.await("readiness", server.process()::isReady);
    checkEveryPartition(server, calls, 0, 0.5, 1);
    figures.putMegabytes(
        "Live heap after indexing", ServerMemory.afterCollection(server.process()).heapBytes());
    DiskUsage disk = DiskUsage.of(replicas);
    figures.putMegabytes("Disk", disk.bytes());
    figures.put("Files", disk.files());
    figures.put("Segments", disk.segments());
    metrics.sample(server.process());
    Machine.progress(metrics.progress());
  }

  private void afterKill(MonitoredServer server, CheckedCalls calls) throws Exception {
    measureStart("after `kill -9`", server, calls);
    checkEveryPartition(server, calls, 0, 0.5, 1);
    stop(server);
  }

  private void afterStop(MonitoredServer server, CheckedCalls calls) throws Exception {
    measureStart("after a clean stop", server, calls);
    figures.put("History in memory, %", 100 * calls.shareInMemory());
    LookupLatencies latencies = new LookupLatencies(server, calls, figures);
    latencies.warmUp(Duration.ofSeconds(options.quick() ? 2 : 20));
    latencies.measureWarm(options.quick() ? 50 : 300);
    latencies.measureCold(
        options.quick() ? 3 : 21, List.of(broker.process().logDir(), topicDirectory()));
    figures.putMegabytes(
        "Live heap after lookups", ServerMemory.afterCollection(server.process()).heapBytes());
    if (!options.keep() && !options.quick()) {
      measureDeletion(server);
      checkEveryPartition(server, calls, 0.96, 1);
    }
    stop(server);
  }

  private void measureStart(String condition, MonitoredServer server, CheckedCalls calls)
      throws Exception {
    server.await("readiness", server.process()::isReady);
    awaitIndexed(server, calls, 1);
    figures.put("Start " + condition + ", s", secondsSince(launchNanos));
    awaitIndexed(server, calls, 0);
    metrics.sample(server.process());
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

  private void stop(MonitoredServer server) throws Exception {
    metrics.sample(server.process());
    server.process().stop();
  }

  private void awaitIndexed(MonitoredServer server, CheckedCalls calls, double fraction)
      throws Exception {
    for (LookupRequest lookup : calls.everyPartition(fraction)) {
      server.await(
          "the index of " + lookup.partition(0), () -> calls.isIndexed(lookup, endsAtLaunch));
    }
  }

  private static void checkEveryPartition(
      MonitoredServer server, CheckedCalls calls, double... fractions) throws Exception {
    for (double fraction : fractions) {
      for (LookupRequest lookup : calls.everyPartition(fraction)) {
        calls.atOrAfter(lookup);
        calls.window(lookup);
        server.sampleIfDue();
      }
    }
  }

  private Path topicDirectory() throws IOException {
    try (Stream<Path> topics = Files.list(replicas)) {
      return topics
          .filter(topic -> Files.isDirectory(topic.resolve(History.TOPIC + "-0")))
          .findAny()
          .orElseThrow();
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
