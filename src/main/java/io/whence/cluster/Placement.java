package io.whence.cluster;

import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Maps partitions and consumer groups to Whence nodes, for one version of the membership list. A
 * node is warming until its replicas have caught up, and warm afterwards. An absent node left
 * recently and keeps its partitions in case it is only restarting. Thread-safe.
 */
public final class Placement {
  /**
   * Partition numbers at or above this limit are not cached, so that a request for a very large
   * partition number cannot allocate a very large array.
   */
  private static final int MAX_CACHED_PARTITIONS = 1 << 17;

  private final String selfId;
  private final int replicationFactor;
  private final List<Node> nodes;
  private final List<Member> members;
  private final Rendezvous allNodes;
  private final Rendezvous nodesExceptWarming;
  private final Rendezvous liveNodes;

  /**
   * The hosts of each topic, indexed by partition. Array elements are written without
   * synchronization, which is safe because Hosts is immutable and a lost write is simply
   * recomputed.
   */
  private final Map<TopicId, Hosts[]> cache = new ConcurrentHashMap<>();

  private final Map<Hosts, Hosts> internedHosts = new ConcurrentHashMap<>();

  /** The members that host a partition, and this node's role for that partition. */
  private record Hosts(List<Member> replicas, Role role) {}

  public Placement(String selfId, Collection<Node> clusterNodes, int replicationFactor) {
    this.selfId = selfId;
    this.replicationFactor = replicationFactor;
    this.nodes =
        clusterNodes.stream().sorted(Comparator.comparing(node -> node.member().id())).toList();
    this.members = nodes.stream().filter(Node::isLive).map(Node::member).toList();
    this.allNodes = new Rendezvous(nodes);
    this.nodesExceptWarming =
        new Rendezvous(nodes.stream().filter(node -> node.state() != Node.State.WARMING).toList());
    this.liveNodes = new Rendezvous(nodes.stream().filter(Node::isLive).toList());
  }

  /** Returns all nodes, including absent ones, ordered by ID. */
  public List<Node> nodes() {
    return nodes;
  }

  /** See {@link Cluster#members}. */
  public List<Member> members() {
    return members;
  }

  /** See {@link Cluster#owners}. */
  public List<Member> owners(String group) {
    return liveNodes.rank(Rendezvous.key(group));
  }

  /** See {@link Cluster#replicas}. */
  public List<Member> replicas(TopicId topic, int partition) {
    return hosts(topic, partition).replicas();
  }

  /** Returns this node's role for a partition. */
  public Role role(TopicId topic, int partition) {
    return hosts(topic, partition).role();
  }

  /** Removes the cached placements of all topics except the given ones. */
  public void retain(Set<TopicId> topics) {
    cache.keySet().retainAll(topics);
  }

  private Hosts hosts(TopicId topic, int partition) {
    if (partition < 0 || partition >= MAX_CACHED_PARTITIONS) {
      return compute(topic, partition);
    }
    Hosts[] topicHosts = cache.get(topic);
    if (topicHosts == null || partition >= topicHosts.length) {
      int length = Integer.highestOneBit(partition | 1) * 2;
      topicHosts = topicHosts == null ? new Hosts[length] : Arrays.copyOf(topicHosts, length);
      cache.put(topic, topicHosts);
    }
    Hosts hosts = topicHosts[partition];
    if (hosts == null) {
      hosts = internedHosts.computeIfAbsent(compute(topic, partition), Function.identity());
      topicHosts[partition] = hosts;
    }
    return hosts;
  }

  /**
   * Selects the owners of a partition by rendezvous hashing, and lists the warm owners first. If an
   * owner is not warm, the list continues with the warm nodes that would own the partition without
   * the warming nodes, and then with the warming owners.
   */
  private Hosts compute(TopicId topic, int partition) {
    long key = Rendezvous.key(topic, partition);
    List<Node> owners = allNodes.select(key, replicationFactor);
    List<Member> replicas = new ArrayList<>();
    addMembersInState(replicas, owners, Node.State.WARM);
    boolean allOwnersWarm = !owners.isEmpty() && replicas.size() == owners.size();
    if (!allOwnersWarm) {
      addMembersInState(
          replicas, nodesExceptWarming.select(key, replicationFactor), Node.State.WARM);
      addMembersInState(replicas, owners, Node.State.WARMING);
    }
    boolean owned = owners.stream().anyMatch(node -> node.member().id().equals(selfId));
    Role nonOwnerRole = allOwnersWarm ? Role.NONE : Role.STANDBY;
    return new Hosts(List.copyOf(replicas), owned ? Role.OWNER : nonOwnerRole);
  }

  private static void addMembersInState(
      List<Member> replicas, List<Node> candidates, Node.State state) {
    for (Node node : candidates) {
      if (node.state() == state && !replicas.contains(node.member())) {
        replicas.add(node.member());
      }
    }
  }
}
