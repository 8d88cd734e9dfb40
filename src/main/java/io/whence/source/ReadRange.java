package io.whence.source;

import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;

/**
 * The position and limits of a read.
 *
 * @param offset the first offset to read, between the log start and the log end
 * @param maxBytes limits the total size of keys, values and headers. The first record is returned
 *     even if it is larger, provided that it fits in the heap.
 */
public record ReadRange(
    TopicPartition partition,
    long offset,
    int maxRecords,
    long maxBytes,
    IsolationLevel isolation) {}
