package io.whence.service.topic;

import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.whence.auth.Resource;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.cluster.Node;
import io.whence.service.call.CallScope;
import io.whence.service.peer.PeerMethod;
import io.whence.source.LogSource;
import io.whence.source.ReplicaProgress;
import io.whence.source.SourceHealth;
import io.whence.source.TopicInfo;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.ListNodesResponse;
import io.whence.v1.NodeDescription;
import io.whence.v1.NodeState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles the ListNodes RPC. A node or replica is "warming" while it is still loading or catching
 * up with Kafka.
 */
public final class ListNodesHandler {
  public static final PeerMethod<ListNodesRequest, NodeDescription> PEER_METHOD =
      new PeerMethod<>(
          "PeerDescribeNode",
          ListNodesRequest.getDefaultInstance(),
          NodeDescription.getDefaultInstance());

  private ListNodesHandler() {}

  public static Uni<ListNodesResponse> list(ListNodesRequest request, CallScope scope) {
    String name = request.getSource();
    List<LogSource> sources =
        name.isEmpty() ? scope.catalog().all() : List.of(scope.catalog(name).source(name));
    return Multi.createFrom()
        .iterable(sources)
        .onItem()
        .transformToUniAndConcatenate(source -> nodes(source, scope))
        .collect()
        .in(
            ListNodesResponse::newBuilder,
            (response, nodes) -> nodes.forEach(node -> response.addNodes(redact(node, scope))))
        .map(ListNodesResponse.Builder::build);
  }

  /** Reports this node's state to a peer. */
  public static NodeDescription describeSelf(ListNodesRequest request, CallScope scope) {
    return state(scope.source(request.getSource())).build();
  }

  private static Uni<List<NodeDescription.Builder>> nodes(LogSource source, CallScope scope) {
    NodeDescription.Builder self = state(source).setSource(source.name()).setLocal(true);
    if (scope.peers().cluster(source).isEmpty()) {
      return Uni.createFrom().item(List.of(self));
    }
    Cluster cluster = source.cluster().orElseThrow();
    List<Node> others =
        cluster.nodes().stream()
            .filter(node -> !node.member().id().equals(cluster.self().id()))
            .toList();
    Map<Member, ListNodesRequest> requests =
        others.stream()
            .filter(Node::isLive)
            .collect(Collectors.toMap(Node::member, node -> PEER_METHOD.request()));
    return PeerReply.gather(scope, source, PEER_METHOD, requests)
        .map(
            replies -> {
              Map<Member, NodeDescription.Builder> nodes =
                  new TreeMap<>(Comparator.comparing(Member::id));
              nodes.put(cluster.self(), self);
              others.forEach(
                  node -> nodes.put(node.member(), peerState(replies.get(node.member()))));
              nodes.forEach(
                  (member, node) ->
                      node.setSource(source.name())
                          .setCluster(cluster.name())
                          .setNodeId(member.id())
                          .setAddress(member.address())
                          .setZone(member.zone()));
              return List.copyOf(nodes.values());
            });
  }

  private static NodeDescription.Builder peerState(@Nullable PeerReply<NodeDescription> reply) {
    if (reply != null && reply.problem().isEmpty()) {
      return reply.response().toBuilder();
    }
    return NodeDescription.newBuilder()
        .setState(NodeState.NODE_STATE_UNREACHABLE)
        .setProblem(
            reply == null
                ? "the node has left the Whence cluster; its partitions are reassigned after"
                    + " whence.cluster.reassign-delay"
                : reply.problem());
  }

  private static NodeDescription.Builder state(LogSource source) {
    SourceHealth health = source.health();
    List<ReplicaProgress> replicas = source.replication().replicas(topic -> true);
    int warmingCount = (int) replicas.stream().filter(ReplicaProgress::isWarming).count();
    // A source that does not replicate from Kafka has no replicas, so count its partitions instead.
    boolean ownsLogs = !source.isFollower() && source.isReady();
    NodeState state =
        switch (health.state()) {
          case LOADING -> NodeState.NODE_STATE_WARMING;
          case READY ->
              warmingCount > 0 ? NodeState.NODE_STATE_WARMING : NodeState.NODE_STATE_SERVING;
          case STALE, NOT_SERVING -> NodeState.NODE_STATE_DEGRADED;
        };
    NodeDescription.Builder node =
        NodeDescription.newBuilder()
            .setState(
                source.cluster().flatMap(Cluster::problem).isPresent()
                    ? NodeState.NODE_STATE_DEGRADED
                    : state)
            .setReplicaCount(
                ownsLogs
                    ? source.topics().stream().mapToInt(TopicInfo::partitionCount).sum()
                    : replicas.size())
            .setWarmingReplicaCount(warmingCount)
            .setLagOffsetCount(replicas.stream().mapToLong(ReplicaProgress::missingOffsets).sum())
            .setProblem(health.reason());
    health.partitions().oldestStalenessMs().ifPresent(node::setMaxStalenessMs);
    return node;
  }

  /**
   * Removes the node's totals and error text unless the caller is authorized for all topics. These
   * fields can reveal information about topics that the caller may not access.
   */
  private static NodeDescription.Builder redact(NodeDescription.Builder node, CallScope scope) {
    return scope.access().canSeeAll(Resource.Type.TOPIC, node.getSource())
        ? node
        : node.clearReplicaCount()
            .clearWarmingReplicaCount()
            .clearLagOffsetCount()
            .clearMaxStalenessMs()
            .clearProblem();
  }
}
