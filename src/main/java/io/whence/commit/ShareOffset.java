package io.whence.commit;

import io.whence.model.TopicPartition;
import java.util.OptionalLong;

/**
 * The progress of a share group (KIP-932) in one partition. Immutable.
 *
 * @param startOffset the share-partition start offset, below which all records are processed
 * @param lag the number of offsets that are not yet processed; empty if the broker reports none
 */
public record ShareOffset(TopicPartition partition, long startOffset, OptionalLong lag) {}
