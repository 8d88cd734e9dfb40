package io.whence.bench.scale;

import io.whence.bench.PageCache;
import io.whence.bench.Sample;
import io.whence.bench.lookup.LookupRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Measures interleaved lookups in Whence and Kafka. Thread safety: single-writer. */
final class LookupLatencies {
  private static final int WARM_TIMES = 16;

  /** A part of the history, as fractions. Only cold lookups use its second half. */
  private record Age(String name, double from, double to) {
    double warm(double position) {
      return from + position * (to - from) / 2;
    }

    double cold(double position) {
      return warm(1 + position);
    }
  }

  private static final List<Age> AGES = List.of(new Age("Recent", 0.98, 1), new Age("Old", 0, 0.4));

  private enum Call {
    AT_OR_AFTER("`at_or_after`"),
    WINDOW("window"),
    LIST_OFFSETS("Kafka's ListOffsets");

    private final String label;

    Call(String label) {
      this.label = label;
    }
  }

  private interface Preparation {
    /** Prepares a call of this round, and returns its lookup. */
    LookupRequest prepare(int round, Call call) throws IOException;
  }

  private final MonitoredServer server;
  private final CheckedCalls calls;
  private final Figures figures;
  private final Random random = new Random(1);

  LookupLatencies(MonitoredServer server, CheckedCalls calls, Figures figures) {
    this.server = server;
    this.calls = calls;
    this.figures = figures;
  }

  /** Runs lookups of random times, so that both JVMs compile the code for cache misses too. */
  void warmUp(Duration duration) throws Exception {
    long start = System.nanoTime();
    while (System.nanoTime() - start < duration.toNanos()) {
      for (Age age : AGES) {
        time(1, (round, call) -> lookup(age.warm(random.nextDouble())));
      }
    }
  }

  void measureWarm(int rounds) throws Exception {
    for (Age age : AGES) {
      List<LookupRequest> lookups =
          Stream.generate(() -> lookup(age.warm(random.nextDouble()))).limit(WARM_TIMES).toList();
      Preparation repeated = (round, call) -> lookups.get(round % WARM_TIMES);
      time(WARM_TIMES, repeated);
      report(age.name() + ", warm", time(rounds, repeated));
    }
  }

  /**
   * Gives each call a new time, and first evicts its partitions from the page cache.
   *
   * @param parents the parents of the broker's and the server's partition directories
   */
  void measureCold(int rounds, List<Path> parents) throws Exception {
    double kinds = Call.values().length;
    for (Age age : AGES) {
      Preparation evicted =
          (round, call) -> {
            LookupRequest lookup =
                lookup(age.cold((round + (call.ordinal() + 0.5) / kinds) / rounds));
            evict(lookup, parents);
            return lookup;
          };
      report(age.name() + ", cold", time(rounds, evicted));
    }
  }

  private static void evict(LookupRequest lookup, List<Path> parents) throws IOException {
    List<Path> directories = new ArrayList<>();
    for (Path parent : parents) {
      for (int i = 0; i < lookup.partitions(); i++) {
        directories.add(parent.resolve(lookup.partition(i).toString()));
      }
    }
    PageCache.evict(directories);
  }

  private LookupRequest lookup(double fraction) {
    int spare = Math.max(0, calls.history().partitions() - CheckedCalls.PARTITIONS);
    return calls.lookup(random.nextInt(spare + 1), fraction);
  }

  private Map<Call, long[]> time(int rounds, Preparation preparation) throws Exception {
    Map<Call, long[]> nanos = new EnumMap<>(Call.class);
    for (int round = 0; round < rounds; round++) {
      server.sampleIfDue();
      for (Call call : Call.values()) {
        LookupRequest lookup = preparation.prepare(round, call);
        nanos.computeIfAbsent(call, unused -> new long[rounds])[round] =
            switch (call) {
              case AT_OR_AFTER -> calls.atOrAfter(lookup);
              case WINDOW -> calls.window(lookup);
              case LIST_OFFSETS -> calls.listOffsets(lookup);
            };
      }
    }
    return nanos;
  }

  private void report(String condition, Map<Call, long[]> nanos) {
    nanos.forEach(
        (call, times) ->
            figures.put(
                condition + ": " + call.label + ", ms",
                Sample.of(times, LongStream.of(times).sum()).p50Ms()));
  }
}
