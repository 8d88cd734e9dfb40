package io.whence.service.lookup;

import io.whence.lookup.TopicReads;
import io.whence.model.WhenceException;
import io.whence.service.request.PartitionGuard;
import io.whence.service.request.Target;
import io.whence.v1.PartitionError;
import io.whence.v1.TimestampQuery;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * One query of a ResolveTimestamp request, and the range of rows that it occupies in {@link
 * TimestampResults}. A row holds the query's result for one partition. Immutable.
 *
 * @param target the log position that the query looks up
 * @param topic the request's view of the queried topic
 * @param count the number of rows
 * @param partitionCount the topic's partition count, if known
 * @param error set if the whole query failed, in which case it has no rows
 */
record QueryRows(
    TimestampQuery query,
    Target target,
    TopicReads topic,
    int firstRow,
    int count,
    OptionalInt partitionCount,
    @Nullable PartitionError error) {
  static QueryRows of(TimestampQuery query, Target target, TopicReads topic, int firstRow) {
    int requestedPartitionCount = query.getPartitionsCount();
    try {
      OptionalInt partitions =
          topic.validateQuery(
              requestedPartitionCount,
              query.hasExpectPartitionCount(),
              query.getExpectPartitionCount());
      return new QueryRows(
          query,
          target,
          topic,
          firstRow,
          topic.queriedPartitionCount(requestedPartitionCount),
          partitions,
          null);
    } catch (WhenceException e) {
      return new QueryRows(
          query, target, topic, firstRow, 0, OptionalInt.empty(), PartitionGuard.queryError(e));
    }
  }

  int partition(int index) {
    return query.getPartitionsCount() == 0 ? index : query.getPartitions(index);
  }
}
