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
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends the Kafka requests of a commit straight to the broker, without a server or gRPC. That is a
 * lower bound for a commit with the same guarantees. Not thread-safe.
 */
final class BrokerRequests implements Session, Caller {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final TopicPartition PARTITION = new TopicPartition(KafkaPeer.TOPIC, 0);
  private static final List<TopicPartition> PARTITIONS = List.of(PARTITION);

  private final String group;
  private final boolean guarded;
  private final Node leader;
  private final ProtocolClient client;
  private final OffsetRequests requests;
  private final GroupProducer producer;
  private long offset;

  BrokerRequests(KafkaBroker broker, String group, boolean guarded)
      throws ExecutionException, InterruptedException {
    this.group = group;
    this.guarded = guarded;
    try (Admin admin = broker.admin()) {
      leader = admin.describeCluster().nodes().get().iterator().next();
    }
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker.bootstrapServers(), "transaction.timeout.ms", 60_000);
    client = new ProtocolClient(new ClientFactory(settings), settings, TIMEOUT);

    requests = new OffsetRequests(client);
    producer = new GroupProducer(client, group, group);
    producer.init(Deadline.in(TIMEOUT));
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
    Deadline deadline = Deadline.in(TIMEOUT);
    Map<TopicPartition, OffsetAndMetadata> offsets =
        Map.of(PARTITION, new OffsetAndMetadata(offset));
    require(
        requests.trySnapshot(group, PARTITIONS, Map.of(leader, PARTITIONS), deadline).isPresent());
    if (!guarded) {
      require(requests.commit(group, offsets, deadline).isEmpty());
      return;
    }
    require(producer.sendOffsets(List.of(offsets), deadline).isEmpty());
    require(requests.fetch(group, PARTITIONS, false, deadline).containsKey(PARTITION));
    producer.commit(deadline);
    Backoff markers = Backoff.forMarkers();
    while (requests.fetch(group, PARTITIONS, true, deadline).isEmpty()) {
      markers.pause(deadline);
    }
  }

  @Override
  public void check() {
    // The call throws unless every request succeeded.
  }

  @Override
  public void verify() {
    require(
        requests.fetch(group, PARTITIONS, true, Deadline.in(TIMEOUT)).get(PARTITION).offset()
            == offset);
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
