package io.whence.service.lookup;

import io.whence.service.call.CallScope;
import io.whence.service.call.TimeSlice;
import io.whence.service.request.Target;
import io.whence.v1.PartitionError;
import java.util.List;

/**
 * Encodes the results of a ResolveTimestamp request and counts them for metrics. A row is one
 * query's result for one partition. The writer runs on an event loop in short time slices: it
 * pauses when a slice ends, and resumes later. Not thread-safe.
 */
final class TimestampResponseWriter {
  /** The number of rows to encode between checks of whether to yield the event loop. */
  private static final int ROWS_PER_YIELD_CHECK = 8;

  /** The reusable buffers that hold the results, the encoder and the counts for metrics. */
  private final Workspace workspace;

  private final List<QueryRows> queries;
  private final boolean columnar;
  private int nextQuery;
  private int nextRowInQuery;

  TimestampResponseWriter(Workspace workspace, List<QueryRows> queries, boolean columnar) {
    this.workspace = workspace;
    this.queries = queries;
    this.columnar = columnar;
  }

  /**
   * Writes the remaining results. Returns false if the time slice ended before all were written.
   */
  boolean write(CallScope scope, TimeSlice slice) {
    while (nextQuery < queries.size()) {
      if (scope.shouldYield(slice)) {
        return false;
      }
      QueryRows query = queries.get(nextQuery);
      if (nextRowInQuery == 0) {
        beginQueryResult(query);
      }
      int end = Math.min(query.count(), nextRowInQuery + ROWS_PER_YIELD_CHECK);
      writeRows(query.target(), query.firstRow() + nextRowInQuery, query.firstRow() + end);
      nextRowInQuery = end;
      if (end == query.count()) {
        if (query.partitionCount().isPresent()) {
          workspace.encoder().writePartitionListAge(query.topic().partitionListAgeMs());
        }
        workspace.encoder().endResult();
        nextQuery++;
        nextRowInQuery = 0;
      }
    }
    return true;
  }

  private void beginQueryResult(QueryRows query) {
    TimestampEncoder encoder = workspace.encoder();
    encoder.beginResult(nextQuery, query.query().getTopic(), query.target());
    if (query.partitionCount().isPresent()) {
      encoder.writePartitionCount(query.partitionCount().getAsInt());
    }
    int end = query.firstRow() + query.count();
    boolean hasCompactionCheckAges =
        workspace.results().setCompactionCheckAges(query.topic(), query.firstRow(), end);
    PartitionError error = query.error();
    if (error != null) {
      encoder.writeQueryError(error);
      workspace.tally().countFailure(query.target().kind());
    } else if (columnar) {
      encoder.writeColumns(
          workspace.results(), query.firstRow(), end, query.target(), hasCompactionCheckAges);
    }
  }

  private void writeRows(Target target, int first, int end) {
    TimestampResults rows = workspace.results();
    workspace.tally().count(target.kind(), rows.outcome, rows.origin, first, end);
    if (!columnar) {
      TimestampEncoder encoder = workspace.encoder();
      for (int row = first; row < end; row++) {
        encoder.writeAnswer(rows, row, target);
      }
    }
  }
}
