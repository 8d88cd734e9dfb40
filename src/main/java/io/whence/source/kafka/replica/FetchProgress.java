package io.whence.source.kafka.replica;

/**
 * The fetch progress of a partition since startup.
 *
 * @param endOffset the next offset to fetch
 * @param bytes the total size of the fetched batches, as stored on the leader; a batch that is
 *     fetched again after a truncation is counted twice
 */
public record FetchProgress(long endOffset, long bytes) {}
