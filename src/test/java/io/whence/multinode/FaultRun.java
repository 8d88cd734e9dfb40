package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.Deadline;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.SlowLink;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.ElectionType;

/**
 * Injects one fault at a time while clients read and write. No result may be wrong, and no
 * acknowledged write may be lost. Reads may fail only on a node that is stopped or disconnected
 * from Kafka.
 */
public final class FaultRun {
  private static final int PARTITIONS = 12;
  private static final int SIGKILL_EXIT_CODE = 137;

  /** Exceeds the session timeout plus the reassignment delay, so that partitions move. */
  private static final Duration LONG_FAULT = Duration.ofSeconds(12);

  private final LinkedCluster cluster;
  private final Nodes nodes;
  private final Random random;
  private final Clients writers;
  private final Clients readers;
  private final WriteLoad writes;
  private final ReadLoad reads;
  private final CommitHistory commits;
  private final Map<Fault, Integer> completed = new EnumMap<>(Fault.class);
  private Duration minimumFault = Duration.ZERO;

  private enum Fault {
    KILL,
    PAUSE,
    PEER_CUT,
    KAFKA_CUT,
    BROKER_LOSS,
    ROLLING_RESTART,
    ADDED_PARTITIONS
  }

  public FaultRun(LinkedCluster cluster, Random random) {
    this.cluster = cluster;
    this.nodes = cluster.nodes;
    this.random = random;
    this.writers = new Clients(random);
    this.readers = new Clients(random);
    this.writes = new WriteLoad(nodes, PARTITIONS);
    this.reads = new ReadLoad(writes);
    this.commits = new CommitHistory(nodes, 2);
  }

  /**
   * Injects every fault once, and then continues with longer faults until the duration has passed.
   */
  public void run(Duration duration) throws Exception {
    try (writers;
        readers) {
      Deadline end = Deadline.in(duration);
      startLoad();
      List<Fault> faults = Arrays.asList(Fault.values());
      for (int i = 0; i < faults.size() || !end.isExpired(); i++) {
        if (i % faults.size() == 0) {
          Collections.shuffle(faults, random);
        }
        minimumFault = i >= faults.size() && random.nextBoolean() ? LONG_FAULT : Duration.ZERO;
        inject(faults.get(i % faults.size()), random.nextInt(3));
      }
      // Stop the writers last, because open watches complete only after more appends.
      readers.finish();
      writers.finish();
    }
    System.out.println("faults: " + completed);
    commits.verify(cluster.admin);
    reads.verify(writes.verify(cluster.kafka.bootstrapServers(), cluster.admin));
    assertThat(completed).containsOnlyKeys(Fault.values());
  }

  private void startLoad() {
    for (int i = 0; i < 2; i++) {
      writers.repeat(600, writes::append);
      writers.repeat(1000, commits::commit);
    }
    writers.repeat(1000, writes::commit);
    for (Node node : nodes.all()) {
      readers.repeat(400, source -> reads.round(node, source));
      readers.repeat(1000, source -> reads.watch(node));
    }
    awaitProgress(nodes.all());
  }

  private void inject(Fault fault, int index) throws Exception {
    System.out.println(Instant.now() + " " + fault);
    switch (fault) {
      case KILL -> kill(nodes.get(index));
      case PAUSE -> pause(nodes.get(index));
      case PEER_CUT -> cutFromPeers(index);
      case KAFKA_CUT -> cutFromKafka(nodes.get(0));
      case BROKER_LOSS -> loseBroker(KafkaCluster.BROKERS.get(index % 2));
      case ROLLING_RESTART -> nodes.all().forEach(this::restart);
      case ADDED_PARTITIONS -> addPartitions();
    }
    completed.merge(fault, 1, Integer::sum);
  }

  private void kill(Node node) {
    node.beginFault();
    node.process().kill();
    assertThat(node.process().exitCode()).isEqualTo(SIGKILL_EXIT_CODE);
    runLoadDuringFault(node);
    node.restart();
    recover(List.of(node));
  }

  private void pause(Node node) {
    node.beginFault();
    node.process().signal("STOP");
    runLoadDuringFault(node);

    node.process().signal("CONT");
    recover(List.of(node));
  }

  /**
   * Disconnects a node from its peers. It can still reach Kafka, so all three nodes must keep
   * serving.
   */
  private void cutFromPeers(int index) {
    SlowLink link = cluster.peerLinks.get(index);
    link.cut();
    runLoadDuringFault(nodes.get(index));
    link.restore();
    nodes.awaitServing();
  }

  private void cutFromKafka(Node node) {
    node.beginFault();
    cluster.kafkaLinks.forEach(SlowLink::cut);
    runLoadDuringFault(node);
    cluster.kafkaLinks.forEach(SlowLink::restore);
    recover(List.of(node));
  }

  private void restart(Node node) {
    node.beginFault();
    node.process().terminate();
    assertThat(node.process().exitCode()).as(node::output).isZero();
    node.restart();
    recover(List.of(node));
  }

  private void loseBroker(int id) throws Exception {
    cluster.kafka.broker(id).kill();
    awaitInSyncReplicas(2);
    commits.advanceAll(new Random(random.nextLong()));
    awaitProgress(nodes.all());
    cluster.kafka.broker(id).restart();
    awaitInSyncReplicas(3);
    cluster.admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
    nodes.awaitServing();
    awaitProgress(nodes.all());
  }

  private void awaitInSyncReplicas(int count) {
    Nodes.await(count + " in-sync replicas")
        .ignoreException(ExecutionException.class)
        .until(
            () ->
                cluster
                    .admin
                    .describeTopics(List.of(WriteLoad.TOPIC))
                    .allTopicNames()
                    .get()
                    .get(WriteLoad.TOPIC)
                    .partitions()
                    .stream()
                    .allMatch(partition -> partition.isr().size() == count));
  }

  private void addPartitions() throws Exception {
    int count = writes.partitions() + 2;
    cluster
        .admin
        .createPartitions(Map.of(WriteLoad.TOPIC, NewPartitions.increaseTo(count)))
        .all()
        .get();
    for (Node node : nodes.all()) {
      readers.await(
          node + " discovers the partitions",
          () -> node.calls().call("ListTopics", "").contains("partition_count: " + count));
    }
    writes.usePartitions(count);
    awaitProgress(nodes.all());
  }

  /** Returns once the other nodes have detected the fault and have served requests during it. */
  private void runLoadDuringFault(Node faulty) {
    Deadline end = Deadline.in(minimumFault);
    List<Node> others = nodes.all().stream().filter(node -> node != faulty).toList();
    writers.once(source -> writes.append(faulty, source));
    writers.once(source -> commits.commit(faulty, source));
    readers.await("the fault is noticed", () -> !others.get(0).seesServing(faulty));
    do {
      awaitProgress(others);
    } while (!end.isExpired());
    reads.probe(faulty, readers); // The probe's reads are still pending when the fault ends.
    commits.advanceAll(new Random(random.nextLong()));
  }

  private void recover(List<Node> faulty) {
    nodes.awaitServing();
    awaitProgress(faulty);
    faulty.forEach(Node::endFault);
  }

  /**
   * Waits for an append to every partition and for two error-free read rounds per node. Two rounds
   * ensure that one of them began after this call.
   */
  private void awaitProgress(List<Node> serving) {
    Map<Node, Integer> rounds =
        serving.stream().collect(Collectors.toMap(node -> node, reads::cleanRounds));
    Map<Integer, Long> ends = writes.ends();
    Random appends = new Random(random.nextLong());
    // The regular writers may be blocked on the faulty node.
    writers.await(
        "every partition acknowledges an append",
        () -> {
          writes.append(appends);
          return IntStream.range(0, writes.partitions())
              .allMatch(
                  number -> writes.ends().getOrDefault(number, 0L) > ends.getOrDefault(number, 0L));
        });
    rounds.forEach(
        (node, before) ->
            readers.await(node + " serves reads", () -> reads.cleanRounds(node) >= before + 2));
  }
}
