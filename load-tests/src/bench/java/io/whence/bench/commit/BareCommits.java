package io.whence.bench.commit;

import io.whence.bench.Caller;
import io.whence.bench.Session;
import io.whence.kafka.Deadline;
import io.whence.kafka.client.BrokerClient;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.commit.OffsetRequests;
import io.whence.kafka.protocol.commit.ProtocolClient;
import io.whence.testkit.KafkaBroker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/**
 * Commits one partition for each of many groups, with one OffsetCommit per group, pipelined on a
 * few connections. Kafka has no request that commits for several groups. Not thread-safe.
 */
final class BareCommits implements Session, Caller {
  private final ProtocolClient client;
  private final OffsetRequests requests;
  private final ExecutorService threads;
  private final List<BrokerClient> connections;
  private final Node coordinator;
  private final int groups;
  private long offset;

  BareCommits(KafkaBroker broker, int groups, int connectionCount) throws Exception {
    this.groups = groups;
    client = BrokerRequests.connect(broker);
    requests = new OffsetRequests(client);
    threads = Executors.newFixedThreadPool(connectionCount);
    coordinator = BrokerRequests.node(broker);
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrapServers());
    var connector = new ClientFactory(settings).connector(settings);
    connections = Stream.generate(() -> connector.open()).limit(connectionCount).toList();
  }

  @Override
  public List<? extends Caller> callers() {
    return List.of(this);
  }

  @Override
  public void prepare() {
    offset++;
  }

  @Override
  public void call() {
    CompletableFuture.allOf(
            IntStream.range(0, connections.size())
                .mapToObj(i -> CompletableFuture.runAsync(() -> commitShare(i), threads))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private void commitShare(int index) {
    BrokerClient connection = connections.get(index);
    Deadline deadline = deadline();
    AtomicInteger inFlight = new AtomicInteger();
    int next = index;
    while (next < groups || inFlight.get() > 0) {
      int group = next;
      require(!deadline.isExpired(), group);
      if (group < groups && connection.ready(coordinator)) {
        next += connections.size();
        inFlight.incrementAndGet();
        connection.send(
            coordinator,
            request(group),
            deadline.remainingMs(),
            response -> {
              require(response.hasResponse(), group);
              response.responseBody().errorCounts().keySet().forEach(Errors::maybeThrow);
              inFlight.decrementAndGet();
            });
      }
      connection.poll(deadline.remainingMs());
    }
  }

  private OffsetCommitRequest.Builder request(int group) {
    var partition =
        new OffsetCommitRequestPartition().setPartitionIndex(group).setCommittedOffset(offset);
    var topic =
        new OffsetCommitRequestTopic().setName(KafkaPeer.TOPIC).setPartitions(List.of(partition));
    return OffsetCommitRequest.Builder.forTopicNames(
        new OffsetCommitRequestData().setGroupId("bare-" + group).setTopics(List.of(topic)));
  }

  @Override
  public void check() {
    // The call throws unless every request succeeded.
  }

  @Override
  public void verify() {
    for (int group = 0; group < groups; group++) {
      var sent = offsets(group);
      var found = requests.fetch("bare-" + group, List.copyOf(sent.keySet()), true, deadline());
      require(found.equals(sent), group);
    }
  }

  private Map<TopicPartition, OffsetAndMetadata> offsets(int group) {
    return Map.of(new TopicPartition(KafkaPeer.TOPIC, group), new OffsetAndMetadata(offset));
  }

  private static Deadline deadline() {
    return Deadline.in(BrokerRequests.TIMEOUT);
  }

  private void require(boolean succeeded, int group) {
    if (!succeeded) {
      throw new IllegalStateException("group bare-" + group + ": committing " + offset + " failed");
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    connections.forEach(BrokerClient::close);
    client.close();
  }
}
