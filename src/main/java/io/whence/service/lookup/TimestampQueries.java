package io.whence.service.lookup;

import io.whence.lookup.PartitionReads;
import io.whence.lookup.TopicReads;
import io.whence.service.call.CallScope;
import io.whence.service.call.TimeSlice;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.Target;
import io.whence.service.request.TimePoints;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimestampQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Validates the queries of a ResolveTimestamp request and counts their partitions before any
 * lookup, so that rejecting a request is cheap. Both steps run on an event loop in short time
 * slices: they pause when a slice ends, and resume later. Not thread-safe.
 */
final class TimestampQueries {
  /**
   * After validating a query with more partitions than this, check whether the time slice has
   * ended, because such a query is slow to validate.
   */
  private static final int MANY_PARTITIONS = 64;

  private final List<TimestampQuery> queries;
  private final CallScope scope;
  private final TimePoints times;
  private final PartitionBudget budget;
  private Target[] targets = new Target[1];
  private final List<QueryRows> queriesWithRows = new ArrayList<>(1);
  private int rowCount;
  private int validatedQueries;
  private int countedQueries;
  private boolean partitionListsAreAscending = true;
  private boolean needsPartitionListRefresh;

  TimestampQueries(ResolveTimestampRequest request, CallScope scope) {
    this.scope = scope;
    queries = request.getQueriesList();
    int limit = scope.limits().partitions();
    if (queries.size() > limit) {
      throw BadRequests.tooMany(FieldPath.of("queries", limit), limit + 1L, limit, "partitions");
    }
    QueryChecks.requireNonEmpty(queries, "queries");
    times = new TimePoints(scope.serverTimeMs(), request.getAllowUnusualTime());
    budget = new PartitionBudget(limit, "partitions");
  }

  /** Returns false if the time slice ended before all queries were validated. */
  boolean validate(TimeSlice slice) {
    for (; validatedQueries < queries.size(); validatedQueries++) {
      if (scope.shouldYield(slice)) {
        return false;
      }
      TimestampQuery query = queries.get(validatedQueries);
      FieldPath field = FieldPath.of("queries", validatedQueries);
      QueryChecks.requireTopic(query.getTopic(), field);
      requirePartitions(query, field);
      if (validatedQueries == targets.length) {
        targets = Arrays.copyOf(targets, Math.min(2 * validatedQueries, queries.size()));
      }
      targets[validatedQueries] = Target.of(query.getPosition(), times, field.child("position"));
      if (query.getPartitionsCount() > MANY_PARTITIONS) {
        slice.forceNextCheck();
      }
    }
    return true;
  }

  /** Returns false if the time slice ended before all partitions were counted. */
  boolean countPartitions(PartitionReads reads, TimeSlice slice) {
    for (; countedQueries < queries.size(); countedQueries++) {
      if (scope.shouldYield(slice)) {
        return false;
      }
      TimestampQuery query = queries.get(countedQueries);
      TopicReads topic = reads.topic(query.getTopic());
      budget.add(
          topic.queriedPartitionCount(query.getPartitionsCount()),
          FieldPath.of("queries", countedQueries));
      needsPartitionListRefresh |= usesPartitionList(query) && topic.needsPartitionListRefresh();
    }
    return true;
  }

  private static boolean usesPartitionList(TimestampQuery query) {
    return query.getPartitionsCount() == 0 || query.hasExpectPartitionCount();
  }

  /**
   * Returns whether a topic's cached partition list is too old and must be refreshed. Call it after
   * {@link #countPartitions}.
   */
  boolean needsPartitionListRefresh() {
    return needsPartitionListRefresh;
  }

  /**
   * Lists the topics of the queries that select all partitions or specify an expected partition
   * count.
   */
  List<String> topicsNeedingPartitionCount() {
    return queries.stream()
        .filter(TimestampQueries::usesPartitionList)
        .map(TimestampQuery::getTopic)
        .toList();
  }

  int partitionCount() {
    return budget.total();
  }

  /**
   * Returns true if the request is known to contain no partition twice. The check is conservative:
   * it also returns false if a partition list is unsorted or a topic is repeated. Call it after
   * {@link #countPartitions}.
   */
  boolean hasNoDuplicatePartitions(PartitionReads reads) {
    return partitionListsAreAscending && reads.topicCount() == queries.size();
  }

  /**
   * Returns a query's result rows, one per partition. The rows are assigned on first access, so the
   * queries must first be accessed in request order.
   */
  QueryRows rows(int index, PartitionReads reads) {
    if (index == queriesWithRows.size()) {
      TimestampQuery query = queries.get(index);
      queriesWithRows.add(
          QueryRows.of(query, targets[index], reads.topic(query.getTopic()), rowCount));
      rowCount += queriesWithRows.get(index).count();
    }
    return queriesWithRows.get(index);
  }

  /** Returns the queries that {@link #rows} has assigned rows to so far. */
  List<QueryRows> queriesWithRows() {
    return queriesWithRows;
  }

  /** Lists every lookup of the request. */
  Stream<BrokerFallback.Lookup> lookups(PartitionReads reads) {
    return IntStream.range(0, queries.size())
        .boxed()
        .flatMap(
            i ->
                reads
                    .topic(queries.get(i).getTopic())
                    .select(queries.get(i).getPartitionsList())
                    .stream()
                    .map(partition -> new BrokerFallback.Lookup(partition, targets[i])));
  }

  /**
   * Validates a query's partition numbers. Reads them by index, because the list accessor would box
   * each number.
   */
  private void requirePartitions(TimestampQuery query, FieldPath field) {
    for (int i = 0; i < query.getPartitionsCount(); i++) {
      partitionListsAreAscending &= i == 0 || query.getPartitions(i - 1) < query.getPartitions(i);
      if (query.getPartitions(i) < 0) {
        QueryChecks.requirePartition(query.getPartitions(i), field.child("partitions", i));
      }
    }
  }
}
