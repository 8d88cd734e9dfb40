package io.whence.kafka.protocol.commit;

import io.whence.kafka.Deadline;
import io.whence.kafka.client.NetworkLoop;
import io.whence.kafka.protocol.commit.GroupRead.Kind;
import io.whence.kafka.protocol.commit.OffsetRequests.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * The reads of {@link OffsetRequests}, with requests shared between concurrent callers. A read that
 * runs alone stays on the calling thread, which saves two thread handoffs. Blocking and
 * thread-safe.
 */
public final class SharedReads implements AutoCloseable {
  /** A larger read is not shared. This bounds the request size, and the delay for other groups. */
  private static final int MAX_PARTITIONS = 256;

  private final ProtocolClient client;
  private final OffsetRequests unshared;
  private final NetworkLoop<GroupRead> loop;
  private final AtomicInteger activeReads = new AtomicInteger();

  public SharedReads(ProtocolClient client, ThreadFactory threads) {
    this.client = client;
    unshared = new OffsetRequests(client);
    loop = client.newReadLoop(threads);
  }

  /** See {@link OffsetRequests#fetch}. */
  public Map<TopicPartition, OffsetAndMetadata> fetch(
      String group, List<TopicPartition> partitions, boolean stable, Deadline deadline) {
    activeReads.incrementAndGet();
    try {
      return tryShared(group, partitions, stable, Map.of(), deadline)
          .map(Snapshot::committed)
          .orElseGet(() -> unshared.fetch(group, partitions, stable, deadline));
    } finally {
      activeReads.decrementAndGet();
    }
  }

  /** See {@link OffsetRequests#trySnapshot}. */
  public Optional<Snapshot> trySnapshot(
      String group,
      List<TopicPartition> partitions,
      Map<Node, List<TopicPartition>> leaders,
      Deadline deadline) {
    activeReads.incrementAndGet();
    try {
      return tryShared(group, partitions, true, leaders, deadline)
          .or(() -> unshared.trySnapshot(group, partitions, leaders, deadline));
    } finally {
      activeReads.decrementAndGet();
    }
  }

  private Optional<Snapshot> tryShared(
      String group,
      List<TopicPartition> partitions,
      boolean stable,
      Map<Node, List<TopicPartition>> leaders,
      Deadline deadline) {
    Optional<Endpoint> coordinator = client.cached(Route.group(group));
    if (activeReads.get() == 1 || partitions.size() > MAX_PARTITIONS || coordinator.isEmpty()) {
      return Optional.empty();
    }
    GroupRead read = new GroupRead(group);
    read.addPart(
        coordinator.get().node(), stable ? Kind.STABLE_OFFSETS : Kind.LATEST_OFFSETS, partitions);
    leaders.forEach(
        (leader, led) -> {
          read.addPart(leader, Kind.LOG_STARTS, led);
          read.addPart(leader, Kind.LOG_ENDS, led);
        });
    loop.submit(read);
    return read.await(deadline.within(SharedReadSession.MAX_WAIT));
  }

  @Override
  public void close() {
    loop.close();
  }
}
