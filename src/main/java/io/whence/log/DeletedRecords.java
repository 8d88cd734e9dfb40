package io.whence.log;

import io.whence.model.LogStartSample;

/**
 * What a snapshot knows about the records below its first offset; see {@link DeletionTracker}.
 *
 * @param maxMs an upper bound of the deleted records' timestamps; negative if none had one
 * @param storedUntimedCount the deleted records without a timestamp that the snapshot's segments
 *     still contain
 */
public record DeletedRecords(long maxMs, long storedUntimedCount) {
  static final DeletedRecords UNKNOWN = new DeletedRecords(LogStartSample.UNBOUNDED, 0);
}
