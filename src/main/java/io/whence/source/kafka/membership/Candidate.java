package io.whence.source.kafka.membership;

import io.whence.cluster.Node;
import io.whence.model.TopicId;
import java.util.Map;

/**
 * A Whence node that requests membership in a Whence cluster, as described by its JoinGroup
 * metadata.
 *
 * @param admitted whether the previous rebalance admitted the node; an admitted node takes
 *     precedence over a new node in a conflict
 * @param startedMs the start time of the node's process; if both or neither of two conflicting
 *     nodes were admitted, the node that started earlier takes precedence
 * @param settings the settings that must be equal on all nodes
 * @param indexStartTimes the timestamp from which the node indexes each topic that is indexed on
 *     demand
 */
record Candidate(
    Node node,
    boolean admitted,
    long startedMs,
    Map<String, String> settings,
    Map<TopicId, Long> indexStartTimes) {}
