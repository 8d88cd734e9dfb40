package io.whence.source.kafka.membership;

import io.whence.cluster.Node;
import io.whence.model.TopicId;
import java.util.Map;

/**
 * A node's JoinGroup metadata.
 *
 * @param admitted whether its last assignment accepted it
 * @param startedMs when its process started
 * @param settings the settings that all nodes must share
 * @param demand the times from which it indexes on-demand topics
 */
record Candidate(
    Node node,
    boolean admitted,
    long startedMs,
    Map<String, String> settings,
    Map<TopicId, Long> demand) {}
