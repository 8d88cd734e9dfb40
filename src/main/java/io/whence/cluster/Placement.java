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

/** Maps partitions and consumer groups to nodes, for one view of the cluster. Thread-safe. */
public final class Placement {
  /** Keeps a request for a huge partition number from allocating a huge array. */
  private static final int MAX_CACHED_PARTITIONS = 1 << 17;

  private final String selfId;
  private final int replicationFactor;
  private final List<Node> nodes;
  private final List<Member> members;
  private final Rendezvous current;
  private final Rendezvous beforeJoins;
  private final Rendezvous live;

  /** Array elements are written without synchronization: they are immutable and recomputable. */
  private final Map<TopicId, Hosts[]> cache = new ConcurrentHashMap<>();

  private final Map<Hosts, Hosts> interned = new ConcurrentHashMap<>();

  private record Hosts(List<Member> replicas, Role role) {}

  public Placement(String selfId, Collection<Node> view, int replicationFactor) {
    this.selfId = selfId;
    this.replicationFactor = replicationFactor;
    this.nodes = view.stream().sorted(Comparator.comparing(node -> node.member().id())).toList();
    this.members = nodes.stream().filter(Node::isLive).map(Node::member).toList();
    this.current = new Rendezvous(nodes);
    this.beforeJoins =
        new Rendezvous(nodes.stream().filter(node -> node.state() != Node.State.WARMING).toList());
    this.live = new Rendezvous(nodes.stream().filter(Node::isLive).toList());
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
    return live.rank(Rendezvous.key(group));
  }

  /** See {@link Cluster#replicas}. */
  public List<Member> replicas(TopicId topic, int partition) {
    return hosts(topic, partition).replicas();
  }

  /** Returns this node's role for a partition. */
  public Role role(TopicId topic, int partition) {
    return hosts(topic, partition).role();
  }

  /** Drops the cached results of deleted topics. */
  public void retain(Set<TopicId> topics) {
    cache.keySet().retainAll(topics);
  }

  private Hosts hosts(TopicId topic, int partition) {
    if (partition < 0 || partition >= MAX_CACHED_PARTITIONS) {
      return compute(topic, partition);
    }
    Hosts[] known = cache.get(topic);
    if (known == null || partition >= known.length) {
      int length = Integer.highestOneBit(partition | 1) * 2;
      known = known == null ? new Hosts[length] : Arrays.copyOf(known, length);
      cache.put(topic, known);
    }
    Hosts hosts = known[partition];
    if (hosts == null) {
      hosts = interned.computeIfAbsent(compute(topic, partition), Function.identity());
      known[partition] = hosts;
    }
    return hosts;
  }

  private Hosts compute(TopicId topic, int partition) {
    long key = Rendezvous.key(topic, partition);
    List<Node> owners = current.select(key, replicationFactor);
    List<Member> replicas = new ArrayList<>();
    add(replicas, owners, Node.State.WARM);
    boolean settled = !owners.isEmpty() && replicas.size() == owners.size();
    if (!settled) {
      add(replicas, beforeJoins.select(key, replicationFactor), Node.State.WARM);
      add(replicas, owners, Node.State.WARMING);
    }
    boolean owned = owners.stream().anyMatch(node -> node.member().id().equals(selfId));
    Role otherwise = settled ? Role.NONE : Role.STANDBY;
    return new Hosts(List.copyOf(replicas), owned ? Role.OWNER : otherwise);
  }

  private static void add(List<Member> replicas, List<Node> candidates, Node.State state) {
    for (Node node : candidates) {
      if (node.state() == state && !replicas.contains(node.member())) {
        replicas.add(node.member());
      }
    }
  }
}
