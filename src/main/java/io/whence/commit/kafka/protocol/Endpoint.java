package io.whence.commit.kafka.protocol;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;

/** A coordinator or partition leader. The topic ID is zero unless the broker reported one. */
public record Endpoint(Node node, Uuid topicId) {}
