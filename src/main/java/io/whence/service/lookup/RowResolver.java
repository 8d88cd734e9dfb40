package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.log.LogSnapshot;
import io.whence.lookup.PartitionLookups;
import io.whence.lookup.PartitionReads;
import io.whence.lookup.TopicReads;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TopicPartition;
import io.whence.resolve.PartitionResolver;
import io.whence.resolve.PositionResult;
import io.whence.service.call.CallScope;
import io.whence.service.call.TimeSlice;
import io.whence.service.request.PartitionGuard;
import io.whence.v1.PartitionError;
import io.whence.v1.TimestampAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the rows of a ResolveTimestamp request one at a time. A row is a query's result for one
 * partition. It is resolved from memory, from the local log files, or by querying the Kafka
 * brokers.
 *
 * <p>A <i>confirmation</i> fetches a partition's log end offset from the leader and waits for
 * Whence's local replica to reach it. A partition that needs a confirmation is <i>deferred</i>, and
 * its results are provisional until the confirmation completes. A replica's <i>staleness</i> is the
 * time since it was last confirmed.
 *
 * <p>This object and its reusable result holder are allocated per request instead of being pooled.
 * Pooled objects would be promoted to the old generation, where G1's write barrier adds a memory
 * fence to reference stores. Not thread-safe.
 */
final class RowResolver {
  /** Limits the memory of the rows that wait for {@link #readFiles}. */
  private static final int MAX_FILE_ROWS = 1_024;

  private final PartitionResolver resolver;
  private final CallScope scope;
  private final PartitionReads reads;
  private final TimestampResults results;
  private final IsolationLevel isolation;
  private final PartitionLookups lookups;
  private final PositionResult positionResult = new PositionResult();
  private final RowBatch batch;
  private @Nullable BrokerFallback brokerFallback;
  private @Nullable List<FileRow> fileRows;

  /** A row that needs files. The thread that reads them sets either its result or its failure. */
  private static final class FileRow {
    final QueryRows query;
    final int index;
    final LogSnapshot log;
    final long stalenessMs;
    @Nullable Resolution result;
    @Nullable RuntimeException failure;

    FileRow(QueryRows query, int index, LogSnapshot log, long stalenessMs) {
      this.query = query;
      this.index = index;
      this.log = log;
      this.stalenessMs = stalenessMs;
    }
  }

  RowResolver(
      PartitionResolver resolver,
      CallScope scope,
      PartitionLookups lookups,
      TimestampResults results,
      IsolationLevel isolation,
      RowBatch batch) {
    this.batch = batch;
    this.resolver = resolver;
    this.scope = scope;
    this.reads = lookups.reads();
    this.results = results;
    this.isolation = isolation;
    this.lookups = lookups;
  }

  /**
   * Stores a row's result, which is provisional if the partition is deferred. Returns false if the
   * lookup needs file I/O and {@code mayBlock} is false. If it is true, such a row may be left for
   * {@link #readFiles}.
   */
  boolean resolve(QueryRows query, int index, boolean mayBlock, TimeSlice slice) {
    TopicReads topic = query.topic();
    Position position = query.target().position();
    int partition = query.partition(index);
    int row = query.firstRow() + index;
    try {
      if (brokerFallback != null
          && storeBrokerResultIfPresent(brokerFallback, query, partition, row)) {
        return true;
      }
      LogSnapshot batchSnapshot = batch.snapshot(row);
      LogSnapshot log = batchSnapshot == null ? topic.snapshot(partition) : batchSnapshot;
      if (resolver.resolveFromMemory(log, position, isolation, positionResult)) {
        store(query, partition, row, stalenessMs(topic, partition, row));
      } else if (!postponeIfAwaitingConfirmation(topic, partition)) {
        if (!mayBlock) {
          return false;
        }
        fileRows = fileRows == null ? new ArrayList<>() : fileRows;
        fileRows.add(new FileRow(query, index, log, stalenessMs(topic, partition, row)));
      }
    } catch (RuntimeException e) {
      handleFailure(query, partition, row, e);
      // Handling an exception is slow, so check next whether this task must yield the event loop.
      slice.forceNextCheck();
    }
    if (fileRows != null && fileRows.size() == MAX_FILE_ROWS) {
      readFiles();
    }
    return true;
  }

  private long stalenessMs(TopicReads topic, int partition, int row) {
    return batch.snapshot(row) == null ? topic.stalenessMs(partition) : results.stalenessMs[row];
  }

  /**
   * Concurrently reads the rows that {@link #resolve} has left, whatever their queries, and stores
   * their results. Call it at the end of every pass.
   */
  void readFiles() {
    List<FileRow> rows = fileRows;
    if (rows == null) {
      return;
    }
    fileRows = null;
    scope.concurrentReads().run(rows.size(), index -> read(rows.get(index)));
    rows.forEach(this::storeFileRow);
  }

  /** Runs on any thread, so it must use no mutable state of the request. */
  private void read(FileRow row) {
    Position position = row.query.target().position();
    try {
      row.result = resolver.resolveFromLog(row.log, position, isolation, scope.cancellation());
    } catch (RuntimeException e) {
      row.failure = e;
    }
  }

  private void storeFileRow(FileRow fileRow) {
    QueryRows query = fileRow.query;
    int partition = query.partition(fileRow.index);
    int row = query.firstRow() + fileRow.index;
    try {
      if (fileRow.failure != null) {
        throw fileRow.failure;
      }
      positionResult.set(Objects.requireNonNull(fileRow.result, "the row has not been read"));
      store(query, partition, row, fileRow.stalenessMs);
      // The reused holder has the count of the last log that was searched in memory.
      results.untimedCount[row] = fileRow.log.untimedCount();
    } catch (RuntimeException e) {
      handleFailure(query, partition, row, e);
    }
  }

  private void handleFailure(QueryRows query, int partition, int row, RuntimeException failure) {
    TopicReads topic = query.topic();
    if (!postponeIfAwaitingConfirmation(topic, partition)
        && !reads.deferIfTooStale(topic, partition)
        && (!reads.canFallBack(failure) || !scheduleBrokerLookup(query, partition))) {
      fail(query, partition, row, topic.translateFailure(failure));
    }
  }

  private void store(QueryRows query, int partition, int row, long stalenessMs) {
    TopicReads topic = query.topic();
    if (!reads.isFresh(
            topic, partition, query.target().position(), positionResult.outcome(), stalenessMs)
        && !topic.defer(partition)) {
      throw new IllegalStateException("found a log snapshot for a partition that does not exist");
    }
    // A provisional result gets a staleness of 0, which will be correct once the confirmation
    // succeeds.
    results.set(row, partition, positionResult, isProvisional(topic, partition) ? 0 : stalenessMs);
  }

  /**
   * If the partition is waiting for a confirmation, postpones its lookup until the confirmation
   * completes and returns true. Postponing avoids file I/O or an error for a result that would only
   * be provisional.
   */
  private boolean postponeIfAwaitingConfirmation(TopicReads topic, int partition) {
    return isProvisional(topic, partition) && topic.deferWithoutResult(partition);
  }

  private boolean isProvisional(TopicReads topic, int partition) {
    return topic.isDeferred(partition) && !reads.isConfirmationComplete();
  }

  /** Returns whether any row is waiting for {@link #resolveOnBrokers}. */
  boolean needsBrokers() {
    return brokerFallback != null && !brokerFallback.isResolved();
  }

  Uni<Void> resolveOnBrokers(Stream<BrokerFallback.Lookup> allLookups) {
    return Objects.requireNonNull(brokerFallback, "no rows are waiting for a broker lookup")
        .resolveAll(allLookups);
  }

  /**
   * Schedules the partition for a later lookup on the Kafka brokers. Returns false if such a lookup
   * is not possible.
   */
  private boolean scheduleBrokerLookup(QueryRows query, int partition) {
    if (scope.caller().isPeer()) {
      // Another Whence node forwarded this request, and that node decides whether to query the
      // brokers.
      return false;
    }
    if (!reads.isConfirmationComplete()) {
      return query.topic().deferWithoutResult(partition);
    }
    if (brokerFallback == null) {
      brokerFallback = new BrokerFallback(lookups, scope.serverTimeMs());
    } else if (brokerFallback.isResolved()) {
      return false;
    }
    brokerFallback.add(new TopicPartition(query.query().getTopic(), partition));
    return true;
  }

  private boolean storeBrokerResultIfPresent(
      BrokerFallback fallback, QueryRows query, int partition, int row) {
    TopicPartition topicPartition = new TopicPartition(query.query().getTopic(), partition);
    TimestampAnswer result =
        fallback.result(new BrokerFallback.Lookup(topicPartition, query.target()));
    if (result != null) {
      results.set(row, result);
    }
    return result != null;
  }

  /**
   * Stores an error as the row's result. If the error is an expired deadline, throws it instead,
   * which fails the whole call.
   */
  private void fail(QueryRows query, int partition, int row, RuntimeException failure) {

    PartitionError error =
        PartitionGuard.errorUnlessDeadlineExceeded(
            scope, query.query().getTopic(), partition, failure);
    results.set(row, TimestampProtos.failed(partition, error));
  }
}
