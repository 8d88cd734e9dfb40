package io.whence.source.kafka.membership;

import io.whence.cluster.Node;
import io.whence.model.TopicId;
import java.util.Map;

/**
 * A Whence node that requests cluster membership, as described by its JoinGroup metadata.
 *
 * @param admitted whether the previous rebalance admitted the node; such a node wins a conflict
 *     with a new one
 * @param startedMs when its process started; otherwise the older node wins
 * @param settings the settings that all nodes must share
 * @param demand for each on-demand topic, the timestamp from which the node indexes it
 */
record Candidate(
    Node node,
    boolean admitted,
    long startedMs,
    Map<String, String> settings,
    Map<TopicId, Long> demand) {}
