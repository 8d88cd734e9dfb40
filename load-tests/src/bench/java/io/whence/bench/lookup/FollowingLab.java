package io.whence.bench.lookup;

import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.WhenceServer;
import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.record.CompressionCodec;
import io.whence.testkit.BrokerOnCopiedLogs;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A broker with generated topics, a Whence server that replicates them, and clients of both. Thread
 * safety: single-writer.
 */
final class FollowingLab implements AutoCloseable {
  static final int RECORDS = 2_000;
  static final String IDLE_TOPIC = "idle";
  private static final int LEADER_TIMEOUT_MS = 300_000;
  static final LogPlan.Batches BATCHES =
      new LogPlan.Batches(CompressionCodec.NONE, 100, 1_000, 100);

  final LogPlan plan;
  final KafkaBroker broker;
  WhenceServer server;
  Channels channels;
  final Path directory = Directories.temporary("whence-following");

  /** Creates one jittered topic, and returns as soon as the server is ready. */
  FollowingLab(int partitions, int records) throws Exception {
    this(List.of(new LogPlan("orders", partitions, records, Shape.JITTERED, BATCHES)));
  }

  /** The first plan becomes {@link #plan}. */
  FollowingLab(List<LogPlan> plans) throws Exception {
    plan = plans.get(0);
    Machine.progress("starting a broker with " + plan.partitions() + " partitions per topic");
    Path data = directory.resolve("logs");
    List<LogPlan> all = new ArrayList<>(plans);
    all.add(new LogPlan(IDLE_TOPIC, 1, 1, Shape.EVERY_MS, BATCHES));
    DataSet.write(data, all);
    broker = BrokerOnCopiedLogs.start(data, Map.of(), Machine.SERVER_OPTIONS);
    try (Admin admin = broker.admin()) {
      for (LogPlan topic : plans) {
        commitHalfway(admin, topic);
      }
    }
    start();
  }

  /** Returns the group that has consumed half of a topic. */
  static String groupOf(LogPlan topic) {
    return "halfway-" + topic.topic();
  }

  private static void commitHalfway(Admin admin, LogPlan topic) throws Exception {
    Map<TopicPartition, OffsetSpec> all =
        new LookupRequest(topic, 0, topic.partitions(), 0).kafkaRequest();
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    all.keySet().forEach(each -> offsets.put(each, new OffsetAndMetadata(topic.records() / 2)));
    admin.listOffsets(all, new ListOffsetsOptions().timeoutMs(LEADER_TIMEOUT_MS)).all().get();
    admin.alterConsumerGroupOffsets(groupOf(topic), offsets).all().get();
  }

  private void start() {
    Machine.progress("starting Whence");
    server =
        WhenceServer.start(
            directory.resolve("whence"),
            "whence.embedded.enabled=false",
            "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
            "whence.kafka.prod.start=earliest");
    channels = Channels.open(server.port(), 1);
  }

  /** Returns the directory of the server's replicas. */
  Path replicas() {
    return directory.resolve("whence-kafka");
  }

  int brokerPort() {
    String address = broker.bootstrapServers();
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  /** Produces 1,000 records per second, round-robin over the partitions, until closed. */
  AutoCloseable traffic() {
    return new Traffic(brokerPort(), List.of(plan), 1_000);
  }

  @Override
  public void close() {
    channels.close();
    server.close();
    broker.close();
    Directories.delete(directory);
  }
}
