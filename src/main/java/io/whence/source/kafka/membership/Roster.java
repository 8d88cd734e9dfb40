package io.whence.source.kafka.membership;

import io.whence.cluster.Node;
import io.whence.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A node's SyncGroup assignment.
 *
 * @param rejection why the node was not admitted; empty if it was
 * @param nodes the admitted nodes
 * @param demand their combined on-demand coverage, which a new owner must index before it is warm
 */
record Roster(String rejection, List<Node> nodes, Map<TopicId, Long> demand) {
  /** Kafka stores all subscriptions and assignments in one record of at most 1 MiB. */
  private static final int DEMAND_ENTRIES_PER_GROUP = 5_000;

  private static final int MAX_NODES_WITH_DEMAND = 100;

  static Roster rejected(String reason) {
    return new Roster(reason, List.of(), Map.of());
  }

  /** Keeps the topics with the longest coverage that fit into one node's share of the record. */
  static Map<TopicId, Long> limit(Map<TopicId, Long> demand, int nodeCount) {
    return demand.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .limit(
            nodeCount > MAX_NODES_WITH_DEMAND
                ? 0
                : DEMAND_ENTRIES_PER_GROUP / Math.max(1, nodeCount))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
