package io.whence.log.segment;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** Decides which records are retained when a log is compacted. */
@FunctionalInterface
public interface RecordRetentionFilter {
  /**
   * Returns whether to retain a record. Both arguments point into reused buffers, so they are valid
   * only during the call.
   */
  boolean shouldRetain(RecordBatch batch, RecordCursor record);
}
