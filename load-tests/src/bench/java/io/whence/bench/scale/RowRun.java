package io.whence.bench.scale;

import com.google.common.collect.Lists;
import com.google.common.io.Closer;
import io.whence.bench.PageCache;
import io.whence.bench.lookup.Traffic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures one row for one or two builds. They index and restart in turns, and then serve lookups
 * side by side. Thread safety: single-writer.
 */
record RowRun(Row row, RowRun.Options options, Path directory, HistoryBroker broker) {
  private static final int LIVE_RECORDS_PER_SECOND = 1_000;

  /** The options that all rows share. */
  record Options(
      Path jar,
      Optional<Path> baselineJar,
      List<String> jvmOptions,
      int repeats,
      boolean quick,
      boolean keep,
      boolean reindex) {
    Options {
      if (repeats < 1) {
        throw new IllegalArgumentException("--repeats must be at least 1");
      }
    }
  }

  void run(Figures figures, Figures baselineFigures) throws Exception {
    List<BuildRun> builds = new ArrayList<>();
    builds.add(new BuildRun(this, "", options.jar(), figures));
    options
        .baselineJar()
        .ifPresent(jar -> builds.add(new BuildRun(this, "baseline-", jar, baselineFigures)));
    broker.endOffsets();
    Traffic traffic =
        new Traffic(broker.port(), List.of(broker.history().plan()), LIVE_RECORDS_PER_SECOND);
    try (traffic) {
      indexAndRestart(builds, figures);
      serve(builds);
      if (row.hasLateRecords()) {
        for (BuildRun build : builds) {
          build.measureWholeIndex();
        }
      }
    } finally {
      builds.forEach(BuildRun::reportPeaks);
    }
    builds.forEach(BuildRun::requireWithinBudget);
  }

  private void indexAndRestart(List<BuildRun> builds, Figures figures) throws Exception {
    double consumerRate = 0;
    if (builds.stream().anyMatch(build -> !build.reusesReplicas())) {
      int seconds = row.hasSmallIndex() ? 5 : 10;
      consumerRate = broker.consumerRate(Duration.ofSeconds(options.quick() ? 1 : seconds));
      figures.put("Bare consumer, million records/s", consumerRate / 1e6);
    }
    for (int repeat = 0; repeat < options.repeats(); repeat++) {
      for (BuildRun build : repeat % 2 == 0 ? builds : Lists.reverse(builds)) {
        if (!options.quick()) {
          // Otherwise the first build's fsyncs would wait for the generated history.
          PageCache.flush();
        }
        build.indexAndKill(consumerRate);
        build.restartAfterKill();
        if (!restartsOnce()) {
          build.restartAfterStop();
        }
      }
    }
  }

  /** Returns whether the start before the lookups is the only one after a clean stop. */
  private boolean restartsOnce() {
    return options.baselineJar().isEmpty() && options.repeats() == 1;
  }

  private void serve(List<BuildRun> builds) throws Exception {
    try (Closer closer = Closer.create()) {
      List<BuildRun.Server> servers = new ArrayList<>();
      for (BuildRun build : builds) {
        servers.add(closer.register(build.startForLookups(restartsOnce())));
      }
      measureLookups(servers);
      boolean deletes =
          !options.keep() && !options.quick() && !row.hasSmallIndex() && builds.size() == 1;
      for (int i = 0; i < builds.size(); i++) {
        builds.get(i).finish(servers.get(i), deletes);
      }
    }
  }

  private void measureLookups(List<BuildRun.Server> servers) throws Exception {
    LookupLatencies latencies = LookupLatencies.of(servers, broker.process().logDir());
    if (!options.quick()) {
      // Kafka's active index files are large and sparse. The warm-up loads their used pages.
      PageCache.load(broker.process().logDir(), ".log");
      for (BuildRun.Server server : servers) {
        PageCache.load(server.replicas(), "");
      }
    }
    latencies.warmUp(Duration.ofSeconds(options.quick() ? 2 : 15 + 25L * servers.size()));
    latencies.measureWarm(options.quick() ? 30 : 300);
    latencies.measureCold(options.quick() ? 2 : 21);
  }
}
