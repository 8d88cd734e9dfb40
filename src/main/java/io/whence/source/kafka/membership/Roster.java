package io.whence.source.kafka.membership;

import io.whence.cluster.Node;
import io.whence.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The list of Whence nodes that the group leader sends to each member as its SyncGroup assignment.
 *
 * @param rejection why the receiving node was not admitted; empty if it was admitted
 * @param nodes the admitted nodes
 * @param indexStartTimes for each topic that is indexed on demand, the earliest timestamp that any
 *     node indexes. A node that takes over a partition must index from that timestamp before it is
 *     considered caught up.
 */
record Roster(String rejection, List<Node> nodes, Map<TopicId, Long> indexStartTimes) {
  /**
   * The maximum total number of index start times across all members. The limit is needed because
   * Kafka stores a group's subscriptions and assignments in one record of at most 1 MiB.
   */
  private static final int MAX_START_TIMES_PER_GROUP = 5_000;

  /** A cluster with more nodes than this does not share index start times. */
  private static final int MAX_NODES_SHARING_START_TIMES = 100;

  static Roster rejected(String reason) {
    return new Roster(reason, List.of(), Map.of());
  }

  /**
   * Truncates a map of index start times to one node's share of {@link #MAX_START_TIMES_PER_GROUP},
   * keeping the topics with the earliest timestamps.
   */
  static Map<TopicId, Long> truncateIndexStartTimes(Map<TopicId, Long> startTimes, int nodeCount) {
    return startTimes.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .limit(
            nodeCount > MAX_NODES_SHARING_START_TIMES
                ? 0
                : MAX_START_TIMES_PER_GROUP / Math.max(1, nodeCount))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
