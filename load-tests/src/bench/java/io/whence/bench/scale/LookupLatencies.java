package io.whence.bench.scale;

import com.google.common.math.Quantiles;
import io.whence.bench.PageCache;
import io.whence.bench.ProcessStats;
import io.whence.bench.lookup.LookupRequest;
import io.whence.bench.scale.BuildRun.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Measures interleaved lookups in each build and in Kafka. Every call has a new random time, so
 * that no cache profits from an earlier call more than it would in use. Thread safety:
 * single-writer.
 */
final class LookupLatencies {
  /** A measurement that exceeds its time limit ends after this many rounds. */
  private static final int MIN_ROUNDS = 5;

  private static final int WARM_UP_TURNS = 100;

  private static final Duration WARM_LIMIT = Duration.ofSeconds(8);
  private static final Duration RECENT_COLD_LIMIT = Duration.ofSeconds(5);
  private static final Duration OLD_COLD_LIMIT = Duration.ofSeconds(25);

  /**
   * The times {@code [fromMs, toMs)} of a part of the history.
   *
   * @param atOrBeforeToMs an earlier end, because a late record can be the result for a much older
   *     time
   */
  private record Age(String name, long fromMs, long toMs, long atOrBeforeToMs) {}

  private enum Call {
    AT_OR_AFTER("`at_or_after`", 1),
    AT_OR_BEFORE("`at_or_before`", 1),
    WINDOW("window", 2),
    LIST_OFFSETS("Kafka's ListOffsets", 1);

    private final String label;

    /** The number of ListOffsets calls that this call replaces. */
    private final int kafkaCalls;

    Call(String label, int kafkaCalls) {
      this.label = label;
      this.kafkaCalls = kafkaCalls;
    }
  }

  /** One call, and what the server's process read in the meantime. */
  private record Measurement(CheckedCalls.Timed timed, ProcessStats reads) {}

  /** The measurements of one kind of call. The first server's client also calls Kafka. */
  private record Series(Server server, Call call, List<Measurement> measurements) {
    double median(ToDoubleFunction<Measurement> figure) {
      return Quantiles.median().compute(measurements.stream().mapToDouble(figure).toArray());
    }

    double medianMs() {
      return median(measurement -> measurement.timed().nanos()) / 1e6;
    }
  }

  private final List<Server> servers;
  private final Path brokerDirectory;
  private final Age recent;
  private final Age old;
  private final Random random = new Random(1);

  private LookupLatencies(List<Server> servers, Path brokerDirectory, Age recent, Age old) {
    this.servers = servers;
    this.brokerDirectory = brokerDirectory;
    this.recent = recent;
    this.old = old;
  }

  /**
   * Old times are those that every server has on disk for its median partition. If that leaves less
   * than 2% of the history, they are all times.
   */
  static LookupLatencies of(List<Server> servers, Path brokerDirectory) throws IOException {
    History history = servers.get(0).calls().history();
    long endMs = history.timeAt(1);
    long oldEndMs = endMs;
    for (Server server : servers) {
      long inMemoryFromMs = (long) Quantiles.median().compute(server.calls().inMemoryFromMs());
      oldEndMs = Math.min(oldEndMs, inMemoryFromMs - History.WINDOW_MS);
    }
    // An at_or_before lookup needs a record before its time.
    long startMs = history.timeAt(0) + History.WINDOW_MS;
    long minEndMs = Math.max(startMs, history.timeAt(0.02));
    oldEndMs = oldEndMs > minEndMs ? oldEndMs : endMs;
    return new LookupLatencies(
        servers,
        brokerDirectory,
        new Age("Recent", history.timeAt(0.98), endMs, endMs),
        new Age(
            "Old", startMs, oldEndMs, Math.max(minEndMs + 1, oldEndMs - history.maxLatenessMs())));
  }

  /**
   * Gives every series the same time instead of the same number of calls. Otherwise one slow series
   * would leave the code of all the others uncompiled.
   */
  void warmUp(Duration duration) throws Exception {
    long start = System.nanoTime();
    while (System.nanoTime() - start < duration.toNanos()) {
      for (Age age : List.of(recent, old)) {
        for (Series series : newSeries()) {
          series.server().monitor().sampleIfDue();
          long turnStart = System.nanoTime();
          do {
            measureCall(series.server(), series.call(), age, false);
          } while (System.nanoTime() - turnStart < duration.toNanos() / WARM_UP_TURNS);
        }
      }
    }
  }

  void measureWarm(int rounds) throws Exception {
    reportTimes("Recent, warm", measure(recent, false, rounds, WARM_LIMIT));
    List<Series> all = measure(old, false, rounds, WARM_LIMIT);
    reportTimes("Old, warm", all);
    reportPerPartition(all, "kB read per partition", reads -> reads.readBytes() / 1e3);
    reportPerPartition(all, "reads per partition", ProcessStats::readCalls);
  }

  /** Evicts the files of each call's partitions from the page cache first. */
  void measureCold(int rounds) throws Exception {
    reportTimes("Recent, cold", measure(recent, true, rounds, RECENT_COLD_LIMIT));
    List<Series> all = measure(old, true, rounds, OLD_COLD_LIMIT);
    reportTimes("Old, cold", all);
    reportPerPartition(
        all, "kB from a cold disk per partition", reads -> reads.storageBytes() / 1e3);
  }

  /** Returns a series for each server and call, and then Kafka's. */
  private List<Series> newSeries() {
    List<Series> all = new ArrayList<>();
    for (Server server : servers) {
      for (Call call : List.of(Call.AT_OR_AFTER, Call.AT_OR_BEFORE, Call.WINDOW)) {
        all.add(new Series(server, call, new ArrayList<>()));
      }
    }
    all.add(new Series(servers.get(0), Call.LIST_OFFSETS, new ArrayList<>()));
    return all;
  }

  private List<Series> measure(Age age, boolean cold, int rounds, Duration limit) throws Exception {
    List<Series> all = newSeries();
    List<Series> order = new ArrayList<>(all);
    long start = System.nanoTime();
    for (int round = 0; round < rounds; round++) {
      if (round >= MIN_ROUNDS && System.nanoTime() - start > limit.toNanos()) {
        break;
      }
      for (Server server : servers) {
        server.monitor().sampleIfDue();
      }
      // A call's time depends on which process ran before it.
      Collections.shuffle(order, random);
      for (Series series : order) {
        series.measurements().add(measureCall(series.server(), series.call(), age, cold));
      }
    }
    return all;
  }

  private Measurement measureCall(Server server, Call call, Age age, boolean cold)
      throws IOException {
    CheckedCalls calls = server.calls();
    LookupRequest lookup =
        calls.lookup(
            random.nextInt(calls.history().partitions() - calls.partitionsPerCall() + 1),
            random.nextLong(
                age.fromMs(), call == Call.AT_OR_BEFORE ? age.atOrBeforeToMs() : age.toMs()));
    if (cold) {
      Path parent = call == Call.LIST_OFFSETS ? brokerDirectory : server.topicDirectory();
      PageCache.evict(
          IntStream.range(0, lookup.partitions())
              .mapToObj(i -> parent.resolve(lookup.partition(i).toString()))
              .toList());
    }
    long pid = server.monitor().process().pid();
    ProcessStats before = ProcessStats.of(pid);
    CheckedCalls.Timed timed =
        switch (call) {
          case AT_OR_AFTER -> calls.atOrAfter(lookup);
          case AT_OR_BEFORE -> calls.atOrBefore(lookup);
          case WINDOW -> calls.window(lookup);
          case LIST_OFFSETS -> calls.listOffsets(lookup);
        };
    return new Measurement(timed, ProcessStats.of(pid).since(before));
  }

  private static void reportTimes(String condition, List<Series> all) {
    Series kafka = all.get(all.size() - 1);
    for (Series series : all) {
      series
          .server()
          .figures()
          .put(condition + ": " + series.call().label + ", ms", series.medianMs());
    }
    for (Series series : whenceOnly(all)) {
      double speedup = series.call().kafkaCalls * kafka.medianMs() / series.medianMs();
      series.server().figures().put(condition + ": " + series.call().label + ", speedup", speedup);
    }
    for (Series series : whenceOnly(all)) {
      double fromFiles =
          series.measurements().stream()
              .mapToLong(measurement -> measurement.timed().resultsFromFiles())
              .average()
              .orElseThrow();
      series
          .server()
          .figures()
          .put(
              condition + ": " + series.call().label + ", results from files, %",
              Math.round(100 * fromFiles / series.server().calls().partitionsPerCall()));
    }
  }

  private static void reportPerPartition(
      List<Series> all, String name, ToDoubleFunction<ProcessStats> figure) {
    for (Series series : whenceOnly(all)) {
      double perCall = series.median(measurement -> figure.applyAsDouble(measurement.reads()));
      series
          .server()
          .figures()
          .put(
              "Old: " + series.call().label + ", " + name,
              perCall / series.server().calls().partitionsPerCall());
    }
  }

  private static List<Series> whenceOnly(List<Series> all) {
    return all.subList(0, all.size() - 1);
  }
}
