package io.whence.bench.lag;

import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.ProcessStats;
import io.whence.bench.WhenceServer;
import io.whence.bench.lag.Monitor.Poll;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaCoordinators;
import io.whence.testkit.SlowLink;
import io.whence.v1.GroupOffsetsServiceGrpc;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs Whence and klag-exporter one after the other against one broker. A relay counts the bytes
 * that they download, and the workload uses another listener. Not thread-safe.
 */
@Command(name = "load-tests/lag")
public final class LagBenchmark implements Callable<Integer> {
  /** The goals for cost apply up to this many groups. With more, the cost is only reported. */
  private static final int GOAL_GROUPS = 500;

  private static final int WARM_UP_POLLS = 5;
  private static final Duration EXACT_MODE_LIMIT = Duration.ofSeconds(15);

  @Option(names = "--quick")
  private boolean quick;

  @Option(names = "--groups")
  private int groups = GOAL_GROUPS;

  @Option(names = "--heap")
  private String heap = "128m";

  @Option(names = "--seed")
  private long seed = System.nanoTime();

  /** The path of the klag-exporter binary, or empty to skip the comparison. */
  @Option(names = "--klag")
  private String klag = "";

  private final List<String> rows = new ArrayList<>();
  private final List<String> verdicts = new ArrayList<>();
  private boolean failed;

  /**
   * The median duration and mean download size of a series of polls, and the number of groups with
   * a wrong offset lag or time lag in the last poll.
   */
  private record Cost(double seconds, double megabytes, long wrongOffsets, long wrongTimes) {}

  private record KafkaSetup(Admin admin, String direct, SlowLink link, Workload workload) {
    String relayed() {
      return "127.0.0.1:" + link.port();
    }
  }

  private LagBenchmark() {}

  public static void main(String[] args) {
    System.exit(new CommandLine(new LagBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    System.out.println(String.join("; ", Machine.conditions().values()) + "; seed " + seed);
    int topics = quick ? 2 : 40;
    int relayedPort = FreePorts.next();
    String direct = "127.0.0.1:" + FreePorts.next();
    try (SlowLink link = new SlowLink();
        KafkaBroker unused =
            KafkaBroker.start(listeners(direct, relayedPort, link), Machine.SERVER_OPTIONS);
        Admin admin = Admin.create(Map.of("bootstrap.servers", direct));
        Workload workload = new Workload(admin, direct, topics, groups, new Random(seed))) {
      link.forwardTo(relayedPort);
      KafkaCoordinators.await(admin);
      Machine.progress("writing the workload");
      workload.create();
      CatchUpRun.createTopic(admin);
      KafkaSetup kafka = new KafkaSetup(admin, direct, link, workload);
      Optional<Cost> peer =
          klag.isEmpty() ? Optional.empty() : Optional.of(measureKlagExporter(kafka));
      measureWhence(kafka, peer);
    } finally {
      print(topics);
    }
    return failed ? 1 : 0;
  }

  private static Map<String, String> listeners(String direct, int relayedPort, SlowLink link) {
    String controller = "127.0.0.1:" + FreePorts.next();
    return Map.of(
        "listeners",
        "PLAINTEXT://%s,RELAYED://127.0.0.1:%d,CONTROLLER://%s"
            .formatted(direct, relayedPort, controller),
        "advertised.listeners",
        "PLAINTEXT://%s,RELAYED://127.0.0.1:%d".formatted(direct, link.port()),
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,RELAYED:PLAINTEXT,CONTROLLER:PLAINTEXT",
        "controller.quorum.voters",
        "1@" + controller,
        "log.index.size.max.bytes",
        "65536");
  }

  /** Returns the cost on idle topics in the default mode. */
  private Cost measureKlagExporter(KafkaSetup kafka) throws Exception {
    Machine.progress("klag-exporter");
    try (KlagExporter exact = KlagExporter.start(klag, kafka.relayed(), "message")) {
      Monitor monitor =
          new Monitor(Monitor.Kind.KLAG, exact.metrics(), kafka.link()::downloadedBytes);
      Optional<Poll> poll = monitor.next(EXACT_MODE_LIMIT);
      String name = "klag-exporter, exact mode, first poll";
      if (poll.isPresent()) {
        addRow(name, cost(List.of(poll.get()), monitor, kafka), exact.pid());
      } else {
        rows.add("| %s | over %d | | | | |".formatted(name, EXACT_MODE_LIMIT.toSeconds()));
      }
    }
    try (KlagExporter peer = KlagExporter.start(klag, kafka.relayed(), "rate")) {
      Monitor monitor =
          new Monitor(Monitor.Kind.KLAG, peer.metrics(), kafka.link()::downloadedBytes);
      var unused = polls(monitor, 2); // Native code needs only a short warm-up.
      Cost idle = cost(polls(monitor, quick ? 2 : 5), monitor, kafka);
      addRow("klag-exporter, idle", idle, peer.pid());
      addRow(
          "klag-exporter, moving, per round",
          measureWhileOffsetsAdvance(monitor, kafka),
          peer.pid());
      return idle;
    }
  }

  private void measureWhence(KafkaSetup kafka, Optional<Cost> peer) throws Exception {
    Machine.progress("Whence, idle");
    long before = kafka.link().downloadedBytes();
    try (WhenceServer server = start(kafka);
        Channels channels = Channels.open(server.port(), 1)) {
      URI metrics = URI.create("http://127.0.0.1:" + server.httpPort() + "/q/metrics");
      Monitor monitor = new Monitor(Monitor.Kind.WHENCE, metrics, kafka.link()::downloadedBytes);
      warmUp(monitor);
      verdicts.add(
          format(
              "In these first polls, Whence downloaded %.1f MB.",
              (kafka.link().downloadedBytes() - before) / 1e6));
      Cost idle = cost(polls(monitor, quick ? 2 : 9), monitor, kafka);
      addRow("Whence, idle", idle, server.pid());
      checkIdle(idle, peer);
      Machine.progress("Whence, moving");
      Cost moving = measureWhileOffsetsAdvance(monitor, kafka);
      addRow("Whence, moving, per round", moving, server.pid());
      checkValues("moving", moving);
      var whence = GroupOffsetsServiceGrpc.newBlockingStub(channels.of(0));
      Machine.progress("checking every partition");
      long wrong = PartitionCheck.countWrong(whence, kafka.workload());
      check(wrong == 0, "GetGroupLag equals brute force in every partition: " + wrong + " differ");
      Machine.progress("catch-up time");
      new CatchUpRun(kafka.admin(), whence, 80).run(kafka.direct()).forEach(this::checkCatchUp);
    }
  }

  private WhenceServer start(KafkaSetup kafka) throws IOException {
    return WhenceServer.startWith(
        List.of("-Xmx" + heap),
        Files.createTempDirectory("data"),
        "whence.embedded.enabled=false",
        "whence.kafka.prod.bootstrap=" + kafka.relayed(),
        "whence.kafka.prod.start=on-demand",
        "whence.kafka.prod.lag-interval=" + Monitor.INTERVAL.toSeconds() + "s",
        "whence.kafka.prod.lag-max-series=" + (groups + 100));
  }

  private void warmUp(Monitor monitor) throws IOException, InterruptedException {
    Poll poll = monitor.next();
    while (poll.unknownPartitions() > 0 && poll.number() < 4 * WARM_UP_POLLS) {
      poll = monitor.next();
    }
    checkCost(
        poll.unknownPartitions() == 0 && poll.number() <= WARM_UP_POLLS,
        format(
            "no unknown partition after five polls: %d after poll %d",
            poll.unknownPartitions(), poll.number()));
    while (poll.number() < WARM_UP_POLLS) {
      poll = monitor.next();
    }
  }

  private static List<Poll> polls(Monitor monitor, int count)
      throws IOException, InterruptedException {
    List<Poll> polls = new ArrayList<>();
    while (polls.size() < count) {
      polls.add(monitor.next());
    }
    return polls;
  }

  /**
   * Each round advances every committed offset while the monitor keeps polling, and waits until the
   * monitor reports the new offsets. A round counts as one poll, with its slowest poll time and all
   * of its downloads.
   */
  private Cost measureWhileOffsetsAdvance(Monitor monitor, KafkaSetup kafka) throws Exception {
    List<Poll> rounds = new ArrayList<>();
    long wrongOffsets = 0;
    long wrongTimes = 0;
    for (int round = 0; round < (quick ? 1 : 3); round++) {
      long before = kafka.link().downloadedBytes();
      kafka.workload().advance();
      List<Poll> polls = monitor.untilCurrent();
      Poll last = polls.get(polls.size() - 1);
      wrongOffsets = Math.max(wrongOffsets, monitor.wrongOffsetLags(last, kafka.workload()));
      wrongTimes = Math.max(wrongTimes, monitor.wrongTimeLags(last, kafka.workload()));
      double slowest = polls.stream().mapToDouble(Poll::seconds).max().orElseThrow();
      rounds.add(new Poll(round, slowest, kafka.link().downloadedBytes() - before, last.scrape()));
    }
    Cost cost = cost(rounds, monitor, kafka);
    // An estimate from production rates cannot match the scripted timestamps.
    return new Cost(
        cost.seconds(), cost.megabytes(), wrongOffsets, monitor.isExact() ? wrongTimes : -1);
  }

  private static Cost cost(List<Poll> polls, Monitor monitor, KafkaSetup kafka) {
    double[] seconds = polls.stream().mapToDouble(Poll::seconds).sorted().toArray();
    Poll last = polls.get(polls.size() - 1);
    return new Cost(
        seconds[seconds.length / 2],
        polls.stream().mapToLong(Poll::bytes).average().orElseThrow() / 1e6,
        monitor.wrongOffsetLags(last, kafka.workload()),
        monitor.wrongTimeLags(last, kafka.workload()));
  }

  private void checkIdle(Cost idle, Optional<Cost> peer) {
    checkValues("idle", idle);
    checkCost(idle.megabytes() < 1, format("under 1 MB per idle poll: %.2f MB", idle.megabytes()));
    // Fixed costs dominate the poll time of the small workload.
    peer.filter(unused -> !quick)
        .map(cost -> idle.seconds() / cost.seconds())
        .ifPresent(
            ratio ->
                checkCost(ratio <= 0.5, format("at most half the peer's poll time: %.2f", ratio)));
  }

  private void checkValues(String phase, Cost cost) {
    check(
        cost.wrongOffsets() == 0 && cost.wrongTimes() == 0,
        "the metrics of all " + phase + " groups equal brute force");
  }

  private void checkCatchUp(CatchUpRun.Result result) {
    check(
        result.error() <= 0.2,
        format(
            "catch-up time within 20%% at %d records/s: estimated %.1f s, took %.1f s",
            result.rate(), result.estimatedSeconds(), result.actualSeconds()));
  }

  private void checkCost(boolean passed, String goal) {
    if (groups <= GOAL_GROUPS) {
      check(passed, goal);
    } else {
      verdicts.add("Goal at " + GOAL_GROUPS + " groups: " + goal);
    }
  }

  private void check(boolean passed, String goal) {
    failed |= !passed;
    verdicts.add((passed ? "PASS " : "FAIL ") + goal);
  }

  private void addRow(String name, Cost cost, long pid) throws IOException {
    rows.add(
        format(
            "| %s | %.2f | %.2f | %d | %d | %s |",
            name,
            cost.seconds(),
            cost.megabytes(),
            ProcessStats.of(pid).residentBytes() / 1_000_000,
            cost.wrongOffsets(),
            cost.wrongTimes() < 0 ? "not compared" : cost.wrongTimes()));
  }

  private void print(int topics) {
    System.out.println(
        format(
            "%n%d groups, each behind in %d of %d partitions. Whence is on-demand with -Xmx%s.%n",
            groups, Workload.PARTITIONS, topics * Workload.PARTITIONS, heap));
    System.out.println(
        "| Monitor | Poll s | Downloaded MB | Resident MB | Wrong offset lags | Wrong time lags |");
    System.out.println("| :-- | --: | --: | --: | --: | --: |");
    rows.forEach(System.out::println);
    System.out.println();
    verdicts.forEach(System.out::println);
  }

  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
