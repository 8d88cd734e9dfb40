package io.whence.bench.commit;

import io.whence.bench.Caller;
import io.whence.bench.Channels;
import io.whence.bench.Load;
import io.whence.bench.Machine;
import io.whence.bench.Rounds;
import io.whence.bench.Sample;
import io.whence.bench.Session;
import io.whence.bench.WhenceServer;
import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.model.TopicPartition;
import io.whence.record.CompressionCodec;
import io.whence.testkit.KafkaCoordinators;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/**
 * Measures commits through the Kafka source, and the commit throughput of the embedded source. Not
 * thread-safe.
 */
final class Workloads {
  static final Cell BULK = new Cell(1000, 16);

  private static final String BASELINE = "Kafka";
  private static final int CALLERS = 32;
  private static final int WARM_UP_PASSES = 9;
  private static final int EMBEDDED_RECORDS = 5_000;

  private final KafkaPeer kafka;
  private final boolean quick;
  private final int rounds;
  private final long roundNanos;
  private final List<Comparison> rows = new ArrayList<>();
  private int groups;

  Workloads(KafkaPeer kafka, int rounds, double seconds, boolean quick) {
    this.kafka = kafka;
    this.quick = quick;
    this.rounds = rounds;
    roundNanos = (long) (seconds * 1e9);
  }

  List<Comparison> rows() {
    return rows;
  }

  void measureKafkaSource(Path directory, boolean scalingOnly) throws Exception {
    prepareTransactions();
    try (TopicTraffic traffic = new TopicTraffic(kafka.broker());
        WhenceServer server =
            WhenceServer.start(
                directory,
                "whence.embedded.enabled=false",
                "whence.kafka.prod.request-timeout=25s",
                "whence.kafka.prod.bootstrap=" + kafka.broker().bootstrapServers())) {
      int port = server.port();
      measureScaling(port);
      if (!scalingOnly) {
        int count = quick ? 20 : 1000;
        Session rotating = session(port, 1, false, count, true);
        compare(new Cell(1, 1), Map.of("guarded, rotating over " + count + " groups", rotating), 2);
        compare(new Cell(BULK.partitions(), 1), batched(port), 12);
        Session shared = session(port, 16, true, 1, true);
        compare(new Cell(1, 16), Map.of("guarded, 16 callers, one shared group", shared), 2);
        traffic.start();
        compare(
            new Cell(1, 1),
            bothModes(", live traffic", guarded -> session(port, 1, false, 1, guarded)),
            4);
      }
    }
  }

  private void measureScaling(int port) throws Exception {
    var concurrent =
        bothModes(
            ", " + CALLERS + " callers, one group each",
            guarded -> session(port, CALLERS, false, 1, guarded));
    int count = quick ? 20 : 500;
    var batched =
        bothModes(
            ", one request for " + count + " groups",
            guarded -> multiGroupSession(port, count, guarded));
    Map<String, Session> single = bothModes("", guarded -> session(port, 1, false, 1, guarded));
    single.put(
        "guarded: its broker requests alone",
        new BrokerRequests(kafka.broker(), "direct-guarded", 1, true));
    single.put(
        "unguarded: its broker requests alone",
        new BrokerRequests(kafka.broker(), "direct-unguarded", 1, false));
    Session consumer = kafka.open(new Cell(1, 1));
    Session consumers = kafka.open(new Cell(1, CALLERS));
    Session bare = new BareCommits(kafka.broker(), count, 16);
    // JIT compilation takes minutes on two cores, and each new workload causes more of it.
    Machine.progress("warming up");
    for (int pass = 0; pass < (quick ? 0 : WARM_UP_PASSES); pass++) {
      warmUp(concurrent.values(), 8);
      warmUp(batched.values(), 2);
      warmUp(single.values(), 3);
      warmUp(List.of(consumer, consumers, bare), 2);
    }
    compare(consumer, single, 2);
    compare(consumers, concurrent, 2);
    compare(bare, batched, 2);
  }

  private void warmUp(Collection<Session> sessions, int warmUpRounds) throws Exception {
    for (Session session : sessions) {
      Load.run(session.callers(), warmUpRounds * roundNanos);
    }
  }

  void measureEmbedded(Path directory) throws Exception {
    LogPlan.Batches batches = new LogPlan.Batches(CompressionCodec.NONE, 1_000, 1_000, 0);
    LogPlan plan =
        new LogPlan(KafkaPeer.TOPIC, BULK.partitions(), EMBEDDED_RECORDS, Shape.EVERY_MS, batches);
    DataSet.write(directory, List.of(plan));
    try (WhenceServer server = WhenceServer.start(directory)) {
      Session session = bulkSession(server.port(), BULK.callers(), EMBEDDED_RECORDS);
      // The warm-up is long because the callers leave little CPU time for JIT compilation.
      compare(BULK, Map.of("embedded with fsync, 16 callers of 1,000 entries", session), 60);
    }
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

  /** Each caller commits all partitions for its own group. */
  private static Session bulkSession(int port, int callers, long endOffset) {
    Channels channels = Channels.open(port, callers);
    List<TopicPartition> partitions =
        IntStream.range(0, BULK.partitions())
            .mapToObj(i -> new TopicPartition(KafkaPeer.TOPIC, i))
            .toList();
    List<Rotation> rotations = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      CommitCaller caller =
          new CommitCaller(channels.of(i), Map.of("bulk-" + i, partitions), endOffset, true);
      rotations.add(new Rotation(new ArrayDeque<>(List.of(caller))));
    }
    return new SourceSession(channels, rotations);
  }

  private Map<String, Session> batched(int port) throws Exception {
    Map<String, Session> sessions = new LinkedHashMap<>();
    sessions.put("guarded, 1,000 partitions", bulkSession(port, 1, TopicTraffic.MIN_RECORDS));
    sessions.put(
        "guarded, 1,000 partitions: its broker requests alone",
        new BrokerRequests(kafka.broker(), "direct-batched", BULK.partitions(), true));
    return sessions;
  }

  /** One caller commits a different partition for each group. */
  private Session multiGroupSession(int port, int groupCount, boolean guarded) {
    Channels channels = Channels.open(port, 1);
    Map<String, List<TopicPartition>> partitions = new LinkedHashMap<>();
    for (int i = 0; i < groupCount; i++) {
      partitions.put("source-" + groups++, List.of(new TopicPartition(KafkaPeer.TOPIC, i)));
    }
    var caller = new CommitCaller(channels.of(0), partitions, TopicTraffic.MIN_RECORDS, guarded);
    return new SourceSession(channels, List.of(new Rotation(new ArrayDeque<>(List.of(caller)))));
  }

  private static Map<String, Session> bothModes(String suffix, Function<Boolean, Session> open) {
    Map<String, Session> sessions = new LinkedHashMap<>();
    sessions.put("guarded" + suffix, open.apply(true));
    sessions.put("unguarded" + suffix, open.apply(false));
    return sessions;
  }

  private void compare(Cell cell, Map<String, Session> whence, int warmUpRounds) throws Exception {
    compare(kafka.open(cell), whence, warmUpRounds);
  }

  private void compare(Session baseline, Map<String, Session> whence, int warmUpRounds)
      throws Exception {
    Machine.progress(String.join("; ", whence.keySet()));
    Map<String, Session> sessions = new LinkedHashMap<>(whence);
    try {
      sessions.put(BASELINE, baseline);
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
                Map.of(
                    sharedGroup ? "shared" : "source-" + groups++,
                    List.of(new TopicPartition(KafkaPeer.TOPIC, i % TopicTraffic.PARTITIONS))),
                TopicTraffic.RECORDS,
                guarded);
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
