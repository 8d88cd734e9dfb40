package io.whence.source.kafka.replica;

/**
 * The fetch progress of a partition since startup.
 *
 * @param bytes the size of the fetched batches on the leader; batches refetched after a truncation
 *     count twice
 */
public record Fetched(long endOffset, long bytes) {}
