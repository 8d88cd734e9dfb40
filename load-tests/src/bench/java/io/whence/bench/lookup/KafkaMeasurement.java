package io.whence.bench.lookup;

import io.whence.bench.Caller;
import io.whence.bench.Machine;
import io.whence.bench.PageCache;
import io.whence.bench.ProcessStats;
import io.whence.bench.Sample;
import io.whence.bench.Session;
import io.whence.bench.report.Goal;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Compares the Kafka source with the broker that it replicates, with warm and cold page caches, and
 * measures the load on that broker. The topic has jittered timestamps, one idle partition and live
 * traffic. Thread safety: single-writer.
 */
final class KafkaMeasurement implements Measurement {
  private static final String KAFKA = "Kafka";
  private static final OptionalLong CONFIRMED = OptionalLong.empty();
  private static final OptionalLong ACCEPT = OptionalLong.of(100);
  private static final String STALE = ", accepting 100 ms";
  private static final String WINDOW = "Window, against two ListOffsets";
  private static final int WARM_UP_PASSES = 18;
  private static final int COLD_CALLS_PER_ROUND = 7;

  /** Each phase of the load measurement. A source becomes idle after 30 s without a query. */
  private static final int PHASE_SECONDS = 32;

  private static final List<Row> CONFIRMED_ROWS =
      List.of(
          new Row("`at_or_after`", c -> c.atOrAfterWithIdle(CONFIRMED), 1, 20, 100),
          new Row("`at_or_before`", c -> c.atOrBeforeWithIdle(CONFIRMED), 1, 6, 50),
          new Row(WINDOW, c -> c.windowWithIdle(CONFIRMED), 2, 10, 100));
  private static final List<Row> STALE_ROWS =
      List.of(
          new Row("`at_or_after`" + STALE, c -> c.atOrAfterWithIdle(ACCEPT), 1, 25, 100),
          new Row("`at_or_before`" + STALE, c -> c.atOrBeforeWithIdle(ACCEPT), 1, 25, 50),
          new Row("Window" + STALE, c -> c.windowWithIdle(ACCEPT), 2, 20, 100));

  private final List<Goal> goals = new ArrayList<>();
  private final List<Row> rows = new ArrayList<>();
  private final Map<String, Session> sessions = new LinkedHashMap<>();

  private record Row(
      String title,
      Function<FollowingCalls, Session> session,
      int kafkaCalls,
      double warmTarget,
      double coldTarget) {}

  /** Runs before each timed call. */
  @FunctionalInterface
  private interface Preparation {
    void run() throws Exception;
  }

  @Override
  public String name() {
    return "kafka";
  }

  @Override
  public Section measure(Settings settings) throws Exception {
    Map<String, String> conditions = settings.conditions();
    rows.addAll(CONFIRMED_ROWS);
    rows.addAll(STALE_ROWS);
    try (FollowingLab following = new FollowingLab(settings.partitions(), FollowingLab.RECORDS);
        AutoCloseable unused = following.traffic()) {
      FollowingCalls calls = new FollowingCalls(following, settings.partitions());
      sessions.put(KAFKA, calls.kafkaByTime());
      rows.forEach(row -> sessions.put(row.title, row.session.apply(calls)));
      Machine.progress("kafka: warm");
      Map<String, Sample> warm = settings.measure(sessions, WARM_UP_PASSES);
      Machine.progress("kafka: cold");
      long readBefore = ProcessStats.of(following.server.pid()).storageBytes();
      List<Path> files = List.of(following.broker.logDir(), following.replicas());
      Map<String, Sample> cold = singleCalls(settings, () -> PageCache.evict(files));
      long readBytes = ProcessStats.of(following.server.pid()).storageBytes() - readBefore;
      Map<String, Sample> paused = singleCalls(settings, () -> TimeUnit.MILLISECONDS.sleep(100));
      List<Table> tables = new ArrayList<>();
      tables.add(latency("Cold page cache", "max ms", cold, Row::coldTarget));
      tables.add(
          withLatest(latency("Warm page cache", "p99 ms", warm, Row::warmTarget), calls, settings));
      if (settings.seconds() >= 1) { // A smoke test cannot wait for the source to become idle.
        tables.addAll(load(following));
      }
      tables.add(control(warm, paused, cold));
      String note =
          "Whence read %,d kB from disk during the cold calls.".formatted(readBytes / 1000);
      return new Section(name(), conditions, tables, goals, List.of(note));
    } finally {
      sessions.values().forEach(Session::close);
    }
  }

  /** Times one call of each session in turn, so that all of them see the same conditions. */
  private Map<String, Sample> singleCalls(Settings settings, Preparation preparation)
      throws Exception {
    Map<String, long[]> nanos = new LinkedHashMap<>();
    int count = COLD_CALLS_PER_ROUND * settings.rounds();
    for (int i = 0; i < count; i++) {
      for (Map.Entry<String, Session> session : sessions.entrySet()) {
        preparation.run();
        nanos.computeIfAbsent(session.getKey(), name -> new long[count])[i] =
            time(session.getValue());
      }
    }
    Map<String, Sample> samples = new LinkedHashMap<>();
    nanos.forEach((name, times) -> samples.put(name, Sample.of(times, 1)));
    return samples;
  }

  private static long time(Session session) throws Exception {
    Caller caller = session.callers().get(0);
    caller.prepare();
    long startNanos = System.nanoTime();
    caller.call();
    long nanos = System.nanoTime() - startNanos;
    caller.check();
    return nanos;
  }

  /** With fewer than 100 samples, as for cold calls, the 99th percentile is the maximum. */
  private Table latency(
      String title, String tail, Map<String, Sample> samples, Function<Row, Double> target) {
    Sample kafka = samples.get(KAFKA);
    List<List<Object>> cells = new ArrayList<>();
    cells.add(List.of("Kafka ListOffsets", kafka.p50Ms(), kafka.p99Ms(), ""));
    for (Row row : rows) {
      Sample whence = samples.get(row.title);
      double speedup = row.kafkaCalls * kafka.p50Ms() / whence.p50Ms();
      cells.add(List.of(row.title, whence.p50Ms(), whence.p99Ms(), speedup));
      goals.add(Goal.atLeast(target.apply(row), title + ": " + row.title, KAFKA, speedup));
    }
    return new Table(title, List.of("request", "p50 ms", tail, "speedup"), cells);
  }

  /** Adds the lookup of the log end, which needs no index and has its own baseline. */
  private static Table withLatest(Table table, FollowingCalls calls, Settings settings)
      throws Exception {
    String title = "`latest`, against ListOffsets for the latest offset";
    Map<String, Sample> samples;
    try (Session kafka = calls.kafkaLatest()) {
      samples = settings.measure(new TreeMap<>(Map.of(KAFKA, kafka, title, calls.latest())), 3);
    }
    Sample whence = samples.get(title);
    List<List<Object>> cells = new ArrayList<>(table.rows());
    cells.add(
        List.of(
            title, whence.p50Ms(), whence.p99Ms(), samples.get(KAFKA).p50Ms() / whence.p50Ms()));
    return new Table(table.title(), table.columns(), cells);
  }

  /** Separates the cost of the eviction from that of the pause before each cold call. */
  private static Table control(
      Map<String, Sample> warm, Map<String, Sample> paused, Map<String, Sample> cold) {
    List<List<Object>> cells = new ArrayList<>();
    warm.forEach(
        (name, sample) ->
            cells.add(
                List.of(name, sample.p50Ms(), paused.get(name).p50Ms(), cold.get(name).p50Ms())));
    return new Table(
        "Median latency by what precedes a call",
        List.of("request", "another call, ms", "a pause, ms", "an eviction, ms"),
        cells);
  }

  /** Measures CPU use and the first call after an idle minute, and then stops the server. */
  private List<Table> load(FollowingLab following) throws Exception {
    Machine.progress("kafka: broker load");
    Duration phase = Duration.ofSeconds(PHASE_SECONDS);
    long[] pids = {following.broker.pid(), following.server.pid()};
    double[] queried = cpuPercent(phase, pids);
    double[] idle = cpuPercent(phase, pids);
    double firstMs = time(sessions.get(CONFIRMED_ROWS.get(1).title)) / 1e6;
    TimeUnit.SECONDS.sleep(1);
    double kafkaMs = time(sessions.get(KAFKA)) / 1e6;
    following.server.stop();
    double alone = cpuPercent(phase, following.broker.pid())[0];
    goals.add(Goal.atMost(1.25, "broker CPU while unqueried", "no Whence", idle[0] / alone));
    goals.add(Goal.atLeast(1, "first call after an idle minute", KAFKA, kafkaMs / firstMs));
    return List.of(
        new Table(
            "CPU use in percent of one core",
            List.of("Whence is", "Whence", "broker", "ratio"),
            List.of(
                List.of("Stopped", "", alone, ""),
                List.of("Unqueried", idle[1], idle[0], idle[0] / alone),
                List.of("Fetching at its full rate", queried[1], queried[0], queried[0] / alone))),
        new Table(
            "The first call after an idle minute",
            List.of("request", "Whence ms", "Kafka ms", "speedup"),
            List.of(List.of("`at_or_before`", firstMs, kafkaMs, kafkaMs / firstMs))));
  }

  static double[] cpuPercent(Duration interval, long... pids) throws InterruptedException {
    double[] percent = new double[pids.length];
    for (int i = 0; i < pids.length; i++) {
      percent[i] = cpuMs(pids[i]);
    }
    TimeUnit.MILLISECONDS.sleep(interval.toMillis());
    for (int i = 0; i < pids.length; i++) {
      percent[i] = 100 * (cpuMs(pids[i]) - percent[i]) / interval.toMillis();
    }
    return percent;
  }

  private static long cpuMs(long pid) {
    return ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow().toMillis();
  }
}
