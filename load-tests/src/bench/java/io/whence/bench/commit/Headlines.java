package io.whence.bench.commit;

import io.whence.bench.Caller;
import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.Rounds;
import io.whence.bench.Sample;
import io.whence.bench.Session;
import io.whence.bench.WhenceServer;
import io.whence.model.TopicPartition;
import io.whence.testkit.KafkaCoordinators;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/**
 * Measures the rows of the report's summary table: commits through the Kafka source, and the commit
 * throughput of the embedded source. Not thread-safe.
 */
final class Headlines {
  static final Cell BULK = new Cell(1000, 16);

  private static final String BASELINE = "Kafka";

  private final KafkaPeer kafka;
  private final boolean quick;
  private final int rounds;
  private final long roundNanos;
  private final List<Comparison> rows = new ArrayList<>();
  private int groups;

  Headlines(KafkaPeer kafka, Plan plan, boolean quick) {
    this.kafka = kafka;
    this.quick = quick;
    rounds = plan.rounds();
    roundNanos = (long) (plan.seconds() * 1e9 / 5);
  }

  List<Comparison> rows() {
    return rows;
  }

  void measureKafkaSource(Path directory) throws Exception {
    prepareTransactions();
    try (TopicTraffic traffic = new TopicTraffic(kafka.broker());
        WhenceServer server =
            WhenceServer.start(
                directory,
                "whence.embedded.enabled=false",
                "whence.kafka.prod.request-timeout=25s",
                "whence.kafka.prod.bootstrap=" + kafka.broker().bootstrapServers())) {
      int port = server.port();
      int rotatingGroupCount = quick ? 20 : 1000;
      Map<String, Session> concurrent = new LinkedHashMap<>();
      concurrent.put("guarded, 16 callers, one group each", session(port, 16, false, 1, true));
      concurrent.put("guarded, 16 callers, one shared group", session(port, 16, true, 1, true));
      Map<String, Session> single = singleCaller(port, "");
      single.put(
          "guarded, rotating over " + rotatingGroupCount + " groups",
          session(port, 1, false, rotatingGroupCount, true));
      single.put(
          "guarded: its broker requests alone",
          new BrokerRequests(kafka.broker(), "direct-guarded", 1, true));
      single.put(
          "unguarded: its broker requests alone",
          new BrokerRequests(kafka.broker(), "direct-unguarded", 1, false));
      compare(new Cell(1, 1), single, 12);
      compare(new Cell(BULK.partitions(), 1), batched(port), 12);
      compare(new Cell(1, 16), concurrent, 2);
      traffic.start();
      compare(new Cell(1, 1), singleCaller(port, ", live traffic"), 4);
    }
  }

  void measureEmbedded(CommitServer server) throws Exception {
    compare(
        BULK,
        Map.of(
            "embedded with fsync, 16 callers of 1,000 entries",
            new WhencePeer(server, WhencePeer.Kind.BULK).open(BULK)),
        // The warm-up is long because the callers leave little CPU time for JIT compilation.
        60);
  }

  /**
   * Enables transaction version 2, as kafka-storage.sh does on a new Kafka cluster. The test kit
   * formats its brokers without it.
   */
  private void prepareTransactions() throws Exception {
    try (Admin admin = kafka.broker().admin()) {
      var version2 = new FeatureUpdate((short) 2, FeatureUpdate.UpgradeType.UPGRADE);
      admin
          .updateFeatures(Map.of("transaction.version", version2), new UpdateFeaturesOptions())
          .all()
          .get();
      KafkaCoordinators.await(admin);
    }
  }

  private Map<String, Session> batched(int port) throws Exception {
    Channels channels = Channels.open(port, 1);
    CommitCaller caller =
        new CommitCaller(
            channels.of(0),
            "batched",
            IntStream.range(0, BULK.partitions())
                .mapToObj(i -> new TopicPartition(KafkaPeer.TOPIC, i))
                .toList());
    caller.stayWithin(TopicTraffic.MIN_RECORDS, true);
    Map<String, Session> sessions = new LinkedHashMap<>();
    sessions.put(
        "guarded, 1,000 partitions",
        new SourceSession(channels, List.of(new Rotation(new ArrayDeque<>(List.of(caller))))));
    sessions.put(
        "guarded, 1,000 partitions: its broker requests alone",
        new BrokerRequests(kafka.broker(), "direct-batched", BULK.partitions(), true));
    return sessions;
  }

  private Map<String, Session> singleCaller(int port, String suffix) {
    Map<String, Session> sessions = new LinkedHashMap<>();
    sessions.put("guarded" + suffix, session(port, 1, false, 1, true));
    sessions.put("unguarded" + suffix, session(port, 1, false, 1, false));
    return sessions;
  }

  private void compare(Cell cell, Map<String, Session> whence, int warmUpRounds) throws Exception {
    Machine.progress(String.join("; ", whence.keySet()));
    Map<String, Session> sessions = new LinkedHashMap<>(whence);
    try {
      sessions.put(BASELINE, kafka.open(cell));
      Map<String, Sample> samples =
          new Rounds(rounds, roundNanos * (quick ? 1 : warmUpRounds))
              .measure(sessions, name -> roundNanos);
      whence
          .keySet()
          .forEach(
              name -> rows.add(new Comparison(name, samples.get(name), samples.get(BASELINE))));
    } finally {
      sessions.values().forEach(Session::close);
    }
  }

  private Session session(
      int port, int callers, boolean sharedGroup, int groupsPerCaller, boolean guarded) {
    Channels channels = Channels.open(port, callers);
    List<Rotation> rotations = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      Deque<CommitCaller> committers = new ArrayDeque<>();
      for (int j = 0; j < groupsPerCaller; j++) {
        CommitCaller caller =
            new CommitCaller(
                channels.of(i),
                sharedGroup ? "shared" : "source-" + groups++,
                List.of(new TopicPartition(KafkaPeer.TOPIC, i)));
        caller.stayWithin(TopicTraffic.RECORDS, guarded);
        caller.prepare();
        caller.call();
        caller.check();
        committers.add(caller);
      }
      rotations.add(new Rotation(committers));
    }
    return new SourceSession(channels, rotations);
  }

  /** Commits for each of its groups in round-robin order. */
  private record Rotation(Deque<CommitCaller> groups) implements Caller {
    @Override
    public void prepare() {
      groups.addLast(groups.removeFirst());
      groups.getLast().prepare();
    }

    @Override
    public void call() {
      groups.getLast().call();
    }

    @Override
    public void check() {
      groups.getLast().check();
    }
  }

  private record SourceSession(Channels channels, List<Rotation> callers) implements Session {
    @Override
    public void verify() {
      callers.forEach(caller -> caller.groups().forEach(CommitCaller::verify));
    }

    @Override
    public void close() {
      channels.close();
    }
  }
}
