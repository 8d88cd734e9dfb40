package io.whence.bench.lookup;

import io.whence.bench.Channels;
import io.whence.bench.FileReads;
import io.whence.bench.Machine;
import io.whence.bench.ProcessStats;
import io.whence.bench.Sample;
import io.whence.bench.WhenceServer;
import io.whence.bench.data.LogPlan;
import io.whence.bench.report.Goal;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import io.whence.testkit.KafkaBroker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;

/**
 * Measures the first lookups after a restart, with a warm and a dropped page cache, and the
 * server's I/O as counted by the kernel. Thread safety: immutable.
 */
record RestartMeasurement() implements Measurement {
  private static final List<String> COLUMNS =
      List.of(
          "case",
          "p50 ms",
          "p99 ms",
          "major page faults",
          "bytes read from the disk",
          "read calls per call, sockets included");
  private static final int FIRST_CALL_COUNT = 300;
  private static final int LATER_CALL_COUNT = 3000;
  private static final double MAX_RATIO_TO_WARM = 2;

  /**
   * The calls measured after restarts.
   *
   * @param nanos the latency of each call
   * @param counters the totals of the kernel's counters
   */
  private record CallStats(long[] nanos, ProcessStats counters) {
    static CallStats sum(List<CallStats> all) {
      return new CallStats(
          all.stream().flatMapToLong(calls -> Arrays.stream(calls.nanos())).toArray(),
          new ProcessStats(
              all.stream().mapToLong(calls -> calls.counters().majorFaults()).sum(),
              all.stream().mapToLong(calls -> calls.counters().readCalls()).sum(),
              all.stream().mapToLong(calls -> calls.counters().storageBytes()).sum(),
              0,
              0));
    }

    Sample sample() {
      return Sample.of(nanos, 1);
    }
  }

  /** Sends the request with an index. */
  private interface Sender {
    void send(int index) throws Exception;
  }

  @Override
  public String name() {
    return "restart";
  }

  @Override
  public Section measure(Lab lab) throws Exception {
    Map<String, String> conditions = lab.conditions();
    LogPlan plan = lab.plans().get(3);
    List<CallStats> warm = new ArrayList<>();
    List<CallStats> cold = new ArrayList<>();
    List<CallStats> later = new ArrayList<>();
    lab.kafka();
    for (int i = 0; i < lab.settings().growth().restarts(); i++) {
      Machine.progress(name() + " of Whence, round " + (i + 1));
      warm.add(measureAfterRestart(lab, plan, false));
      cold.add(measureAfterRestart(lab, plan, true));
      warmUp(lab, plan);
      lab.dropPageCache();
      later.add(measureCalls(lab.whence(), plan, LATER_CALL_COUNT));
    }
    Optional<List<String>> reads = countReads(lab, plan);
    List<List<Object>> rows = new ArrayList<>();
    String labelPrefix = "Whence, first " + FIRST_CALL_COUNT + " after a restart, page cache ";
    rows.add(row(labelPrefix + "warm", CallStats.sum(warm)));
    rows.add(row(labelPrefix + "dropped", CallStats.sum(cold)));
    rows.add(
        row(
            "Whence, " + LATER_CALL_COUNT + " later calls, page cache dropped again",
            CallStats.sum(later)));
    addKafka(rows, lab, plan);
    String title = "First lookups after a restart: one partition, one caller, topic ";
    return new Section(
        name(),
        conditions,
        List.of(new Table(title + plan.topic(), COLUMNS, rows)),
        goals(lab, CallStats.sum(warm), CallStats.sum(cold), CallStats.sum(later), reads),
        notes(lab, reads));
  }

  private static void addKafka(List<List<Object>> rows, Lab lab, LogPlan plan) throws Exception {
    // Restarting a broker is slow, so a run with a single restart skips it.
    if (lab.settings().growth().restarts() > 1) {
      rows.add(kafkaRow(lab, plan, false));
      rows.add(kafkaRow(lab, plan, true));
    }
  }

  private static List<String> notes(Lab lab, Optional<List<String>> reads) {
    return List.of(
        "page cache " + lab.pageCache().title() + ", between the stop and the start",
        "page faults and bytes cover the whole process, including"
            + " JVM class loading after a restart",
        reads
            .map(
                files ->
                    "files opened, mapped or read during %d lookups, by strace: %s"
                        .formatted(
                            LATER_CALL_COUNT, files.isEmpty() ? "none" : names(files).toString()))
            .orElse("file reads were not counted: strace is missing or not permitted"));
  }

  private static SortedSet<String> names(List<String> files) {
    SortedSet<String> names = new TreeSet<>();
    files.forEach(file -> names.add(file.substring(file.lastIndexOf('/') + 1)));
    return names;
  }

  private static List<Goal> goals(
      Lab lab, CallStats warm, CallStats cold, CallStats later, Optional<List<String>> reads) {
    List<Goal> goals = new ArrayList<>();
    goals.add(
        Goal.atMost(
            MAX_RATIO_TO_WARM,
            "first lookups after a restart, page cache dropped, p99",
            "page cache warm",
            cold.sample().p99Ms() / warm.sample().p99Ms()));
    goals.add(
        Goal.atMost(
            0,
            "first lookups after a restart, page cache dropped",
            "major page faults",
            cold.counters().majorFaults()));
    goals.add(
        Goal.atMost(0, "preloaded lookups", "major page faults", later.counters().majorFaults()));
    reads.ifPresent(
        files ->
            goals.add(
                Goal.atMost(
                    0,
                    "preloaded lookups",
                    "calls that open, map or read logs or indexes",
                    files.stream().filter(lab::isLogOrIndexFile).count())));
    return goals;
  }

  private static CallStats measureAfterRestart(Lab lab, LogPlan plan, boolean dropped)
      throws Exception {
    lab.whence();
    lab.stopWhence();
    if (dropped) {
      lab.dropPageCache();
    }
    return measureCalls(lab.whence(), plan, FIRST_CALL_COUNT);
  }

  /** Lets the server load and compile all classes that lookups need. */
  private static void warmUp(Lab lab, LogPlan plan) throws Exception {
    measureCalls(lab.whence(), plan, LATER_CALL_COUNT);
  }

  private static CallStats measureCalls(WhenceServer server, LogPlan plan, int count)
      throws Exception {
    List<LookupRequest> lookups = LookupRequest.of(plan, 1, FIRST_CALL_COUNT);
    try (Channels channels = Channels.open(server.port(), 1)) {
      BytesClient client = BytesClient.ofWhence(channels.of(0), lookups);
      // Open the connection without running a lookup.
      BytesClient.ofNoOp(channels.of(0), lookups).send(0);
      ProcessStats before = ProcessStats.of(server.pid());
      long[] nanos = timeCalls(client::send, count);
      ProcessStats counters = ProcessStats.of(server.pid()).since(before);
      for (int i = 0; i < lookups.size(); i++) {
        client.send(i);
        lookups.get(i).check(client.offsets(), "Whence");
      }
      return new CallStats(nanos, counters);
    }
  }

  private static long[] timeCalls(Sender sender, int count) throws Exception {
    long[] nanos = new long[count];
    for (int i = 0; i < count; i++) {
      long startNanos = System.nanoTime();
      sender.send(i % FIRST_CALL_COUNT);
      nanos[i] = System.nanoTime() - startNanos;
    }
    return nanos;
  }

  private static Optional<List<String>> countReads(Lab lab, LogPlan plan) throws Exception {
    WhenceServer server = lab.whence();
    List<LookupRequest> lookups = LookupRequest.of(plan, 1, FIRST_CALL_COUNT);
    try (Channels channels = Channels.open(server.port(), 1)) {
      BytesClient client = BytesClient.ofWhence(channels.of(0), lookups);
      timeCalls(client::send, LATER_CALL_COUNT);
      return FileReads.during(server.pid(), () -> timeCalls(client::send, LATER_CALL_COUNT));
    }
  }

  private static List<Object> kafkaRow(Lab lab, LogPlan plan, boolean dropped) throws Exception {
    Machine.progress("restart of Kafka" + (dropped ? ", page cache dropped" : ""));
    KafkaBroker broker = lab.kafka();
    broker.stop();
    if (dropped) {
      lab.dropPageCache();
    }
    broker.restart();
    lab.awaitLeaders(broker);
    List<LookupRequest> lookups = LookupRequest.of(plan, 1, FIRST_CALL_COUNT);
    try (Admin admin = broker.admin()) {
      admin.listTopics().names().get(60, TimeUnit.SECONDS);
      AdminClient client = new AdminClient(admin, lookups);
      Sample sample = Sample.of(timeCalls(client::send, FIRST_CALL_COUNT), 1);
      lookups.get((FIRST_CALL_COUNT - 1) % FIRST_CALL_COUNT).check(client.offsets(), "Kafka");
      return List.of(
          "Kafka, first "
              + FIRST_CALL_COUNT
              + " after a restart, page cache "
              + (dropped ? "dropped" : "warm"),
          sample.p50Ms(),
          sample.p99Ms(),
          "",
          "",
          "");
    }
  }

  private static List<Object> row(String label, CallStats calls) {
    Sample sample = calls.sample();
    return List.of(
        label,
        sample.p50Ms(),
        sample.p99Ms(),
        calls.counters().majorFaults(),
        calls.counters().storageBytes(),
        (double) calls.counters().readCalls() / calls.nanos().length);
  }
}
