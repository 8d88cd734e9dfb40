package io.whence.service.topic;

import io.smallrye.mutiny.Uni;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.model.TopicId;
import io.whence.service.call.CallScope;
import io.whence.source.LogSource;
import io.whence.source.TopicInfo;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReplicaDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Combines the descriptions from all replicas of a topic's partitions. Used by one call. */
final class ClusterDescription {
  private final CallScope scope;
  private final LogSource source;
  private final TopicInfo topic;
  private final TopicId topicId;
  private final List<Integer> partitions;
  private final Map<Integer, PartitionDescription> best = new HashMap<>();
  private final Map<Integer, Map<String, ReplicaDescription>> replicas = new HashMap<>();

  ClusterDescription(CallScope scope, LogSource source, TopicInfo topic, List<Integer> partitions) {
    this.scope = scope;
    this.source = source;
    this.topic = topic;
    this.topicId = topic.topicId().orElseThrow();
    this.partitions = partitions;
  }

  /** {@code local} describes partitions from this node's replicas, or else from the brokers. */
  Uni<DescribeTopicResponse> describe(
      DescribeTopicRequest request, Function<List<Integer>, DescribeTopicResponse> local) {
    Cluster cluster = source.cluster().orElseThrow();
    Map<Member, List<Integer>> shares = new HashMap<>();
    partitions.stream()
        .distinct()
        .filter(number -> number < topic.partitionCount())
        .forEach(
            number ->
                cluster
                    .replicas(topicId, number)
                    .forEach(
                        member ->
                            shares.computeIfAbsent(member, key -> new ArrayList<>()).add(number)));
    shares.remove(cluster.self());
    Map<Member, DescribeTopicRequest> requests = new HashMap<>();
    shares.forEach(
        (member, share) ->
            requests.put(
                member, request.toBuilder().clearPartitions().addAllPartitions(share).build()));
    return PeerReply.gather(scope, source, TopicDescriptions.PEER_METHOD, requests)
        .invoke(
            replies ->
                replies.forEach(
                    (member, reply) ->
                        addReply(member, Objects.requireNonNull(shares.get(member)), reply)))
        .replaceWith(() -> complete(local));
  }

  private void addReply(
      Member member, List<Integer> share, PeerReply<DescribeTopicResponse> reply) {
    if (reply.response().getTopic().getTopicId().equals(topicId.toString())) {
      reply.response().getPartitionsList().forEach(this::add);
      return;
    }
    String problem =
        reply.problem().isEmpty() ? "the topic was just recreated; retry" : reply.problem();
    ReplicaDescription failed =
        ReplicaDescription.newBuilder().setNodeId(member.id()).setProblem(problem).build();
    share.forEach(number -> replicasOf(number).put(member.id(), failed));
  }

  private void add(PartitionDescription description) {
    int number = description.getPartition();
    best.merge(
        number, description, (known, next) -> isIndexed(known) && !isIndexed(next) ? known : next);
    description
        .getReplicasList()
        .forEach(replica -> replicasOf(number).put(replica.getNodeId(), replica));
  }

  private DescribeTopicResponse complete(Function<List<Integer>, DescribeTopicResponse> local) {
    Set<Integer> hosted =
        source.replicas(topic.name()::equals).stream()
            .map(replica -> replica.partition().partition())
            .collect(Collectors.toSet());
    DescribeTopicResponse own =
        local.apply(
            partitions.stream()
                .distinct()
                .filter(
                    number ->
                        hosted.contains(number)
                            || !best.containsKey(number)
                            || best.get(number).hasError())
                .toList());
    own.getPartitionsList().forEach(this::add);
    DescribeTopicResponse.Builder response = own.toBuilder().clearPartitions();
    for (int number : partitions) {
      response.addPartitions(
          Objects.requireNonNull(best.get(number)).toBuilder()
              .clearReplicas()
              .addAllReplicas(replicasOf(number).values()));
    }
    return response.build();
  }

  private static boolean isIndexed(PartitionDescription description) {
    return description.getSegmentCount() > 0;
  }

  private Map<String, ReplicaDescription> replicasOf(int partition) {
    return replicas.computeIfAbsent(partition, key -> new TreeMap<>());
  }
}
