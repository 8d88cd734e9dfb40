package io.whence.multinode;

import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.server.OverlappingTransactions;
import io.whence.testkit.BrokerComparison;
import io.whence.testkit.BruteForce;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaRecords;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;

/**
 * A topic that the test changes directly in Kafka, with a {@link ChangeHistory} for each topic ID
 * that it has had. One thread changes it; any thread may read it.
 */
final class ChangedTopic implements AutoCloseable {
  private static final Duration SEGMENT_SPAN = Duration.ofDays(1);

  private final KafkaBroker broker;
  private final Admin admin;
  private final String name;
  private final boolean compacted;
  private final Duration skew;
  private final Random random;
  private final List<ChangeHistory> histories = new CopyOnWriteArrayList<>();
  private volatile List<BruteForce> latest = List.of();
  private OverlappingTransactions traffic;
  private int partitions;

  /**
   * Creates the topic. Timestamps start {@code skew} after now, which must be positive for a
   * compacted topic: newer transaction markers would roll its segments.
   */
  ChangedTopic(
      KafkaBroker broker,
      Admin admin,
      String name,
      boolean compacted,
      Duration skew,
      Random random) {
    this.broker = broker;
    this.admin = admin;
    this.name = name;
    this.compacted = compacted;
    this.skew = skew;
    this.random = random;
    create();
  }

  String name() {
    return name;
  }

  boolean isCompacted() {
    return compacted;
  }

  /** Returns one history per topic ID, oldest first. */
  List<ChangeHistory> histories() {
    return histories;
  }

  /** Returns the partitions as last captured. */
  List<BruteForce> latest() {
    return latest;
  }

  private void create() {
    histories.add(new ChangeHistory(compacted));
    partitions = 1 + random.nextInt(4);
    Map<String, String> config =
        Map.of(
            "cleanup.policy",
            compacted ? "compact,delete" : "delete",
            "segment.ms",
            String.valueOf(SEGMENT_SPAN.toMillis()));
    KafkaTopics.create(admin, new NewTopic(name, partitions, (short) 1).configs(config));
    traffic = new OverlappingTransactions(broker, name, partitions, skew, random);
    write(2 + random.nextInt(30));
  }

  void write(int bursts) {
    traffic.write(bursts);
    capture();
  }

  void recreate() throws Exception {
    commit();
    traffic.close();
    admin.deleteTopics(List.of(name)).all().get();
    for (int i = 0; i < partitions; i++) {
      Path directory = directory(i);
      Nodes.await("the broker deletes " + directory).until(() -> !Files.exists(directory));
    }
    current().deleted();
    create();
  }

  void addPartitions() throws Exception {
    partitions += 1 + random.nextInt(2);
    admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions))).all().get();
    Nodes.await("the new partitions have leaders").ignoreExceptions().untilAsserted(this::capture);
    traffic.usePartitions(partitions);
    write(4);
  }

  void deleteRecords() throws Exception {
    Map<org.apache.kafka.common.TopicPartition, RecordsToDelete> starts = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      BruteForce log = latest.get(i);
      long offset =
          random.nextLong(
              ChangeHistory.start(log),
              ChangeHistory.end(log, IsolationLevel.READ_UNCOMMITTED) + 1);
      starts.put(
          new org.apache.kafka.common.TopicPartition(name, i),
          RecordsToDelete.beforeOffset(offset));
    }
    admin.deleteRecords(starts).all().get();
    capture();
  }

  /**
   * Rolls the segments and waits for the log cleaner to compact them. Every record is captured
   * before the cleaner can remove it.
   */
  void compact() {
    commit();
    long duplicate = ChangeHistory.end(latest.get(0), IsolationLevel.READ_UNCOMMITTED);
    traffic.writeToAll(Duration.ZERO, (byte) 0);
    traffic.writeToAll(Duration.ZERO, (byte) 0);
    capture();
    traffic.writeToAll(SEGMENT_SPAN.multipliedBy(2), (byte) 1);
    Nodes.await("the cleaner compacts " + name)
        .until(
            () -> {
              capture();
              return latest.get(0).records().stream().noneMatch(r -> r.offset() == duplicate);
            });
  }

  private void commit() {
    traffic.commit();
    Nodes.await("the transactions of " + name + " end")
        .until(
            () -> {
              capture();
              return latest.stream()
                      .flatMap(log -> log.records().stream())
                      .noneMatch(record -> record.kind() == OracleRecord.Kind.OPEN_TXN)
                  && latest.stream().allMatch(ChangedTopic::isStable);
            });
  }

  private static boolean isStable(BruteForce log) {
    return log.bounds(IsolationLevel.READ_COMMITTED)
        .equals(log.bounds(IsolationLevel.READ_UNCOMMITTED));
  }

  /**
   * Adds a snapshot of the broker's log files to the history. Retries while the log cleaner is
   * replacing segments.
   */
  void capture() {
    long startNanos = System.nanoTime();
    List<BruteForce> logs = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      TopicPartition partition = new TopicPartition(name, i);
      logs.add(
          Nodes.await("the files of " + partition + " are stable")
              .ignoreExceptionsInstanceOf(UncheckedIOException.class)
              .until(() -> read(partition), log -> log != null));
    }
    current().add(startNanos, logs);
    latest = current().latest();
  }

  private BruteForce read(TopicPartition partition) throws IOException {
    BruteForce log = BrokerComparison.oracle(broker, admin, partition);
    try (Stream<Path> files = Files.list(directory(partition.partition()))) {
      if (files.anyMatch(file -> file.toString().endsWith(".swap"))) {
        return null;
      }
    }
    return log.records().equals(KafkaRecords.read(directory(partition.partition()))) ? log : null;
  }

  private Path directory(int partition) {
    return broker.logDir().resolve(name + "-" + partition);
  }

  private ChangeHistory current() {
    return histories.get(histories.size() - 1);
  }

  @Override
  public void close() {
    traffic.close();
  }
}
