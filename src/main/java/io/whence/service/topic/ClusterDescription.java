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

/**
 * Builds one DescribeTopic response from the descriptions of all Whence nodes that host replicas of
 * the topic's partitions.
 */
final class ClusterDescription {
  private final CallScope scope;
  private final LogSource source;
  private final TopicInfo topic;
  private final TopicId topicId;
  private final List<Integer> partitions;
  private final Map<Integer, PartitionDescription> descriptions = new HashMap<>();
  private final Map<Integer, Map<String, ReplicaDescription>> replicas = new HashMap<>();

  ClusterDescription(CallScope scope, LogSource source, TopicInfo topic, List<Integer> partitions) {
    this.scope = scope;
    this.source = source;
    this.topic = topic;
    this.topicId = topic.topicId().orElseThrow();
    this.partitions = partitions;
  }

  /**
   * Queries the other nodes and merges their responses. {@code local} describes partitions on this
   * node, using the Kafka brokers for those that have no local replica.
   */
  Uni<DescribeTopicResponse> describe(
      DescribeTopicRequest request, Function<List<Integer>, DescribeTopicResponse> local) {
    Cluster cluster = source.cluster().orElseThrow();
    Map<Member, List<Integer>> partitionsByMember = new HashMap<>();
    partitions.stream()
        .distinct()
        .filter(number -> number < topic.partitionCount())
        .forEach(
            number ->
                cluster
                    .replicas(topicId, number)
                    .forEach(
                        member ->
                            partitionsByMember
                                .computeIfAbsent(member, key -> new ArrayList<>())
                                .add(number)));
    partitionsByMember.remove(cluster.self());
    Map<Member, DescribeTopicRequest> requests = new HashMap<>();
    partitionsByMember.forEach(
        (member, memberPartitions) ->
            requests.put(
                member,
                request.toBuilder().clearPartitions().addAllPartitions(memberPartitions).build()));
    return PeerReply.gather(scope, source, TopicDescriptions.PEER_METHOD, requests)
        .invoke(
            replies ->
                replies.forEach(
                    (member, reply) ->
                        addReply(
                            member, Objects.requireNonNull(partitionsByMember.get(member)), reply)))
        .replaceWith(() -> complete(local));
  }

  private void addReply(
      Member member, List<Integer> memberPartitions, PeerReply<DescribeTopicResponse> reply) {
    if (reply.response().getTopic().getTopicId().equals(topicId.toString())) {
      reply.response().getPartitionsList().forEach(this::add);
      return;
    }
    String problem =
        reply.problem().isEmpty() ? "the topic was just recreated; retry" : reply.problem();
    ReplicaDescription failed =
        ReplicaDescription.newBuilder().setNodeId(member.id()).setProblem(problem).build();
    memberPartitions.forEach(number -> replicasOf(number).put(member.id(), failed));
  }

  private void add(PartitionDescription description) {
    int number = description.getPartition();
    descriptions.merge(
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
    DescribeTopicResponse localResponse =
        local.apply(
            partitions.stream()
                .distinct()
                .filter(
                    number ->
                        hosted.contains(number)
                            || !descriptions.containsKey(number)
                            || descriptions.get(number).hasError())
                .toList());
    localResponse.getPartitionsList().forEach(this::add);
    DescribeTopicResponse.Builder response = localResponse.toBuilder().clearPartitions();
    for (int number : partitions) {
      response.addPartitions(
          Objects.requireNonNull(descriptions.get(number)).toBuilder()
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
