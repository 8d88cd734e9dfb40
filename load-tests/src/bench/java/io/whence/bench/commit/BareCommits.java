package io.whence.bench.commit;

import io.whence.bench.Caller;
import io.whence.bench.Session;
import io.whence.kafka.Deadline;
import io.whence.kafka.protocol.commit.OffsetRequests;
import io.whence.kafka.protocol.commit.ProtocolClient;
import io.whence.testkit.KafkaBroker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Commits one partition for each of many groups, with one OffsetCommit per group on concurrent
 * connections. Kafka has no request that commits for several groups. Not thread-safe.
 */
final class BareCommits implements Session, Caller {
  private final ProtocolClient client;
  private final OffsetRequests requests;
  private final ExecutorService threads;
  private final int groups;
  private long offset;

  BareCommits(KafkaBroker broker, int groups, int connections) {
    this.groups = groups;
    client = BrokerRequests.connect(broker);
    requests = new OffsetRequests(client);
    threads = Executors.newFixedThreadPool(connections);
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
            IntStream.range(0, groups)
                .mapToObj(group -> CompletableFuture.runAsync(() -> commit(group), threads))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private void commit(int group) {
    require(requests.commit("bare-" + group, offsets(group), deadline()).isEmpty(), group);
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
    client.close();
  }
}
