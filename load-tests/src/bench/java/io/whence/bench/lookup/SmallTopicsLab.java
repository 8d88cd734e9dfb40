package io.whence.bench.lookup;

import io.whence.bench.Machine;
import io.whence.bench.WhenceServer;
import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.testkit.BrokerOnCopiedLogs;
import io.whence.testkit.Directories;
import io.whence.testkit.KafkaBroker;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** A broker with many topics of 20 partitions and jittered timestamps. Not thread-safe. */
final class SmallTopicsLab implements AutoCloseable {
  static final int PARTITIONS_PER_TOPIC = 20;
  private static final int RECORDS = 400;
  private static final int RECORDS_PER_SECOND = 200;
  private static final int LEADER_TIMEOUT_MS = 300_000;

  private final Path directory = Directories.temporary("whence-small-topics");
  private final List<LogPlan> topics;
  private final KafkaBroker broker;

  SmallTopicsLab(int topicCount) throws Exception {
    topics =
        IntStream.range(0, topicCount)
            .mapToObj(
                i ->
                    new LogPlan(
                        "topic" + i,
                        PARTITIONS_PER_TOPIC,
                        RECORDS,
                        Shape.JITTERED,
                        FollowingLab.BATCHES))
            .toList();
    Machine.progress("starting a broker with " + topicCount + " topics");
    DataSet.write(directory.resolve("logs"), topics);
    broker = BrokerOnCopiedLogs.start(directory.resolve("logs"), Map.of(), Machine.SERVER_OPTIONS);
    awaitLeaders();
  }

  /** Returns the seconds from the broker's launch until it leads every partition. */
  double restartBroker() throws Exception {
    broker.stop();
    long startNanos = System.nanoTime();
    broker.restart();
    awaitLeaders();
    return (System.nanoTime() - startNanos) / 1e9;
  }

  private void awaitLeaders() throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    topics.forEach(
        topic -> ends.putAll(new LookupRequest(topic, 0, PARTITIONS_PER_TOPIC, 0).kafkaRequest()));
    ends.replaceAll((partition, byTime) -> OffsetSpec.latest());
    try (Admin admin = broker.admin()) {
      admin.listOffsets(ends, new ListOffsetsOptions().timeoutMs(LEADER_TIMEOUT_MS)).all().get();
    }
  }

  int brokerPort() {
    String address = broker.bootstrapServers();
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  /** Starts a server on the first topics. It reuses the replicas of an earlier one of that size. */
  WhenceServer startWhence(int topicCount, List<String> jvmOptions) {
    return WhenceServer.startWith(
        jvmOptions,
        directory.resolve("whence" + topicCount),
        "whence.embedded.enabled=false",
        "whence.kafka.prod.bootstrap=" + broker.bootstrapServers(),
        "whence.kafka.prod.start=earliest",
        "whence.kafka.prod.topics="
            + topics.stream()
                .limit(topicCount)
                .map(LogPlan::topic)
                .collect(Collectors.joining("|")));
  }

  void deleteGroups() throws Exception {
    try (Admin admin = broker.admin()) {
      var groups = admin.listGroups().all().get().stream().map(GroupListing::groupId).toList();
      admin.deleteConsumerGroups(groups).all().get();
    }
  }

  SmallTopicCalls calls(int topicCount) {
    return new SmallTopicCalls(topics.subList(0, topicCount));
  }

  Traffic traffic(int topicCount) {
    return new Traffic(brokerPort(), topics.subList(0, topicCount), RECORDS_PER_SECOND);
  }

  @Override
  public void close() {
    broker.close();
    Directories.delete(directory);
  }
}
