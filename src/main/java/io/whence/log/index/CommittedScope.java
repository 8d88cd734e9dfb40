package io.whence.log.index;

/**
 * Defines the records of a stored segment's READ_COMMITTED timeline: those from an offset on that
 * belong to no aborted transaction. Immutable.
 *
 * @param abortsHash a hash of all aborted transactions that overlap the segment
 * @param crossingAborts those of them that extend beyond the segment. The segment's own transaction
 *     events identify the others.
 */
public record CommittedScope(long startOffset, long abortsHash, AbortedSpans crossingAborts) {}
