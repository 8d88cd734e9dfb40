package io.whence.bench.lookup;

import static io.whence.bench.lookup.SmallTopicCalls.AT_OR_AFTER;
import static io.whence.bench.lookup.SmallTopicCalls.AT_OR_BEFORE;
import static io.whence.bench.lookup.SmallTopicCalls.KAFKA;
import static io.whence.bench.lookup.SmallTopicCalls.WINDOW;

import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.ProcessStats;
import io.whence.bench.Sample;
import io.whence.bench.WhenceServer;
import io.whence.bench.report.Medians;
import io.whence.bench.report.Report;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Restarts Whence and Kafka on many small topics under traffic, and compares their first calls with
 * warm ones. Smaller servers then follow a part of the same broker at the same record rate.
 */
record StartMeasurement() implements Measurement {
  private static final int SIDECAR_TOPICS = 10;

  /** The manual's options for a sidecar. */
  private static final List<String> SIDECAR_OPTIONS = List.of("-Xmx64m", "-XX:+UseSerialGC");

  /** A source becomes idle after 30 s without a query. */
  private static final int IDLE_SECONDS = 31;

  private static final Map<String, Integer> KAFKA_CALLS =
      Map.of(AT_OR_AFTER, 1, AT_OR_BEFORE, 1, WINDOW, 2);

  /** The first calls of a process, those of its first ten seconds, and warm ones. */
  private record Phases(
      Map<String, Sample> first, Map<String, Sample> fresh, Map<String, Sample> warm) {}

  private record WhenceRun(
      double readySeconds, Phases calls, double residentMb, Object idleCpu, Sample kafka) {}

  @Override
  public String name() {
    return "start";
  }

  @Override
  public Section measure(Settings settings) throws Exception {
    Map<String, String> conditions = settings.conditions();
    int topics = settings.seconds() >= 1 ? 250 : SIDECAR_TOPICS;
    try (SmallTopicsLab lab = new SmallTopicsLab(topics)) {
      Runs runs = new Runs(lab, settings);
      // The first server downloads the topics, and warms up the broker and this JVM.
      runs.prepare(topics);
      List<WhenceRun> restarts = new ArrayList<>();
      for (int i = 1; i <= settings.rounds(); i++) {
        restarts.add(runs.whence(topics, Machine.SERVER_OPTIONS, i == settings.rounds()));
      }
      Table sizes = runs.sizes(topics, restarts.get(restarts.size() - 1));
      // Kafka restarts last, so that Whence always has a warm broker.
      List<Report> rounds = new ArrayList<>();
      for (WhenceRun whence : restarts) {
        List<Table> tables = tables(whence, lab.restartBroker(), runs.kafka(topics));
        tables.add(sizes);
        rounds.add(
            new Report(List.of(new Section(name(), conditions, tables, List.of(), List.of()))));
      }
      return Medians.of(rounds).sections().get(0);
    }
  }

  private static List<Table> tables(WhenceRun whence, double kafkaReadySeconds, Phases kafka) {
    Map<String, Sample> warm = whence.calls.warm;
    List<List<Object>> fresh = new ArrayList<>();
    List<List<Object>> speedups = new ArrayList<>();
    fresh.add(freshRow(KAFKA, kafkaReadySeconds, kafka));
    speedups.add(List.of(KAFKA, whence.kafka.p50Ms(), whence.kafka.p99Ms(), ""));
    for (String call : whence.calls.first.keySet()) {
      fresh.add(freshRow(call, whence.readySeconds, whence.calls));
      double ms = warm.get(call).p50Ms();
      Object speedup =
          KAFKA_CALLS.containsKey(call) ? KAFKA_CALLS.get(call) * whence.kafka.p50Ms() / ms : "";
      speedups.add(List.of(call, ms, warm.get(call).p99Ms(), speedup));
    }
    List<String> columns =
        List.of(
            "request",
            "ready after s",
            "first call ms",
            "first 10 s, p50 ms",
            "warm p50 ms",
            "ratio");
    return new ArrayList<>(
        List.of(
            new Table("Warm", List.of("request", "p50 ms", "p99 ms", "speedup"), speedups),
            new Table("After a restart", columns, fresh)));
  }

  private static List<Object> freshRow(String call, double readySeconds, Phases phases) {
    double freshMs = phases.fresh.get(call).p50Ms();
    return List.of(
        call,
        readySeconds,
        phases.first.get(call).p50Ms(),
        freshMs,
        phases.warm.get(call).p50Ms(),
        freshMs / phases.warm.get(call).p50Ms());
  }

  /** Runs one process at a time, under traffic. */
  private record Runs(SmallTopicsLab lab, Settings settings) {
    void prepare(int topics) throws Exception {
      SmallTopicCalls calls = lab.calls(topics);
      try (WhenceServer server = lab.startWhence(topics, Machine.SERVER_OPTIONS);
          Traffic unused = lab.traffic(topics);
          Channels channels = Channels.open(server.port(), 1);
          KafkaSocket socket = calls.connect(lab.brokerPort())) {
        new PacedCalls(calls.whence(channels.of(0))).and(calls.kafka(socket)).warmUp(seconds(40));
        server.stop();
      }
      lab.deleteGroups();
    }

    WhenceRun whence(int topics, List<String> jvmOptions, boolean measuresIdle) throws Exception {
      Machine.progress("start: Whence on " + topics + " topics with " + jvmOptions);
      SmallTopicCalls calls = lab.calls(topics);
      try (Traffic unused = lab.traffic(topics);
          WhenceServer server = lab.startWhence(topics, jvmOptions);
          Channels channels = Channels.open(server.port(), 1);
          KafkaSocket socket = calls.connect(lab.brokerPort())) {
        PacedCalls paced = new PacedCalls(calls.whence(channels.of(0)));
        Phases phases = phases(paced, seconds(30));
        double residentMb = ProcessStats.of(server.pid()).residentBytes() / 1e6;
        lab.deleteGroups(); // Lag polling has its own benchmark.
        Object idleCpu = "";
        if (measuresIdle && settings.seconds() >= 1) {
          TimeUnit.SECONDS.sleep(IDLE_SECONDS);
          idleCpu = KafkaMeasurement.cpuPercent(Duration.ofSeconds(30), server.pid())[0];
        }
        server.stop();
        // The baseline is the warm broker without the load of Whence.
        PacedCalls kafka = new PacedCalls(calls.kafka(socket));
        kafka.warmUp(seconds(3));
        Sample baseline = kafka.measure(seconds(4)).get(KAFKA);
        return new WhenceRun(server.startMs() / 1e3, phases, residentMb, idleCpu, baseline);
      }
    }

    Phases kafka(int topics) throws Exception {
      Machine.progress("start: Kafka");
      SmallTopicCalls calls = lab.calls(topics);
      try (Traffic unused = lab.traffic(topics);
          KafkaSocket socket = calls.connect(lab.brokerPort())) {
        PacedCalls paced = new PacedCalls(calls.kafka(socket));
        return phases(paced, seconds(15));
      }
    }

    private Phases phases(PacedCalls calls, Duration warmUp) throws Exception {
      Map<String, Sample> first = calls.once();
      Map<String, Sample> fresh = calls.measure(seconds(10));
      calls.warmUp(warmUp);
      return new Phases(first, fresh, calls.measure(seconds(10)));
    }

    Table sizes(int topics, WhenceRun full) throws Exception {
      List<List<Object>> rows = new ArrayList<>(List.of(sizeRow(topics, "1 GB heap", full)));
      if (topics > SIDECAR_TOPICS) {
        rows.add(
            sizeRow(topics / 10, "1 GB heap", whence(topics / 10, Machine.SERVER_OPTIONS, true)));
        rows.add(
            sizeRow(
                SIDECAR_TOPICS,
                "1 GB heap",
                whence(SIDECAR_TOPICS, Machine.SERVER_OPTIONS, false)));
      }
      rows.add(sizeRow(SIDECAR_TOPICS, "Sidecar", whence(SIDECAR_TOPICS, SIDECAR_OPTIONS, false)));
      List<String> columns =
          new ArrayList<>(List.of("partitions", "JVM options", "resident MB", "unqueried CPU %"));
      columns.addAll(full.calls.first.keySet());
      return new Table("One run of each size, with warm medians in ms", columns, rows);
    }

    private static List<Object> sizeRow(int topics, String options, WhenceRun run) {
      int partitions = topics * SmallTopicsLab.PARTITIONS_PER_TOPIC;
      List<Object> row = new ArrayList<>(List.of(partitions, options, run.residentMb, run.idleCpu));
      run.calls.first.keySet().forEach(call -> row.add(run.calls.warm.get(call).p50Ms()));
      return row;
    }

    private Duration seconds(int count) {
      return Duration.ofNanos(count * settings.nanos());
    }
  }
}
