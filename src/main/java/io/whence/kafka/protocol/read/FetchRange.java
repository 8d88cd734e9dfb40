package io.whence.kafka.protocol.read;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;

/**
 * The nonempty range {@code [startOffset, endOffset)} of a partition.
 *
 * @param lastEpoch the leader epoch in which an earlier read reached {@code startOffset}, or -1
 */
public record FetchRange(
    TopicPartition partition, TopicId topicId, long startOffset, long endOffset, int lastEpoch) {}
