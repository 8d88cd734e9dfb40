package io.whence.model;

/**
 * The offsets of a partition that are visible to a reader.
 *
 * @param logStartOffset the earliest offset, inclusive
 * @param endOffset the high watermark or the last stable offset, exclusive
 */
public record LogBounds(long logStartOffset, long endOffset) {}
