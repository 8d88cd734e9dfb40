package io.whence.log.segment;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** Decides which records a compaction keeps. */
@FunctionalInterface
public interface RecordKeeper {
  /** Returns whether to keep a record. Both arguments are views, valid only during the call. */
  boolean keeps(RecordBatch batch, RecordCursor record);
}
