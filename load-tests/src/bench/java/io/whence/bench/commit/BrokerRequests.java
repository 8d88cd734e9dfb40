package io.whence.bench.commit;

import io.whence.bench.Caller;
import io.whence.bench.Session;
import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.protocol.commit.Backoff;
import io.whence.kafka.protocol.commit.GroupProducer;
import io.whence.kafka.protocol.commit.OffsetRequests;
import io.whence.kafka.protocol.commit.ProtocolClient;
import io.whence.testkit.KafkaBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends the Kafka requests of a commit straight to the broker, without a server or gRPC. Their
 * latency is a lower bound for a commit with the same guarantees. Not thread-safe.
 */
final class BrokerRequests implements Session, Caller {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final String group;
  private final List<TopicPartition> partitions;
  private final boolean guarded;
  private final Node leader;
  private final ProtocolClient client;
  private final OffsetRequests requests;
  private final GroupProducer producer;
  private Map<TopicPartition, OffsetAndMetadata> offsets = Map.of();
  private long offset;

  BrokerRequests(KafkaBroker broker, String group, int partitionCount, boolean guarded)
      throws ExecutionException, InterruptedException {
    this.group = group;
    this.guarded = guarded;
    partitions =
        IntStream.range(0, partitionCount)
            .mapToObj(i -> new TopicPartition(KafkaPeer.TOPIC, i))
            .toList();
    leader = node(broker);
    client = connect(broker);
    requests = new OffsetRequests(client);
    producer = new GroupProducer(client, group, group);
    producer.init(Deadline.in(TIMEOUT));
  }

  static Node node(KafkaBroker broker) throws ExecutionException, InterruptedException {
    try (Admin admin = broker.admin()) {
      return admin.describeCluster().nodes().get().iterator().next();
    }
  }

  static ProtocolClient connect(KafkaBroker broker) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "transaction.timeout.ms", 60_000);
    return new ProtocolClient(new ClientFactory(settings), settings, TIMEOUT);
  }

  @Override
  public List<? extends Caller> callers() {
    return List.of(this);
  }

  @Override
  public void prepare() {
    OffsetAndMetadata next = new OffsetAndMetadata(++offset);
    offsets =
        partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> next));
  }

  @Override
  public void call() {
    Deadline deadline = Deadline.in(TIMEOUT);
    require(
        requests.trySnapshot(group, partitions, Map.of(leader, partitions), deadline).isPresent());
    if (!guarded) {
      require(requests.commit(group, offsets, deadline).isEmpty());
      return;
    }
    require(producer.sendOffsets(List.of(offsets), deadline).isEmpty());
    require(requests.fetch(group, partitions, false, deadline).size() == partitions.size());
    producer.commit(deadline);
    Backoff markers = Backoff.forTransactionMarkers();
    while (requests.fetch(group, partitions.subList(0, 1), true, deadline).isEmpty()) {
      markers.pause(deadline);
    }
  }

  @Override
  public void check() {
    // The call throws unless every request succeeded.
  }

  @Override
  public void verify() {
    require(requests.fetch(group, partitions, true, Deadline.in(TIMEOUT)).equals(offsets));
  }

  private void require(boolean succeeded) {
    if (!succeeded) {
      throw new IllegalStateException("group " + group + ": committing " + offset + " failed");
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
