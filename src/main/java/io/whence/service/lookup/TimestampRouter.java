package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.lookup.PartitionReads;
import io.whence.lookup.TopicReads;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.service.lookup.TimestampProtocol.Partition;
import io.whence.service.lookup.TimestampProtocol.PeerRowResult;
import io.whence.service.lookup.TimestampProtocol.Row;
import io.whence.service.peer.HedgedRequests;
import io.whence.service.routing.PeerProtos;
import io.whence.service.routing.PeerReplicas;
import io.whence.source.TopicInfo;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveTimestampRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Forwards each lookup of a timestamp request to another Whence node (a peer) if that node hosts
 * the partition's replica. Each lookup fills one row of the request's results. Not thread-safe.
 */
final class TimestampRouter {
  private final Cluster cluster;
  private final PartitionReads reads;
  private final Map<TopicReads, Routes> topics = new HashMap<>();
  private final List<Partition> pendingPartitions = new ArrayList<>();

  /**
   * Records where each partition of a topic is resolved. The route does not change even if a local
   * replica is opened or closed during the request, so that a partition's results come from one
   * snapshot.
   */
  private record Routes(BitSet local, Map<Integer, Partition> forwarded) {}

  TimestampRouter(Cluster cluster, PartitionReads reads) {
    this.cluster = cluster;
    this.reads = reads;
  }

  /** Returns whether a partition is resolved on another node. */
  boolean isForwarded(QueryRows query, int partition) {
    return findForwardedPartition(query, partition) != null;
  }

  /** Queues a row for a peer and returns true, or returns false if this node must resolve it. */
  boolean tryForward(QueryRows query, int partition, int row) {
    Partition remote = findForwardedPartition(query, partition);
    if (remote != null) {
      remote.rows().add(new Row(query, row));
    }
    return remote != null;
  }

  private @Nullable Partition findForwardedPartition(QueryRows query, int partition) {
    if (partition >= query.topic().count()) {
      return null;
    }
    Routes routes =
        topics.computeIfAbsent(query.topic(), topic -> new Routes(new BitSet(), new HashMap<>()));
    if (routes.local().get(partition)) {
      return null;
    }
    Partition remote = routes.forwarded().get(partition);
    if (remote == null) {
      remote = chooseRoute(query, partition);
      if (remote == null) {
        routes.local().set(partition);
      } else {
        routes.forwarded().put(partition, remote);
        pendingPartitions.add(remote);
      }
    }
    return remote;
  }

  private @Nullable Partition chooseRoute(QueryRows query, int partition) {
    if (query.topic().isLocal(partition) && !query.topic().prefersPeers(partition)) {
      return null;
    }
    try {
      TopicInfo topic = reads.info(query.query().getTopic());
      List<Member> replicas = cluster.replicas(topic.topicId().orElseThrow(), partition);
      return PeerReplicas.isOnlyReplicaLocal(cluster, replicas)
          ? null
          : new Partition(topic, partition, replicas, new ArrayList<>(1));
    } catch (WhenceException e) {
      return null; // The topic was just deleted. The local lookup will report the error.
    }
  }

  boolean hasPending() {
    return !pendingPartitions.isEmpty();
  }

  /**
   * Sends the queued rows to the peers and stores the results. If no peer could serve a partition,
   * the partition is marked so that it is later looked up on the Kafka brokers.
   */
  Uni<Void> resolve(ResolveTimestampRequest request, CallScope scope, TimestampResults results) {
    TimestampProtocol protocol = new TimestampProtocol(request);
    return HedgedRequests.run(
            scope.peers(), reads.source(), pendingPartitions, protocol, scope.brokerWait())
        .invoke(
            replies -> {
              for (int i = 0; i < replies.size(); i++) {
                Partition partition = pendingPartitions.get(i);
                List<PeerRowResult> peerResults = replies.get(i).orElse(null);
                if (reads.usesBrokers()
                    && (peerResults == null || !protocol.isComplete(peerResults))) {
                  partition.rows().get(0).query().topic().deferWithoutResult(partition.number());
                } else {
                  store(partition, peerResults, results);
                }
              }
              pendingPartitions.clear();
            })
        .replaceWithVoid();
  }

  private static void store(
      Partition partition, @Nullable List<PeerRowResult> peerResults, TimestampResults results) {
    for (int i = 0; i < partition.rows().size(); i++) {
      int row = partition.rows().get(i).number();
      PeerRowResult peerResult = peerResults == null ? null : peerResults.get(i);
      if (peerResult != null && !peerResult.isFailed()) {
        results.setFromPeer(row, peerResult.columns(), peerResult.index());
      } else {
        TopicPartition topicPartition =
            new TopicPartition(partition.topic().name(), partition.number());
        PartitionError error =
            peerResult == null
                ? CallErrors.partitionError(PeerProtos.noReplica(topicPartition))
                : peerResult.error();
        results.set(row, TimestampProtos.failed(partition.number(), error));
      }
    }
  }
}
