package io.whence.source.kafka.replica;

/**
 * The fetch progress of a partition since startup.
 *
 * @param bytes the batches' size on the leader; those refetched after a truncation count twice
 */
public record Fetched(long endOffset, long bytes) {}
