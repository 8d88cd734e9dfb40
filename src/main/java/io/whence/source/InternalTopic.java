package io.whence.source;

import io.whence.log.LogSnapshot;
import io.whence.log.leader.AppendBatch;
import io.whence.log.segment.RecordRetentionFilter;
import io.whence.model.OffsetRange;
import java.io.IOException;
import java.util.concurrent.CompletionStage;

/** A topic that only the server itself writes. Thread-safe. */
public interface InternalTopic {
  int partitionCount();

  /** Returns a snapshot of the partition's durable records. */
  LogSnapshot snapshot(int partition);

  /**
   * Appends one batch, provided that its first record gets the expected offset. It does not block:
   * the stage completes with the batch's offsets once the batch is durable.
   *
   * @param expectedBaseOffset the offset after the caller's previous append, whether or not that
   *     append is durable yet. If the previous append fails on disk, the log end offset is rolled
   *     back and no longer equals this value, so this append fails too.
   * @return a stage that fails with a {@link io.whence.model.WhenceException} if the batch was not
   *     appended; the reason is {@code CONFLICT} if the log ends at another offset
   */
  CompletionStage<OffsetRange> append(int partition, AppendBatch batch, long expectedBaseOffset);

  /**
   * Rewrites the inactive segments without the records that {@code filter} rejects. The remaining
   * records keep their offsets. It blocks on file I/O and may take a long time.
   *
   * @param filter called once for each record of those segments, in offset order
   * @return the number of records removed
   */
  long compact(int partition, RecordRetentionFilter filter) throws IOException;
}
