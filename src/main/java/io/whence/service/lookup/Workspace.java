package io.whence.service.lookup;

import io.whence.lookup.SnapshotTable;
import io.whence.model.HeapShare;
import io.whence.resolve.SearchBatch;
import io.whence.service.request.ResultTally;

/** Reusable buffers for timestamp lookups. Not thread-safe. */
public final class Workspace {
  /** A row's result and its encoded form. */
  private static final int ROW_BYTES = 192;

  private static final int MAX_POOLED_ROWS =
      HeapShare.LOOKUP_BUFFERS.capacity(WorkspacePool.POOL_SIZE * ROW_BYTES, 1 << 14);
  private static final int MAX_POOLED_BYTES = 64 * MAX_POOLED_ROWS;

  private final TimestampEncoder encoder = new TimestampEncoder();
  private final TimestampResults results = new TimestampResults();
  private final SnapshotTable snapshots = new SnapshotTable();
  private final ResultTally tally = new ResultTally();
  private final int[] partitions = new int[256];
  private final SearchBatch batch = new SearchBatch();
  private boolean batchUsed;

  /** Returns the number of results that the buffers can hold without growing. */
  public int capacity() {
    return results.capacity();
  }

  TimestampEncoder encoder() {
    return encoder;
  }

  TimestampResults results() {
    return results;
  }

  SnapshotTable snapshots() {
    return snapshots;
  }

  ResultTally tally() {
    return tally;
  }

  SearchBatch batch() {
    batchUsed = true;
    return batch;
  }

  /** Returns scratch space for a batch of partition numbers. */
  int[] partitions() {
    return partitions;
  }

  /** Clears the state, and returns whether the workspace is small enough to pool. */
  boolean clear() {
    snapshots.clear();
    if (batchUsed) {
      batch.clear();
      batchUsed = false;
    }
    results.reset(0);
    tally.clear();
    return encoder.capacityBytes() <= MAX_POOLED_BYTES && results.capacity() <= MAX_POOLED_ROWS;
  }
}
