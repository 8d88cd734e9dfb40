package io.whence.service.lookup;

import io.whence.log.LogSnapshot;
import io.whence.lookup.PartitionReads;
import io.whence.lookup.TopicReads;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.RecoveredFailures;
import io.whence.resolve.PartitionResolver;
import io.whence.resolve.SearchBatch;
import org.jspecify.annotations.Nullable;

/**
 * Resolves consecutive rows of a query together in a {@link SearchBatch}. A row is the query's
 * result for one partition. {@link RowResolver} handles the rows that the batch cannot resolve,
 * using the log snapshots taken here.
 *
 * <p>A request may need a <i>confirmation</i>: it fetches the log end offsets from the partition
 * leaders and waits for Whence's local replicas to reach them. A partition that needs one is
 * <i>deferred</i>. A batch is resolved before the confirmation completes, so the result of a
 * deferred partition is provisional. A replica's <i>staleness</i> is the time since it was last
 * confirmed.
 *
 * <p>Not thread-safe.
 */
final class RowBatch {
  private final PartitionResolver resolver;
  private final PartitionReads reads;

  /** The reusable buffers of this request. */
  private final Workspace workspace;

  private final TimestampResults results;
  private final IsolationLevel isolation;
  private final boolean hasNoDuplicatePartitions;

  /** The rows {@code [start, end)} are in the batch. */
  private int startRow;

  private int endRow;

  /** A bit mask of the batch's rows that have been resolved. */
  private long resolvedRowsMask;

  private boolean hasSnapshots;

  /**
   * Creates a batch. {@code hasNoDuplicatePartitions} may be true only if no partition occurs twice
   * in the request.
   */
  RowBatch(
      PartitionResolver resolver,
      PartitionReads reads,
      Workspace workspace,
      IsolationLevel isolation,
      boolean hasNoDuplicatePartitions) {
    this.resolver = resolver;
    this.reads = reads;
    this.workspace = workspace;
    this.results = workspace.results();
    this.isolation = isolation;
    this.hasNoDuplicatePartitions = hasNoDuplicatePartitions;
  }

  /**
   * Returns the number of consecutive resolved rows, starting at the query's row {@code index}. If
   * that row is beyond the current batch, runs the next batch first. Successive calls must use
   * ascending indexes.
   */
  int resolveFrom(QueryRows query, int index, @Nullable TimestampRouter router) {
    int row = query.firstRow() + index;
    if (row >= endRow) {
      int count = Math.min(SearchBatch.CAPACITY, query.count() - index);
      startRow = row;
      endRow = row + count;
      resolvedRowsMask = 0;
      hasSnapshots = false;
      if (count > 1 && SearchBatch.supports(query.target().position())) {
        resolve(query, index, count, router);
      }
    }
    return Long.numberOfTrailingZeros(~(resolvedRowsMask >>> (row - startRow)));
  }

  private void resolve(QueryRows query, int first, int count, @Nullable TimestampRouter router) {
    SearchBatch batch = workspace.batch();
    Position position = query.target().position();
    long maxStalenessMs = reads.maxStalenessWithoutConfirmationMs(position);
    TopicReads topic = query.topic();
    long freshRowsMask = 0;
    try {
      for (int i = 0; i < count; i++) {
        int partition = query.partition(first + i);
        results.partition[startRow + i] = partition;
        if (router != null && router.isForwarded(query, partition)) {
          batch.set(i, null);
        } else if (topic.isDeferred(partition)) {
          // Store a staleness of 0, which will be correct once the confirmation succeeds.
          results.stalenessMs[startRow + i] = 0;
          // Skip an outdated partition, because its lookup must run after the confirmation.
          batch.set(i, topic.isOutdated(partition) ? null : topic.snapshot(partition));
          freshRowsMask |= 1L << i;
        } else {
          // Cache the snapshot only if the same partition may occur again in this request.
          // currentStalenessMs() and currentSnapshot() bypass that cache.
          long stalenessMs =
              hasNoDuplicatePartitions
                  ? topic.currentStalenessMs(partition)
                  : topic.stalenessMs(partition);
          results.stalenessMs[startRow + i] = stalenessMs;
          batch.set(
              i,
              hasNoDuplicatePartitions
                  ? topic.currentSnapshot(partition)
                  : topic.snapshot(partition));
          freshRowsMask |= stalenessMs <= maxStalenessMs ? 1L << i : 0;
        }
      }
    } catch (RuntimeException e) {
      RecoveredFailures.logIfUnexpected(
          "cannot collect snapshots for a batch lookup; resolving the partitions one by one", e);
      return; // RowResolver retries each row and reports the failure.
    }
    hasSnapshots = true;
    resolvedRowsMask = freshRowsMask & resolver.resolveBatch(batch, count, position, isolation);
    results.set(startRow, count, batch, position);
  }

  /**
   * Returns a row's snapshot if the batch took one. The snapshot's staleness is already stored in
   * {@link TimestampResults}.
   */
  @Nullable LogSnapshot snapshot(int row) {
    return hasSnapshots && row >= startRow && row < endRow
        ? workspace.batch().log(row - startRow)
        : null;
  }

  /** Discards the batch, because its snapshots may be outdated after a confirmation. */
  void clear() {
    startRow = 0;
    endRow = 0;
    hasSnapshots = false;
  }
}
